// The registry of messages. To add a message, define it in the file for its topic and list it here.

import { union } from '../schema/composites.ts';
import type { Infer } from '../schema/schema.ts';
import * as admin from './admin.ts';
import * as connection from './connection.ts';
import * as credentials from './credentials.ts';
import * as proofs from './proofs.ts';
import * as requests from './requests.ts';
import * as sessions from './sessions.ts';
import * as watches from './watches.ts';

/** A message from a client to a member. Tags 1 to 63. */
export type ClientMessage = Infer<typeof ClientMessage>;
export const ClientMessage = union('client message', [
  connection.Hello,
  connection.Ping,
  credentials.Authenticate,
  credentials.AccessRequest,
  credentials.IssuerCheck,
  requests.Mutate,
  requests.QueryRequest,
  requests.Traced,
  sessions.SessionOpenRequest,
  sessions.SessionResume,
  sessions.Exiting,
  sessions.Keepalive,
  sessions.LeaseTimes,
  proofs.ProofRequest,
  watches.WatchCreate,
  watches.WatchCredit,
  watches.WatchCancel,
  watches.ProgressRequest,
  admin.StatusRequest,
  admin.TransferLeadership,
  admin.BackupRead,
  admin.StatsSubscribe,
  admin.StatsRequest,
]);

/** A message from a member to a client. Tags 64 to 127. */
export type MemberMessage = Infer<typeof MemberMessage>;
export const MemberMessage = union(
  'member message',
  [
    connection.Welcome,
    connection.MembersChanged,
    connection.MoveSuggested,
    connection.Goodbye,
    connection.Pong,
    credentials.AccessMessage,
    credentials.IssuerChecked,
    requests.ResultMessage,
    requests.ErrorMessage,
    sessions.SessionsResumed,
    sessions.KeepaliveResponse,
    sessions.LeaseTimesResponse,
    sessions.Granted,
    sessions.Contended,
    sessions.Revoked,
    sessions.SessionEnded,
    proofs.Proof,
    watches.WatchCreated,
    watches.WatchEvents,
    watches.WatchPacked,
    watches.WatchSnapshot,
    watches.WatchSynced,
    watches.WatchProgress,
    watches.WatchEnded,
    admin.StatusMessage,
    admin.Transferred,
    admin.BackupChunk,
    admin.StatsUpdateMessage,
    admin.StatsResponse,
  ],
  { isOpen: true },
);
