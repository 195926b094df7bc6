import {
  defaultTuning,
  type LeaseCheckpointSchedule,
  type MemberSettings,
  memoryBudgets,
  type Tuning,
} from '@conclave/member';
import { Random } from '@conclave/member/in-memory';
import type { AccessMode } from '@conclave/protocol';
import { type DiskSettings, type FaultSettings, leaderFaults } from '../swarm.ts';
import type { DelaySettings } from './delays.ts';
import { type LastingSettings, lastingSettings } from './lasting/settings.ts';
import { randomTuning } from './tuning.ts';

/**
 * The parameters of a whole-member run, derived from its seed as in swarm.ts. Each `…EveryMs` field is a mean interval,
 * or Infinity to disable the event.
 */
export interface MemberRunSettings {
  readonly members: number;
  readonly electionMs: number;
  readonly heartbeatMs: number;
  /** The log tail retained for lagging members. A short one forces snapshots. */
  readonly keptLog: { readonly entries: number; readonly bytes: number };
  /** Much faster than in production, because simulated sessions and terms are short. */
  readonly leaseCheckpoints: LeaseCheckpointSchedule;
  /** The other limits of all members. */
  readonly tuning: Tuning;
  readonly memoryBudgetBytes: number;
  /**
   * While faults are injected, a member's real memory is full at a state of about this size, which is far below its
   * capacity. `null` if memory is ample.
   */
  readonly fullAtBytes: number | null;
  readonly delays: DelaySettings;
  /** Maximum delay before a member's next event loop turn. */
  readonly maxTurnMs: number;
  readonly minDelayMs: number;
  readonly meanDelayMs: number;
  /** Additional one-way delay between members. */
  readonly distanceMs: number;
  /** Fraction of peer frames that the transport rejects. */
  readonly dropRate: number;
  /** Interval between breaks of each peer connection. */
  readonly linkBreakEveryMs: number;
  /** Interval between stalls of each link's bulk channel. */
  readonly bulkStallEveryMs: number;
  readonly clientBreakEveryMs: number;
  readonly disk: DiskSettings;
  /** Interval between write errors on each disk. An error stops the process. */
  readonly writeErrorEveryMs: number;
  readonly faults: FaultSettings;
  readonly staleLeaderEveryMs: number;
  /** Interval between the steps of an upgrade. */
  readonly upgradeEveryMs: number;
  readonly operator: OperatorSettings;
  readonly clients: ClientSettings;
  readonly rogues: RogueSettings;
  /** Absent if the run uses no credentials and no access rules. */
  readonly access?: AccessSettings;
  /** Absent if the run has no managed configuration. */
  readonly config?: ConfigSettings;
  /** Absent if the run damages no disk. */
  readonly repair?: RepairSettings;
  /** `null` if the run has no phase with lasting faults. */
  readonly lasting: LastingSettings | null;
  /** Whether the run ends with a phase in which one member applies a write differently. */
  readonly mutatesState: boolean;
  /** Simulated time during which faults are injected. */
  readonly faultPhaseMs: number;
}

export interface OperatorSettings {
  readonly changeEveryMs: number;
  readonly transferEveryMs: number;
  /** Whether the operator starts by enabling lease reads. Later changes may toggle them. */
  readonly leaseReads: boolean;
}

export const intentKinds = ['lock', 'shared', 'several', 'permits', 'election'] as const;
type IntentKind = (typeof intentKinds)[number];

export interface ClientSettings {
  readonly count: number;
  readonly operationsPerSecond: number;
  readonly keys: number;
  readonly locks: number;
  /** Number of permits per semaphore. */
  readonly permits: number;
  /** Fraction of operations that acquire a lock, permit or leadership. */
  readonly intentShare: number;
  readonly intentKinds: readonly IntentKind[];
  /** Fraction of those operations that pass a function to `withLock`, `once` or `cron` instead. */
  readonly taskShare: number;
  /** Probability of acquiring a nested hold. Locks and permits add it to a base probability of 0.25. */
  readonly nestedShare: number;
  /** Probability that the holder of a single lock upgrades or downgrades it. */
  readonly convertShare: number;
  /** Fraction of acquires that are aborted at a random time, which may race with the grant. */
  readonly cancelShare: number;
  /** Fraction of acquires that abort the one that has waited longest, which most likely blocks others. */
  readonly displaceShare: number;
  readonly ttlsMs: readonly number[];
  /** Share of the clients that leave their TTL to the cluster. */
  readonly defaultTtlShare: number;
  readonly maxHoldMs: number;
  /** Interval between pauses of each client. Some pauses outlast the TTL. */
  readonly pauseEveryMs: number;
  readonly maxPauseMs: number;
  /** Mean lifetime of a client. A killed client is replaced. */
  readonly killEveryMs: number;
  /** Fraction of those deaths in which the process can say that it is exiting. */
  readonly exitShare: number;
  /** With 0, the clients do not call `runShards`. */
  readonly shardCount: number;
  /** Fraction of clients that pause after an election, and so keep relying on the old leader's renewals. */
  readonly pauseAfterElectionShare: number;
  readonly targetedPauses: TargetedPauses;
  /** Fraction of revocations whose notification is lost together with the holder's connection. */
  readonly lostRevocationShare: number;
  readonly maxValueBytes: number;
  /** Fraction of operations that start many concurrent puts, which the leader batches. */
  readonly burstShare: number;
  readonly compactShare: number;
  /** Fraction of operations that inspect a lock or revoke a hold or session. */
  readonly adminShare: number;
  readonly watchBufferBytes: number;
  /** Fraction of key operations that use the HTTP or etcd API. With 0, clients use only the SDK. */
  readonly adapterShare: number;
}

