// Membership and cluster settings. These operations record the desired state, and the leader then reconciles the Raft
// configuration with it.

import { level, memberId } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, choice, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

export const memberName = string(limits.maxMemberNameBytes);
export const memberKey = string(limits.maxMemberKeyBytes);
/** Unchecked, so that one bad record cannot make the whole list undecodable. */
const recordedUrl = string(limits.maxMemberUrlBytes);
const recordedRole = choice({ learner: 0, voter: 1, removed: 2 });

/** The role that a member should have. A new voter starts as a learner and is promoted once it has caught up. */
export type DesiredRole = Infer<typeof DesiredRole>;
export const DesiredRole = choice({ learner: 0, voter: 1 });

export interface MemberAddResult extends Infer<typeof MemberAddResult> {}
export const MemberAddResult = variant('memberAdd', 13, { member: memberId });

export interface MemberUpdateResult extends Infer<typeof MemberUpdateResult> {}
export const MemberUpdateResult = variant('memberUpdate', 14, { changed: boolean });

/** Promotes, demotes or permanently removes a member. The last enrolled voter must remain a voter. */
export interface MemberRoleChange extends Infer<typeof MemberRoleChange> {}
export const MemberRoleChange = variant('memberRole', 15, { member: memberId, role: recordedRole });

export interface MemberRoleResult extends Infer<typeof MemberRoleResult> {}
export const MemberRoleResult = variant('memberRole', 15, { changed: boolean });

/** Changes cluster-wide settings. `null` leaves a field unchanged. */
export interface ClusterSet extends Infer<typeof ClusterSet> {}
export const ClusterSet = variant('clusterSet', 16, {
  /** Whether the leader serves linearizable reads from a lease. This assumes bounded clock drift. */
  leaseReads: nullable(boolean),
});

export interface ClusterSetResult extends Infer<typeof ClusterSetResult> {}
export const ClusterSetResult = variant('clusterSet', 16, { changed: boolean });

/**
 * Raises the cluster level for good. Fails with `UNSUPPORTED_VERSION` unless the leader has recent reports from all
 * members, and all support the level. A level that the cluster has already reached changes nothing.
 */
export interface ClusterLevel extends Infer<typeof ClusterLevel> {}
export const ClusterLevel = variant('clusterLevel', 18, { level });

export interface ClusterLevelResult extends Infer<typeof ClusterLevelResult> {}
export const ClusterLevelResult = variant('clusterLevel', 18, { changed: boolean });

/** Lists the desired membership in ID order, including recently removed members. */
export interface MemberList extends Infer<typeof MemberList> {}
export const MemberList = variant('members', 37, {});

export interface MemberDescription extends Infer<typeof MemberDescription> {}
export const MemberDescription = struct({
  member: memberId,
  name: memberName,
  clientUrl: recordedUrl,
  peerUrl: recordedUrl,
  role: recordedRole,
  /** The member's public key, a compressed P-256 point in base64url. `null` until the member has enrolled. */
  key: nullable(memberKey),
});

export interface MemberListResult extends Infer<typeof MemberListResult> {}
export const MemberListResult = variant('members', 37, {
  leaseReads: boolean,
  /** Empty until the first leader has recorded the initial members. */
  members: list(MemberDescription, limits.maxVoters + limits.maxLearners + limits.maxRemovedMembers),
});
