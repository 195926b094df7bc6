import { Random } from '@conclave/member/in-memory';
import { type MemberRunSettings, memberSettingsFor } from '../settings.ts';

/** Returns the settings of a whole-member run with managed configuration. */
export function configSettingsFor(seed: number, members: number | null, faultPhaseMs: number): MemberRunSettings {
  const random = new Random(seed).fork('config settings');
  const settings = memberSettingsFor(seed, members ?? random.pick([1, 1, 3, 3, 3, 3, 3, 5]), faultPhaseMs);
  const { clients, faults, operator, rogues } = settings;
  return {
    ...settings,
    fullAtBytes: null,
    // All instances are one client, whose share of the pool must hold a watch of each on every document.
    memoryBudgetBytes: Math.max(settings.memoryBudgetBytes, 2_097_152),
    lasting: null,
    mutatesState: false,
    // Heartbeats and lease checkpoints would otherwise be most of a run's events.
    heartbeatMs: 100,
    electionMs: 400,
    leaseCheckpoints: { ...settings.leaseCheckpoints, aboveTtlMs: Number.POSITIVE_INFINITY },
    // A rollout takes many commits in a row, so long or constant outages would leave no time for any.
    faults: {
      ...faults,
      leaderEveryMs: 2 * faults.leaderEveryMs,
      maxDownMs: Math.min(faults.maxDownMs, 500),
      maxPauseMs: Math.min(faults.maxPauseMs, 1_000),
      maxPartitionMs: Math.min(faults.maxPartitionMs, 1_500),
    },
    staleLeaderEveryMs: 3 * settings.staleLeaderEveryMs,
    operator: { ...operator, changeEveryMs: 5 * operator.changeEveryMs, transferEveryMs: 3 * operator.transferEveryMs },
    keptLog: { ...settings.keptLog, entries: random.pick([1, 20, 65_536]) },
    // One ordinary client remains, which watches keys, compacts the history and operates the cluster.
    clients: {
      ...clients,
      count: 1,
      operationsPerSecond: 3,
      intentShare: 0,
      burstShare: 0,
      adapterShare: 0,
      compactShare: 3 * clients.compactShare,
      maxValueBytes: 24,
      ttlsMs: [5_000],
      targetedPauses: { afterSendShare: 0, afterWelcomeShare: 0 },
    },
    rogues: { ...rogues, count: 0 },
    config: {
      documents: ['a', 'b', 'c'].slice(0, random.pick([1, 2, 2, 3])),
      isEnforced: random.chance(0.6),
      meanValidationMs: random.pick([1, 20, 100]),
      killedValidationShare: random.pick([0, 0.05]),
      lostResponseShare: random.pick([0, 0.03, 0.15]),
      actEveryMs: random.pick([200, 400]),
      harmfulShare: random.pick([0, 0.2, 0.5]),
      instances: random.integer(1, 6),
      instanceTtlMs: random.pick([1_000, 2_000, 3_000]),
      applicationFaultEveryMs: random.pick([3_000, 10_000, Number.POSITIVE_INFINITY]),
      exitAfterChangeShare: random.pick([0, 0.2, 0.6]),
      hasNeighbors: random.chance(0.25),
    },
  };
}
