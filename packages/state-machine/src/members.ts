// The replicated member table and cluster settings. The table holds the desired membership, and the leader changes the
// Raft configuration to match it.
import {
  type ClusterLevel,
  type ClusterSet,
  type ClusterSetResult,
  type Endorsement,
  limits,
  type MemberAdd,
  type MemberAddResult,
  type MemberDescription,
  type MemberEnroll,
  type MemberListResult,
  type MemberRoleChange,
  type MemberRoleResult,
  type MemberSeed,
  type MemberUpdate,
  type MemberUpdateResult,
  ProtocolError,
} from '@conclave/protocol';
import type { ApplyContext } from './apply-context.ts';
import type { StoredRecord } from './encoding/tables.ts';
import { limitExceeded } from './errors.ts';
import type { State } from './state.ts';

export type Role = MemberDescription['role'];

type MemberRow = MemberDescription & Readonly<Pick<MemberRecord, 'endorsements' | 'joinSecretHash' | 'enrollByMs'>>;

/** A member's desired role, its addresses and its key. */
export class MemberRecord implements StoredRecord {
  readonly table = 'member';
  readonly id: number;
  role: Role;
  name: string;
  clientUrl: string;
  peerUrl: string;
  /** The member's public key, or `null` until it has enrolled. It never changes afterward. */
  key: string | null;
  /** Proves the key to peers that missed the enrollment. Empty if the key was in the first member table. */
  endorsements: readonly Endorsement[];
  /** Hash of the secret in the join token. `null` for a founding member, and once the key is recorded. */
  joinSecretHash: Uint8Array | null;
  /** Unix time in milliseconds after which peers no longer enroll this member. */
  readonly enrollByMs: number;

  high = 0;
  low = 0;
  stored = false;

  constructor({ clientUrl, endorsements, enrollByMs, joinSecretHash, key, member, name, peerUrl, role }: MemberRow) {
    this.id = member;
    this.role = role;
    this.name = name;
    this.clientUrl = clientUrl;
    this.peerUrl = peerUrl;
    this.key = key;
    this.endorsements = endorsements;
    this.joinSecretHash = joinSecretHash;
    this.enrollByMs = enrollByMs;
  }
}

/** Cluster-wide settings. The record is first stored with the founding members. */
export class ClusterRecord implements StoredRecord {
  readonly table = 'cluster';
  /** Next member ID to assign, or 0 until the founding members are recorded. */
  nextMember = 0;
  leaseReads = false;
  /** Highest command version that may be proposed. */
  level = 1;
  /** Log index of the last change. Peers compare it to decide which member table is newer. */
  changedAt = 0;

  high = 0;
  low = 0;
  stored = false;

  get isSeeded(): boolean {
    return this.nextMember > 0;
  }
}

/** Member IDs are unsigned 32-bit integers and are never reused. */
const maxMemberId = 0xffff_ffff;

/** Records the founding members. Successive leaders may each propose a seed, and only the first one counts. */
export function memberSeed(state: State, context: ApplyContext, { members }: MemberSeed): void {
  const ids = new Set(members.map(({ member }) => member));
  const isValid = ids.size === members.length && members.some(({ role }) => role === 'voter');
  if (state.cluster.isSeeded || !isValid) return;
  for (const founder of members.toSorted((a, b) => a.member - b.member)) {
    addRecord(state, context, { ...founder, joinSecretHash: null });
    state.cluster.nextMember = founder.member + 1;
  }
  markChanged(state, context);
}

export function memberAdd(state: State, context: ApplyContext, operation: MemberAdd): MemberAddResult {
  const { clientUrl, joinSecretHash, name, peerUrl, role } = operation;
  checkSeeded(state);
  checkRoleLimit(state, role);
  checkAddresses(state, null, clientUrl, peerUrl);
  const id = state.cluster.nextMember;
  if (id > maxMemberId) throw limitExceeded('all member IDs have been used', maxMemberId);
  const description = { member: id, role, name: name ?? `member-${id}`, clientUrl, peerUrl, key: null };
  addRecord(state, context, { ...description, joinSecretHash: joinSecretHash.slice() });
  state.cluster.nextMember = id + 1;
  markChanged(state, context);
  return { type: 'memberAdd', member: id };
}

