import type { Message } from './message.ts';
import type {
  ConfigurationChange,
  Entry,
  Index,
  LoadToken,
  LogPosition,
  MemberId,
  PersistSequence,
  Proposal,
  ProposalId,
  ReadId,
  SnapshotMeta,
  SnapshotToken,
  Term,
  TransferId,
} from './types.ts';

/** An event that the driver passes to `RaftNode.step`. */
export type Input =
  /** `nextDeadline()` has passed. */
  | { readonly type: 'tick' }
  | { readonly type: 'message'; readonly message: Message }
  | { readonly type: 'propose'; readonly proposals: readonly Proposal[] }
  /**
   * Proposes a configuration change. `Output.accepted` reports the entry that starts it, which carries `context`. The
   * change is complete once a non-joint Configuration entry is committed at or after that index.
   */
  | {
      readonly type: 'changeConfiguration';
      readonly id: ProposalId;
      readonly change: ConfigurationChange;
      readonly context: Uint8Array;
    }
  /** Transfers leadership. 'best' picks the most caught-up voter. The result appears in `transferred` or `failed`. */
  | { readonly type: 'transferLeadership'; readonly id: TransferId; readonly to: MemberId | 'best' }
  | { readonly type: 'readIndex'; readonly id: ReadId }
  /** This persist job and all before it are durable. */
  | { readonly type: 'persisted'; readonly sequence: PersistSequence }
  /** A write failed. This is fatal: the node throws from now on. */
  | { readonly type: 'persistFailed'; readonly reason: string }
  /** The state machine has applied all entries up to `index`. */
  | { readonly type: 'applied'; readonly index: Index }
  /** The result of a LoadRequest. Pass no entries if the read failed, and the leader retries after a heartbeat. */
  | { readonly type: 'entriesLoaded'; readonly token: LoadToken; readonly entries: readonly Entry[] }
  /**
   * Whether clients on this member are waiting for commits. Initially true. If so, the leader sends each new entry and
   * commit index immediately. Otherwise it sends no commit notices, and fewer appends if its quorum allows that.
   */
  | { readonly type: 'waiters'; readonly present: boolean }
  /**
   * A state machine checkpoint at `index` is durable, so the log can be compacted. `spareBytes` is the free disk space,
   * or 0 if low or unknown. It caps the extra log retained for peers that are receiving a snapshot.
   */
  | { readonly type: 'checkpointed'; readonly index: Index; readonly spareBytes: number }
  /** The receiver accepted more of a snapshot, which extends the deadline. */
  | { readonly type: 'snapshotProgress'; readonly token: SnapshotToken }
  /** The receiver has the complete snapshot, which covers the log up to `index`. */
  | { readonly type: 'snapshotSent'; readonly token: SnapshotToken; readonly index: Index }
  | { readonly type: 'snapshotFailed'; readonly token: SnapshotToken }
  /** A leader offers a snapshot. `positions` are the snapshot's own and the `oldest` of its `SnapshotSend`. */
  | { readonly type: 'snapshotOffered'; readonly positions: readonly LogPosition[] }
  /** A snapshot from the leader of `term` is durably staged. It will be installed or listed in `discarded`. */
  | { readonly type: 'snapshotReceived'; readonly snapshot: SnapshotMeta; readonly term: Term }
  /** The state machine has loaded the installed snapshot, so this member may campaign again. */
  | { readonly type: 'restored'; readonly id: string }
  /** The transport dropped messages to `member`. */
  | { readonly type: 'unreachable'; readonly member: MemberId }
  /** The connection to `member` broke, a hint that it may have crashed. */
  | { readonly type: 'peerDisconnected'; readonly member: MemberId }
  /** Starts an election now. Ignored by a leader, a non-voter, and a member bound by a leader's lease. */
  | { readonly type: 'campaign' };
