import type { Entry, Failure, Index, MemberId, Proposal, ProposalId, Term } from '@conclave/core';
import {
  assertMutationEnabled,
  decodeCommand,
  decodeGuarded,
  type ErrorCode,
  encodeCommand,
  encodeEntryPayload,
  encodeOperation,
  IdMap,
  isLeaderOperation,
  type LeaderTransfer,
  type Operation,
  ProtocolError,
  type Review,
  type SessionCutOff,
  type SessionExit,
  supportedLevels,
} from '@conclave/protocol';
import type { Admission } from '../../admission/admission.ts';
import { type Leadership, type LocalLeader, type MemberContext, type Timestamps } from '../../component.ts';
import type { Cancel, Channel } from '../../environment.ts';
import type { Packed, PeerRequestId } from '../../peers/messages.ts';
import { channelOf, type PeerMessenger } from '../../peers/messenger.ts';
import type { Checkpointer } from '../../replication/checkpointer.ts';
import type { LeaderTransfers } from '../../replication/leader-transfers.ts';
import type { RaftDriver } from '../../replication/raft-driver.ts';
import type { ProposalSource } from '../../replication/replication.ts';
import { reportUnexpected } from '../../request-error.ts';
import { bounds } from '../../settings.ts';
import { BatchPacer } from './batch-pacer.ts';
import { type CommitListener, CommitWaiters } from './commit-waiters.ts';
import { packIntoEntries } from './entry-packing.ts';
import { Forwarder } from './forwarder.ts';
import { clientOf, IdempotencyDeadline, type Intent, Mutation, type MutationResult, type Writer } from './mutation.ts';
import { Reviews } from './reviews.ts';
import { UnappliedWrites, worstCostOf } from './unapplied-writes.ts';
import { WriteQueue } from './write-queue.ts';

interface WriteDependencies {
  readonly checkpointer: Pick<Checkpointer, 'roomBytes'>;
  readonly driver: Pick<RaftDriver, 'wake'>;
  readonly transfers: Pick<LeaderTransfers, 'isInProgress'>;
  readonly messenger: PeerMessenger;
  readonly admission: Admission;
}

const errorMessages = {
  OVERLOADED: 'the leader has too many uncommitted writes',
  OUTCOME_UNKNOWN: 'contact with the leader was lost before it responded',
  UNAVAILABLE: 'this member is stopping',
  INTERNAL: 'the write failed because of a bug: see the logs of the members',
} as const;

/** The operation is a placeholder, because an internal command is built when it is proposed. */
const internalIntent: Intent = {
  identity: { by: 'none' },
  author: null,
  reason: null,
  emergency: null,
  flow: null,
  rulesIndex: null,
  review: null,
  operation: new Uint8Array(0),
};

/**
 * Carries each admitted write to its response.
 *
 * ```text
 *             ┌─ leader: propose to Raft ──┐
 * fair queue ─┤                            ├─► commit waiters ─► response
 *     ▲       └─ follower: forward ────────┘         │
 *     └── retry after a leader change or a review ───┘
 * ```
 *
 * On the leader, `BatchPacer` decides when the queue is proposed, and `packIntoEntries` turns it into log entries.
 * Forwarded writes and the leader's internal commands leave once they are in the log.
 */
export class WritePipeline implements ProposalSource, CommitListener {
  readonly waiters: CommitWaiters = new CommitWaiters(this);
  readonly #context: MemberContext;
  readonly #checkpointer: WriteDependencies['checkpointer'];
  readonly #driver: WriteDependencies['driver'];
  readonly #transfers: WriteDependencies['transfers'];
  readonly #messenger: PeerMessenger;
  readonly #queue: WriteQueue;
  /** Proposals of the current turn that Raft has not accepted or rejected yet. */
  #proposing = new IdMap<readonly Mutation[]>();
  readonly #pacer: BatchPacer;
  readonly #forwarder: Forwarder;
  readonly #reviews: Reviews;
  readonly #idempotencyDeadline: IdempotencyDeadline;
  #leaderId: MemberId | null = null;
  #localLeader: LocalLeader | null = null;
  #isDisconnected = false;
  #reconnectTimer: Cancel | null = null;
  #nextProposalId = 1;
  #pendingCount = 0;
  #unapplied: UnappliedWrites;

