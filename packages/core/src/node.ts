import { assert, fail, RaftAssertionError } from './assertion.ts';
import { checkpointed, evictEntries } from './compaction.ts';
import {
  campaignNow,
  electionTimeout,
  handlePreVote,
  handlePreVoteResponse,
  handleTimeoutNow,
  handleVote,
  handleVoteResponse,
  leaveReusedTerm,
  peerDisconnected,
} from './election.ts';
import { handleAppend, handleCommitNotice, handleHeartbeat, setWaiters } from './follower.ts';
import type { Input } from './input.ts';
import { handleHeartbeatResponse, handleLocalWrite, heartbeatTimeout, propose } from './leader.ts';
import { changeConfiguration, leaveJoint, retireRemovedMembers } from './membership.ts';
import type { Message } from './message.ts';
import { checkOptions, type RaftOptions } from './options.ts';
import type { Output } from './output.ts';
import type { Prng } from './prng.ts';
import { tally } from './quorum.ts';
import { acknowledge, becomeFollower, hardStateOf, Raft, resetElectionTimer, sendWhenDurable } from './raft.ts';
import {
  advanceReads,
  confirmRounds,
  handleReadIndexRequest,
  handleReadIndexResponse,
  readIndex,
  readTimeout,
} from './read-index.ts';
import { entriesLoaded, handleAppendAccepted, handleAppendRejected, replicate, unreachable } from './replication.ts';
import {
  restored,
  snapshotFailed,
  snapshotOffered,
  snapshotProgress,
  snapshotReceived,
  snapshotSent,
} from './snapshot.ts';
import { type RaftStatus, statusOf } from './status.ts';
import { abortDoomedTransfer, advanceTransfer, transferLeadership, transferTimeout } from './transfer.ts';
import type { BootState, Configuration, Index, Millis, PersistSequence } from './types.ts';

/**
 * One member of a Raft cluster, as a state machine without I/O. The driver feeds it inputs with `step` and acts on
 * `takeOutput`. The README lists the driver's four duties. The node enforces all other ordering itself.
 */
export class RaftNode {
  readonly #raft: Raft;
  #failure: Error | null = null;

  constructor(options: RaftOptions, boot: BootState, prng: Prng, now: Millis) {
    checkOptions(options);
    checkBoot(boot);
    this.#raft = new Raft(options, boot, prng, now);
    resetElectionTimer(this.#raft);
    if (isSoleVoter(this.#raft)) this.#raft.electionDeadline = now;
  }

  /** Processes one input. Throws RaftAssertionError if an invariant is violated, and the process must then stop. */
  step(input: Input, now: Millis): void {
    this.#guarded(() => {
      if (!(now >= this.#raft.now)) fail(`time went back from ${this.#raft.now} to ${now}`);
      this.#raft.now = now;
      this.#dispatch(input);
    });
  }

  /** Makes the first failure permanent, so that a node with corrupt state produces no more output. */
  #guarded<Result>(action: () => Result): Result {
    if (this.#failure !== null) throw this.#failure;
    try {
      return action();
    } catch (error) {
      this.#failure = error instanceof Error ? error : new RaftAssertionError(String(error));
      throw error;
    }
  }

  /** Returns the work produced by all inputs since the previous call. */
  takeOutput(): Output {
    return this.#guarded(() => this.#output());
  }

  #output(): Output {
    const raft = this.#raft;
    leaveJoint(raft);
    advanceReads(raft);
    if (raft.role === 'leader') {
      abortDoomedTransfer(raft);
      replicate(raft);
      acknowledge(raft, raft.log.lastIndex);
      advanceTransfer(raft);
    }
    const metadata = { hardState: hardStateOf(raft), acknowledged: raft.acknowledged };
    const job = raft.durability.takeJob(raft.log, metadata, raft.now);
    retireRemovedMembers(raft);
    // Apply only locally durable entries, even if the followers have committed more (etcd #14370).
    const committed = raft.log.takeCommitted(raft.durability.durableIndex);
    evictEntries(raft);
    return raft.outbox.take(job, committed, { role: raft.role, term: raft.term, leader: raft.leader });
  }

  /** Returns when the next `tick` is due, on the clock passed to `step`. */
  nextDeadline(): Millis {
    const { appendDeadline, electionDeadline, heartbeatDeadline, reads, role, transfer } = this.#raft;
    if (role !== 'leader') return Math.min(electionDeadline, reads.retryDeadline);
    return Math.min(
      appendDeadline,
      heartbeatDeadline,
      reads.retryDeadline,
      transfer?.deadline ?? Number.POSITIVE_INFINITY,
    );
  }

  /**
   * Returns the configuration to store with a checkpoint at the applied `index`, or null if a newer checkpoint or
   * snapshot makes that checkpoint unnecessary.
   */
  configurationAt(index: Index): Configuration | null {
    const { checkpointed: newest, configurations, log } = this.#raft;
    assert(index <= log.committed, `the configuration at ${index} is not committed`);
    return index < newest ? null : configurations.at(index);
  }

  status(): RaftStatus {
    return statusOf(this.#raft);
  }

  /** Internal state, exposed for tests and invariant checkers only. */
  get state(): Readonly<Raft> {
    return this.#raft;
  }

  #dispatch(input: Input): void {
    const raft = this.#raft;
    switch (input.type) {
      case 'tick':
        return this.#tick();
      case 'message':
        return this.#receive(input.message);
      case 'propose':
        return propose(raft, input.proposals);
      case 'changeConfiguration':
        return changeConfiguration(raft, input.id, input.change, input.context);
      case 'transferLeadership':
        return transferLeadership(raft, input.id, input.to);
      case 'readIndex':
        return readIndex(raft, input.id);
      case 'persisted':
        return this.#persisted(input.sequence);
      case 'persistFailed':
        // The disk's contents are unknown after a failed write, so continuing is unsafe.
        throw new RaftAssertionError(`persisting failed: ${input.reason}`);
      case 'applied':
        return raft.log.appliedTo(input.index);
      case 'entriesLoaded':
        return entriesLoaded(raft, input.token, input.entries);
      case 'waiters':
        return setWaiters(raft, input.present);
      case 'checkpointed':
        return checkpointed(raft, input.index, input.spareBytes);
      case 'snapshotProgress':
        return snapshotProgress(raft, input.token);
      case 'snapshotSent':
        return snapshotSent(raft, input.token, input.index);
      case 'snapshotFailed':
        return snapshotFailed(raft, input.token);
      case 'snapshotOffered':
        return snapshotOffered(raft, input.positions);
      case 'snapshotReceived':
        return snapshotReceived(raft, input.snapshot, input.term);
      case 'restored':
        return restored(raft, input.id);
      case 'unreachable':
        return unreachable(raft, input.member);
      case 'peerDisconnected':
        return peerDisconnected(raft, input.member);
      case 'campaign':
        return campaignNow(raft);
    }
  }

  #tick(): void {
    const raft = this.#raft;
    if (raft.now >= raft.reads.retryDeadline) readTimeout(raft);
    if (raft.role === 'leader') {
      transferTimeout(raft);
      if (raft.now >= raft.heartbeatDeadline) heartbeatTimeout(raft);
      return;
    }
    if (raft.now >= raft.electionDeadline) electionTimeout(raft);
  }

  #persisted(sequence: PersistSequence): void {
    const raft = this.#raft;
    const { installed, released } = raft.durability.persisted(sequence);
    if (installed !== null) raft.outbox.snapshotToRestore = installed;
    for (const message of released) {
      if (message.term !== raft.term) fail(`message from term ${message.term} was held into term ${raft.term}`);
      if (message.to === raft.options.id) this.#receive(message);
      else raft.outbox.messages.push(message);
    }
    handleLocalWrite(raft);
  }

