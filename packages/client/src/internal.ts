// Lets this project's simulator and tests run the client in their own environment. Not a stable API.

export { createClient } from './connect.ts';
export type { Cancel, Clock, Environment, OpenSocket, Random, Socket, SocketEvents, Timers } from './environment.ts';
export { realEnvironment } from './environment.ts';
export { ConclaveError } from './error.ts';
