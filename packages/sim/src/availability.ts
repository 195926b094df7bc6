import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { agreedLeader, type Cluster, catchUpMs, currentMembers, currentVoters, isSettled } from './cluster.ts';
import type { Host } from './host.ts';
import type { Settings } from './swarm.ts';
import { assertInvariant } from './violation.ts';

/** The cluster must commit a write within this many election timeouts. */
const maxElections = 60;

/** A leader with a quorum must keep its term for this many election timeouts. */
const stableElections = 10;

/**
 * Checks availability during a partition that does not heal. A majority stays fully connected, and any other link may
 * be cut in either direction. Some leader must commit a write, and a leader inside the majority must not be deposed.
 *
 * This tests CheckQuorum, PreVote and leader stickiness, which no safety invariant depends on (thesis §4.2.3, §6.2,
 * §9.6; Cloudflare, 2020-11-02; openraft #2080).
 */
export function surviveLastingPartition(
  cluster: Cluster,
  scheduler: VirtualScheduler,
  random: Random,
  settings: Settings,
): void {
  const { network } = cluster;
  const { electionMs, disk } = settings;
  // Let delayed messages arrive and disk stalls end.
  scheduler.runUntil(scheduler.now + settings.network.maxStragglerMs + disk.maxStallMs);
  finishChanges(cluster, scheduler, settings);
  // Let a leader emerge, so that the partition can strand it.
  scheduler.runUntil(scheduler.now + 5 * electionMs);
  const hosts = currentMembers(cluster.hosts);
  const leader = agreedLeader(hosts);
  const majority = partition(cluster, leader, random);
  const term = highestTerm(hosts);

  // Check this before writing. While logs are equal, only stickiness stops a partitioned member from winning.
  if (leader !== null && majority.includes(leader) && hasLowLatency(settings)) {
    scheduler.runUntil(scheduler.now + stableElections * electionMs);
    assertInvariant(
      highestTerm(hosts) === term,
      'stable leadership',
      () => `${leader.id} led ${term}, now: ${describeHosts(hosts)}`,
    );
  }

  const deadline = scheduler.now + maxElections * electionMs + disk.maxStallMs + catchUpMs(cluster.hosts, settings);
  let written = false;
  const tryWrite = (): boolean => {
    for (const host of hosts.filter((candidate) => candidate.node?.state.role === 'leader'))
      host.write(new Uint8Array(8), (result) => (written ||= typeof result === 'object'));
    scheduler.runUntil(scheduler.now + electionMs / 2);
    return written;
  };
  while (!tryWrite())
    assertInvariant(scheduler.now < deadline, 'availability', () => `no write was committed: ${describeHosts(hosts)}`);
  for (const host of hosts) if (!host.isUp) host.start();
  network.heal();
}

/** Waits for any membership change in progress to complete. */
function finishChanges({ hosts }: Cluster, scheduler: VirtualScheduler, settings: Settings): void {
  const { disk, electionMs } = settings;
  const deadline = scheduler.now + maxElections * electionMs + disk.maxStallMs + catchUpMs(hosts, settings);
  while (!isSettled(hosts)) {
    assertInvariant(
      scheduler.now < deadline,
      'liveness',
      () => `a membership change is stuck: ${describeHosts(hosts)}`,
    );
    scheduler.runUntil(scheduler.now + settings.electionMs / 2);
  }
}

/** Returns whether network and disk are so fast that latency alone will not cause an election. */
function hasLowLatency({ electionMs, heartbeatMs, network, disk }: Settings): boolean {
  return (
    electionMs - 2 * heartbeatMs > 20 * (network.minDelayMs + network.meanDelayMs + disk.minWriteMs + disk.meanWriteMs)
  );
}

/** Cuts links and returns the majority that stays connected. Biased toward leaving the leader out of it. */
function partition(cluster: Cluster, leader: Host | null, random: Random): Host[] {
  const { network } = cluster;
  const hosts = currentVoters(cluster.hosts);
  const order = random.shuffle(hosts);
  if (leader !== null && random.chance(0.5)) order.push(...order.splice(order.indexOf(leader), 1));
  const size = Math.floor(hosts.length / 2) + 1;
  const majority = order.slice(0, size);
  const cutShare = random.pick([0.3, 0.5, 0.8, 1]);
  // In this variant the minority loses only its links to the leader, so only stickiness protects the leader.
  const cutsLeaderOnly = leader !== null && majority.includes(leader) && random.chance(0.4);
  for (const host of order.slice(size)) {
    if (cutsLeaderOnly) {
      network.cut(host.id, leader.id);
      network.cut(leader.id, host.id);
      continue;
    }
    for (const other of hosts) {
      if (other === host) continue;
      if (random.chance(cutShare)) network.cut(host.id, other.id);
      if (random.chance(cutShare)) network.cut(other.id, host.id);
    }
    if (host !== leader && random.chance(0.3)) host.crash();
  }
  return majority;
}

function highestTerm(hosts: readonly Host[]): number {
  return Math.max(...hosts.map((host) => host.node?.state.term ?? 0));
}

export function describeHosts(hosts: readonly Host[]): string {
  return hosts.map(describeHost).join('; ');
}

function describeHost(host: Host): string {
  const raft = host.node?.state;
  if (raft === undefined) return `${host.id} down`;
  const { log } = raft;
  const { voters, votersOutgoing } = raft.configuration;
  return `${host.id} ${raft.role} [${voters.join()}|${votersOutgoing.join()}] term ${raft.term} leader ${raft.leader} log ${log.lastIndex} committed ${log.committed} applied ${log.applied}`;
}
