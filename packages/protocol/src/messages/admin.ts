// Messages for operators: status, leadership transfer, backups and statistics.

import { level, memberId, Revision, requestId, shortString } from '../fields.ts';
import { wireLimits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, bytes, choice, integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

const url = string(wireLimits.maxUrlBytes);
const logIndex = nullable(integer(0));

/** A member's current Raft role. */
export type MemberRole = Infer<typeof MemberRole>;
export const MemberRole = choice({ leader: 0, follower: 1, candidate: 2, learner: 3, unreachable: 4 });

/** A `joining` member waits for its role, and does not vote yet. A `leaving` one still votes, but should not. */
export type MembershipState = Infer<typeof MembershipState>;
export const MembershipState = choice({ voter: 0, learner: 1, joining: 2, leaving: 3 });

/** The last known state of a member. Unknown values are `null`. */
export interface MemberStatus extends Infer<typeof MemberStatus> {}
export const MemberStatus = struct({
  id: memberId,
  name: shortString,
  role: MemberRole,
  membership: MembershipState,
  /** Empty if the responding member has no address for this member. */
  clientUrl: url,
  peerUrl: url,
  /** Last applied log index. */
  applied: logIndex,
  /** Last committed log index. */
  commit: logIndex,
  /** Last log index synced to disk. */
  durable: logIndex,
  pid: nullable(integer(1)),
  diskLow: nullable(boolean),
  /** The Conclave version that it runs. */
  release: nullable(shortString),
  /** The newest cluster level that its release supports. */
  maxLevel: nullable(level),
});

/** The cluster as one member sees it. */
export interface ClusterStatus extends Infer<typeof ClusterStatus> {}
export const ClusterStatus = struct({
  clusterId: shortString,
  term: integer(0),
  /** The leader's member ID, or `null` if unknown. */
  leader: nullable(memberId),
  revision: Revision,
  /** Whether the member has had recent contact with a leader. */
  hasQuorum: boolean,
  /** Increases with each restore from a backup. */
  incarnation: integer(1),
  /** The cluster level, which rises when an upgrade is finalized. */
  level,
  /** Whether the leader serves linearizable reads from a lease. */
  leaseReads: boolean,
  members: list<MemberStatus>(MemberStatus, wireLimits.maxMembers),
});

/** Requests a `status`. Works without a quorum. */
export interface StatusRequest extends Infer<typeof StatusRequest> {}
export const StatusRequest = variant('statusRequest', 10, { id: requestId });

export interface StatusMessage extends Infer<typeof StatusMessage> {}
export const StatusMessage = variant('status', 77, { id: requestId, status: ClusterStatus });

/**
 * Transfers leadership. Fails with `INVALID_ARGUMENT` if the target is not a voter, or with `UNAVAILABLE` if it does
 * not take over within an election timeout.
 */
export interface TransferLeadership extends Infer<typeof TransferLeadership> {}
export const TransferLeadership = variant('transferLeadership', 11, {
  id: requestId,
  /** `null` selects the most up-to-date voter. */
  to: nullable(memberId),
});

/** The response to `transferLeadership`. */
export interface Transferred extends Infer<typeof Transferred> {}
export const Transferred = variant('transferred', 81, { id: requestId, leaderId: memberId });

/**
 * Reads the next chunk of a backup, in order from 0. Chunk 0 takes a linearizable snapshot, which is dropped on
 * disconnect or after 15 idle seconds. A member serves one backup at a time and rejects others with `OVERLOADED`.
 */
export interface BackupRead extends Infer<typeof BackupRead> {}
export const BackupRead = variant('backupRead', 12, { id: requestId, chunk: integer(0, 0xffff_ffff) });

/** The response to `backupRead`. The concatenated chunks are a backup file. */
export interface BackupChunk extends Infer<typeof BackupChunk> {}
export const BackupChunk = variant('backupChunk', 82, {
  id: requestId,
  /** `null` marks the end. */
  bytes: nullable(bytes(1, wireLimits.maxBackupChunkBytes)),
});

// Statistics are nested as bytes, so that bundlers can leave stats.ts out of applications that do not use them.
const encodedStats = bytes(1, wireLimits.maxStatsBytes);

/** Turns `statsUpdate` on or off. One arrives immediately, then one per second. A slow client misses some. */
export interface StatsSubscribe extends Infer<typeof StatsSubscribe> {}
export const StatsSubscribe = variant('statsSubscribe', 20, { on: boolean });

/** Carries an encoded `StatsUpdate`. */
export interface StatsUpdateMessage extends Infer<typeof StatsUpdateMessage> {}
export const StatsUpdateMessage = variant('statsUpdate', 91, { update: encodedStats });

/** Carries an encoded `StatsQuery`. */
export interface StatsRequest extends Infer<typeof StatsRequest> {}
export const StatsRequest = variant('statsRequest', 21, {
  id: requestId,
  query: bytes(1, wireLimits.maxStatsQueryBytes),
});

/** Carries an encoded `StatsResult`. */
export interface StatsResponse extends Infer<typeof StatsResponse> {}
export const StatsResponse = variant('statsResponse', 92, { id: requestId, result: encodedStats });
