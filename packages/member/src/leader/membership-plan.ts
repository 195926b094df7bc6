import { type Configuration, type ConfigurationChange, type MemberId, maxLearners, maxVoters } from '@conclave/core';

/** The role of each member that the member table keeps. */
export type Roles = ReadonlyMap<MemberId, 'voter' | 'learner'>;

/** The configuration that the member table calls for. */
export interface DesiredMembers {
  readonly roles: Roles;
  readonly leaseReads: boolean;
}

/** The leader's current view of the members. */
export interface MemberHealth {
  /** Members that respond and have acknowledged the member table, including the leader. */
  readonly reachable: ReadonlySet<MemberId>;
  /** Learners that may be promoted. */
  readonly caughtUp: ReadonlySet<MemberId>;
}

/**
 * Returns the largest safe step from a non-joint configuration toward the desired one, or `null` if there is none.
 *
 * New members join as learners and are promoted once they have caught up. A majority of the new voters must be
 * reachable. Otherwise the change could be neither committed nor undone, and the cluster would stall. The leaving
 * voters go together or not at all, because a new leader cannot tell yet which of them are down.
 */
export function planChange(
  { learners, leaseReads, voters }: Configuration,
  desired: DesiredMembers,
  { caughtUp, reachable }: MemberHealth,
): ConfigurationChange | null {
  const { roles } = desired;
  const ready = learners.filter((member) => roles.get(member) === 'voter' && caughtUp.has(member));
  const staying = voters.filter((member) => roles.get(member) === 'voter');
  const kept = isQuorumOf([...staying, ...ready].slice(0, maxVoters), reachable) ? staying : voters;
  const promotable = ready.slice(0, maxVoters - kept.length);
  const promote = isQuorumOf([...kept, ...promotable], reachable) ? promotable : [];
  const leaving = voters.filter((member) => !kept.includes(member));
  const demote = leaving.filter((member) => roles.has(member));
  const remove = [...leaving, ...learners].filter((member) => !roles.has(member));
  const missing = [...roles.keys()].filter((member) => !voters.includes(member) && !learners.includes(member));
  const votersFirst = missing.toSorted((a, b) => Number(roles.get(b) === 'voter') - Number(roles.get(a) === 'voter'));
  // Learners that this change promotes or removes still count toward Raft's limit.
  const addLearners = votersFirst.slice(0, Math.max(0, maxLearners - learners.length - demote.length));
  const change = { addLearners, promote, demote, remove };
  const isEmpty = Object.values(change).flat().length === 0 && desired.leaseReads === leaseReads;
  return isEmpty ? null : { ...change, leaseReads: desired.leaseReads };
}

/**
 * Returns why the leaving voters cannot go, however long the running members get to catch up. `null` if they can, or
 * if there are none.
 */
export function describeStuck({ voters }: Configuration, roles: Roles, running: ReadonlySet<MemberId>): string | null {
  const leaving = voters.filter((member) => roles.get(member) !== 'voter');
  const wanted = [...roles.keys()].filter((member) => roles.get(member) === 'voter');
  // A future voter that is down is not promoted, and so does not count.
  const next = wanted.filter((member) => voters.includes(member) || running.has(member));
  if (leaving.length === 0 || isQuorumOf(next, running)) return null;
  const down = wanted.filter((member) => !running.has(member));
  return `without ${nameAll(leaving)}, no majority of the voters would be up: start or replace ${nameAll(down)}`;
}

function nameAll(members: readonly MemberId[]): string {
  return members.map((member) => `member ${member}`).join(' and ');
}

/** Returns why a voter must not be removed or demoted now, or `null`. Dropping one that is down can only help. */
export function refuseDeparture(
  configuration: Configuration,
  roles: Roles,
  running: ReadonlySet<MemberId>,
  member: MemberId,
): string | null {
  const rest = new Map([...roles].filter(([other]) => other !== member));
  const counts = roles.get(member) === 'voter' || (roles.has(member) && configuration.voters.includes(member));
  // The state machine refuses to drop the last voter, with a better message.
  if (!counts || !running.has(member) || ![...rest.values()].includes('voter')) return null;
  const stuck = describeStuck(configuration, rest, running);
  return stuck && `${stuck} first, or remove it if it is gone for good`;
}

export function isQuorumOf(voters: readonly MemberId[], present: ReadonlySet<MemberId>): boolean {
  return voters.filter((member) => present.has(member)).length * 2 > voters.length;
}
