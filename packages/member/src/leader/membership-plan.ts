import { type Configuration, type ConfigurationChange, type MemberId, maxLearners, maxVoters } from '@conclave/core';

/** The configuration that the member table calls for. */
export interface DesiredMembers {
  readonly roles: ReadonlyMap<MemberId, 'voter' | 'learner'>;
  readonly leaseReads: boolean;
}

/** The leader's current view of the members. */
export interface MemberHealth {
  /** Members that are replicating and responded within an election timeout, including the leader. */
  readonly reachable: ReadonlySet<MemberId>;
  /** Learners that may be promoted. */
  readonly caughtUp: ReadonlySet<MemberId>;
}

export interface Plan {
  /** `null` if no step is possible now. */
  readonly change: ConfigurationChange | null;
  /** The reason why `change` does not reach the desired configuration, or `null`. */
  readonly waitsFor: string | null;
}

/**
 * Plans the largest safe step from a non-joint configuration toward the desired one.
 *
 * New members join as learners and are promoted once they have caught up. A majority of the new voters must be
 * reachable. Otherwise the change could be neither committed nor undone, and the cluster would stall.
 */
export function planChange(configuration: Configuration, desired: DesiredMembers, health: MemberHealth): Plan {
  const { learners, voters } = configuration;
  const { roles } = desired;
  const present = new Set([...voters, ...learners]);
  const missing = [...roles].filter(([member]) => !present.has(member));
  const promotable = learners.filter((member) => roles.get(member) === 'voter');
  const leaving = voters.filter((member) => roles.get(member) !== 'voter');
  const differences = { missing, promotable, leaving, dropped: learners.filter((member) => !roles.has(member)) };
  // Try to remove all departing voters, then only the unreachable ones, then none.
  const attempts = [leaving, leaving.filter((member) => !health.reachable.has(member)), []];
  for (const removed of attempts) {
    const change = buildChange(configuration, desired, health, { ...differences, leaving: removed });
    if (change === null) continue;
    const waitsFor = removed.length < leaving.length ? explainVoters(leaving) : explainLearners(differences, health);
    return { change, waitsFor };
  }
  if (leaving.length > 0) return { change: null, waitsFor: explainVoters(leaving) };
  const noQuorum = `with ${promotable.join(', ')} the reachable voters would not be a majority`;
  return { change: null, waitsFor: explainLearners(differences, health) ?? (promotable.length > 0 ? noQuorum : null) };
}

interface Differences {
  readonly missing: readonly (readonly [MemberId, 'voter' | 'learner'])[];
  readonly promotable: readonly MemberId[];
  readonly leaving: readonly MemberId[];
  readonly dropped: readonly MemberId[];
}

/** Returns `null` if the change is a no-op or unsafe. */
function buildChange(
  { leaseReads, learners, voters }: Configuration,
  desired: DesiredMembers,
  { caughtUp, reachable }: MemberHealth,
  { dropped, leaving, missing, promotable }: Differences,
): ConfigurationChange | null {
  const staying = voters.filter((member) => !leaving.includes(member));
  const promote = promotable.filter((member) => caughtUp.has(member)).slice(0, maxVoters - staying.length);
  const demote = leaving.filter((member) => desired.roles.get(member) === 'learner');
  const remove = [...leaving.filter((member) => !desired.roles.has(member)), ...dropped];
  // Learners that this change promotes or removes still count toward Raft's limit.
  const learnerSlots = Math.max(0, maxLearners - learners.length - demote.length);
  const votersFirst = missing.toSorted(([, a], [, b]) => Number(b === 'voter') - Number(a === 'voter'));
  const addLearners = votersFirst.slice(0, learnerSlots).map(([member]) => member);
  const nextVoters = [...staying, ...promote];
  const changesVoters = leaving.length > 0 || promote.length > 0;
  if (changesVoters && !isQuorumOf(nextVoters, reachable)) return null;
  const changesLeaseReads = desired.leaseReads !== leaseReads;
  if (!changesVoters && addLearners.length === 0 && remove.length === 0 && !changesLeaseReads) return null;
  return { addLearners, promote, demote, remove, leaseReads: desired.leaseReads };
}

export function isQuorumOf(voters: readonly MemberId[], present: ReadonlySet<MemberId>): boolean {
  return voters.filter((member) => present.has(member)).length * 2 > voters.length;
}

function explainVoters(leaving: readonly MemberId[]): string {
  return `without ${leaving.join(', ')} the reachable voters would not be a majority`;
}

function explainLearners({ missing, promotable }: Differences, { caughtUp }: MemberHealth): string | null {
  const behind = promotable.filter((member) => !caughtUp.has(member));
  if (behind.length > 0) return `${behind.join(', ')} must catch up before they vote`;
  return missing.length > 0 ? `${missing.map(([member]) => member).join(', ')} must join as learners first` : null;
}
