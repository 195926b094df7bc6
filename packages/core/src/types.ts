/** A position in the log, as a safe integer. Entries are numbered from 1, and 0 means "before the first". */
export type Index = number & { readonly __brand: 'Index' };

/** A period with at most one leader (Raft §5.1). A safe integer; 0 before the first election. */
export type Term = number & { readonly __brand: 'Term' };

/** A member's ID: a nonzero unsigned 32-bit integer that is never reused. */
export type MemberId = number & { readonly __brand: 'MemberId' };

/** Milliseconds on the driver's monotonic clock, which may have any origin. */
export type Millis = number;

/** Number of a persist job, counted from 1 since the process started. */
export type PersistSequence = number;

/** Entry types. The numbers are part of the disk and wire formats and must not change. */
export const EntryKind = {
  /** An empty entry, such as the one that starts a leader's term (Raft §8). */
  Noop: 0,
  /** A state machine command. */
  Command: 1,
  /** A membership change. */
  Configuration: 2,
} as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

export interface Entry {
  readonly index: Index;
  readonly term: Term;
  readonly kind: EntryKind;
  /** The payload. It is encoded once, and the same bytes go to every disk and peer. */
  readonly data: Uint8Array;
}

/** Persistent state other than the log (Raft figure 2). */
export interface HardState {
  readonly term: Term;
  /** The candidate this member voted for in `term`, or null if it has not voted. */
  readonly vote: MemberId | null;
  /** A hint that speeds up restarts. It may safely lag behind the real commit index. */
  readonly commit: Index;
}

/**
 * The high-water mark of this member's acknowledgements (on a leader, of its own log), ordered by term first.
 *
 * `term` is the term of the acknowledgement, not of the entry. Only a later leader can truncate the log, so the mark
 * never decreases. Storage has lost data if its mark is below the one in its anchor or the one a peer remembers.
 */
export interface Acknowledged {
  readonly term: Term;
  readonly index: Index;
}

/** Cluster membership. While `votersOutgoing` is non-empty it is joint, and needs both majorities (Raft §6). */
export interface Configuration {
  readonly voters: readonly MemberId[];
  readonly votersOutgoing: readonly MemberId[];
  /** Members that receive the log but do not count toward a quorum. */
  readonly learners: readonly MemberId[];
  /** Outgoing voters that will be learners once the joint configuration is left. */
  readonly learnersNext: readonly MemberId[];
  /** Whether the leader serves reads from a lease. Replicated, because it is safe only if all voters honor it. */
  readonly leaseReads: boolean;
}

/** A membership change. It must change something and may list each member only once. */
export interface ConfigurationChange {
  /** New members, which always join as learners. */
  readonly addLearners?: readonly MemberId[];
  /** Caught-up learners that become voters. */
  readonly promote?: readonly MemberId[];
  /** Voters that become learners. */
  readonly demote?: readonly MemberId[];
  /** Voters or learners to remove. The driver must never reuse their IDs. */
  readonly remove?: readonly MemberId[];
  readonly leaseReads?: boolean;
}

/** Describes a state machine snapshot that replaces the log up to `position`. */
export interface SnapshotMeta {
  /** Opaque ID of the data that the driver has staged. */
  readonly id: string;
  readonly position: LogPosition;
  /** The configuration in effect at `position`. */
  readonly configuration: Configuration;
}

/** A run of consecutive entries of one term; the run ends where the next begins. */
export interface TermRun {
  readonly term: Term;
  readonly first: Index;
}

/** Uniquely identifies a log entry (Log Matching, Raft §5.3). */
export interface LogPosition {
  readonly index: Index;
  readonly term: Term;
}

/** The state recovered from storage at startup. */
export interface BootState {
  readonly hardState: HardState;
  readonly acknowledged: Acknowledged;
  /** The last compacted entry. Index and term are 0 if the log was never compacted. */
  readonly base: LogPosition;
  /** The terms of all entries after `base`, in order. */
  readonly terms: readonly TermRun[];
  /** Last entry of the log; equals `base.index` when the log is empty. */
  readonly tail: Index;
  /** A log suffix that includes every entry after `applied`. Older entries are loaded on demand. */
  readonly entries: readonly Entry[];
  /** The last index included in the state machine's checkpoint. */
  readonly applied: Index;
  /** The configuration at `applied`. Without a checkpoint, the bootstrap configuration or an empty one. */
  readonly configuration: Configuration;
}

/** An atomic write. Jobs must become durable in `sequence` order, and consecutive jobs may be merged. */
export interface PersistJob {
  readonly sequence: PersistSequence;
  readonly hardState: HardState;
  /** The acknowledgement high-water mark once this job is durable. Stored in the log's meta record and the anchor. */
  readonly acknowledged: Acknowledged;
  /** A staged snapshot to install as part of this write. It replaces the state and the log before `entries`. */
  readonly snapshot: SnapshotMeta | null;
  /** The log's base after this job. Storage may delete the entries up to and including it. */
  readonly base: LogPosition;
  /** Contiguous entries. They replace any stored entries at or after the first one's index. */
  readonly entries: readonly Entry[];
  /** Last entry of the log after this job. */
  readonly tail: Index;
}

/** An opaque ID chosen by the driver, unique among its pending proposals and configuration changes. */
export type ProposalId = number;
export type ReadId = number;
export type TransferId = number;
export type LoadToken = number;
export type SnapshotToken = number;

export interface Proposal {
  readonly id: ProposalId;
  readonly data: Uint8Array;
}

/** Why a request failed. A proposal or change that fails with one of these never entered the log. */
export type FailureReason =
  /** Retry at `leaderHint`, if it is set. */
  | 'not-leader'
  /** Reads only: leadership was lost before it could be confirmed. */
  | 'leadership-lost'
  /** Too many entries are unapplied, or too many reads are pending. */
  | 'overloaded'
  /** A leadership transfer is in progress. Retry shortly. */
  | 'transferring'
  /** Changes only: the previous change is still in progress. */
  | 'config-pending'
  /** Changes only: the leader has not yet committed an entry in its term. */
  | 'no-commit-in-term'
  /** Changes only: the member to promote is not a learner. */
  | 'learner-required'
  /** Changes only: the learner to promote is too far behind. */
  | 'not-caught-up'
  /** Changes only: the change contradicts itself or the configuration. */
  | 'invalid-change'
  /** Transfers only: there is no such voter. */
  | 'invalid-target'
  /** Transfers only: the target is silent or disconnected. */
  | 'target-unreachable'
  /** Transfers only: the target has yet to receive or restore a snapshot. */
  | 'target-behind'
  /** Transfers only: the target did not take over within an election timeout. */
  | 'transfer-timeout';

export interface Failure {
  readonly what: 'proposal' | 'read' | 'change' | 'transfer';
  /** The ProposalId, ReadId or TransferId. */
  readonly id: number;
  readonly reason: FailureReason;
  /** A human-readable explanation, if `reason` is not specific enough. */
  readonly detail: string | null;
  readonly leaderHint: MemberId | null;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';
