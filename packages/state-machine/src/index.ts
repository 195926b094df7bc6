export type { AccessRules } from './access/rules.ts';
export { validateIssuer } from './access/validation.ts';
export type { Applied } from './apply.ts';
export type { DeadlineChange, Notification } from './apply-context.ts';
export { leaseAdvice, maxCachedResponseBytes, maxComparedBytes, maxTxnResponseBytes } from './bounds.ts';
export { StateLoader, type StateRecord } from './checkpoint/load.ts';
export type { LeaseDeadline } from './deadlines.ts';
export type { Digest } from './encoding/digest.ts';
export type { Change } from './encoding/record.ts';
export {
  DamagedStateError,
  FailedCommandError,
  isDiskFault,
  type Response,
  UnknownFormatError,
  UnsupportedLevelError,
} from './errors.ts';
export type { ChangedKeys, ChangedKeysQuery } from './keys/changed-keys.ts';
export type { AppliedEvents } from './keys/events.ts';
export type { HistoryDemand, HistoryPage, Need } from './keys/history.ts';
export type { RestrictedNamespacesInUse } from './keys/namespaces-in-use.ts';
export type { FirstByRevision } from './keys/range.ts';
export { mayBeManaged, type ReviewSubject } from './keys/review.ts';
export { assertLevelSupported } from './level.ts';
export { isElection, isStandby, lockKey, parseLockKey, processIn } from './locks/lock.ts';
export type { Backlog } from './locks/lock-view.ts';
export type { RestrictedLostHoldList } from './locks/lost-holds.ts';
export type { LockTransition } from './locks/transitions.ts';
export type { Membership } from './members.ts';
export {
  describePayer,
  estimateKeyMemory,
  estimateMemory,
  estimateResponseMemory,
  findPayer,
  type MemoryUse,
  maxInflatedResponseBytes,
  returnsEntries,
} from './memory.ts';
export type { CheckpointToken, ValueSource } from './mvcc/block-store.ts';
export { isHistoryBlock } from './mvcc/history-tables.ts';
export { omitRemovedValues } from './mvcc/removed-values.ts';
export { ValueCache } from './mvcc/value-cache.ts';
export { Applications, type KeyResource } from './quotas/applications.ts';
export type { QuotaGauge } from './quotas/gauge.ts';
export { PrincipalCounter } from './quotas/principal-quotas.ts';
export type { Repair } from './repair.ts';
export { reincarnation } from './restore.ts';
export { type Checkpoint, StateMachine } from './state-machine.ts';
