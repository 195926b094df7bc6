import type { MemberId } from '@conclave/core';
import { limits } from '@conclave/protocol';
import type { Commands } from './command-level.ts';

/** A member as the others and the clients find it. */
export interface MemberAddress {
  readonly id: MemberId;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

export interface MemberSettings {
  readonly id: MemberId;
  readonly clusterId: string;
  /** As the command line names them, this one included. Before the cluster's own record of them is known, they are the members. */
  readonly members: readonly MemberAddress[];
  /** Where this process listens for peers, when its command line says so: it tells them. Null: where the cluster's record says. */
  readonly peerUrl: string | null;
  /** Of the token by which this member joins; shown to whoever it meets. Null: a founding member. */
  readonly joinSecret: Uint8Array | null;
  readonly electionMs: number;
  readonly heartbeatMs: number;
  /** Set to false to never throttle a dominant client (docs/decisions/admission.md). */
  readonly throttle?: boolean;
  /** What stays of the log behind a checkpoint for members that lag; further behind they get a snapshot. Core's defaults if not given. */
  readonly keptLog?: { readonly entries: number; readonly bytes: number };
  /** How leases are checkpointed, unless a test says otherwise. */
  readonly leaseCheckpoints?: CheckpointPace;
  /** What this release knows, unless a test says otherwise. */
  readonly commands?: Commands;
  /** Process id, shown in the status. Null where there is none. */
  readonly pid: number | null;
}

/** Of which leases a leader notes in the log what is left of their time, and how often (docs/decisions/lease-checkpoints.md). */
export interface CheckpointPace {
  /** Those with a longer ttl. Shorter ones are over before it matters. */
  readonly aboveTtlMs: number;
  /** While leaders change often. In quiet times: when half of the ttl has passed without a renewal. */
  readonly everyMs: number;
  /** In quiet times are we after an office that lasted so long. */
  readonly quietAfterMs: number;
}

export const defaultCheckpointPace: CheckpointPace = {
  aboveTtlMs: 60_000,
  everyMs: 10_000,
  quietAfterMs: limits.maxTtlMs,
};

/** Every bound of a member, in one place; those of the wire and of the replicated state stand in the protocol package. */
export const bounds = {
  /** Inputs stepped before an output is taken. */
  maxInputsPerTurn: 4_096,
  /** Mutations proposed in one turn, taken from the connections in turn. */
  maxProposalsPerTurn: 1_024,
  /** And so many bytes of them; the last may go beyond it. */
  maxProposedBytesPerTurn: 4_194_304,
  /** Cost of the writes that one member has in flight for its clients: about 1,000 small puts, or 2.5 MB. */
  writeWindowMs: 50,
  /** Cost of the waiting writes that one client may start before the next client has its turn. */
  writeTurnMs: 0.5,
  /** Writes that bypass that window: per connection, in total, and the highest cost of one (a put of about 7 KB). */
  expressWritesPerConnection: 2,
  maxExpressWrites: 512,
  maxExpressWriteMs: 0.2,
  /** A hello that resumes at most this many sessions bypasses the write window. */
  maxReservedClaims: 8,
  /** The quota of a throttled client is refilled every tick, and its rate is adjusted every period. */
  throttleTickMs: 10,
  throttlePeriodMs: 100,
  /** A member lags if a timer fires later than this. */
  maxLoopLagMs: 3,
  /** A client that caused less work than this on a member in the last second gets no quota there. */
  unthrottledMs: 15,
  /** A throttled client keeps this rate, summed over all members: about 2,000 small puts or 5 MB per second. */
  minThrottledRate: 0.1,
  /** It also keeps this multiple of what all other clients use together. */
  dominanceFactor: 2,
  /** Longest pause that one expensive request or answer can cause. */
  maxThrottlePauseMs: 1_000,
  throttleWarningIntervalMs: 60_000,
  /** Live events are throttled only for a connection on which one revision matches more watches than this. */
  maxUnthrottledFanOut: 64,
  /** A watch that had no credit for more revisions than this is throttled while it catches up on them. */
  maxUnthrottledRevisions: 1_000,
  /** A connection is quiet while its recent work, which halves every half-life, is below this. */
  quietConnectionMs: 1,
  quietHalfLifeMs: 1_000,
  /** Largest frame or answer for which a quiet connection is exempt from throttling. */
  maxQuietBytes: 8_192,
  /** Applying yields to everything else after this time. */
  maxApplySliceMs: 4,
  /** Entries between two looks at the clock while applying. */
  applyBatchEntries: 64,
  /**
   * Requests of all clients that are not answered, and their bytes, counted in blocks. What one connection has below
   * one block is not counted. Beyond the share of a connection its socket is not read.
   */
  maxRequests: 32_768,
  requestBlock: 16,
  maxRequestBytes: 67_108_864,
  requestBlockBytes: 65_536,
  /** Time for the frames of clients in one turn, once when they are read, and once for those that had to wait. */
  frameSliceMs: 2,
  /** Time for one connection that had to wait, before the next one has its turn. */
  connectionSliceMs: 0.25,
  /** Connections with at most this much input waiting have a line of their own. */
  smallBacklogBytes: 1_024,
  /** A connection is closed when its frames have waited this long for its window or quota. */
  maxFrameWaitMs: 60_000,
  /**
   * Time for the answers of one turn, before everything else has its turn. An answer that takes longer is made in
   * several.
   */
  answerSliceMs: 2,
  /** Bytes of answers that are made before they are sent. The last answer may go beyond it. */
  maxAnswerBytesPerTurn: 1_048_576,
  /** Sending to very many clients is interrupted after this time. */
  flushSliceMs: 4,
  /** Answers up to this size come before larger ones. */
  smallAnswerBytes: 65_536,
  /**
   * Commands with larger answers, and those that change many keys: so many of this member's clients are in the log at a
   * time.
   */
  maxLargeCommands: 4,
  /** A frame to a member is closed when it holds so much: one message may go beyond it. Far below what a receiver takes. */
  peerFrameBytes: 262_144,
  /** Mutations that were passed on to the leader and not answered, the last of which may go beyond it: as much as core has under way in appends. */
  forwardWindowBytes: 4_194_304,
  forwardWindowRequests: 2_048,
  /** A mutation that was passed on, and of which the leader says nothing for so long after it can have arrived, is passed on again. */
  forwardPatienceMs: 3_000,
  /** A link may be this slow, and what was sent over it is not lost. */
  minForwardBytesPerSecond: 131_072,
  /** A renewal that was passed on and not answered for so long counts as not confirmed. */
  renewalPatienceMs: 3_000,
  /** Keepalives of bare leases, for which somebody may wait, wait so long for others. Those of sessions: `keepaliveBatchMs`. */
  leaseGatherMs: 25,
  /** When so many leases are to be renewed, waiting for more saves nothing. */
  enoughKeptLeases: 512,
  /** A keepalive that was confirmed waits so long for this member's state to be new enough to say what is held. */
  holdsPatienceMs: 100,
  /** A request that took longer is named in the log, like one that was refused; so many of each in a second at most. */
  slowRequestMs: 1_000,
  maxRequestsLogged: 10,
  /** Another member that is asked about itself for a client must answer by then. */
  inspectionPatienceMs: 2_000,
  /** What a member tells about its clients may be this old. */
  inspectionReuseMs: 200,
  /** Leases that one message asks a leader to renew. */
  maxLeasesPerRenewal: 16_384,
  /** What one client may have unanswered; its socket is not read above it. */
  windowRequests: 4_096,
  windowBytes: 8_388_608,
  /**
   * Bytes that one connection has not taken. Above these its larger answers wait, its watches wait, and it is closed.
   */
  maxUnsentAnswerBytes: 1_048_576,
  maxClientBufferedBytes: 4_194_304,
  maxClientBacklogBytes: 67_108_864,
  /**
   * Bytes that all connections together have not taken, counted in blocks. What one connection has below one block is
   * not counted.
   */
  maxUnsentBytes: 268_435_456,
  unsentBlockBytes: 65_536,
  /** How often it is looked what sockets have sent. */
  unsentLookMs: 50,
  /**
   * A connection that takes nothing for so long, although bytes wait for it, is closed. A frame may take half of it on
   * a slow link.
   */
  maxUntakenMs: 60_000,
  /** A request without a deadline of its own is given up after this time. */
  defaultDeadlineMs: 30_000,
  /** The first frame must come within this time. */
  helloTimeoutMs: 5_000,
  /** A checkpoint is taken when this much has been applied since the last one, or after this time. */
  checkpointBytes: 262_144,
  checkpointIntervalMs: 500,
  /** Chunks of a snapshot on the way to one member that it has not taken. */
  snapshotWindowChunks: 4,
  /** Between two chunks: 25 MB/s, beside which the log's own writes keep their latency (docs/durability.md). */
  snapshotChunkIntervalMs: 10,
  /** Nothing heard of a receiver for so long: it is asked where it is. And for so long: it is given up, and tried again later. */
  snapshotRepeatMs: 1_000,
  snapshotPatienceMs: 15_000,
  /** A client that reads a backup more slowly than this, beyond `snapshotPatienceMs`, gives way to the next one. */
  minBackupBytesPerSecond: 1_048_576,
  /** Core hears at most this often that a receiver has taken more of a snapshot: so far it waits for the rest. */
  snapshotReportMs: 1_000,
  /**
   * Before a member is offered another snapshot, whether it could not take the last one or needs a newer one already: making one costs the leader
   * something each time. Doubled each time, up to the second number; a new connection, and as much time without any need, begin anew.
   */
  snapshotRetryMs: 5_000,
  snapshotMaxRetryMs: 60_000,
  /** Between two looks at how much room the disk has. */
  spaceLookMs: 1_000,
  /** A leader whose disk is low tries to hand over at most this often: one that stays has a reason, and a hand-over makes writes wait. */
  spaceHandOverMs: 10_000,
  /** Expiries proposed in one second. The limit spreads them; it never stops them. */
  maxExpiriesPerSecond: 1_000,
  /** It is reported when this share of all leases, and at least so many, end within this time. */
  expiryAlarmShare: 0.2,
  minExpiriesForAlarm: 20,
  expiryAlarmWindowMs: 10_000,
  /** How often a leader looks whether history is to be compacted by the rules; and when it proposes that again, if nothing came of it. */
  retentionLookMs: 1_000,
  retentionRepeatMs: 10_000,
  /** Records of compacted history that are removed in one turn, and before a checkpoint has taken them to the disk. */
  sweptPerTurn: 512,
  sweptPerCheckpoint: 16_384,
  /** Leases of whose remaining time the leader takes note in one second, at most. */
  maxLeasesCheckpointedPerSecond: 1_000,
  /**
   * Memory that the watches of all clients take, counted in blocks. What one connection has below one block is not
   * counted.
   */
  maxWatchBytes: 268_435_456,
  watchBlockBytes: 65_536,
  /** Bytes of one revision that are encoded and sent to watches at once. Those that it leaves out fall behind. */
  maxDeliveredBytes: 8_388_608,
  /** Bytes of events that are read from history at a time, for all watches that lack them. */
  historyPageBytes: 131_072,
  /** Entries in one piece of the state that a watch begins with. */
  snapshotPieceEntries: 1_000,
  /** In one turn, watches that are not live are sent so much together; the last piece may go beyond it, and each counts this much more than its bytes. */
  catchUpBytesPerTurn: 262_144,
  catchUpStepBytes: 4_096,
  /** And of so many watches it is looked whether they want a revision. */
  catchUpLooksPerTurn: 16_384,
} as const;