  constructor(context: MemberContext, { admission, checkpointer, driver, messenger, transfers }: WriteDependencies) {
    this.#context = context;
    this.#checkpointer = checkpointer;
    this.#driver = driver;
    this.#transfers = transfers;
    this.#messenger = messenger;
    this.#queue = new WriteQueue(context.tuning);
    this.#unapplied = new UnappliedWrites(context);
    this.#pacer = new BatchPacer(context, () => driver.wake());
    this.#forwarder = new Forwarder(context, messenger);
    this.#reviews = new Reviews(context, admission, (mutation, outcome) => this.#reviewed(mutation, outcome));
    this.#idempotencyDeadline = new IdempotencyDeadline(context.clock);
    messenger.on('forward', (peer, message) => this.handleForward(peer, message));
    messenger.on('proposed', (peer, message) => this.handleProposed(peer, message));
    messenger.on('declined', (peer, message) => this.#handleDeclined(peer, message));
  }

  get pendingCount(): number {
    return this.#pendingCount;
  }

  /** If it throws, it has had no effect. */
  submit(mutation: Mutation): void {
    mutation.worstCost = worstCostOf(mutation.intent, this.#context.machine);
    this.#pendingCount++;
    this.#enqueue(mutation);
  }

  /** Ensures that the write is not proposed after its idempotency key expires. Call it when the request is read. */
  limitDeadline(mutation: Mutation): void {
    if (mutation.intent.identity.by !== 'key') return;
    mutation.deadlineMs = this.#idempotencyDeadline.limit(mutation.deadlineMs);
  }

  /**
   * Queues one of the leader's internal commands. It has no response and is never forwarded.
   *
   * `build` runs just before the command is proposed, so it can account for all earlier proposals. It runs
   * again on a retry, and can return `null` to drop the command.
   */
  proposeInternal(build: () => Operation | null): void {
    this.submit(new Mutation(internalIntent, { from: 'leader', build }, Number.POSITIVE_INFINITY));
  }

  /** Asks the leader, which may be another member, to log a note. It is lost if that leader fails or is overloaded. */
  proposeNote(operation: LeaderTransfer | SessionCutOff | SessionExit): void {
    if (this.#localLeader !== null) return this.proposeInternal(() => operation);
    if (this.#leaderId === null) return;
    const command = encodeCommand({ ...internalIntent, operation: encodeOperation(operation) });
    this.#messenger.send(this.#leaderId, { type: 'forward', request: this.#messenger.nextRequestId(), command });
  }

  handleForward(peer: MemberId, { command, request }: Packed<'forward'>): void {
    if (!this.#queue.hasRoomFor(peer))
      return this.#messenger.send(peer, { type: 'declined', request, code: 'OVERLOADED', message: '' });
    const deadlineMs = this.#context.clock.nowMs() + bounds.defaultDeadlineMs;
    try {
      const mutation = new Mutation(decodeCommand(command), { from: 'peer', peer, request }, deadlineMs);
      this.limitDeadline(mutation);
      this.submit(mutation);
    } catch (error) {
      reportUnexpected(this.#context, error, 'not-applied');
      this.#messenger.send(peer, { type: 'declined', request, code: 'INTERNAL', message: '' });
    }
  }

  #enqueue(mutation: Mutation): void {
    if (mutation.isSettled) return;
    mutation.trace?.enter('queue');
    this.#queue.add(mutation);
    this.#driver.wake();
  }

  /** Returns this turn's proposals. A follower forwards its writes instead, and returns none. */
  takeProposals(max: number): Proposal[] {
    if (this.#queue.length === 0) return [];
    if (this.#localLeader !== null) return this.#propose(this.#localLeader, max);
    if (this.#leaderId !== null) this.#forward(this.#leaderId, max);
    return [];
  }

  #dequeue(max: number, shareOfRoom: (mutation: Mutation) => number): Mutation[] {
    const nowMs = this.#context.clock.nowMs();
    const batch = this.#queue.take(max, 1, shareOfRoom).filter((mutation) => {
      // After a process pause this can run before the sweep, so check the deadline here too.
      const isOverdue = mutation.deadlineMs <= nowMs;
      if (isOverdue) this.#timeOut(mutation);
      return !isOverdue;
    });
    this.#wakeIfQueued();
    return batch;
  }

  #propose(leader: LocalLeader, max: number): Proposal[] {
    const roomMs = this.#unapplied.roomMs(this.#context.tuning.maxUnappliedMs);
    const roomBytes = Math.min(this.#unapplied.window.roomBytes, this.#checkpointer.roomBytes - this.#unapplied.bytes);
    const roomMemoryBytes = leader.space.headroomBytes - this.#unapplied.memoryBytes;
    if (Math.min(roomMs, roomBytes, roomMemoryBytes) <= 0 || this.#transfers.isInProgress) return [];
    if (!this.#pacer.isDue(this.#queue.length, this.#queue.bytes)) return [];
    const shareOfBatch = ({ bytes, worstCost }: Mutation): number =>
      Math.max(bytes / roomBytes, worstCost.workMs / roomMs, worstCost.memoryBytes / roomMemoryBytes);
    const batch = this.#dequeue(max, shareOfBatch).filter((mutation) => {
      try {
        return this.#prepare(leader, mutation);
      } catch (error) {
        this.#drop(mutation, error);
        return false;
      }
    });
    if (batch.length === 0) return [];
    this.#context.meters.batches.count++;
    this.#context.meters.batches.writes += batch.length;
    const timestamps = leader.clock.stamp();
    return packIntoEntries(batch).flatMap((mutations) => this.#encode(mutations, timestamps));
  }

  /** Returns the proposal for these writes. If it cannot be encoded, each write is tried in an entry of its own. */
  #encode(mutations: readonly Mutation[], { clusterTimeMs, wallTimeMs }: Timestamps): Proposal[] {
    const version = Math.min(this.#context.machine.level, supportedLevels.maxLevel);
    const commands = mutations.map(({ intent }) => intent);
    try {
      const data = encodeEntryPayload({ version, clusterTimeMs, wallTimeMs, commands });
      const id = this.#nextProposalId++;
      this.#proposing.set(id, mutations);
      return [{ id, data }];
    } catch (error) {
      if (mutations.length > 1) return mutations.flatMap((one) => this.#encode([one], { clusterTimeMs, wallTimeMs }));
      this.#drop(mutations[0]!, error);
      return [];
    }
  }

  /** Fails a write that a bug keeps out of the log. If the leader stopped, the write would go to the next one. */
  #drop(mutation: Mutation, thrown: unknown): void {
    reportUnexpected(this.#context, thrown, 'not-applied');
    this.#reject(mutation, 'INTERNAL');
  }

  /** Readies a write for the log. If it must not be proposed, ends it and returns false. */
  #prepare(leader: LocalLeader, mutation: Mutation): boolean {
    const { intent, origin } = mutation;
    if (origin.from === 'leader') {
      const operation = origin.build();
      if (operation === null) {
        this.#decline(mutation, 'NOT_LEADER');
        return false;
      }
      assertMutationEnabled(operation.type, this.#context.machine.level);
      // An operation that clients can send too, such as a compaction, would look like one without credentials.
      const rulesIndex = isLeaderOperation(operation) ? null : this.#context.machine.rules.index;
      mutation.intent = { ...intent, rulesIndex, operation: encodeOperation(operation) };
      return true;
    }
    const guarded = decodeGuarded(intent.operation);
    const isLevel = guarded?.type === 'clusterLevel';
    const refusal =
      guarded && (isLevel ? leader.levelGuard.refusal(guarded.level) : leader.reconciler.refusal(guarded));
    if (refusal !== null) {
      this.#refuse(mutation, isLevel ? 'UNSUPPORTED_VERSION' : 'INVALID_ARGUMENT', refusal);
      return false;
    }
    const shortage = leader.space.refusal(intent);
    if (shortage !== null) {
      this.#refuse(mutation, 'NO_SPACE', shortage);
      return false;
    }
    // The client treats a completed write as a keepalive, so the leader must extend the session too.
    if (intent.identity.by === 'session') leader.lessor.touch(intent.identity.session);
    return true;
  }

  accepted(id: ProposalId, index: Index, term: Term): void {
    const mutations = this.#takeProposal(id);
    this.#pacer.proposed(index, mutations.length);
    this.#unapplied.add(index, mutations);
    for (let position = 0; position < mutations.length; position++)
      this.#appended(mutations[position]!, index, term, position);
  }

  #appended(mutation: Mutation, index: Index, term: Term, position: number): void {
    const { origin } = mutation;
    if (origin.from === 'client') {
      mutation.unresolvedAttempts++;
      return this.waiters.add(mutation, index, term, position);
    }
    this.#pendingCount--;
    if (origin.from === 'peer')
      this.#messenger.send(origin.peer, { type: 'proposed', request: origin.request, index, term, position });
  }

  rejected(id: ProposalId, reason: Failure['reason']): void {
    for (const mutation of this.#takeProposal(id)) this.#notAppended(mutation, reason);
  }

  #notAppended(mutation: Mutation, reason: Failure['reason']): void {
    const { from } = mutation.origin;
    if (reason === 'transferring' || (reason === 'overloaded' && from === 'leader')) {
      // Do not wake the driver: an immediate retry would be rejected again.
      this.#queue.putBack(mutation);
    } else if (reason === 'overloaded') this.#reject(mutation, 'OVERLOADED');
    else if (from === 'client') this.#enqueue(mutation);
    else this.#decline(mutation, 'NOT_LEADER');
  }

  committed(entries: readonly Entry[]): void {
    this.waiters.traceCommit(entries);
    const last = entries.at(-1);
    if (last !== undefined) this.#unapplied.committedUpTo(last.index);
  }

  appliedUpTo(index: Index): void {
    this.#pacer.appliedUpTo(index, this.#queue.length);
    this.#unapplied.appliedUpTo(index);
    this.#wakeIfQueued();
  }

  #takeProposal(id: ProposalId): readonly Mutation[] {
    const mutations = this.#proposing.delete(id);
    if (mutations === undefined) throw new Error(`Raft reported on unknown proposal ${id}`);
    return mutations;
  }

  #forward(leaderId: MemberId, max: number): void {
    const shareOfRoom = this.#isDisconnected ? null : this.#forwarder.measureRoom(leaderId);
    // The leader's next response wakes the driver again, and so does the next sweep.
    if (shareOfRoom === null) return;
    for (const mutation of this.#dequeue(max, shareOfRoom)) {
      try {
        // A write travels one hop at most. The peer that sent it here retries with the real leader.
        if (mutation.origin.from === 'client') this.#forwarder.send(leaderId, mutation);
        else this.#decline(mutation, 'NOT_LEADER');
      } catch (error) {
        this.#drop(mutation, error);
      }
    }
  }

  handleProposed(peer: MemberId, { request, index, term, position }: Packed<'proposed'>): void {
    const mutation = this.#takeForwarded(peer, request);
    if (mutation === null) return;
    // If the entry was already applied, its response was missed. A retry gets it from the deduplication table.
    if (index <= this.#context.machine.applied.index) this.#retry(mutation);
    else this.waiters.add(mutation, index, term, position);
  }

  #handleDeclined(peer: MemberId, { request, code, message }: Packed<'declined'>): void {
    const mutation = this.#takeForwarded(peer, request);
    if (mutation === null) return;
    mutation.unresolvedAttempts--;
    if (code === 'NOT_LEADER') this.#retry(mutation);
    else if (code === 'UNSUPPORTED_VERSION' || code === 'NO_SPACE' || code === 'INVALID_ARGUMENT')
      this.#refuse(mutation, code, message);
    else this.#reject(mutation, code === 'INTERNAL' ? code : 'OVERLOADED');
  }

  #takeForwarded(peer: MemberId, request: PeerRequestId): Mutation | null {
    if (peer !== this.#leaderId) return null;
    this.#wakeIfQueued();
    return this.#forwarder.acknowledge(request);
  }

  leadershipChanged({ leaderId, local }: Leadership): void {
    this.#leaderId = leaderId;
    this.#localLeader = local;
    this.#pacer.reset();
    this.#unapplied = new UnappliedWrites(this.#context);
    this.#isDisconnected = false;
    this.#retryForwarded();
    this.#wakeIfQueued();
  }

  /** Retries forwarded writes after one heartbeat interval. An immediate retry would spin while disconnected. */
  leaderDisconnected(channel: Channel): void {
    if (channel !== channelOf('forward')) return;
    this.#isDisconnected = true;
    this.#retryForwarded();
    this.#reconnectTimer ??= this.#context.timers.after(this.#context.settings.heartbeatMs, () => {
      this.#reconnectTimer = null;
      this.#isDisconnected = false;
      this.#wakeIfQueued();
    });
  }

  overwritten(mutation: Mutation): void {
    mutation.unresolvedAttempts--;
    this.#enqueue(mutation);
  }

  /** This member has applied the revocation by now, so it can decide by the new rules. */
  outdated(mutation: Mutation): void {
    const { intent } = mutation;
    const { caller } = clientOf(mutation);
    mutation.unresolvedAttempts--;
    const refusal = caller.reauthorize(intent.operation, intent.identity);
    if (refusal !== null) return this.#fail(mutation, refusal);
    // The verdict of a review depends on the caller's roles too.
    mutation.intent = { ...intent, rulesIndex: caller.rulesIndex, review: null };
    this.#enqueue(mutation);
  }

  /** A review can take seconds, during which the write must not keep others out of the log. */
  unreviewed(mutation: Mutation): void {
    const { client, window } = clientOf(mutation);
    mutation.unresolvedAttempts--;
    window.leave();
    this.#reviews.add(mutation, client);
  }

  #reviewed(mutation: Mutation, outcome: Review | ProtocolError | null): void {
    if (outcome instanceof ProtocolError) return this.#fail(mutation, outcome);
    mutation.intent = { ...mutation.intent, review: outcome };
    this.#enqueue(mutation);
  }

  #fail(mutation: Mutation, { code, details, message }: ProtocolError): void {
    this.complete(mutation, mutation.failure(code, message, details));
  }

