import { assert } from './assertion.ts';
import type { MemberId, Millis } from './types.ts';

/** Timeouts and limits of one member. All members of a cluster should use the same timeouts. */
export interface RaftOptions {
  readonly id: MemberId;
  /** Minimum election timeout. The actual timeout is random, between this value and twice this value. */
  readonly electionMs: Millis;
  readonly heartbeatMs: Millis;
  /** Maximum size of the entries in one append. A larger entry is sent by itself. */
  readonly maxAppendBytes: number;
  /** Maximum number of unacknowledged appends per peer. */
  readonly maxInFlightAppends: number;
  readonly maxInFlightBytes: number;
  /**
   * Bounds memory use when the disk or state machine stalls. A leader rejects proposals as overloaded once its
   * unapplied entries reach this size. A follower drops appends once its committed but unapplied entries exceed it.
   */
  readonly maxUnappliedBytes: number;
  readonly maxUnappliedEntries: number;
  /** Size of the in-memory log window. Older entries are loaded from storage when a follower needs them. */
  readonly maxLogWindowBytes: number;
  /** Maximum number of reads awaiting confirmation. Further reads are rejected as overloaded. */
  readonly maxWaitingReads: number;
  /** Maximum number of confirmation rounds in flight. Further reads share the next round. */
  readonly maxReadRounds: number;
  /** Length of the log tail that compaction retains for lagging followers. `keptLogBytes` caps it too. */
  readonly keptLogEntries: number;
  readonly keptLogBytes: number;
  /** Maximum log size retained for an active peer that needs more than that tail. */
  readonly keptForPeersBytes: number;
  /**
   * Maximum log size retained for a peer that is catching up from a snapshot, disk space permitting. It must cover the
   * writes made while a snapshot is sent and restored, or the peer will need one snapshot after another.
   */
  readonly keptForSnapshotsBytes: number;
  /** A snapshot transfer fails if the driver reports no progress or result for this long. */
  readonly snapshotDeadlineMs: Millis;
  /** Maximum clock rate error of any member, as a fraction. If it is exceeded, lease reads can be stale. */
  readonly maxClockDrift: number;
  /** Safety margin subtracted from the leader's lease, on top of clock drift. */
  readonly leaseMarginMs: Millis;
}

export const defaultOptions = {
  electionMs: 1_000,
  heartbeatMs: 100,
  maxAppendBytes: 262_144,
  maxInFlightAppends: 64,
  maxInFlightBytes: 4_194_304,
  maxUnappliedBytes: 67_108_864,
  maxUnappliedEntries: 262_144,
  maxLogWindowBytes: 33_554_432,
  maxWaitingReads: 100_000,
  maxReadRounds: 16,
  keptLogEntries: 65_536,
  keptLogBytes: 33_554_432,
  keptForPeersBytes: 536_870_912,
  keptForSnapshotsBytes: 4_294_967_296,
  snapshotDeadlineMs: 600_000,
  maxClockDrift: 0.05,
  leaseMarginMs: 10,
} as const;

/** Nine voters tolerate four failures. Larger clusters mostly add replication cost. */
export const maxVoters = 9;
export const maxLearners = 32;

/** Maximum size of the context attached to a configuration change. */
export const maxContextBytes = 65_536;

/** Keeps a single lost heartbeat from causing an election. */
const minHeartbeatsPerElection = 3;

export function checkOptions(options: RaftOptions): void {
  assert(
    Number.isInteger(options.id) && options.id > 0 && options.id < 2 ** 32,
    `member id must be a positive uint32, got ${options.id}`,
  );
  for (const [name, value] of Object.entries(options)) {
    assert(Number.isFinite(value) && value > 0, `${name} must be a positive number, got ${value}`);
  }
  assert(options.maxClockDrift < 1, `maxClockDrift must be less than 1, got ${options.maxClockDrift}`);
  assert(
    options.heartbeatMs * minHeartbeatsPerElection <= options.electionMs,
    `electionMs ${options.electionMs} is less than ${minHeartbeatsPerElection} times heartbeatMs ${options.heartbeatMs}`,
  );
}
