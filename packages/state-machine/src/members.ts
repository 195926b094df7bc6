// The replicated member table and cluster settings. The table holds the desired membership, and the leader changes the
// Raft configuration to match it.

import { boolean, bytes, list, nullable, oneOf, struct, text, uint } from '@conclave/formats/fields';
import {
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
import type { ChangeTracker } from './checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from './checkpoint/table.ts';
import type { Hash64 } from './encoding/hash.ts';
import { checkIntact, limitExceeded } from './errors.ts';
import type { LevelRecord } from './level.ts';

export type Role = MemberDescription['role'];

interface MemberRow extends MemberDescription {
  /** Proves the key to peers that missed the enrollment. Empty if the key was in the first member table. */
  readonly endorsements: readonly Endorsement[];
  /** Hash of the secret in the join token. `null` for a founding member, and once the key is recorded. */
  readonly joinSecretHash: Uint8Array | null;
  /** Unix time in milliseconds after which peers no longer enroll this member. */
  readonly enrollByMs: number;
}

/** A member's desired role, its addresses and its key. Once it has a key, the key never changes. */
export interface MemberRecord extends MemberRow, StoredRecord {
  readonly table: 'members';
}

/** Cluster-wide settings. The record is first stored with the founding members. */
export class ClusterRecord implements StoredRecord {
  readonly table = 'cluster';
  checksum: Hash64 | null = null;
  /** Next member ID to assign, or 0 until the founding members are recorded. IDs are never reused. */
  nextMember = 0;
  leaseReads = false;
  /** Log index of the last change. Peers compare it to decide which member table is newer. */
  changedAt = 0;
  /** Unix time in milliseconds at which the founding members were recorded, or `null` until then. */
  foundedAtMs: number | null = null;

  get isSeeded(): boolean {
    return this.nextMember > 0;
  }
}

/** The parts of the state that membership commands use. */
export interface MemberState {
  readonly cluster: ClusterRecord;
  readonly members: Map<number, MemberRecord>;
  readonly level: LevelRecord;
  readonly tracker: ChangeTracker;
}

export const clusterTable: Table<MemberState> = defineTable({
  name: 'cluster',
  prefix: 0x08,
  fields: struct({ nextMember: uint, changedAt: uint, leaseReads: boolean, foundedAtMs: nullable(uint) }),
  load: ({ cluster }, row) => Object.assign(cluster, row),
});

export const membersTable: Table<MemberState> = defineTable({
  name: 'members',
  prefix: 0x09,
  fields: struct<MemberRow>({
    member: uint,
    role: oneOf('learner', 'voter', 'removed'),
    name: text,
    clientUrl: text,
    peerUrl: text,
    key: nullable(text),
    endorsements: list(struct({ member: uint, key: text, signature: bytes })),
    joinSecretHash: nullable(bytes),
    enrollByMs: uint,
  }),
  key: ({ member }) => [member],
  load: (state, row) => {
    checkIntact(row.member < state.cluster.nextMember, 'member ID was never assigned');
    return addRecord(state, row);
  },
});

/** Records the founding members. Successive leaders may each propose a seed, and only the first one counts. */
export function memberSeed(state: MemberState, context: ApplyContext, { members }: MemberSeed): void {
  const ids = new Set(members.map(({ member }) => member));
  const isValid = ids.size === members.length && members.some(({ role }) => role === 'voter');
  if (state.cluster.isSeeded || !isValid) return;
  for (const founder of members.toSorted((a, b) => a.member - b.member)) {
    addMember(state, context, { ...founder, joinSecretHash: null });
    state.cluster.nextMember = founder.member + 1;
  }
  state.cluster.foundedAtMs = context.wallTimeMs;
  markChanged(state, context);
}

export function memberAdd(state: MemberState, context: ApplyContext, operation: MemberAdd): MemberAddResult {
  const { clientUrl, joinSecretHash, name, peerUrl, role } = operation;
  checkSeeded(state);
  checkRoleLimit(state, role);
  checkAddresses(state, null, clientUrl, peerUrl);
  const id = state.cluster.nextMember;
  if (id > limits.maxMemberId) throw limitExceeded('all member IDs have been used', limits.maxMemberId);
  const description = { member: id, role, name: name ?? `member-${id}`, clientUrl, peerUrl, key: null };
  checkName(state, description.name);
  addMember(state, context, { ...description, joinSecretHash: joinSecretHash.slice() });
  state.cluster.nextMember = id + 1;
  markChanged(state, context);
  return { type: 'memberAdd', member: id };
}

/** Records a member's key. If several processes present the same join token, the first entry decides. */
export function memberEnroll(
  state: MemberState,
  context: ApplyContext,
  { endorsements, key, member }: MemberEnroll,
): void {
  const record = state.members.get(member);
  if (record === undefined || record.key !== null) return;
  const copies = endorsements.map((link) => ({ ...link, signature: Uint8Array.from(link.signature) }));
  changeMember(state, context, record, { key, endorsements: copies, joinSecretHash: null });
}

/** Removes a member, and gives its addresses and its role to the next ID. Returns false if that is not possible. */
export function replaceMember(
  state: MemberState,
  context: ApplyContext,
  member: number,
  joinSecretHash: Uint8Array,
): boolean {
  const record = state.members.get(member);
  if (record === undefined || record.role === 'removed') return false;
  if (record.role === 'voter' && !hasSuccessor(state, record)) return false;
  const { clientUrl, peerUrl, role } = record;
  const id = state.cluster.nextMember++;
  const name = record.name === `member-${member}` ? `member-${id}` : record.name;
  addMember(state, context, { member: id, role, name, clientUrl, peerUrl, key: null, joinSecretHash });
  changeMember(state, context, record, { role: 'removed' });
  evictRemovedMembers(state);
  return true;
}

export function memberUpdate(state: MemberState, context: ApplyContext, operation: MemberUpdate): MemberUpdateResult {
  checkSeeded(state);
  const record = requireMember(state, operation.member);
  const name = operation.name ?? record.name;
  const clientUrl = operation.clientUrl ?? record.clientUrl;
  const peerUrl = operation.peerUrl ?? record.peerUrl;
  checkAddresses(state, record, clientUrl, peerUrl);
  if (name !== record.name) checkName(state, name);
  if (clientUrl === record.clientUrl && name === record.name && peerUrl === record.peerUrl) {
    return { type: 'memberUpdate', changed: false };
  }
  changeMember(state, context, record, { clientUrl, name, peerUrl });
  return { type: 'memberUpdate', changed: true };
}

export function memberRole(
  state: MemberState,
  context: ApplyContext,
  { member, role }: MemberRoleChange,
): MemberRoleResult {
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
  changeMember(state, context, record, { role });
  evictRemovedMembers(state);
  return { type: 'memberRole', changed: true };
}

export function clusterSet(state: MemberState, context: ApplyContext, { leaseReads }: ClusterSet): ClusterSetResult {
  checkSeeded(state);
  if (leaseReads === null || leaseReads === state.cluster.leaseReads) return { type: 'clusterSet', changed: false };
  state.cluster.leaseReads = leaseReads;
  markChanged(state, context);
  return { type: 'clusterSet', changed: true };
}

function addMember(
  state: MemberState,
  { wallTimeMs }: ApplyContext,
  row: Omit<MemberRow, 'endorsements' | 'enrollByMs'>,
): void {
  state.tracker.markDirty(addRecord(state, { ...row, endorsements: [], enrollByMs: wallTimeMs + limits.enrollmentMs }));
}

function addRecord({ members }: MemberState, row: MemberRow): MemberRecord {
  const record: MemberRecord = { ...row, table: 'members', checksum: null };
  members.set(record.member, record);
  return record;
}

function changeMember(
  state: MemberState,
  context: ApplyContext,
  record: MemberRecord,
  change: Partial<MemberRow>,
): void {
  state.tracker.markDirty(Object.assign(record, change));
  markChanged(state, context);
}

function markChanged(state: MemberState, context: ApplyContext): void {
  state.cluster.changedAt = context.index;
  state.tracker.markDirty(state.cluster);
  context.membersChanged = true;
}

/** Evicts surplus records of removed members, lowest ID first. */
function evictRemovedMembers(state: MemberState): void {
  let surplus = countRole(state, 'removed') - limits.maxRemovedMembers;
  for (const record of state.members.values()) {
    if (surplus <= 0) return;
    if (record.role !== 'removed') continue;
    surplus -= 1;
    state.members.delete(record.member);
    state.tracker.markDeleted(record);
  }
}

function wasEvicted(state: MemberState, member: number, existing: MemberRecord | undefined): boolean {
  return existing === undefined && member < state.cluster.nextMember;
}

function requireMember(state: MemberState, member: number): MemberRecord {
  const record = state.members.get(member);
  if (record !== undefined && record.role !== 'removed') return record;
  const wasRemoved = record !== undefined || wasEvicted(state, member, record);
  throw new ProtocolError('NOT_FOUND', wasRemoved ? `member ${member} was removed` : `there is no member ${member}`);
}

function checkSeeded(state: MemberState): void {
  if (state.cluster.isSeeded) return;
  // Not UNAVAILABLE: the client would retry under the same identity and keep getting this cached response.
  throw new ProtocolError('NOT_FOUND', 'the founding members are not recorded yet; try again shortly');
}

/** A voter that has not enrolled may never start. If only such voters were left, no new member could join. */
function hasSuccessor(state: MemberState, leaving: MemberRecord): boolean {
  const others = [...state.members.values()].filter((record) => record !== leaving && record.role === 'voter');
  return others.some(({ key }) => key !== null || leaving.key === null);
}

function checkSuccessor(state: MemberState, leaving: MemberRecord): void {
  if (hasSuccessor(state, leaving)) return;
  const which = countRole(state, 'voter') === 1 ? 'the last voter' : 'the last voter that has joined';
  const advice = 'add or promote another voter, and start it first';
  throw new ProtocolError('INVALID_ARGUMENT', `member ${leaving.member} is ${which}: ${advice}`);
}

function checkRoleLimit(state: MemberState, role: 'voter' | 'learner'): void {
  const max = role === 'voter' ? limits.maxVoters : limits.maxLearners;
  if (countRole(state, role) >= max) throw limitExceeded(`the cluster already has the maximum number of ${role}s`, max);
}

function checkAddresses(
  state: MemberState,
  ignoredMember: MemberRecord | null,
  clientUrl: string,
  peerUrl: string,
): void {
  for (const { clientUrl: client, member, peerUrl: peer, role } of state.members.values()) {
    if (role === 'removed' || member === ignoredMember?.member) continue;
    const duplicateUrl = [clientUrl, peerUrl].find((url) => url === client || url === peer);
    if (duplicateUrl !== undefined)
      throw new ProtocolError('INVALID_ARGUMENT', `${duplicateUrl} is the address of member ${member}`);
  }
  if (clientUrl !== peerUrl) return;
  throw new ProtocolError('INVALID_ARGUMENT', `the client URL and peer URL must differ, got ${clientUrl} for both`);
}

function checkName({ level, members }: MemberState, name: string): void {
  const other = members.values().find((record) => record.role !== 'removed' && record.name === name);
  if (other !== undefined && level.current >= 3)
    throw new ProtocolError('INVALID_ARGUMENT', `${name} is the name of member ${other.member}: choose another name`);
}

function countRole(state: MemberState, targetRole: Role): number {
  let count = 0;
  for (const { role } of state.members.values()) if (role === targetRole) count += 1;
  return count;
}

/** A copy of the member table and the cluster settings. */
export interface Membership {
  /** Next member ID to assign, or 0 until the founding members are recorded. */
  readonly nextMember: number;
  /** Log index of the last change. */
  readonly changedAt: number;
  readonly leaseReads: boolean;
  /** Sorted by ID. Includes recently removed members. */
  readonly members: readonly MemberRow[];
}

/** Members are sorted by ID, because they are inserted in that order. */
export function listMembers(state: MemberState): MemberListResult {
  return {
    type: 'members',
    leaseReads: state.cluster.leaseReads,
    members: [...state.members.values()].map(describeMember),
  };
}

export function describeMembership(state: MemberState): Membership {
  const { changedAt, leaseReads, nextMember } = state.cluster;
  const members = [...state.members.values()].map(({ checksum: _checksum, table: _table, ...row }) => row);
  return { nextMember, changedAt, leaseReads, members };
}

function describeMember({ clientUrl, key, member, name, peerUrl, role }: MemberRecord): MemberDescription {
  return { member, name, clientUrl, peerUrl, role, key };
}
