import type { MemberId } from '@conclave/core';
import { type LevelRange, wireLimits } from '@conclave/protocol';
import { defaultTuning, type Tuning } from './tuning.ts';

export interface MemberAddress {
  readonly id: MemberId;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

/** How a member proves its identity to peers that do not know its key yet (docs/decisions/member-keys.md). */
export type EnrollmentMethod =
  /** It joins a running cluster. `keys` are those of the members that the join token lists. */
  | { readonly by: 'token'; readonly secret: Uint8Array; readonly keys: ReadonlyMap<MemberId, string> }
  /** It is a founder, and all founders share this secret. */
  | { readonly by: 'secret'; readonly secret: Uint8Array }
  /** It is a founder that accepts the first key it sees for each other founder. */
  | { readonly by: 'network' }
  /** It is a founder that accepts only recorded keys. */
  | { readonly by: 'none' };

export interface MemberSettings {
  readonly id: MemberId;
  readonly clusterId: string;
  /** The members from the command line, including this one. The replicated member table supersedes them. */
  readonly members: readonly MemberAddress[];
  /** This member's public key. */
  readonly key: string;
  readonly enrollment: EnrollmentMethod;
  /** Set to false to grant no repairs as the leader. */
  readonly repair?: boolean;
  /** Lets a member that has lost its key ask for a repair. */
  readonly rejoinSecret?: Uint8Array | undefined;
  readonly electionMs: number;
  readonly heartbeatMs: number;
  /**
   * What this member allows while the cluster does not enforce its access rules.
   *
   * - `open`, the default: everything. For members that only the local machine can reach
   * - `insecure`: everything, except that admin requests need the `admin` role
   * - `enforced`: only what the rules grant. A cluster that this member founds starts in the mode `enforce`
   */
  readonly access?: 'open' | 'insecure' | 'enforced';
  /** Memory from which the limits of the pools follow (`admission/limits.ts`). */
  readonly memoryBudgetBytes?: number;
  /** Memory for the replicated state, by its estimate. Default: `bounds.defaultStateCapacityBytes`. */
  readonly stateCapacityBytes?: number;
  /** Overrides `defaultTuning`. No flag sets it. */
  readonly tuning?: Partial<Tuning>;
  /** Overrides `supportedLevels`, so that a simulation can mix releases. No flag sets it. */
  readonly levels?: LevelRange;
  /** Process ID to show in the status, or `null` if there is none. */
  readonly pid: number | null;
}

/** The slowest supported network. Timeouts grow by the time that data in flight needs at this rate. */
export const minNetworkBytesPerSecond = 131_072;

/** The fixed limits of a member. The others are in tuning.ts, and those of the wire and the state in `protocol`. */
export const bounds = {
  // Replication

  /** Size of a log entry that several writes share. */
  maxSharedEntryBytes: defaultTuning.fullBatchBytes,
  /** The leader lingers only if it expects at least this many writes. */
  minLingerWrites: 2,
  /** Versions of compacted history to remove per checkpoint. */
  sweptPerCheckpoint: 32_768,
  /** Under heavy writes, the sweeping budgets rise to this multiple of the versions written, to always catch up. */
  sweptPerWritten: 3,
  /** Interval for measuring free disk space, reporting it and the log's progress to peers, and checking retention. */
  housekeepingMs: 1_000,

  // Memory

  /** About what a member gets from the default budget. */
  defaultStateCapacityBytes: 671_088_640,
  /** Time for which a leader that is short of memory stops its own clients. Automatic rollbacks wait this long. */
  ownClientPauseMs: 10_000,

  // Divergence

  /** Members take a digest whenever the timestamps in the log enter a new interval. All releases must use the same. */
  digestIntervalMs: 1_000,
  /** Digests in one report, and digests that are kept of each member. The latter cover a lag of five minutes. */
  reportedDigests: 8,
  retainedDigests: 600,
  /** Time for a majority to decide between two members that disagree, before they stop serving. */
  disputeDelayMs: 2_000,
  /** Time for which a snapshot or backup waits for a digest from another voter. */
  crossCheckTimeoutMs: 3_000,

  // Requests and responses

  /** Timeout of a request that does not specify one. */
  defaultDeadlineMs: 30_000,
  /** Time for a client to complete its handshake. The server allows the same for TLS and for HTTP headers. */
  helloTimeoutMs: 5_000,
  /** Interval for checking deadlines. */
  sweepMs: 250,
  /** A hundred thousand requests can expire together. A sweep that has taken this long leaves the rest to the next. */
  maxSweepMs: 100,
  /** A connection is closed if its input or output makes no progress for this long. One frame can take 30 s. */
  maxClientStallMs: 60_000,
  /** Size of a frame to a client, unless it has a single message that is larger. */
  clientFrameBytes: 4_194_304,
  /** Sending to many clients yields after this time. */
  maxFlushSliceMs: 4,
  /** Time for which a signed fence is valid. */
  proofLifetimeSeconds: 600,
  /** Slower requests are logged. */
  slowRequestMs: 1_000,

  // Placement of clients

  /**
   * A client is busy after this many writes and linearizable reads, in two or more sweeps in a row. That includes a
   * contender for a lock, but not a client that starts up or takes one lock.
   */
  busyRequests: 6,
  /** A client is quiet once it has been connected for this long without being busy. */
  quietAfterMs: 5_000,
  /**
   * A member is crowded if it has more connections than this, and more than this multiple of the average. Fewer
   * clients can all reconnect within two seconds.
   */
  crowdedConnections: 1_000,
  crowdedRatio: 1.2,
  /** A client with more sessions than this stays where it is, because claiming them would take too long. */
  maxMovedSessions: 8,
  /** Suggestions to move, for all members together. With TLS, each move costs its destination a handshake. */
  maxMovesPerSecond: 250,
  /** Initial and maximum delay of the exponential backoff between suggestions to one connection. */
  moveRetryMs: 2_000,
  maxMoveRetryMs: 300_000,
  /** A stopping member disconnects this many clients at once, because they all reconnect within about a second. */
  undrainedConnections: 250,
  /** It disconnects the others at this rate, or faster if its time would run out. */
  minDrainedPerSecond: 250,
  drainStepMs: 20,

  // Access control

  /** Time that a member waits to catch up with the leader before it refuses credentials or a request. */
  accessCatchUpMs: 1_000,
  /** Concurrent `issuerCheck` requests. Each takes a file descriptor from those reserved for storage. */
  maxIssuerChecks: 4,
  /** Calls per client that wait while the member catches up: those of one frame. */
  maxParkedCalls: wireLimits.maxFrameMessages,
  /** Cached permissions, one for each set of roles. */
  maxCompiledRoleSets: 4_096,

  // Requests to peers

  /** The slowest network on which forwarded writes do not time out. */
  minForwardBytesPerSecond: minNetworkBytesPerSecond,
  /** Batching delay for the keepalives of plain leases. Sessions use `keepaliveBatchMs`. */
  leaseBatchMs: 25,
  /** A follower whose read barrier takes longer tells its clients to leave. Must be below `renewalTimeoutMs`. */
  maxBarrierDelayMs: 2_000,
  /** Time for a peer to respond to an inspection. */
  inspectionTimeoutMs: 3_000,
  /** Time for which a member caches statistics that are expensive to collect: its clients, and its metrics. */
  statsCacheMs: 250,

  // Snapshots and backups

  /** Limits a transfer to 25 MB/s, which preserves the latency of log writes. */
  snapshotChunkIntervalMs: 10,
  /** Interval for reporting progress to Raft, and for repeating the offer to a silent receiver until the timeout. */
  snapshotCheckMs: 1_000,
  snapshotTimeoutMs: 15_000,
  /** A backup below this rate can be preempted, after a grace period of `snapshotTimeoutMs`. */
  minBackupBytesPerSecond: 1_048_576,
  /** A rejected backup keeps its place in the queue for this long. The SDK retries within 2 seconds. */
  backupRetryMs: 5_000,
  /** Initial and maximum delay of the exponential backoff between snapshots for one member. */
  snapshotRetryMs: 5_000,
  snapshotMaxRetryMs: 60_000,

  // Leader

  /** Minimum interval between transfer attempts of a leader that is low on disk space. Each attempt pauses writes. */
  lowDiskTransferIntervalMs: 10_000,
  /** Maximum number of leases that one tick queues for expiry. Clients cannot create that many in one tick. */
  maxOverdueLeasesPerTick: 10_000,
  /** The mass expiry alarm fires when at least this share and this number of leases expire within the window. */
  expiryAlarmShare: 0.2,
  minExpiriesForAlarm: 20,
  expiryAlarmWindowMs: 10_000,

  // Repairs

  /** A member counts as silent no sooner than this, however short the election timeout is. It reports once a second. */
  minRepairSilenceMs: 3_000,
  /** A request for a repair raises an alarm for this long. It is repeated about once a second. */
  repairRequestLifeMs: 5_000,

  // Watches

  /** A revision that matches at most this many filters is delivered at once, even beyond `maxWatchChecks`. */
  fewFilters: 64,
  /** Budget for the live events of one revision. Once a batch of entries has used it, the rest come from history. */
  maxDeliveredBytes: 8_388_608,
  /** The part of that budget for one connection that gets a copy for each watch. Its last copy may exceed it. */
  maxCopiedBytes: 1_048_576,
  /** Selectors to add to or remove from the index of live watches in one step. A client can have 200,000. */
  indexedSelectorsPerStep: 512,
} as const;
