import type { Message } from './message.ts';
import type {
  Entry,
  Failure,
  Index,
  LoadToken,
  LogPosition,
  MemberId,
  PersistJob,
  ProposalId,
  ReadId,
  Role,
  SnapshotMeta,
  SnapshotToken,
  Term,
  TransferId,
} from './types.ts';

/** Work for the driver, like etcd's `Ready`. The README describes how to process it. */
export interface Output {
  /** Messages to send immediately. The transport may lose, duplicate or reorder them. */
  readonly messages: readonly Message[];
  readonly persist: PersistJob | null;
  /** A durably installed snapshot to load into the state machine before applying `committed`. */
  readonly snapshotToRestore: SnapshotMeta | null;
  /** Entries to apply, in order. All are durable on this member. */
  readonly committed: readonly Entry[];
  /** Confirmed reads. Each may be served once its `index` is applied. */
  readonly reads: readonly { readonly id: ReadId; readonly index: Index }[];
  /** Entries to read from storage for lagging peers. */
  readonly loads: readonly LoadRequest[];
  /** Snapshots to send to peers that need compacted entries. */
  readonly snapshotSends: readonly SnapshotSend[];
  /** IDs of received snapshots that will not be installed. Their staged data can be deleted. */
  readonly discarded: readonly string[];
  /** Transfers that ended with this member stepping down. `leadership` reports the new leader once it is known. */
  readonly transferred: readonly TransferId[];
  /** Proposals appended to the log. They are not committed yet and may still be overwritten. */
  readonly accepted: readonly { readonly id: ProposalId; readonly index: Index; readonly term: Term }[];
  readonly failed: readonly Failure[];
  /** The role, term and leader, or null if unchanged. */
  readonly leadership: Leadership | null;
}

export interface LoadRequest {
  readonly token: LoadToken;
  readonly from: Index;
  readonly maxBytes: number;
}

/** A request to send a snapshot and report `snapshotSent` or `snapshotFailed`. Obsolete once the leader steps down. */
export interface SnapshotSend {
  readonly token: SnapshotToken;
  readonly member: MemberId;
  /** Minimum index the snapshot must cover. The latest durable checkpoint always qualifies. */
  readonly atLeast: Index;
  /** The oldest position of its log that the leader knows. It is committed, and the receiver checks it. */
  readonly oldest: LogPosition;
}

export interface Leadership {
  readonly role: Role;
  readonly term: Term;
  readonly leader: MemberId | null;
}

/** Accumulates the next Output. */
export class OutputBuilder {
  messages: Message[] = [];
  reads: { id: ReadId; index: Index }[] = [];
  loads: LoadRequest[] = [];
  snapshotToRestore: SnapshotMeta | null = null;
  snapshotSends: SnapshotSend[] = [];
  discarded: string[] = [];
  transferred: TransferId[] = [];
  accepted: { id: ProposalId; index: Index; term: Term }[] = [];
  failed: Failure[] = [];
  leadershipChanged = false;

  take(persist: PersistJob | null, committed: readonly Entry[], leadership: Leadership): Output {
    const output = {
      messages: this.messages,
      persist,
      snapshotToRestore: this.snapshotToRestore,
      committed,
      reads: this.reads,
      loads: this.loads,
      snapshotSends: this.snapshotSends,
      discarded: this.discarded,
      transferred: this.transferred,
      accepted: this.accepted,
      failed: this.failed,
      leadership: this.leadershipChanged ? leadership : null,
    };
    this.messages = [];
    this.reads = [];
    this.loads = [];
    this.snapshotToRestore = null;
    this.snapshotSends = [];
    this.discarded = [];
    this.transferred = [];
    this.accepted = [];
    this.failed = [];
    this.leadershipChanged = false;
    return output;
  }
}
