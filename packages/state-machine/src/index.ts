export type { AccessRules } from './access/rules.ts';
export type { Applied } from './apply.ts';
export type { DeadlineChange, Notification, SessionEnd } from './apply-context.ts';
export type { Change, Digest } from './checkpoint/change-tracker.ts';
export { type LoadOptions, StateLoader, type StateRecord } from './checkpoint/load.ts';
export {
  DamagedStateError,
  type ErrorResponse,
  type Response,
  toProtocolError,
  UnknownCommandError,
} from './errors.ts';
export type { Sweep } from './keys/compaction.ts';
export { isRewrite } from './keys/events.ts';
export type { HistoryPage } from './keys/history.ts';
export type { Membership } from './members.ts';
export type { ValueSource } from './mvcc/value-cache.ts';
export {
  type AppliedPosition,
  type Checkpoint,
  type CheckpointToken,
  type Deadlines,
  type LeaseDeadline,
  type SessionIdentity,
  StateMachine,
} from './state-machine.ts';
