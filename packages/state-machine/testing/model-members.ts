// Membership operations of the model.
import { type Mutation, ProtocolError, type Result } from '@conclave/protocol';
import type { ModelMember, ModelState } from './model-state.ts';

type MemberOperation = Extract<
  Mutation,
  { type: 'memberAdd' | 'memberUpdate' | 'memberRole' | 'clusterSet' | 'memberSeed' | 'memberEnroll' | 'clusterLevel' }
>;

const maxByRole = { voter: 9, learner: 32 };
const maxRemoved = 64;

export function runMemberOperation(model: ModelState, operation: MemberOperation): Result | null {
  if (operation.type === 'memberSeed') {
    const ids = operation.members.map(({ member }) => member);
    const isValid = new Set(ids).size === ids.length && operation.members.some(({ role }) => role === 'voter');
    if (model.nextMember === 0 && isValid) setMembers(model, operation.members, Math.max(...ids) + 1);
    return null;
  }
  if (operation.type === 'memberEnroll') {
    const before = model.members.find(({ member }) => member === operation.member);
    if (before?.key === null) replace(model, before, { ...before, key: operation.key });
    return null;
  }
  if (operation.type === 'clusterLevel') {
    const changed = operation.level > model.level;
    if (changed) model.level = operation.level;
    return { type: 'clusterLevel', changed };
  }
  if (model.nextMember === 0) throw new ProtocolError('NOT_FOUND', '');
  switch (operation.type) {
    case 'memberAdd': {
      const { clientUrl, peerUrl, role } = operation;
      const member = model.nextMember;
      const added = { member, name: operation.name ?? `member-${member}`, clientUrl, peerUrl, role, key: null };
      if (countRole(model, role) >= maxByRole[role]) throw new ProtocolError('LIMIT_EXCEEDED', '');
      checkAddresses(model, added);
      setMembers(model, [...model.members, added], member + 1);
      return { type: 'memberAdd', member };
    }
    case 'memberUpdate': {
      const before = requireMember(model, operation.member);
      const after: ModelMember = {
        ...before,
        name: operation.name ?? before.name,
        clientUrl: operation.clientUrl ?? before.clientUrl,
        peerUrl: operation.peerUrl ?? before.peerUrl,
      };
      checkAddresses(model, after);
      return { type: 'memberUpdate', changed: replace(model, before, after) };
    }
    case 'memberRole': {
      const { member, role } = operation;
      const known = model.members.find((candidate) => candidate.member === member);
      const isGone = known === undefined ? member < model.nextMember : known.role === 'removed';
      if (role === 'removed' && isGone) return { type: 'memberRole', changed: false };
      const before = requireMember(model, member);
      const voters = model.members.filter((row) => row.role === 'voter' && (before.key === null || row.key !== null));
      if (before.role === 'voter' && role !== 'voter' && voters.length === 1) {
        throw new ProtocolError('INVALID_ARGUMENT', '');
      }
      if (before.role !== role && role !== 'removed' && countRole(model, role) >= maxByRole[role]) {
        throw new ProtocolError('LIMIT_EXCEEDED', '');
      }
      return { type: 'memberRole', changed: replace(model, before, { ...before, role }) };
    }
    case 'clusterSet': {
      const changed = operation.leaseReads !== null && operation.leaseReads !== model.leaseReads;
      if (changed) {
        model.leaseReads = !model.leaseReads;
        setMembers(model, model.members, model.nextMember);
      }
      return { type: 'clusterSet', changed };
    }
  }
}

function replace(model: ModelState, before: ModelMember, after: ModelMember): boolean {
  if (JSON.stringify(before) === JSON.stringify(after)) return false;
  setMembers(
    model,
    model.members.map((candidate) => (candidate === before ? after : candidate)),
    model.nextMember,
  );
  return true;
}

function setMembers(model: ModelState, members: readonly ModelMember[], next: number): void {
  const sorted = members.toSorted((a, b) => a.member - b.member);
  const kept = new Set(sorted.filter(({ role }) => role === 'removed').slice(-maxRemoved));
  model.members = sorted.filter((candidate) => candidate.role !== 'removed' || kept.has(candidate));
  model.nextMember = next;
  model.membersChangedAt = model.index;
}

function requireMember(model: ModelState, member: number): ModelMember {
  const found = model.members.find((candidate) => candidate.member === member && candidate.role !== 'removed');
  if (found === undefined) throw new ProtocolError('NOT_FOUND', '');
  return found;
}

function checkAddresses(model: ModelState, candidate: ModelMember): void {
  const others = model.members.filter(({ member, role }) => role !== 'removed' && member !== candidate.member);
  const taken = new Set(others.flatMap(({ clientUrl, peerUrl }) => [clientUrl, peerUrl]));
  if (taken.has(candidate.clientUrl) || taken.has(candidate.peerUrl) || candidate.clientUrl === candidate.peerUrl) {
    throw new ProtocolError('INVALID_ARGUMENT', '');
  }
}

function countRole(model: ModelState, targetRole: ModelMember['role']): number {
  return model.members.filter(({ role }) => role === targetRole).length;
}
