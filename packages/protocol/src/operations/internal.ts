// The operations that only members propose.

import { author, count, explanation, LeaseId, memberId, sequence, term, ttlMs } from '../fields.ts';
import { limits } from '../limits.ts';
import { ContentionEpisode } from '../lock-stats.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { bytes, integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { metadata } from '../session-metadata.ts';
import { Incident } from '../stats.ts';
import { MemberUrl } from './addresses.ts';
import { DesiredRole, memberKey, memberName } from './cluster.ts';
import { LeaseRemaining } from './leases.ts';

const secretHash = bytes(limits.sessionSecretHashBytes, limits.sessionSecretHashBytes);

/** Internal. The logged form of `SessionOpenRequest`, with the secret replaced by its SHA-256. */
export interface SessionOpen extends Infer<typeof SessionOpen> {}
export const SessionOpen = variant('sessionOpen', 48, { ttlMs, secretHash, metadata });

/** Internal. The logged form of `SessionClaim`. */
export interface SessionProof extends Infer<typeof SessionProof> {}
export const SessionProof = struct({ session: LeaseId, secretHash, epoch: integer(1) });

/** Internal. Resumes sessions. After this entry, mutations with an older epoch are fenced. */
export interface SessionAttach extends Infer<typeof SessionAttach> {}
export const SessionAttach = variant('sessionAttach', 53, {
  sessions: list(SessionProof, limits.maxSessionsPerAttach),
});

/**
 * Internal. Notes that a member has closed a session's connection, because its credentials are no longer valid. Ignored
 * if the session has been resumed since `epoch`.
 */
export interface SessionCutOff extends Infer<typeof SessionCutOff> {}
export const SessionCutOff = variant('sessionCutOff', 56, { session: LeaseId, epoch: count, cause: explanation });

/** Internal. Ends the session of a process that has exited. Its locks stay occupied for at least half a second. */
export interface SessionExit extends Infer<typeof SessionExit> {}
export const SessionExit = variant('sessionExit', 63, { session: LeaseId, explanation });

/** Internal. Expires a lease. Ignored if the term has changed since the leader decided. */
export interface LeaseExpire extends Infer<typeof LeaseExpire> {}
export const LeaseExpire = variant('leaseExpire', 49, { lease: LeaseId, term });

/**
 * Internal. Records the time left on idle leases, so that a new leader does not restart their full TTL. A `null` time
 * restores the full TTL after a renewal. Ignored unless the log entry's term equals `term`.
 */
export interface LeaseCheckpoint extends Infer<typeof LeaseCheckpoint> {}
export const LeaseCheckpoint = variant('leaseCheckpoint', 54, {
  term,
  leases: list(LeaseRemaining, limits.maxLeasesPerCheckpoint),
});

/** Internal. Ends the lock delay of an expired or revoked hold. Ignored unless the log entry's term equals `term`. */
export interface LockDelayEnd extends Infer<typeof LockDelayEnd> {}
export const LockDelayEnd = variant('lockDelayEnd', 50, { session: LeaseId, sequence, term });

/** Internal. Compacts history according to the retention policy. */
export interface RetentionApply extends Infer<typeof RetentionApply> {}
export const RetentionApply = variant('retentionApply', 58, {});

/** Internal. Frees memory by compacting the extended history of one owner before `revision`. */
export interface HistoryTrim extends Infer<typeof HistoryTrim> {}
export const HistoryTrim = variant('historyTrim', 59, {
  owner: bytes(0, limits.maxNamespaceBytes),
  revision: integer(1),
});

export interface SeedMember extends Infer<typeof SeedMember> {}
export const SeedMember = struct({
  member: memberId,
  name: memberName,
  clientUrl: MemberUrl,
  peerUrl: MemberUrl,
  role: DesiredRole,
  /** `null` if the leader has not been in contact with this member. */
  key: nullable(memberKey),
});

/** Internal. Records the initial members. Ignored if members are already recorded. */
export interface MemberSeed extends Infer<typeof MemberSeed> {}
export const MemberSeed = variant('memberSeed', 51, {
  members: list(SeedMember, limits.maxVoters + limits.maxLearners),
});

/** One member's signature over the cluster ID and another member's ID and key. */
export interface Endorsement extends Infer<typeof Endorsement> {}
export const Endorsement = struct({
  /** The signer. */
  member: memberId,
  /** The signer's public key. */
  key: memberKey,
  signature: bytes(1, limits.maxSignatureBytes),
});

/** Internal. Records a member's public key and invalidates its join token. Ignored if it already has a key. */
export interface MemberEnroll extends Infer<typeof MemberEnroll> {}
export const MemberEnroll = variant('memberEnroll', 60, {
  member: memberId,
  key: memberKey,
  /** Each endorsement covers the signer of the next one. The last one covers `member` and `key`. */
  endorsements: list(Endorsement, limits.maxEndorsements),
});

/**
 * Internal. Opens a repair: removes a damaged member, and adds its successor with the same addresses and role. Ignored
 * while the repair of another member is open.
 */
export interface MemberRepair extends Infer<typeof MemberRepair> {}
export const MemberRepair = variant('memberRepair', 61, {
  member: memberId,
  /** The command is ignored unless this is the next member ID. */
  successor: memberId,
  /** The hash for the secret with which the successor joins, as in `memberAdd`. */
  joinSecretHash: bytes(limits.joinSecretHashBytes, limits.joinSecretHashBytes),
  /** The damage, in the member's words. */
  problem: string(limits.maxRepairProblemBytes),
});

/** Internal. Closes the repair once its successor has caught up. */
export interface MemberRepairClose extends Infer<typeof MemberRepairClose> {}
export const MemberRepairClose = variant('memberRepairClose', 62, { successor: memberId });

/** Internal. Records who has transferred the leadership, after the transfer. */
export interface LeaderTransfer extends Infer<typeof LeaderTransfer> {}
export const LeaderTransfer = variant('leaderTransfer', 57, { principal: author, to: memberId });

/** Internal. Records an incident, or replaces the one with the same kind, member and start. */
export interface IncidentSet extends Infer<typeof IncidentSet> {}
export const IncidentSet = variant('incidentSet', 52, { incident: Incident });

/** Internal. Records an episode, or replaces the one with the same ID. Ignored if the namespace no longer exists. */
export interface EpisodeSet extends Infer<typeof EpisodeSet> {}
export const EpisodeSet = variant('episodeSet', 55, {
  namespace: bytes(0, limits.maxNamespaceBytes),
  episode: ContentionEpisode,
});
