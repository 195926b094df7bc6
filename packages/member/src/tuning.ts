import type { RaftOptions } from '@conclave/core';
import { limits } from '@conclave/protocol';

/** Controls how often the leader writes remaining TTLs to the log (docs/decisions/lease-checkpoints.md). */
export interface LeaseCheckpointSchedule {
  /** Only leases with a longer TTL are checkpointed. */
  readonly aboveTtlMs: number;
  /** Interval while leadership is unstable. Otherwise it is half of the TTL or of `quietAfterMs`. */
  readonly everyMs: number;
  /** Leadership counts as stable once a term has lasted this long. */
  readonly quietAfterMs: number;
}

/** A full batch of writes. It becomes one log entry and travels in one peer frame. */
const batchBytes = 262_144;
/** Time for a peer to respond to a request. */
const peerTimeoutMs = 3_000;
const maxProposalsPerTurn = 1_024;

/**
 * The limits that decide how work is split, queued and timed out. They affect speed, but never safety. Components read
 * them from their context, so that the simulator can reach with a small load what takes a large one in production.
 */
export const defaultTuning = {
  // Replication

  /** Replaces the defaults of the Raft core. */
  raft: {} as Partial<Omit<RaftOptions, 'id' | 'electionMs' | 'heartbeatMs'>>,
  /** Work per turn of the Raft driver. */
  maxInputsPerTurn: 4_096,
  maxProposalsPerTurn,
  /** Bounds of the `SendWindow`. The largest matches Raft's append window. */
  sendWindowBytes: { min: 8_192, max: 4_194_304 },
  /** The leader proposes no further write while those in flight could take this long to apply. */
  maxUnappliedMs: 500,
  /** Queued writes of this size are proposed at once. Each counts with its fixed overhead. */
  fullBatchBytes: batchBytes,
  /** Time for which a batch in flight holds back the next one. On slower networks and disks, batches overlap. */
  batchHold: { perWriteMs: 0.25, minMs: 5, maxMs: 20 },
  /** Time for which the leader waits for busy clients to write again. See `BatchPacer` for a further limit. */
  batchLinger: { perWriteMs: 0.0625, minMs: 1, maxMs: 4 },
  /** Applying entries yields after this time. */
  maxApplySliceMs: 4,
  /** A checkpoint starts when this many bytes were applied, or after this interval. */
  checkpointBytes: 1_048_576,
  checkpointIntervalMs: 500,
  /** Applying waits for the checkpoint in progress once this many bytes were applied since it began. */
  maxDirtyBytes: 25_165_824,
  /** Versions of compacted history to remove per turn. */
  sweptPerTurn: 512,
  /** Unacknowledged chunks of a snapshot per receiver. */
  snapshotWindowChunks: 4,
  /** Time between two scrubs of the data directory, and their speed. */
  scrubIntervalMs: 86_400_000,
  scrubBytesPerSecond: 4_194_304,

  // Clients

  /** The number of pending requests that the welcome allows a client. */
  windowRequests: 4_096,
  /** Size of the pool for writes in flight. One client gets 1,000 puts of 256 bytes, or 3 MB. */
  writePoolUs: 120_000,

  // Requests to peers

  /** Target size of a peer frame. The last message may exceed it. */
  peerFrameBytes: batchBytes,
  /** Time that it can take to apply the forwarded writes that the leader has not acknowledged. */
  forwardWindowMs: 250,
  /** Enough for the leader's next turn, while the responses from its last one are on their way. */
  forwardWindowRequests: 2 * maxProposalsPerTurn,
  /** A forwarded write is retried if the leader is silent for this long after it should have arrived. */
  forwardTimeoutMs: peerTimeoutMs,

  // Leases

  /**
   * TTL of a session that asks for none. A fleet of more than `largeFleetClients` needs the long one to reconnect after
   * a member fails (docs/decisions/large-fleets.md).
   */
  defaultTtl: { shortMs: limits.defaultTtlMs as number, longMs: 60_000, largeFleetClients: 3_000 },
  /** Time for the leader to confirm a renewal, or the sessions that a hello claims. */
  renewalTimeoutMs: peerTimeoutMs,
  /** Time for which a renewal waits for a new leader's first entry. See `EarlyRenewals`. */
  reprieveAfterMs: 500,
  /** A keepalive batch with this many leases and holds is sent immediately. */
  fullKeepaliveBatch: 512,
  /** Leases that the leader expires, and leases that it checkpoints. Further ones are delayed, but never dropped. */
  maxLeasesPerSecond: 1_000,
  leaseCheckpoints: { aboveTtlMs: 60_000, everyMs: 10_000, quietAfterMs: limits.maxTtlMs } as LeaseCheckpointSchedule,

  // Repairs

  /** Election timeouts for which a damaged member must have been silent, with its key and without it. */
  repairSilenceElections: 10,
  rejoinSilenceElections: 300,

  // Watches

  /** Limit on watches × revisions, for one batch of entries or one page of history. The rest follow later. */
  maxWatchChecks: 16_384,
  /** Size of one history read, which unsynced watches share. */
  historyPageBytes: 131_072,
  /** Keys per message of a watch's initial snapshot. */
  snapshotPageEntries: 1_000,
};

export type Tuning = Readonly<typeof defaultTuning>;