/** Settings for pauses at the moments when a client is most likely to overestimate its session's TTL. */
export interface TargetedPauses {
  /** Fraction of sent frames that are followed by a short pause and then a long one. */
  readonly afterSendShare: number;
  /** Fraction of connections whose welcome message is followed by a pause. */
  readonly afterWelcomeShare: number;
}

export interface RogueSettings {
  readonly count: number;
  readonly ttlMs: number;
  readonly moveEveryMs: number;
  readonly sendEveryMs: number;
  /** Time between two naps, each of which lasts until the session is about to expire. */
  readonly awakeMs: number;
  /** Fraction of requests sent on a superseded connection. */
  readonly oldShare: number;
  readonly locks: number;
}

export interface AccessSettings {
  /** The `access` setting of all members. */
  readonly exposure: 'open' | 'insecure' | 'enforced';
  readonly initialMode: AccessMode;
  /** Probability that a write of the rules administrator changes the rules. */
  readonly changeShare: number;
  /** Mean interval between the intruder's requests. */
  readonly intrudeEveryMs: number;
}

export interface ConfigSettings {
  /** The names of the documents. */
  readonly documents: readonly string[];
  /** Without enforcement, one editor has no credentials and claims the name of an approver. */
  readonly isEnforced: boolean;
  /** Whether the cluster also has two namespaces, one of which churns. */
  readonly hasNeighbors: boolean;
  /** Mean duration of a validation. A slow one lets other writes outdate its verdict. */
  readonly meanValidationMs: number;
  /** Fraction of validations that hit the time limit, so that two attempts of one write can get different verdicts. */
  readonly killedValidationShare: number;
  /** Fraction of reviewed writes whose connection is lost as they are applied, so that the SDK sends them again. */
  readonly lostResponseShare: number;
  /** Interval between the actions of each person. */
  readonly actEveryMs: number;
  /** Fraction of values that harm some or all applications. */
  readonly harmfulShare: number;
  readonly instances: number;
  readonly instanceTtlMs: number;
  /** Interval between the crashes, exits and pauses of each application. */
  readonly applicationFaultEveryMs: number;
  /** Share of an application's changes after which it soon exits cleanly, whatever the value. */
  readonly exitAfterChangeShare: number;
}

export interface RepairSettings {
  readonly damageEveryMs: number;
  /** Mean interval at which the disks of any number of members fail for a while. */
  readonly diskFaultEveryMs: number;
  /** Fraction of a repair's steps at which the damaged server or the leader is killed. */
  readonly crashShare: number;
  /** Fraction of damaged members whose address is also used by a server with a wrong key or secret. */
  readonly impostorShare: number;
}

export const rejoinSecret: Uint8Array = new Uint8Array(32).fill(2);

/** Enough for the last phases of a run, in which every write must succeed. */
const tinyCapacityBytes = 524_288;

/** Keeps any two clocks within the SDK's safety margin of 1% of the TTL. */
const maxClockDrift = 0.004;

