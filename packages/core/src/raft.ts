import { assert, fail } from './assertion.ts';
import { ConfigurationHistory } from './configuration-history.ts';
import { Durability } from './durability.ts';
import { LeaderLease } from './lease.ts';
import { RaftLog } from './log.ts';
import type { DurableMessage, Message } from './message.ts';
import type { RaftOptions } from './options.ts';
import { OutputBuilder } from './output.ts';
import { integerBetween, type Prng } from './prng.ts';
import type { Progress } from './progress.ts';
import { Reads } from './reads.ts';
import type {
  Acknowledged,
  BootState,
  Configuration,
  HardState,
  Index,
  MemberId,
  Millis,
  Role,
  Term,
  TransferId,
} from './types.ts';

/** A leadership transfer in progress. */
export interface Transfer {
  readonly id: TransferId;
  readonly to: MemberId;
  readonly deadline: Millis;
  /** Set once the target has caught up and has been instructed to campaign. */
  sentTimeoutNow: boolean;
}

/** The complete state of one member. The other files in this package operate on it, one concern per file. */
export class Raft {
  readonly options: RaftOptions;
  readonly prng: Prng;
  readonly log: RaftLog;
  readonly durability: Durability;
  readonly reads: Reads;
  readonly outbox: OutputBuilder = new OutputBuilder();
  readonly lease: LeaderLease = new LeaderLease();
  readonly configurations: ConfigurationHistory;
  now: Millis;

  term: Term;
  vote: MemberId | null;
  role: Role = 'follower';
  leader: MemberId | null = null;
  acknowledged: Acknowledged;
  /** Whether clients on this member are waiting for commits. */
  hasWaiters = true;
  /** Index of the state machine's latest durable checkpoint. Never below the log's base. */
  checkpointed: Index;

  /** Randomized on every role change to avoid repeated split votes (Raft §5.2). */
  electionTimeoutMs: Millis = 0;
  electionDeadline: Millis = 0;
  /** When a leader's message last arrived. Vote requests are ignored for `electionMs` afterward (thesis §4.2.3). */
  lastLeaderContact: Millis;
  /** Votes or pre-votes received in the current campaign. */
  readonly votes: Map<MemberId, boolean> = new Map();
  /** This member's last index when it received a timeoutNow. `null` unless it is running the resulting pre-vote. */
  transferIndex: Index | null = null;
  /** ID of the installed snapshot that the state machine has yet to load. */
  restoring: string | null = null;

  /** Leader only: the replication progress of each peer. */
  readonly progress: Map<MemberId, Progress> = new Map();
  heartbeatDeadline: Millis = Number.POSITIVE_INFINITY;
  /** Leader only: the times of the heartbeat rounds since its oldest pending write began. Always has the latest. */
  roundsAt: readonly Millis[] = [];
  /** Leader only: how many rounds in a row a quorum has ignored. */
  unansweredRounds = 0;
  /** Leader only: when it had last heard from a quorum, as of the last round. */
  quorumContact: Millis = 0;
  /** Leader only: the unapplied bytes at the first round after its oldest pending write was issued. */
  backlogBeforeWait = 0;
  /** Leader only: when entries that are held back for a peer are due. */
  appendDeadline: Millis = Number.POSITIVE_INFINITY;
  /** The next LoadToken or SnapshotToken. */
  nextToken = 1;
  /** Leader only: the index of the first entry of its term. */
  termStart = 0 as Index;
  transfer: Transfer | null = null;

  constructor(options: RaftOptions, boot: BootState, prng: Prng, now: Millis) {
    this.options = options;
    this.prng = prng;
    this.configurations = new ConfigurationHistory(boot);
    this.log = new RaftLog(boot);
    this.durability = new Durability(boot.tail);
    this.reads = new Reads(prng);
    this.now = now;
    this.term = boot.hardState.term;
    this.vote = boot.hardState.vote;
    this.acknowledged = boot.acknowledged;
    this.checkpointed = boot.applied;
    // With lease reads on, assume that this member extended a leader's lease just before it stopped.
    this.lastLeaderContact = this.configuration.leaseReads ? now : Number.NEGATIVE_INFINITY;
  }

  /** The configuration in effect, which is the latest one in the log. */
  get configuration(): Configuration {
    return this.configurations.latest;
  }
}

export function hardStateOf(raft: Raft): HardState {
  return { term: raft.term, vote: raft.vote, commit: raft.log.committed };
}

export function send(raft: Raft, message: Exclude<Message, DurableMessage>): void {
  raft.outbox.messages.push(message);
}

/** Sends `message` once all pending writes are durable, or immediately if there are none. */
export function sendWhenDurable(raft: Raft, message: DurableMessage): void {
  if (message.term !== raft.term) fail(`cannot send a message for term ${message.term} in term ${raft.term}`);
  if (raft.durability.admit(message)) raft.outbox.messages.push(message);
}

/** Raises the acknowledgement high-water mark to `index` in the current term. Returns whether it moved. */
export function acknowledge(raft: Raft, index: Index): boolean {
  const { acknowledged, term } = raft;
  const isNewer = term > acknowledged.term || index > acknowledged.index;
  if (isNewer) raft.acknowledged = { term, index };
  return isNewer;
}

export function resetElectionTimer(raft: Raft): void {
  const { electionMs } = raft.options;
  raft.electionTimeoutMs = integerBetween(raft.prng, electionMs, 2 * electionMs);
  raft.electionDeadline = raft.now + raft.electionTimeoutMs;
}

/** Follows the sender of a leader's message in the current term and restarts the election timer. */
export function recordLeaderContact(raft: Raft, leader: MemberId): void {
  if (raft.role === 'leader') fail(`${raft.options.id} and ${leader} both lead term ${raft.term}`);
  if (raft.leader !== null && raft.leader !== leader) fail(`${raft.leader} and ${leader} both lead term ${raft.term}`);
  if (raft.role !== 'follower' || raft.leader !== leader) becomeFollower(raft, raft.term, leader);
  raft.lastLeaderContact = raft.now;
  raft.electionDeadline = raft.now + raft.electionTimeoutMs;
}

export function becomeFollower(raft: Raft, term: Term, leader: MemberId | null): void {
  assert(term >= raft.term, `term would go back from ${raft.term} to ${term}`);
  if (term > raft.term) {
    raft.term = term;
    raft.vote = null;
    raft.durability.stageHardState();
    raft.durability.dropMessagesBefore(term);
  }
  changeRole(raft, 'follower', leader);
}

export function changeRole(raft: Raft, role: Role, leader: MemberId | null): void {
  raft.role = role;
  raft.leader = leader;
  raft.votes.clear();
  raft.transferIndex = null;
  raft.durability.dropVoteRequests();
  raft.progress.clear();
  raft.heartbeatDeadline = Number.POSITIVE_INFINITY;
  raft.reads.failAll(raft.outbox, leader);
  if (raft.transfer !== null) raft.outbox.transferred.push(raft.transfer.id);
  raft.transfer = null;
  raft.outbox.leadershipChanged = true;
  resetElectionTimer(raft);
}
