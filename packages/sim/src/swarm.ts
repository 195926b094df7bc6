import { Random } from '@conclave/member/in-memory';

/**
 * The parameters of a run, derived from its seed. Each run enables a random subset of the faults, because a fault that
 * is always on can mask bugs (Groce et al., "Swarm Testing", 2012).
 */
export interface Settings {
  readonly members: number;
  readonly electionMs: number;
  readonly heartbeatMs: number;
  readonly maxAppendBytes: number;
  readonly maxInFlightAppends: number;
  readonly maxLogWindowBytes: number;
  readonly maxUnappliedBytes: number;
  readonly network: NetworkSettings;
  readonly disk: DiskSettings;
  readonly faults: FaultSettings;
  readonly load: LoadSettings;
  readonly membership: MembershipSettings;
  readonly snapshots: SnapshotSettings;
  /** Simulated time during which faults are injected. */
  readonly faultPhaseMs: number;
}

export interface NetworkSettings {
  readonly minDelayMs: number;
  readonly meanDelayMs: number;
  readonly lossRate: number;
  /** Loss rate for appends with entries. Losing only these makes logs diverge while elections still succeed. */
  readonly bulkLossRate: number;
  readonly duplicateRate: number;
  /** Fraction of messages delayed by up to `maxStragglerMs`, which can outlast elections and restarts. */
  readonly stragglerRate: number;
  readonly maxStragglerMs: number;
  /** Fraction of appends that arrive with only a prefix of their entries. */
  readonly shortenRate: number;
  /** Probability that a peer notices a broken connection or a crash. */
  readonly disconnectRate: number;
}

export interface DiskSettings {
  readonly minWriteMs: number;
  readonly meanWriteMs: number;
  /** Mean time between stalls of one disk; Infinity for none. */
  readonly meanStallEveryMs: number;
  readonly maxStallMs: number;
  /** Maximum number of persist jobs per write. With 1, a crash can fall between any two jobs. */
  readonly maxMergedJobs: number;
}

/** Faults aimed at the leader. A freeze combines a pause with isolation. See nemesis.ts. */
export type LeaderFault = 'crash' | 'pause' | 'isolate' | 'oneWay' | 'freeze' | 'freezeAndRestart';

export const leaderFaults: readonly LeaderFault[] = ['crash', 'pause', 'isolate', 'oneWay'];

/** Each `…EveryMs` field is the mean time between faults across the cluster, or Infinity to disable the fault. */
export interface FaultSettings {
  readonly crashEveryMs: number;
  /** Interval between faults aimed at the current leader. Most bugs need leader changes to show. */
  readonly leaderEveryMs: number;
  readonly leaderFaults: readonly LeaderFault[];
  readonly crashAllEveryMs: number;
  readonly maxDownMs: number;
  /** Scales the probability of a brief crash right after sending a vote, acknowledgement or read request. */
  readonly crashAfterSendRate: number;
  /** Fraction of restarts after which the member can receive but not send for a while. */
  readonly muteRestartRate: number;
  readonly pauseEveryMs: number;
  readonly maxPauseMs: number;
  readonly partitionEveryMs: number;
  readonly maxPartitionMs: number;
  /** Largest deviation of a member's clock rate from true time. */
  readonly clockDrift: number;
}

export interface LoadSettings {
  readonly clients: number;
  readonly operationsPerSecond: number;
  readonly readShare: number;
  /** Fraction of reads sent to a random member instead of a presumed leader. */
  readonly readAnywhereShare: number;
  readonly maxValueBytes: number;
}

export interface MembershipSettings {
  /** Number of hosts outside the initial configuration. */
  readonly spares: number;
  /** Mean time between membership changes, or Infinity for none. */
  readonly changeEveryMs: number;
  /** Fraction of leaders that are asked for a change as soon as they are elected. */
  readonly changeOnElectionRate: number;
  /** Fraction of changes that demote or promote one voter, which keeps the cluster near its initial size. */
  readonly singleVoterShare: number;
  readonly transferEveryMs: number;
  /** The initial setting. Later changes may toggle it. */
  readonly leaseReads: boolean;
}

