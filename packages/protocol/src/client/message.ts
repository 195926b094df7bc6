// All messages of the connection between a client and a member. A tag says who sends it: 1 to 63 the client, 64 to 127 the member.
import { type Union, union } from '../schema/structure.ts';
import { type BackupChunk, type BackupRead, backupChunkCase, backupReadCase } from './backup.ts';
import {
  type Goodbye,
  goodbyeCase,
  type MembersChanged,
  membersChangedCase,
  type StatusMessage,
  type StatusRequest,
  statusCase,
  statusRequestCase,
  type TransferLeader,
  type Transferred,
  transferLeaderCase,
  transferredCase,
} from './cluster.ts';
import { type Hello, helloCase, type Welcome, welcomeCase } from './handshake.ts';
import {
  type ErrorMessage,
  errorCase,
  type Mutate,
  mutateCase,
  type QueryRequest,
  queryCase,
  type ResultMessage,
  resultCase,
} from './request.ts';
import {
  type Broken,
  brokenCase,
  type Contended,
  contendedCase,
  type Granted,
  grantedCase,
  type Keepalive,
  type KeepaliveResponse,
  keepaliveAnswerCase,
  keepaliveCase,
  type LeaseTimes,
  type LeaseTimesResponse,
  leaseTimesAnswerCase,
  leaseTimesCase,
  type SessionEnded,
  type SessionOpenRequest,
  type SessionResume,
  type SessionsResumed,
  sessionEndedCase,
  sessionOpenCase,
  sessionResumeCase,
  sessionsResumedCase,
} from './session.ts';
import {
  type StatsRequest,
  type StatsResponse,
  type StatsSubscribe,
  type StatsUpdateMessage,
  statsAnswerCase,
  statsAskCase,
  statsFollowCase,
  statsNewsCase,
} from './stats.ts';
import { type Traced, tracedCase } from './trace.ts';
import {
  type ProgressRequest,
  progressRequestCase,
  type WatchCancel,
  type WatchCreate,
  type WatchCreated,
  type WatchCredit,
  type WatchEnded,
  type WatchEvents,
  type WatchProgress,
  type WatchSnapshot,
  type WatchSynced,
  watchCancelCase,
  watchCreateCase,
  watchCreatedCase,
  watchCreditCase,
  watchEndedCase,
  watchEventsCase,
  watchProgressCase,
  watchSnapshotCase,
  watchSyncedCase,
} from './watch.ts';

export type ClientMessage =
  | Hello
  | Mutate
  | QueryRequest
  | SessionOpenRequest
  | SessionResume
  | Keepalive
  | LeaseTimes
  | WatchCreate
  | WatchCredit
  | WatchCancel
  | ProgressRequest
  | StatusRequest
  | TransferLeader
  | BackupRead
  | StatsSubscribe
  | StatsRequest
  | Traced;

export type MemberMessage =
  | Welcome
  | ResultMessage
  | ErrorMessage
  | SessionsResumed
  | KeepaliveResponse
  | LeaseTimesResponse
  | Granted
  | Broken
  | Contended
  | SessionEnded
  | WatchCreated
  | WatchEvents
  | WatchSnapshot
  | WatchSynced
  | WatchProgress
  | WatchEnded
  | StatusMessage
  | MembersChanged
  | Transferred
  | BackupChunk
  | StatsUpdateMessage
  | StatsResponse
  | Goodbye;

export const clientMessage: Union<ClientMessage> = union<ClientMessage, 'type'>('client message', 'type', {
  hello: helloCase,
  mutate: mutateCase,
  query: queryCase,
  sessionOpen: sessionOpenCase,
  sessionResume: sessionResumeCase,
  keepalive: keepaliveCase,
  leaseTimes: leaseTimesCase,
  watchCreate: watchCreateCase,
  watchCredit: watchCreditCase,
  watchCancel: watchCancelCase,
  progressRequest: progressRequestCase,
  statusRequest: statusRequestCase,
  transferLeader: transferLeaderCase,
  backupRead: backupReadCase,
  statsSubscribe: statsFollowCase,
  statsRequest: statsAskCase,
  traced: tracedCase,
});

export const memberMessage: Union<MemberMessage> = union<MemberMessage, 'type'>('member message', 'type', {
  welcome: welcomeCase,
  result: resultCase,
  error: errorCase,
  sessionsResumed: sessionsResumedCase,
  keepaliveResponse: keepaliveAnswerCase,
  leaseTimesResponse: leaseTimesAnswerCase,
  granted: grantedCase,
  broken: brokenCase,
  contended: contendedCase,
  sessionEnded: sessionEndedCase,
  watchCreated: watchCreatedCase,
  watchEvents: watchEventsCase,
  watchSnapshot: watchSnapshotCase,
  watchSynced: watchSyncedCase,
  watchProgress: watchProgressCase,
  watchEnded: watchEndedCase,
  status: statusCase,
  membersChanged: membersChangedCase,
  transferred: transferredCase,
  backupChunk: backupChunkCase,
  statsUpdate: statsNewsCase,
  statsResponse: statsAnswerCase,
  goodbye: goodbyeCase,
});
