// What can happen next in a modeled cluster. The product's code makes every decision.
import type { MemberId } from '@conclave/core';
import { applyChange, finalConfiguration } from '@conclave/core/src/configuration-change.ts';
import { memberMay } from '@conclave/protocol';
import type * as plan from '../../src/leader/membership-plan.ts';
import { findObstacle } from '../../src/repair/repair-rules.ts';
import {
  type Cluster,
  configurationOf,
  hasLeader,
  hasMajority,
  hasVote,
  idAt,
  idsOf,
  isChanging,
  isRunning,
  type Member,
  roles,
  stateOf,
  withConfiguration,
  withHealth,
} from './state.ts';
import { add, closeRepair, enroll, grantRepair, setRole } from './table.ts';

export type Planner = Pick<typeof plan, 'planChange' | 'describeStuck' | 'refuseDeparture'>;

export interface ModelEvent<Name extends string = string> {
  readonly name: Name;
  readonly next: Cluster;
}

/** Something that a cluster does by itself. */
export type Step = ModelEvent<'catch up' | 'change' | 'leave joint' | 'enroll' | 'grant repair' | 'close repair'>;

export function listSteps(planner: Planner, cluster: Cluster): Step[] {
  const steps: Step[] = [];
  const isLed = hasLeader(cluster);
  cluster.forEach((member, i) => {
    // Without a leader, a voter becomes current by winning the election.
    if (member.health === 'behind' && member.hasKey && (isLed ? member.place !== 'none' : hasVote(member)))
      offer(steps, 'catch up', withHealth(cluster, i, 'current'));
    if (!isLed) return;
    if (!member.hasKey && isRunning(member) && hasSponsor(cluster)) offer(steps, 'enroll', enroll(cluster, i));
    if (member.health === 'damaged' && mayRepair(cluster, i)) offer(steps, 'grant repair', grantRepair(cluster, i));
    if (member.isSuccessor && member.health === 'current' && stateOf(member) === member.role)
      offer(steps, 'close repair', closeRepair(cluster, i));
  });
  if (!isLed) return steps;
  if (!cluster.some(isChanging)) offer(steps, 'change', beginChange(planner, cluster));
  else offer(steps, 'leave joint', leaveJoint(cluster));
  return steps;
}

/**
 * Leaves out the faults that cost the majority. Only restarts and more faults could follow, and the search reaches the
 * same states by taking the restarts first.
 */
export function listFaults(cluster: Cluster): ModelEvent[] {
  const faults: ModelEvent[] = [];
  cluster.forEach((member, i) => {
    if (isRunning(member)) faults.push({ name: 'kill', next: withHealth(cluster, i, 'down') });
    // A damaged member starts as soon as it can read its files again.
    else faults.push({ name: 'restart', next: withHealth(cluster, i, 'behind') });
    if (member.health !== 'damaged') faults.push({ name: 'damage', next: withHealth(cluster, i, 'damaged') });
  });
  return [...faults.filter((fault) => hasMajority(fault.next)), { name: 'lose leader', next: loseLeader(cluster) }];
}

/** Includes the changes of a role that the leader refuses, because 1.0.0-rc.4 accepted them. */
export function listCommands(cluster: Cluster, maxMembers: number): ModelEvent[] {
  const commands: ModelEvent[] = [];
  if (!hasLeader(cluster)) return commands;
  if (cluster.length < maxMembers) offer(commands, 'add', add(cluster));
  for (let i = 0; i < cluster.length; i++)
    for (const role of roles) offer(commands, `make ${role}`, setRole(cluster, i, role));
  return commands;
}

export function isStuck(planner: Planner, cluster: Cluster): boolean {
  return planner.describeStuck(configurationOf(cluster), rolesOf(cluster), reportingOf(cluster)) !== null;
}

/** Returns whether the leader refuses to remove or demote a member. */
export function isRefused(planner: Planner, cluster: Cluster, index: number): boolean {
  return (
    planner.refuseDeparture(configurationOf(cluster), rolesOf(cluster), reportingOf(cluster), idAt(index)) !== null
  );
}

function offer<Name extends string>(events: ModelEvent<Name>[], name: Name, next: Cluster | null): void {
  if (next !== null) events.push({ name, next });
}

function beginChange(planner: Planner, cluster: Cluster): Cluster | null {
  const configuration = configurationOf(cluster);
  const current = new Set(idsOf(cluster, ({ health }) => health === 'current'));
  const desired = { roles: rolesOf(cluster), leaseReads: false };
  const change = planner.planChange(configuration, desired, { reachable: current, caughtUp: current });
  if (change === null) return null;
  const next = applyChange(configuration, change);
  // A change that Raft rejects is no step, so a plan that insists on one never completes.
  return 'reason' in next || change.promote?.some((id) => !current.has(id)) ? null : withConfiguration(cluster, next);
}

/** A leader that has removed or demoted itself resigns. */
function leaveJoint(cluster: Cluster): Cluster {
  const next = withConfiguration(cluster, finalConfiguration(configurationOf(cluster)));
  return hasLeader(next) ? next : loseLeader(next);
}

/** The next leader starts without having heard from anybody. */
function loseLeader(cluster: Cluster): Cluster {
  return cluster.map((member) => (isRunning(member) ? { ...member, health: 'behind' } : member));
}

function hasSponsor(cluster: Cluster): boolean {
  const isSponsor = (member: Member): boolean =>
    isRunning(member) && member.hasKey && member.place !== 'none' && memberMay('sponsor', stateOf(member));
  return cluster.some(isSponsor);
}

function mayRepair(cluster: Cluster, index: number): boolean {
  const id = idAt(index);
  const isLastVoter = cluster.every(({ hasKey, role }, i) => i === index || !hasKey || role !== 'voter');
  const [successor] = idsOf(cluster, ({ isSuccessor }) => isSuccessor);
  const obstacle = findObstacle(
    { id, isDiverged: false, release: '', silentMs: 0, minSilentMs: 0, isLastVoter },
    {
      configuration: configurationOf(cluster),
      healthy: idsOf(cluster, (member) => hasVote(member) && member.health === 'current'),
      releaseOf: () => '',
      lastRepair: successor === undefined ? null : { member: 0, successor, problem: '', startedAtMs: 0, isOpen: true },
    },
  );
  return obstacle === null;
}

function rolesOf(cluster: Cluster): plan.Roles {
  const table = new Map<MemberId, 'voter' | 'learner'>();
  for (const [i, { role }] of cluster.entries()) if (role !== 'removed') table.set(idAt(i), role);
  return table;
}

/** The members that the leader knows to be up. It hears only from those that have enrolled. */
function reportingOf(cluster: Cluster): Set<MemberId> {
  return new Set(idsOf(cluster, (member) => isRunning(member) && member.hasKey && member.role !== 'removed'));
}