/** Records a member's key. If several processes present the same join token, the first entry decides. */
export function memberEnroll(state: State, context: ApplyContext, { endorsements, key, member }: MemberEnroll): void {
  const record = state.members.get(member);
  if (record === undefined || record.key !== null) return;
  record.key = key;
  record.endorsements = endorsements.map((link) => ({ ...link, signature: Uint8Array.from(link.signature) }));
  record.joinSecretHash = null;
  state.tracker.markDirty(record);
  markChanged(state, context);
}

export function memberUpdate(state: State, context: ApplyContext, operation: MemberUpdate): MemberUpdateResult {
  checkSeeded(state);
  const record = requireMember(state, operation.member);
  const { clientUrl = record.clientUrl, name = record.name, peerUrl = record.peerUrl } = withoutNulls(operation);
  checkAddresses(state, record, clientUrl, peerUrl);
  if (clientUrl === record.clientUrl && name === record.name && peerUrl === record.peerUrl) {
    return { type: 'memberUpdate', changed: false };
  }
  Object.assign(record, { clientUrl, name, peerUrl });
  state.tracker.markDirty(record);
  markChanged(state, context);
  return { type: 'memberUpdate', changed: true };
}

export function memberRole(state: State, context: ApplyContext, { member, role }: MemberRoleChange): MemberRoleResult {
  checkSeeded(state);
  const existing = state.members.get(member);
  // Removal is idempotent.
  if (role === 'removed' && (existing?.role === 'removed' || wasEvicted(state, member, existing))) {
    return { type: 'memberRole', changed: false };
  }
  const record = requireMember(state, member);
  if (record.role === role) return { type: 'memberRole', changed: false };
  if (record.role === 'voter') checkSuccessor(state, record);
  if (role !== 'removed') checkRoleLimit(state, role);
  record.role = role;
  state.tracker.markDirty(record);
  evictRemovedMembers(state);
  markChanged(state, context);
  return { type: 'memberRole', changed: true };
}

export function clusterSet(state: State, context: ApplyContext, { leaseReads }: ClusterSet): ClusterSetResult {
  checkSeeded(state);
  if (leaseReads === null || leaseReads === state.cluster.leaseReads) return { type: 'clusterSet', changed: false };
  state.cluster.leaseReads = leaseReads;
  markChanged(state, context);
  return { type: 'clusterSet', changed: true };
}

/** Raises the cluster's command version. The leader proposes this once all members support it. */
export function clusterLevel(state: State, context: ApplyContext, { level }: ClusterLevel): void {
  if (!state.cluster.isSeeded || level <= state.cluster.level) return;
  state.cluster.level = level;
  markChanged(state, context);
}

function addRecord(
  state: State,
  { wallTimeMs }: ApplyContext,
  row: Omit<MemberRow, 'endorsements' | 'enrollByMs'>,
): void {
  const record = new MemberRecord({ ...row, endorsements: [], enrollByMs: wallTimeMs + limits.enrollmentMs });
  state.members.set(record.id, record);
  state.tracker.markDirty(record);
}

function markChanged(state: State, context: ApplyContext): void {
  state.cluster.changedAt = context.index;
  state.tracker.markDirty(state.cluster);
  context.membersChanged = true;
}

/** Evicts surplus records of removed members, lowest ID first. */
function evictRemovedMembers(state: State): void {
  let surplus = countRole(state, 'removed') - limits.maxRemovedMembers;
  for (const record of state.members.values()) {
    if (surplus <= 0) return;
    if (record.role !== 'removed') continue;
    surplus -= 1;
    state.members.delete(record.id);
    state.tracker.markDeleted(record);
  }
}

function wasEvicted(state: State, member: number, existing: MemberRecord | undefined): boolean {
  return existing === undefined && member < state.cluster.nextMember;
}

