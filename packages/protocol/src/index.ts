export { type AlarmMeaning, alarmMeanings } from './alarm-meaning.ts';
export * from './byte-order.ts';
export type { BackupChunk, BackupRead } from './client/backup.ts';
export type {
  ClusterStatus,
  Goodbye,
  MemberRole,
  MemberStanding,
  MemberStatus,
  MembersChanged,
  StatusMessage,
  StatusRequest,
  TransferLeader,
  Transferred,
} from './client/cluster.ts';
export {
  ClientFrameReader,
  decodeClientFrame,
  decodeMemberFrame,
  encodeClientFrame,
  encodeClientMessage,
  encodeMemberFrame,
  encodeMemberMessage,
  joinFrame,
} from './client/frame.ts';
export { keepaliveBatchMs } from './client/gathering.ts';
export {
  type Hello,
  type MemberAddress,
  type SessionClaim,
  type Welcome,
} from './client/handshake.ts';
export type { ClientMessage, MemberMessage } from './client/message.ts';
export {
  type Consistency,
  type ErrorBody,
  type ErrorMessage,
  fromErrorBody,
  type Mutate,
  type QueryRequest,
  type ResultMessage,
  toErrorBody,
} from './client/request.ts';
export type {
  Broken,
  Contended,
  Granted,
  HoldRef,
  Keepalive,
  KeepaliveResponse,
  LeaseTimes,
  LeaseTimesResponse,
  LeaseTtl,
  SessionEndCause,
  SessionEnded,
  SessionOpenRequest,
  SessionResume,
  SessionsResumed,
} from './client/session.ts';
export type { StatsRequest, StatsResponse, StatsSubscribe, StatsUpdateMessage } from './client/stats.ts';
export type { Traced } from './client/trace.ts';
export type {
  ProgressRequest,
  WatchCancel,
  WatchCreate,
  WatchCreated,
  WatchCredit,
  WatchEnded,
  WatchEvents,
  WatchedEvents,
  WatchProgress,
  WatchSnapshot,
  WatchStart,
  WatchSynced,
} from './client/watch.ts';
export { wireLimits } from './client/wire-limits.ts';
export { originalClusterId, restoredClusterId } from './cluster-id.ts';
export {
  type ClientMutation,
  type ClientOperation,
  type Command,
  decodeClientOperation,
  decodeCommand,
  decodeEntries,
  decodeEvents,
  decodeOperation,
  decodeResult,
  decodeStatsQuery,
  decodeStatsResult,
  decodeStatsUpdate,
  encodeCommand,
  encodeEntries,
  encodeEvents,
  encodeOperation,
  encodeResult,
  encodeStatsQuery,
  encodeStatsResult,
  encodeStatsUpdate,
  isQuery,
  isReadOnly,
} from './codec.ts';
export * from './command.ts';
export { ConnectionShare } from './connection-share.ts';
export * from './error.ts';
export { errorMeanings } from './error-meaning.ts';
export * from './event.ts';
export { FairShare } from './fair-share.ts';
export { IdMap } from './id-map.ts';
export { decodeJoinToken, encodeJoinToken, type JoinToken, joinSecretBytes } from './join-token.ts';
export { limits } from './limits.ts';
export * from './operation.ts';
export * from './protocol-version.ts';
export * from './reserved-key.ts';
export * from './result.ts';
export type {
  HistoryQuery,
  HistoryResult,
  KeyChange,
  Retention,
  RetentionApplyResult,
  RetentionSet,
  RetentionSetResult,
} from './retention.ts';
export { utf8Length } from './schema/utf8.ts';
export { memberUrlProblem } from './schema/vocabulary.ts';
export * from './stats.ts';
