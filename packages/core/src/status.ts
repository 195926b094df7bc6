import { isCaughtUp } from './membership.ts';
import type { Raft } from './raft.ts';
import { confirmedAt } from './read-index.ts';
import type { Configuration, Index, LogPosition, MemberId, Millis, Role, Term } from './types.ts';

/** A point-in-time view of a member and, on the leader, of its peers. */
export interface RaftStatus {
  readonly id: MemberId;
  readonly role: Role;
  readonly term: Term;
  readonly vote: MemberId | null;
  readonly leader: MemberId | null;
  /** When the election timer runs out. Meaningless while this member leads. */
  readonly electionDeadline: Millis;
  /** The last compacted entry. */
  readonly base: LogPosition;
  readonly lastIndex: Index;
  readonly durable: Index;
  readonly committed: Index;
  readonly applied: Index;
  readonly configuration: Configuration;
  /** How long the oldest unfinished persist job has been waiting for the disk. */
  readonly diskBehindMs: Millis;
  /** No later leader had been elected at this time, as a quorum has confirmed. `-Infinity` unless this member leads. */
  readonly confirmedAt: Millis;
  /** Empty unless this member leads. */
  readonly peers: readonly PeerStatus[];
}

export interface PeerStatus {
  readonly id: MemberId;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly match: Index;
  readonly next: Index;
  readonly inFlight: number;
  readonly sinceLastContactMs: number;
  /** Whether the peer is close enough to the leader to be promoted from learner to voter. */
  readonly caughtUp: boolean;
}

export function statusOf(raft: Raft): RaftStatus {
  return {
    id: raft.options.id,
    role: raft.role,
    term: raft.term,
    vote: raft.vote,
    leader: raft.leader,
    electionDeadline: raft.electionDeadline,
    base: raft.log.base,
    lastIndex: raft.log.lastIndex,
    durable: raft.durability.durableIndex,
    committed: raft.log.committed,
    applied: raft.log.applied,
    configuration: raft.configuration,
    diskBehindMs: raft.now - (raft.durability.waitingSince ?? raft.now),
    confirmedAt: confirmedAt(raft),
    peers: [...raft.progress].map(([id, progress]) => ({
      id,
      state: progress.state,
      match: progress.match,
      next: progress.next,
      inFlight: progress.inFlight,
      sinceLastContactMs: raft.now - progress.lastContact,
      caughtUp: isCaughtUp(raft, id),
    })),
  };
}