function requireMember(state: State, member: number): MemberRecord {
  const record = state.members.get(member);
  if (record !== undefined && record.role !== 'removed') return record;
  const wasRemoved = record !== undefined || wasEvicted(state, member, record);
  throw new ProtocolError('NOT_FOUND', wasRemoved ? `member ${member} was removed` : `there is no member ${member}`);
}

function checkSeeded(state: State): void {
  if (state.cluster.isSeeded) return;
  // Not UNAVAILABLE: the client would retry under the same identity and keep getting this cached response.
  throw new ProtocolError('NOT_FOUND', 'the founding members are not recorded yet; try again shortly');
}

/** A voter that has not enrolled may never start. If only such voters were left, no new member could join. */
function checkSuccessor(state: State, leaving: MemberRecord): void {
  const others = [...state.members.values()].filter((record) => record !== leaving && record.role === 'voter');
  if (others.some(({ key }) => key !== null || leaving.key === null)) return;
  const which = others.length === 0 ? 'the last voter' : 'the last voter that has joined';
  throw new ProtocolError('INVALID_ARGUMENT', `member ${leaving.id} is ${which} and cannot be removed or demoted`);
}

function checkRoleLimit(state: State, role: 'voter' | 'learner'): void {
  const max = role === 'voter' ? limits.maxVoters : limits.maxLearners;
  if (countRole(state, role) >= max) throw limitExceeded(`the cluster already has the maximum number of ${role}s`, max);
}

function checkAddresses(state: State, ignoredMember: MemberRecord | null, clientUrl: string, peerUrl: string): void {
  for (const { clientUrl: client, id, peerUrl: peer, role } of state.members.values()) {
    if (role === 'removed' || id === ignoredMember?.id) continue;
    const duplicateUrl = [clientUrl, peerUrl].find((url) => url === client || url === peer);
    if (duplicateUrl !== undefined)
      throw new ProtocolError('INVALID_ARGUMENT', `${duplicateUrl} is the address of member ${id}`);
  }
  if (clientUrl !== peerUrl) return;
  throw new ProtocolError('INVALID_ARGUMENT', `the client URL and peer URL must differ, got ${clientUrl} for both`);
}

function countRole(state: State, targetRole: Role): number {
  let count = 0;
  for (const { role } of state.members.values()) if (role === targetRole) count += 1;
  return count;
}

function withoutNulls({ clientUrl, name, peerUrl }: MemberUpdate): {
  readonly clientUrl?: string;
  readonly name?: string;
  readonly peerUrl?: string;
} {
  return {
    ...(clientUrl === null ? {} : { clientUrl }),
    ...(name === null ? {} : { name }),
    ...(peerUrl === null ? {} : { peerUrl }),
  };
}

/** A copy of the member table and the cluster settings. */
export interface Membership {
  /** Next member ID to assign, or 0 until the founding members are recorded. */
  readonly nextMember: number;
  /** Log index of the last change. */
  readonly changedAt: number;
  readonly leaseReads: boolean;
  /** Highest command version that may be proposed. */
  readonly level: number;
  /** Sorted by ID. Includes recently removed members. */
  readonly members: readonly MemberRow[];
}

/** Members are sorted by ID, because they are inserted in that order. */
export function listMembers(state: State): MemberListResult {
  return {
    type: 'members',
    leaseReads: state.cluster.leaseReads,
    members: [...state.members.values()].map(describeMember),
  };
}

export function describeMembership(state: State): Membership {
  const { changedAt, leaseReads, level, nextMember } = state.cluster;
  const members = [...state.members.values()].map((record) => ({
    ...describeMember(record),
    endorsements: record.endorsements,
    joinSecretHash: record.joinSecretHash,
    enrollByMs: record.enrollByMs,
  }));
  return { nextMember, changedAt, leaseReads, level, members };
}

function describeMember({ clientUrl, id, key, name, peerUrl, role }: MemberRecord): MemberDescription {
  return { member: id, name, clientUrl, peerUrl, role, key };
}