export function memberSettingsFor(seed: number, members: number | null, faultPhaseMs: number): MemberRunSettings {
  const random = new Random(seed).fork('members');
  const never = Number.POSITIVE_INFINITY;
  const isFaultFree = random.chance(0.08);
  const sometimes = (probability: number, low: number, high: number): number =>
    !isFaultFree && random.chance(probability) ? random.between(low, high) : never;
  const heartbeatMs = random.pick([20, 50, 100]);
  const operator = random.fork('operator');
  const founders = members ?? random.pick([1, 2, 3, 3, 3, 3, 3, 5, 5, 7]);
  const electionMs = heartbeatMs * random.pick([4, 8, 10]);
  const lasting = lastingSettings(random.fork('lasting'));
  const rare = new Random(seed).fork('rare');
  const maxValueBytes = random.pick([24, 24, 300, 300, 3_000, 3_000, 3_000, 65_536]);
  const defaultTtl = lasting === null ? defaultTtlSettings(new Random(seed).fork('default TTL')) : null;
  const adapterShare = new Random(seed).fork('adapters').pick([0, 0, 0, 0.2, 0.7]);
  // The pools must still hold a list of all keys, and a few etcd calls of each client.
  const tinyBudgetBytes = (adapterShare === 0 ? 524_288 : 3_145_728) + 256 * maxValueBytes;
  const distanceMs = random.fork('distance').pick([0, 0, 0, 0, 0, 1, 10, electionMs >= 400 ? 50 : 0]);
  return {
    members: founders,
    operator: {
      changeEveryMs: operator.pick([300, 1_000, 4_000, never, never]),
      transferEveryMs: operator.pick([500, 3_000, never]),
      leaseReads: operator.chance(0.5),
    },
    heartbeatMs,
    electionMs,
    distanceMs,
    keptLog: { entries: random.fork('log').pick([1, 20, 200, 65_536]), bytes: 67_108_864 },
    // The promises about lasting faults assume the limits of production.
    leaseCheckpoints:
      lasting === null ? checkpointSchedule(random.fork('checkpoints'), distanceMs) : defaultTuning.leaseCheckpoints,
    tuning:
      lasting === null
        ? { ...randomTuning(rare, distanceMs), ...(defaultTtl !== null && { defaultTtl }) }
        : defaultTuning,
    memoryBudgetBytes: lasting === null && rare.chance(0.3) ? tinyBudgetBytes : memoryBudgets.default,
    fullAtBytes:
      lasting === null ? new Random(seed).fork('memory').pick([32_000, 96_000, ...Array(10).fill(null)]) : null,
    delays: {
      siteShare: isFaultFree ? 0 : rare.pick([0, 0.25, 0.25, 1]),
      everyMs: rare.pick([300, 3_000]),
      maxMs: rare.pick([50, 400, 2_000]),
    },
    maxTurnMs: random.fork('turns').pick([0.2, 1, 3]),
    minDelayMs: random.between(0.05, 1),
    meanDelayMs: random.pick([0.2, 1, 4]),
    dropRate: !isFaultFree && random.chance(0.3) ? random.between(0, 0.02) : 0,
    linkBreakEveryMs: sometimes(0.5, 300, 5_000),
    bulkStallEveryMs: isFaultFree ? never : random.fork('clogs').pick([1_000, 5_000, never, never]),
    clientBreakEveryMs: sometimes(0.7, 500, 10_000),
    disk: {
      minWriteMs: random.between(0.05, 1),
      meanWriteMs: random.pick([0.3, 1, 5]),
      meanStallEveryMs: sometimes(0.25, 2_000, 15_000),
      maxMergedJobs: Number.POSITIVE_INFINITY,
      maxStallMs: random.pick([200, 1_500]),
    },
    writeErrorEveryMs: sometimes(0.15, 5_000, 30_000),
    faults: {
      leaderFaults,
      leaderEveryMs: isFaultFree ? never : random.pick([500, 1_500, 4_000, never]),
      crashEveryMs: sometimes(0.6, 800, 8_000),
      crashAllEveryMs: sometimes(0.2, 5_000, 20_000),
      maxDownMs: random.pick([50, 500, 3_000]),
      pauseEveryMs: sometimes(0.4, 1_000, 8_000),
      maxPauseMs: random.pick([100, 1_000, 4_000]),
      partitionEveryMs: sometimes(0.6, 800, 6_000),
      maxPartitionMs: random.pick([200, 1_500, 5_000]),
      clockDrift: random.pick([0, 0.001, maxClockDrift]),
      // Only the core simulator injects these two faults.
      crashAfterSendRate: 0,
      muteRestartRate: 0,
    },
    staleLeaderEveryMs: sometimes(0.4, 500, 2_500),
    upgradeEveryMs: isFaultFree ? never : new Random(seed).fork('upgrades').pick([150, 500, ...Array(6).fill(never)]),
    clients: {
      count: random.integer(2, 6),
      operationsPerSecond: random.pick([20, 60, 150]),
      keys: random.pick([1, 3, 8]),
      locks: random.pick([1, 2, 2]),
      ...intentSettings(random.fork('intents')),
      taskShare: new Random(seed).fork('tasks').pick([0, 0, 0, 0.3, 0.9]),
      displaceShare: random.fork('displacements').pick([0, 0, 0.2, 0.6]),
      ttlsMs: random.pick([[1_000], [1_000, 2_000], [1_500, 5_000]]),
      defaultTtlShare: defaultTtl === null ? 0 : 0.7,
      maxHoldMs: random.pick([20, 300, 1_500, 4_000]),
      pauseEveryMs: sometimes(0.6, 1_500, 10_000),
      maxPauseMs: random.pick([500, 4_000]),
      pauseAfterElectionShare: isFaultFree ? 0 : random.pick([0, 0.5]),
      targetedPauses: targetedPauseSettings(random.fork('pauses'), isFaultFree),
      lostRevocationShare: isFaultFree ? 0 : rare.pick([0, 0.8]),
      maxValueBytes,
      burstShare: random.fork('bursts').pick([0, 0.005, 0.02]),
      compactShare: random.pick([0, 0, 0.01, 0.05]),
      adminShare: random.fork('breaks').pick([0, 0.02, 0.08]),
      watchBufferBytes: random.pick([4_096, 20_000, 1_048_576]),
      killEveryMs: sometimes(0.4, 2_000, 15_000),
      exitShare: new Random(seed).fork('exits').pick([0, 0.5, 1]),
      shardCount: new Random(seed).fork('shards').pick([0, 0, 0, 0, 0, 0, 1, 5]),
      adapterShare,
    },
    rogues: rogueSettings(random.fork('rogues')),
    lasting,
    mutatesState: new Random(seed).fork('mutations').chance(0.3),
    faultPhaseMs,
  };
}