  /** Applies the term rules (Raft §5.1), then handles the message. */
  #receive(message: Message): void {
    const raft = this.#raft;
    if (message.to !== raft.options.id) fail(`member ${raft.options.id} received a message for member ${message.to}`);
    if (message.term < raft.term && message.type !== 'preVoteResponse') {
      this.#rejectStaleMessage(message);
      return;
    }
    // A pre-vote never advances the term. A vote request does so in `handleVote`, unless there is a live leader.
    if (message.term > raft.term && message.type !== 'preVote' && message.type !== 'vote')
      becomeFollower(raft, message.term, null);
    this.#handle(message);
  }

  /** Rejects a request from an older term, so that its sender steps down. Other stale messages are dropped. */
  #rejectStaleMessage(message: Message): void {
    const raft = this.#raft;
    const envelope = { from: raft.options.id, to: message.from, term: raft.term } as const;
    if (message.type === 'append' || message.type === 'heartbeat') {
      const end = { hintIndex: raft.log.lastIndex, hintTerm: raft.log.lastTerm };
      sendWhenDurable(raft, { type: 'appendRejected', ...envelope, rejected: raft.log.lastIndex, ...end });
    } else if (message.type === 'preVote') {
      sendWhenDurable(raft, {
        type: 'preVoteResponse',
        ...envelope,
        campaignTerm: message.campaignTerm,
        granted: false,
      });
    } else if (message.type === 'vote') {
      sendWhenDurable(raft, { type: 'voteResponse', ...envelope, granted: false });
    }
  }

  #handle(message: Message): void {
    const raft = this.#raft;
    switch (message.type) {
      case 'append':
        return handleAppend(raft, message);
      case 'appendAccepted':
        return message.match > raft.log.lastIndex ? leaveReusedTerm(raft) : handleAppendAccepted(raft, message);
      case 'appendRejected':
        return handleAppendRejected(raft, message);
      case 'heartbeat':
        return handleHeartbeat(raft, message);
      case 'heartbeatResponse':
        handleHeartbeatResponse(raft, message);
        return confirmRounds(raft);
      case 'commitNotice':
        return handleCommitNotice(raft, message);
      case 'preVote':
        return handlePreVote(raft, message);
      case 'preVoteResponse':
        return handlePreVoteResponse(raft, message);
      case 'vote':
        return handleVote(raft, message);
      case 'voteResponse':
        return handleVoteResponse(raft, message);
      case 'readIndexRequest':
        return handleReadIndexRequest(raft, message);
      case 'readIndexResponse':
        return handleReadIndexResponse(raft, message);
      case 'timeoutNow':
        return handleTimeoutNow(raft, message);
    }
  }
}

/**
 * Returns whether this member is the only voter and can skip the first election timeout. With lease reads on it must
 * wait, because a recently removed leader may still hold a lease.
 */
function isSoleVoter({ configuration, options }: Raft): boolean {
  return !configuration.leaseReads && tally(configuration, new Map([[options.id, true]])) === 'won';
}

/** Rejects a boot state that no crash can produce. It means the disk has lost a vote or an acknowledged write. */
function checkBoot({ acknowledged, base, hardState, tail, terms }: BootState): void {
  const lastTerm = terms.at(-1)?.term ?? base.term;
  assert(hardState.term >= lastTerm, `the log holds an entry of term ${lastTerm}, but the term is ${hardState.term}`);
  assert(
    hardState.term >= acknowledged.term,
    `term ${acknowledged.term} was acknowledged, but the term is ${hardState.term}`,
  );
  assert(acknowledged.index <= tail, `entry ${acknowledged.index} was acknowledged, but the log ends at ${tail}`);
}
