// The parts of the client that this project's CLI, simulator and tests need. Node.js only, and not a stable API.

export { findRepeatedField, limits } from '@conclave/protocol';
export { createClient } from './connect.ts';
export type { Cancel, Clock, Environment, OpenSocket, Random, Socket, SocketEvents, Timers } from './environment.ts';
export { ConclaveError } from './error.ts';
export { realEnvironment } from './real-environment.ts';
export { readCaFile } from './transport.node.ts';
