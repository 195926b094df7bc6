// Each schema has the same name as its type. Only the types are public: other packages use the codec functions.
export { type ErrorCode, errorCodes, type Outcome } from '@conclave/formats';
export * from './access/audit.ts';
export * from './access/namespace-roles.ts';
export {
  builtInRoles,
  describeGrant,
  foldSubject,
  nonAdminGrants,
  Permissions,
  printable,
} from './access/permissions.ts';
export * from './access/required-permissions.ts';
export * from './cluster-quotas.ts';
export {
  canShareEntry,
  decodeClientOperation,
  decodeCommand,
  decodeEntries,
  decodeEntryPayload,
  decodeEvents,
  decodeGuarded,
  decodeMetadata,
  decodeOperation,
  decodeResult,
  encodeCommand,
  encodeEntries,
  encodeEntryPayload,
  encodeEvents,
  encodeMetadata,
  encodeOperation,
  encodeResult,
  isPackedOperation,
  packOperation,
} from './codec.ts';
export type * from './command.ts';
export { maxEntryCommands, noConnection } from './command.ts';
export { type Compressed, compress, decompress, isWorthCompressing } from './compression.ts';
export { isEmergencyWrite } from './emergency.ts';
export * from './error.ts';
export type { Emergency } from './fields.ts';
export { type Fence, initialRevision, type LeaseId, type Revision } from './fields.ts';
export * from './frame.ts';
export * from './join-secret.ts';
export * from './join-token.ts';
export { assertMutationEnabled, isMutationEnabled, type LevelRange, packedLevel, supportedLevels } from './level.ts';
export * from './limits.ts';
export type * from './lock-stats.ts';
export { lockStatsLimits } from './lock-stats.ts';
export * from './member-state.ts';
export * from './member-url.ts';
export type * from './messages/admin.ts';
export type * from './messages/connection.ts';
export { originalClusterId, restoredClusterId } from './messages/connection.ts';
export type * from './messages/credentials.ts';
export type * from './messages/message.ts';
export type * from './messages/proofs.ts';
export type * from './messages/requests.ts';
export { fromErrorBody, toErrorBody, unnumbered } from './messages/requests.ts';
export type * from './messages/sessions.ts';
export { isNamingClaim, keepaliveBatchMs, namingClaim } from './messages/sessions.ts';
export type * from './messages/watches.ts';
export type * from './operations/addresses.ts';
export type * from './operations/cluster.ts';
export type * from './operations/history.ts';
export type * from './operations/internal.ts';
export type * from './operations/keys.ts';
export { isEmptyRange, rangeQuery, selects } from './operations/keys.ts';
export type * from './operations/leases.ts';
export type * from './operations/locks.ts';
export type * from './operations/lost-holds.ts';
export type * from './operations/namespaces.ts';
export type * from './operations/operation.ts';
export { isClientOperation, isLeaderOperation, isQuery, isReadOnly, isReadOnlyTxn } from './operations/operation.ts';
export type * from './operations/quotas.ts';
export type * from './operations/rule-changes.ts';
export type * from './operations/rules.ts';
export type * from './operations/txn.ts';
export { putsOf, savedBytesOf, storedValueOf, verifyValues } from './packed-values.ts';
export * from './protocol-version.ts';
export type { Review } from './review.ts';
export { maxMetadataFields, maxProcessCharacters, processName, type SessionMetadata } from './session-metadata.ts';
export type * from './stats.ts';
export { alarmDescriptions, alarmSeverities, describeAlarm, isAboutLocks, statsLimits, statsSpans } from './stats.ts';
export * from './stats-codec.ts';