export interface SnapshotSettings {
  /** Mean time between checkpoints of one member; Infinity for none. */
  readonly checkpointEveryMs: number;
  readonly keptLogEntries: number;
  readonly keptLogBytes: number;
  readonly keptForPeersBytes: number;
  readonly meanSendMs: number;
  readonly failRate: number;
  readonly unreportedRate: number;
  readonly repeatRate: number;
}

export function settingsFor(seed: number, members: number | null, faultPhaseMs: number): Settings {
  const random = new Random(seed).fork('swarm');
  const sometimes = (probability: number, low: number, high: number): number =>
    random.chance(probability) ? random.between(low, high) : Number.POSITIVE_INFINITY;
  const rarely = (probability: number, high: number): number =>
    random.chance(probability) ? random.between(0, high) : 0;
  const isFaultFree = random.chance(0.05);
  // A fifth of the runs combine fast elections with a fault for nearly every leader, to reach Raft's figure 8.
  const churn = !isFaultFree && random.chance(0.2);
  const heartbeatMs = churn ? 20 : random.pick([20, 50, 100]);
  const settings = {
    members: members ?? random.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 7]),
    heartbeatMs,
    electionMs: heartbeatMs * (churn ? 3 : random.pick([3, 5, 10])),
    maxAppendBytes: random.pick(churn ? [1, 262_144] : [1, 200, 1_000, 262_144]),
    maxInFlightAppends: random.pick([1, 2, 8, 64]),
    maxLogWindowBytes: random.pick([1, 1_000, 33_554_432]),
    maxUnappliedBytes: random.pick([1, 4_000, 67_108_864]),
    network: {
      minDelayMs: random.between(0.05, 1),
      meanDelayMs: random.pick(churn ? [1, 5] : [0.2, 1, 5, 20]),
      lossRate: isFaultFree ? 0 : rarely(0.6, churn ? 0.4 : 0.1),
      bulkLossRate: churn ? random.pick([0, 0.5, 0.8]) : 0,
      duplicateRate: isFaultFree ? 0 : rarely(0.5, 0.1),
      stragglerRate: isFaultFree ? 0 : rarely(0.5, 0.2),
      maxStragglerMs: random.pick([30, 300, 3_000]),
      shortenRate: isFaultFree ? 0 : rarely(0.4, 0.5),
    },
    disk: {
      minWriteMs: random.between(0.05, 1),
      meanWriteMs: random.pick(churn ? [0.3, 3] : [0.3, 1, 5, 15]),
      meanStallEveryMs: isFaultFree ? Number.POSITIVE_INFINITY : sometimes(0.3, 2_000, 20_000),
      maxStallMs: random.pick([200, 2_000]),
      maxMergedJobs: random.pick([1, 3, 1_000]),
    },
    faults: {
      leaderFaults,
      leaderEveryMs: churn
        ? random.between(40, 300)
        : isFaultFree
          ? Number.POSITIVE_INFINITY
          : random.pick([300, 1_000, 3_000, Number.POSITIVE_INFINITY]),
      crashEveryMs: isFaultFree ? Number.POSITIVE_INFINITY : sometimes(0.7, 300, 8_000),
      crashAllEveryMs: isFaultFree ? Number.POSITIVE_INFINITY : sometimes(0.3, 3_000, 20_000),
      maxDownMs: random.pick(churn ? [10, 100, 300] : [10, 500, 4_000]),
      crashAfterSendRate: isFaultFree ? 0 : random.pick([0, 0, 1]),
      muteRestartRate: random.pick([0, 0, 0.5]),
      pauseEveryMs: isFaultFree ? Number.POSITIVE_INFINITY : sometimes(0.4, 1_000, 10_000),
      maxPauseMs: random.pick(churn ? [100, 300] : [100, 1_500, 6_000]),
      partitionEveryMs: isFaultFree ? Number.POSITIVE_INFINITY : sometimes(0.7, 500, 8_000),
      maxPartitionMs: random.pick(churn ? [100, 300] : [200, 2_000, 8_000]),
      clockDrift: random.pick([0, 0.001, 0.05]),
    },
    load: {
      clients: random.integer(1, 8),
      operationsPerSecond: random.pick([20, 100, 100, 400]),
      readShare: random.between(0.1, 0.7),
      readAnywhereShare: random.pick([0.1, 0.5, 1]),
      maxValueBytes: random.pick([16, 300, 2_000]),
    },
    faultPhaseMs,
  };
  const isChanging = random.chance(0.6);
  const hasSnapshotFaults = !isFaultFree && random.chance(0.5);
  const leaseReads = random.chance(0.5);
  const base = leaseReads && random.chance(0.6) ? withStaleLeaders(settings, random) : settings;
  return {
    ...base,
    network: { ...base.network, disconnectRate: random.pick([0, 0.5, 1]) },
    membership: {
      spares: isChanging ? random.integer(0, 4) : 0,
      changeEveryMs: isChanging ? random.pick([100, 500, 2_000]) : Number.POSITIVE_INFINITY,
      changeOnElectionRate: isChanging ? random.pick([0, 1]) : 0,
      singleVoterShare: random.pick([0, 0.1, 1]),
      transferEveryMs: random.pick([200, 2_000, Number.POSITIVE_INFINITY]),
      leaseReads,
    },
    snapshots: {
      checkpointEveryMs: random.pick([50, 500, Number.POSITIVE_INFINITY]),
      keptLogEntries: random.pick([1, 20, 500]),
      keptLogBytes: random.pick([1, 67_108_864]),
      keptForPeersBytes: random.pick([1, 536_870_912]),
      meanSendMs: random.pick([5, 100, 1_000]),
      failRate: hasSnapshotFaults ? 0.3 : 0,
      unreportedRate: hasSnapshotFaults ? 0.1 : 0,
      repeatRate: hasSnapshotFaults ? 0.2 : 0,
    },
  };
}

