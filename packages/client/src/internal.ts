// The parts of the client that this project's other packages need. Not a stable API.

export { electionKey, emergencyOf, emergencyReason, findRepeatedField, limits } from '@conclave/protocol';
export {
  array,
  boolean,
  callback,
  check,
  checkedLater,
  checkOptions,
  checkPart,
  integer,
  milliseconds,
  object,
  oneOf,
  type Rule,
  type Rules,
  revisionNumber,
  shortText,
} from './argument.ts';
export { Condition, noDeadline, onAbort, sleep, waitFor } from './call.ts';
export { type Unwrapped, unwrap } from './client-handle.ts';
export type { ValidDocument, Versions } from './config/cache.ts';
export { documentKey, formatIssues, readDocument, standardSchema } from './config/document.ts';
export { childrenOf, compactText, type JsonNode, locateJson, textOf } from './config/json-text.ts';
export type { Cause, RolloutGuest, RolloutHost } from './config/rollout.ts';
export { createClient } from './connect.ts';
export type { Cancel, Clock, Environment, OpenSocket, Random, Socket, SocketEvents, Timers } from './environment.ts';
export { asConclaveError, ConclaveError } from './error.ts';
export { backoffMs } from './link/endpoints.ts';
export { realEnvironment } from './real-environment.ts';
export { ttlRule } from './session/session.ts';