  #retryForwarded(): void {
    for (const mutation of this.#forwarder.clear()) this.#retry(mutation);
  }

  #retry(mutation: Mutation): void {
    if (mutation.isRetryable) this.#enqueue(mutation);
    else this.#reject(mutation, 'OUTCOME_UNKNOWN');
  }

  #wakeIfQueued(): void {
    if (this.#queue.length > 0) this.#driver.wake();
  }

  /** Drops the queued writes of a closed client. Writes that are already in flight continue. */
  clientClosed(client: Writer): void {
    for (const stage of [this.#queue, this.#reviews])
      for (const mutation of stage.removeSource(client)) this.#reject(mutation, 'UNAVAILABLE');
  }

  /** Fails overdue writes, and retries forwarded writes that the leader has not acknowledged in time. */
  sweep(nowMs: number): void {
    this.#idempotencyDeadline.tick(nowMs);
    for (const stage of this.#stages) {
      const overdue = stage.remove(({ deadlineMs }) => deadlineMs <= nowMs);
      for (const mutation of overdue) this.#timeOut(mutation);
      for (const mutation of stage.items()) mutation.onSweep();
    }
    for (const mutation of this.#forwarder.takeTimedOut(nowMs)) this.#retry(mutation);
    this.#wakeIfQueued();
  }

  stop(): void {
    this.#reconnectTimer?.();
    this.#pacer.reset();
    const pending = [...this.#stages.flatMap((stage) => stage.remove(() => true)), ...this.#proposing.values().flat()];
    this.#proposing = new IdMap();
    // Forwarded writes are not declined. Their senders retry them when they lose the connection to this member.
    for (const mutation of pending) this.complete(mutation, mutation.failure('UNAVAILABLE', errorMessages.UNAVAILABLE));
  }

  /** The places where a write can wait between turns. */
  get #stages(): readonly Pick<WriteQueue, 'items' | 'remove'>[] {
    return [this.#queue, this.#forwarder, this.waiters, this.#reviews];
  }

  /** Sends `result` to the write's client. */
  complete(mutation: Mutation, result: MutationResult): void {
    if (mutation.isSettled) return;
    this.#pendingCount--;
    mutation.settle(result);
  }

  #reject(mutation: Mutation, code: keyof typeof errorMessages): void {
    this.#refuse(mutation, code, errorMessages[code]);
  }

  #timeOut(mutation: Mutation): void {
    const cause = this.#leaderId === null ? ', because there is no leader' : '';
    this.#refuse(mutation, 'DEADLINE_EXCEEDED', `the write did not complete before its deadline${cause}`);
  }

  /** Like `#reject`, with a message of its own. */
  #refuse(mutation: Mutation, code: ErrorCode, message: string): void {
    if (mutation.origin.from === 'client') this.complete(mutation, mutation.failure(code, message));
    else this.#decline(mutation, code, message);
  }

  /** Drops a forwarded write or an internal command that did not reach the log. */
  #decline({ origin }: Mutation, code: ErrorCode, message = ''): void {
    this.#pendingCount--;
    if (origin.from === 'peer')
      this.#messenger.send(origin.peer, { type: 'declined', request: origin.request, code, message });
  }
}