type BaseSettings = Omit<Settings, 'membership' | 'snapshots' | 'network'> & {
  readonly network: Omit<NetworkSettings, 'disconnectRate'>;
};

/**
 * Tunes a run to expose leases that last slightly too long. That requires a read at a leader that was just replaced.
 * Leaders freeze for about one election, clocks drift, and many clients read from any self-declared leader.
 */
function withStaleLeaders<Base extends BaseSettings>(settings: Base, random: Random): Base {
  const electionMs = random.pick([60, 100, 200]);
  return {
    ...settings,
    members: Math.max(settings.members, 3),
    heartbeatMs: 20,
    electionMs,
    network: { ...settings.network, meanDelayMs: 0.5, lossRate: 0, bulkLossRate: 0 },
    disk: { ...settings.disk, meanWriteMs: 0.3, meanStallEveryMs: Number.POSITIVE_INFINITY },
    faults: {
      ...settings.faults,
      leaderFaults: ['freeze', 'freeze', 'freezeAndRestart', 'freezeAndRestart', 'crash'],
      leaderEveryMs: random.between(3, 8) * electionMs,
      crashEveryMs: random.pick([300, 3_000, Number.POSITIVE_INFINITY]),
      maxPartitionMs: 4 * electionMs,
      maxDownMs: 10,
      maxPauseMs: random.between(1.5, 3) * electionMs,
      clockDrift: random.pick([0.001, 0.2, 0.35]),
    },
    load: {
      clients: 64,
      operationsPerSecond: 800,
      readShare: random.pick([0.6, 0.99]),
      readAnywhereShare: 0,
      maxValueBytes: 16,
    },
  };
}
