import { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { describeHosts, surviveLastingPartition } from './availability.ts';
import {
  agreedLeader,
  type Cluster,
  catchUpMs,
  createCluster,
  currentMembers,
  highestApplied,
  isSettled,
} from './cluster.ts';
import { type Counts, sumCounts } from './counts.ts';
import { CausalResponses } from './invariants/causal-responses.ts';
import { AppliedInOrder, Commitment, LeaderCompleteness } from './invariants/commitment.ts';
import { DurableAcknowledgements } from './invariants/durable-acknowledgements.ts';
import { DurableBeforeSent } from './invariants/durable-before-sent.ts';
import { ElectionSafety, OneVotePerTerm } from './invariants/election-safety.ts';
import { ExclusiveLeases } from './invariants/exclusive-leases.ts';
import { FreshReads } from './invariants/fresh-reads.ts';
import { LocalState } from './invariants/local-state.ts';
import { LeaderAppendOnly, LogMatching } from './invariants/log-matching.ts';
import { Configurations, ElectedByVoters, RestoredSnapshots } from './invariants/membership.ts';
import { RivalQuorums } from './invariants/rival-quorums.ts';
import { Ledger } from './ledger.ts';
import { Load } from './load.ts';
import { Nemesis } from './nemesis.ts';
import { type Observer, Observers } from './observer.ts';
import { Operator } from './operator.ts';
import type { Settings } from './swarm.ts';
import { Trace } from './trace.ts';
import { assertInvariant } from './violation.ts';

export interface RunReport {
  readonly hash: string;
  readonly simulatedMs: number;
  readonly events: number;
  readonly committed: number;
  readonly terms: number;
  readonly faults: Counts;
  readonly network: Counts;
  readonly disk: Counts;
  readonly load: Counts;
  readonly operator: Counts;
  readonly snapshots: Counts;
}

/** A healed cluster must elect a leader and catch up within this many election timeouts. */
const healingElections = 60;

/**
 * Simulates core for one seed in three phases: random faults, a lasting partition, and recovery.
 * @throws Violation if an invariant fails
 */
export function simulate(seed: number, settings: Settings, print: ((line: string) => void) | null = null): RunReport {
  const random = new Random(seed);
  const scheduler = new VirtualScheduler();
  const trace = new Trace(print);
  const observers = new Observers();
  observers.add(...invariants());
  const cluster = createCluster(settings, scheduler, random.fork('cluster'), trace, observers);
  for (const host of cluster.hosts) host.start();
  const load = new Load(cluster.hosts, scheduler, random.fork('load'), settings.load, observers);
  const nemesis = new Nemesis(cluster, scheduler, random.fork('nemesis'), settings.faults);
  const operator = new Operator(cluster.hosts, scheduler, random.fork('operator'), settings.membership);
  observers.add(nemesis, operator);

  scheduler.runUntil(settings.faultPhaseMs);
  load.stop();
  operator.stop();
  nemesis.stop();
  surviveLastingPartition(cluster, scheduler, random.fork('lasting partition'), settings);
  heal(cluster, scheduler, settings);
  for (const observer of observers.with.onEnd) observer.onEnd?.(currentMembers(cluster.hosts));
  const { hosts, network, snapshots } = cluster;
  return {
    hash: trace.hash,
    simulatedMs: scheduler.now,
    events: scheduler.eventCount,
    committed: highestApplied(hosts),
    terms: Math.max(...hosts.map((host) => host.node?.state.term ?? 0)),
    faults: nemesis.counts,
    network: network.counts,
    disk: sumCounts(hosts.map((host) => host.diskScheduler)),
    load: load.counts,
    operator: operator.counts,
    snapshots: sumCounts([snapshots, ...hosts]),
  };
}

function invariants(): Observer[] {
  const ledger = new Ledger();
  return [
    ledger,
    new ElectionSafety(),
    new OneVotePerTerm(),
    new LeaderAppendOnly(),
    new LogMatching(ledger),
    new Commitment(ledger),
    new LeaderCompleteness(ledger),
    new AppliedInOrder(ledger),
    new DurableBeforeSent(ledger),
    new FreshReads(),
    new ExclusiveLeases(),
    new CausalResponses(),
    new DurableAcknowledgements(ledger),
    new LocalState(),
    new Configurations(),
    new ElectedByVoters(),
    new RivalQuorums(),
    new RestoredSnapshots((index) => ledger.committed[index]?.term),
  ];
}

/** Checks liveness: the cluster must elect a leader, serve a write and a read, and bring every member up to date. */
function heal(cluster: Cluster, scheduler: VirtualScheduler, settings: Settings): void {
  const { disk, electionMs } = settings;
  const slowMs = disk.maxStallMs + snapshotMs(settings) + catchUpMs(cluster.hosts, settings);
  const deadline = scheduler.now + healingElections * electionMs + slowMs;
  let written = false;
  let served = false;
  const hasRecovered = (): boolean => {
    const hosts = currentMembers(cluster.hosts);
    const leader = agreedLeader(hosts);
    if (leader === null) return false;
    if (!written) leader.write(new Uint8Array(8), (result) => (written = typeof result === 'object'));
    if (written && !served) hosts[0]?.read((result) => (served = typeof result === 'object'));
    return written && served && isSettled(hosts) && hosts.every((host) => host.appliedIndex === highestApplied(hosts));
  };
  while (!hasRecovered()) {
    assertInvariant(
      scheduler.now < deadline,
      'liveness',
      () => `the cluster did not recover: ${describeHosts(cluster.hosts)}`,
    );
    scheduler.runUntil(scheduler.now + settings.electionMs / 2);
  }
}

/** Time allowed for snapshots. A member may need a second one if the log is compacted during the first. */
function snapshotMs({ snapshots }: Settings): number {
  return 20 * snapshots.meanSendMs;
}