export function settingsOfEachMember(
  settings: MemberRunSettings,
): Omit<MemberSettings, 'id' | 'clusterId' | 'members' | 'key' | 'enrollment'> {
  const { access, electionMs, heartbeatMs, keptLog, leaseCheckpoints, memoryBudgetBytes } = settings;
  const raft = { ...settings.tuning.raft, keptLogEntries: keptLog.entries, keptLogBytes: keptLog.bytes };
  const tuning = { ...settings.tuning, raft, leaseCheckpoints };
  return {
    electionMs,
    heartbeatMs,
    memoryBudgetBytes,
    ...(settings.fullAtBytes !== null && { stateCapacityBytes: tinyCapacityBytes }),
    tuning,
    rejoinSecret,
    pid: null,
    access: access?.exposure ?? 'open',
  };
}

/** Scales the default TTLs and the size of a large fleet down to a run. Returns `null` for most runs. */
function defaultTtlSettings(random: Random): Tuning['defaultTtl'] | null {
  const scaled = { shortMs: 1_000, longMs: random.pick([2_000, 4_000]), largeFleetClients: random.integer(1, 7) };
  return random.chance(0.3) ? scaled : null;
}

function targetedPauseSettings(random: Random, isFaultFree: boolean): TargetedPauses {
  if (isFaultFree) return { afterSendShare: 0, afterWelcomeShare: 0 };
  return { afterSendShare: random.pick([0, 0, 0.02, 0.15]), afterWelcomeShare: random.pick([0, 0, 0.3]) };
}

function rogueSettings(random: Random): RogueSettings {
  return {
    count: random.pick([0, 0, 1, 2]),
    ttlMs: random.pick([1_000, 3_000]),
    moveEveryMs: random.pick([40, 200, 1_000]),
    sendEveryMs: random.pick([20, 100]),
    oldShare: random.pick([0.1, 0.5]),
    locks: random.pick([1, 2]),
    awakeMs: random.pick([150, 400, Number.POSITIVE_INFINITY]),
  };
}

function intentSettings(
  random: Random,
): Pick<ClientSettings, 'permits' | 'intentShare' | 'intentKinds' | 'nestedShare' | 'convertShare' | 'cancelShare'> {
  return {
    permits: random.pick([1, 2, 3]),
    intentShare: random.pick([0.13, 0.3, 0.6]),
    intentKinds: random.chance(0.4) ? intentKinds : random.shuffle(intentKinds).slice(0, random.integer(1, 3)),
    nestedShare: random.pick([0, 0, 0.1, 0.4]),
    convertShare: random.pick([0, 0.3, 0.8]),
    cancelShare: random.pick([0.05, 0.15, 0.6]),
  };
}

/**
 * The interval exceeds six round trips, as production's ten seconds do. A renewal that has cleared one checkpoint would
 * otherwise meet the next, and never be confirmed.
 */
function checkpointSchedule(random: Random, distanceMs: number): LeaseCheckpointSchedule {
  const everyMs = random.between(50, 500) + 12 * distanceMs;
  const schedule = { aboveTtlMs: 1_000, everyMs, quietAfterMs: random.pick([1_000, 60_000]) };
  return random.chance(0.7) ? schedule : { ...schedule, aboveTtlMs: Number.POSITIVE_INFINITY };
}
