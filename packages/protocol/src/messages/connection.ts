// Opening and closing a connection, and discovering members.

import { memberId, Revision, requestId, shortString, wallTimeMs } from '../fields.ts';
import { limits, wireLimits } from '../limits.ts';
import { SessionTtl } from '../operations/leases.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { Access, Credentials } from './credentials.ts';
import { ErrorBody } from './requests.ts';
import { SessionClaim } from './sessions.ts';

const version = integer(1, 0xffff);

/** The client's first message. */
export interface Hello extends Infer<typeof Hello> {}
export const Hello = variant('hello', 1, {
  minVersion: version,
  maxVersion: version,
  /** Recorded with every mutation from this connection. With credentials, the principal is recorded instead. */
  author: nullable(string(limits.maxAuthorBytes)),
  /** The cluster that the client last connected to, or `null` to accept any. */
  clusterId: nullable(shortString),
  /** Sessions to resume, as in `sessionResume`. A single claim whose secret is all zeros only names the session. */
  sessions: list(SessionClaim, wireLimits.maxSessionsPerConnection),
  credentials: nullable(Credentials),
});

export interface MemberAddress extends Infer<typeof MemberAddress> {}
export const MemberAddress = struct({ id: memberId, name: shortString, clientUrl: string(wireLimits.maxUrlBytes) });

/** Accepts a `hello`. */
export interface Welcome extends Infer<typeof Welcome> {}
export const Welcome = variant('welcome', 64, {
  /** The highest protocol version that both sides support. */
  version,
  /** Whether the member records traces. */
  tracing: boolean,
  clusterId: shortString,
  /** Increases with each restore from a backup. */
  incarnation: integer(1),
  memberId,
  leaderId: nullable(memberId),
  members: list(MemberAddress, wireLimits.maxMembers),
  /** The revision that this member has applied. */
  revision: Revision,
  /** Maximum number of requests in flight. */
  windowRequests: integer(1),
  /** Maximum total size of the requests in flight. */
  windowBytes: integer(1),
  /** The largest frame that this member accepts. */
  maxFrameBytes: integer(1, wireLimits.maxClientFrameBytes),
  /** One outcome per session in the `hello`, in order. */
  sessions: list(SessionTtl, wireLimits.maxSessionsPerConnection),
  access: Access,
  /** When this incarnation recorded its founding members, or `null` if this member does not know yet. */
  foundedAtMs: nullable(wallTimeMs),
  /** The cluster level that this member has applied. A member that speaks only version 3 omits the field. */
  level: nullable(integer(1, limits.maxLevelNumber)),
}).withAdded(1);

/** Checks that the member is responsive. The response is `pong`. */
export interface Ping extends Infer<typeof Ping> {}
export const Ping = variant('ping', 25, { id: requestId });

export interface Pong extends Infer<typeof Pong> {}
export const Pong = variant('pong', 94, {
  id: requestId,
  /** False if the member has had no recent contact with a leader, has a stalled disk, or lags far behind. */
  hasQuorum: boolean,
});

/** Pushed when the set of members changes. A leader change alone is not pushed, since any member serves any request. */
export interface MembersChanged extends Infer<typeof MembersChanged> {}
export const MembersChanged = variant('membersChanged', 78, {
  leaderId: nullable(memberId),
  members: list(MemberAddress, wireLimits.maxMembers),
  /** As in `welcome`. The message is also pushed when this becomes known. */
  foundedAtMs: nullable(wallTimeMs),
});

/** Names a better member for this client: the leader, or one with fewer clients. The client is free to ignore it. */
export interface MoveSuggested extends Infer<typeof MoveSuggested> {}
export const MoveSuggested = variant('moveSuggested', 95, { memberId });

/** The member's last message before it closes the connection. */
export interface Goodbye extends Infer<typeof Goodbye> {}
export const Goodbye = variant('goodbye', 79, {
  error: ErrorBody,
  /** How long to avoid this member. Other members may be tried immediately. */
  retryAfterMs: nullable(integer(0)),
});

/**
 * Returns the ID of a cluster restored from a backup. The suffix keeps its members from peering with survivors of the
 * original cluster. `origin` is eight hex digits, the same for all members of one restore.
 */
export function restoredClusterId(originalId: string, origin: string): string {
  return `${originalId}~${origin}`;
}

/** Strips the suffix that a restore adds, so that clients can reconnect to the restored cluster. */
export function originalClusterId(clusterId: string): string {
  return clusterId.replace(/~[0-9a-f]{8}$/, '');
}
