import { defaultTuning, type Tuning } from '@conclave/member';
import type { Random } from '@conclave/member/in-memory';

/** Shrinks a random subset of a member's limits to extreme values, as in swarm testing. Some runs shrink none. */
export function randomTuning(random: Random, distanceMs: number): Tuning {
  // Many extreme values allow only one write per round trip. With 50 ms each way, that is ten writes per second, which
  // is too few for the clients' retries and the expiry of their leases.
  if (distanceMs >= 50) return defaultTuning;
  const share = random.pick([0, 0.1, 0.3, 0.6]);
  const some = <T>(extremes: { readonly [Name in keyof T]?: readonly T[Name][] }): Partial<T> => {
    const chosen = Object.entries(extremes).filter(() => random.chance(share));
    return Object.fromEntries(chosen.map(([name, values]) => [name, random.pick(values as unknown[])])) as Partial<T>;
  };
  const waits = [20, 100].map((ms) => ({ perWriteMs: 0, minMs: ms, maxMs: ms }));
  const raft = some<Tuning['raft']>({
    maxAppendBytes: [1, 1_000],
    maxInFlightAppends: [2, 8],
    maxUnappliedEntries: [2, 16],
    maxLogWindowBytes: [1, 10_000],
    maxWaitingReads: [2, 8],
    maxReadRounds: [1, 2],
  });
  const limits = some<Tuning>({
    maxInputsPerTurn: [2, 8],
    maxProposalsPerTurn: [1, 3],
    sendWindowBytes: [1, 1_000, 100_000].map((max) => ({ min: 1, max })),
    maxUnappliedMs: [1, 5],
    fullBatchBytes: [1, 1_000],
    batchHold: waits,
    batchLinger: waits,
    maxApplySliceMs: [0],
    checkpointBytes: [1, 2_000],
    checkpointIntervalMs: [10, 5_000],
    maxDirtyBytes: [1, 2_000],
    sweptPerTurn: [1],
    snapshotWindowChunks: [1],
    windowRequests: [2, 8],
    writePoolUs: [100, 1_000],
    peerFrameBytes: [1],
    forwardWindowMs: [1, 5],
    forwardWindowRequests: [1, 3],
    // If the timeout is shorter than a write takes, followers resend all their writes on every sweep. Those duplicates
    // alone can saturate a tiny replication window, or a distant leader that commits one write per round trip.
    forwardTimeoutMs:
      distanceMs < 10 && (raft.maxAppendBytes ?? raft.maxLogWindowBytes) === undefined ? [1, 300] : [300],
    renewalTimeoutMs: [500],
    fullKeepaliveBatch: [1, 2],
    maxLeasesPerSecond: [1],
    maxWatchChecks: [1],
    historyPageBytes: [1, 1_000],
    snapshotPageEntries: [1],
  });
  return { ...defaultTuning, ...limits, raft };
}
