import type { Entry, Index, MemberId, Term } from './types.ts';

/** The number of a heartbeat round. Increases within a term. */
export type ReadSequence = number;

/** Identifies a batch of a follower's reads. Not reused, even after a restart (see reads.ts). */
export type ReadRequestId = number;

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  /** The sender's current term. */
  readonly term: Term;
}

/** Polls whether the receiver would vote for the sender in `campaignTerm`, without starting it (thesis §9.6). */
export interface PreVote extends Envelope {
  readonly type: 'preVote';
  readonly campaignTerm: Term;
  readonly lastIndex: Index;
  readonly lastTerm: Term;
  /** Set during a leadership transfer, so that voters respond even though they have a live leader. */
  readonly transfer: boolean;
}

export interface PreVoteResponse extends Envelope {
  readonly type: 'preVoteResponse';
  readonly campaignTerm: Term;
  readonly granted: boolean;
}

export interface Vote extends Envelope {
  readonly type: 'vote';
  readonly lastIndex: Index;
  readonly lastTerm: Term;
  /** Set during a leadership transfer, so that voters respond even though they have a live leader (thesis §3.10). */
  readonly transfer: boolean;
}

export interface VoteResponse extends Envelope {
  readonly type: 'voteResponse';
  readonly granted: boolean;
}

export interface Append extends Envelope {
  readonly type: 'append';
  readonly prevIndex: Index;
  readonly prevTerm: Term;
  readonly commit: Index;
  readonly entries: readonly Entry[];
}

/** Confirms that the sender's log is durable and matches the leader's up to `match`. */
export interface AppendAccepted extends Envelope {
  readonly type: 'appendAccepted';
  readonly match: Index;
}

/** Rejects the append whose `prevIndex` was `rejected`. The hint is the last entry at which the logs may match. */
export interface AppendRejected extends Envelope {
  readonly type: 'appendRejected';
  readonly rejected: Index;
  readonly hintIndex: Index;
  readonly hintTerm: Term;
}

export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat';
  /** The commit index, capped at the receiver's match index. */
  readonly commit: Index;
  readonly readSequence: ReadSequence;
}

export interface HeartbeatResponse extends Envelope {
  readonly type: 'heartbeatResponse';
  readonly readSequence: ReadSequence;
  /** False while the sender is restoring a snapshot and could not serve requests as leader. */
  readonly canLead: boolean;
  /** Whether the sender needs entries and commit notices without delay. See the `waiters` input. */
  readonly hasWaiters: boolean;
}

/** Announces a new commit index when no append is due. If it is lost, the next heartbeat repeats the index. */
export interface CommitNotice extends Envelope {
  readonly type: 'commitNotice';
  readonly commit: Index;
}

/** Requests a read index from the leader for a batch of a follower's reads. */
export interface ReadIndexRequest extends Envelope {
  readonly type: 'readIndexRequest';
  readonly request: ReadRequestId;
}

export interface ReadIndexResponse extends Envelope {
  readonly type: 'readIndexResponse';
  readonly request: ReadRequestId;
  readonly index: Index;
}

/** Instructs the target of a leadership transfer to campaign immediately (thesis §3.10). */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
  /** The leader's last index. If the receiver's log is longer, the leader has since aborted the transfer. */
  readonly lastIndex: Index;
}

export type Message =
  | PreVote
  | PreVoteResponse
  | Vote
  | VoteResponse
  | Append
  | AppendAccepted
  | AppendRejected
  | Heartbeat
  | HeartbeatResponse
  | CommitNotice
  | ReadIndexRequest
  | ReadIndexResponse
  | TimeoutNow;

/**
 * A message that may be sent only once the term, vote and log it reports are durable.
 *
 * This includes vote requests, as in raft-rs. Otherwise a candidate that lost its term or log tail in a crash could win
 * with responses to its earlier requests. See docs/internals/consensus.md.
 */
export type DurableMessage = PreVoteResponse | Vote | VoteResponse | AppendAccepted | AppendRejected;
