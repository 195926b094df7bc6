import { ConclaveError } from '@conclave/formats';
import {
  asConclaveError,
  encodeMetadata,
  type Identity,
  limits,
  type SessionClaim,
  type SessionEndCause,
  type SessionLoss,
  type SessionSecret,
  unnumbered,
  wireLimits,
} from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { type Deadline, noDeadline, startTimeout } from '../call/call.ts';
import {
  type ControlOptions,
  type Encoded,
  type Exchange,
  encode,
  type MutateOptions,
  type ResultOf,
} from '../exchange/exchange.ts';
import { type MutationSession, type Reply, RequestQueue, type SequenceSlot } from '../exchange/request.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import type { LockPush } from './hold.ts';
import { SessionLiveness } from './liveness.ts';
import { type LocalLease, SessionTtl } from './local-lease.ts';
import type { Loss } from './loss.ts';
import { maxKeptBytes, SequenceLedger } from './sequence-ledger.ts';

export interface SessionOptions {
  /** `null` lets the cluster choose. */
  readonly ttlMs: number | null;
  readonly metadata: Readonly<Record<string, string>>;
}

/** A lock request that is waiting for its grant. */
export interface GrantListener {
  handlePush(push: LockPush): void;
  /** Looks up the state of the request, because a push may have been missed. */
  poll(): void;
}

/** The part of the client that renews its sessions. */
interface SessionOwner {
  leaseStarted(lease: LocalLease): void;
  explainExpiry(lease: LocalLease): Loss;
  resumed(): void;
  closed(): void;
}

/**
 * A session as the cluster knows it: the ID, secret, epoch and sequence numbers that make its mutations exactly-once
 * (Raft dissertation §6.3).
 *
 * The identity outlives the session's liveness. After the local deadline the holds are lost and no new mutation starts,
 * but the client still resumes the session to learn the outcome of mutations in flight before closing it.
 */
export class SessionIdentity implements MutationSession {
  readonly ttl: SessionTtl;
  readonly metadata: SessionOptions['metadata'];
  readonly liveness: SessionLiveness;
  readonly queue: RequestQueue;
  /** Pending lock requests, by the sequence number of their acquire. */
  readonly grantWaiters: Map<number, GrantListener> = new Map();
  readonly #environment: Environment;
  readonly #exchange: Exchange;
  readonly #owner: SessionOwner;
  readonly #ledger = new SequenceLedger();
  readonly #opening = new AbortController();
  readonly #closed = Promise.withResolvers<void>();
  #phase: 'opening' | 'open' | 'closing' | 'closed' = 'opening';
  #id = 0;
  #secret: Uint8Array = new Uint8Array(0);
  /** Grows with each claim, so that the cluster can reject requests from earlier connections. */
  #epoch = 0;
  #isAttached = false;
  #isResuming = false;
  #isExtending = false;
  /** Set from when an acknowledgement is scheduled until it has been applied. */
  #cancelAcknowledgement: Cancel | null = null;
  /** Whether the connection that carried the last open or resume is still in use. */
  #isClaimCurrent = false;
  #pendingMutations = 0;
  /** Why the session passed its local deadline, if the cluster may have had holds for it then. */
  #loss: SessionLoss | null = null;

  constructor(environment: Environment, exchange: Exchange, { metadata, ttlMs }: SessionOptions, owner: SessionOwner) {
    this.#environment = environment;
    this.#exchange = exchange;
    this.metadata = metadata;
    this.#owner = owner;
    this.ttl = new SessionTtl(ttlMs);
    this.liveness = new SessionLiveness(environment, this.ttl, {
      leaseStarted: (lease) => owner.leaseStarted(lease),
      explainExpiry: (lease) => {
        const loss = owner.explainExpiry(lease);
        if (lease === this.liveness.lease && !this.isIdle)
          this.#loss ??= { explanation: loss.reason, waiting: this.#listWaiting() };
        return loss;
      },
      expired: () => this.#handleLocalExpiry(),
    });
    this.queue = new RequestQueue((request) => this.#isAttached && (!request.needsSequence || this.#ledger.hasRoom));
    exchange.addQueue(this.queue);
  }

  /** 0 until the session is open. */
  get id(): number {
    return this.#id;
  }

  get ttlMs(): number {
    return this.liveness.lease.ttlMs;
  }

  /** Whether the current connection may send requests for this session. */
  get isAttached(): boolean {
    return this.#isAttached;
  }

  get isResuming(): boolean {
    return this.#isResuming;
  }

  get isIdle(): boolean {
    return this.#pendingMutations === 0 && this.grantWaiters.size === 0 && this.liveness.holds.size === 0;
  }

  /** Returns the acquires whose grants have not arrived. A hold that waits for an upgrade is not one of them. */
  #listWaiting(): number[] {
    const held = new Set([...this.liveness.holds].map(({ holder }) => holder.sequence));
    return [...this.grantWaiters.keys()].filter((sequence) => !held.has(sequence)).slice(0, limits.maxSessionWindow);
  }

  get #mayExistInCluster(): boolean {
    return this.#phase === 'open' || this.#phase === 'closing';
  }

  /** Opens the session, retrying transient errors until `close`. Must be called once, right after construction. */
  async open(): Promise<void> {
    try {
      while (this.#phase === 'opening') await this.#tryOpen();
    } catch (error) {
      this.liveness.end('closed', asConclaveError(error));
      this.#dispose();
      throw error;
    }
    this.#exchange.flush();
  }

  /** Leaves the phase at `opening` if the new session expired before the response arrived. */
  async #tryOpen(): Promise<void> {
    const { clock, random } = this.#environment;
    const options = this.#controlOptions({ ...noDeadline, signal: this.#opening.signal });
    this.#secret = random.bytes(wireLimits.sessionSecretBytes);
    const fields = { ttlMs: this.ttl.requestedMs, secret: this.#secret, metadata: encodeMetadata(this.metadata) };
    const opened = await this.#exchange.control('sessionOpen', () => this.#claim(fields), options);
    const { session: id, ttlMs } = opened.result;
    this.queue.lastError = null;
    // Any attempt may have opened the session, so the TTL counts from the first. If that was long ago, renew it.
    let confirmedMs = opened.firstSentMs;
    if (clock.nowMs() - confirmedMs >= ttlMs / 2) {
      const { result, sentMs } = await this.#exchange.control('keepalive', { leases: [id], holds: [] }, options);
      this.queue.lastError = null;
      if ((result.leases[0]?.ttlMs ?? null) === null) return;
      confirmedMs = sentMs;
    }
    this.#id = id;
    this.#phase = 'open';
    this.ttl.opened(ttlMs);
    this.liveness.start(id, confirmedMs);
    // If the client reconnected in the meantime, nothing has claimed this session yet.
    this.#isAttached = this.#isClaimCurrent;
    if (!this.#isAttached) void this.resume();
    else if (this.liveness.lease.isOverdue(clock.nowMs())) void this.#renewNow();
    this.#closeIfDrained();
  }

  /** Call this as the request is sent. The frame with its response may also end the connection. */
  #claim<Fields>(fields: Fields): Fields {
    this.#isClaimCurrent = true;
    return fields;
  }

  async #renewNow(): Promise<void> {
    const deadline = { atMs: this.liveness.lease.deadlineMs };
    const options = { label: 'keepalive', deadline, urgent: true, retry: false };
    try {
      const { result, sentMs } = await this.#exchange.control('keepalive', { leases: [this.#id], holds: [] }, options);
      if ((result.leases[0]?.ttlMs ?? null) !== null) this.liveness.confirm(sentMs);
    } catch {
      // The next keepalive tries again.
    }
  }

  #controlOptions(deadline: Deadline): ControlOptions {
    return { label: 'session', deadline, urgent: true, blocks: this.queue };
  }

  /** Applies a mutation exactly once. A caller that passes `slot` finds the mutation's sequence number there. */
  async mutate<T extends string>(
    mutation: Encoded<T>,
    options: MutateOptions,
    slot: SequenceSlot = { sequence: null },
  ): Promise<Reply<ResultOf<T>>> {
    this.liveness.checkDeadlines();
    if (this.liveness.hasEnded) throw this.liveness.endedError();
    this.#pendingMutations++;
    let resultBytes = 0;
    try {
      const reply = await this.#exchange.mutate(mutation, options, this, slot);
      // A committed mutation renews the session like a keepalive (docs/internals/lock-safety.md).
      this.liveness.lease.confirm(reply.sentMs);
      this.#ledger.dropped(slot.acknowledgedBelow ?? 0);
      resultBytes = reply.bytes;
      return reply;
    } catch (error) {
      // The cluster may have cached a result of any size.
      if (ConclaveError.is(error) && error.outcome === 'unknown') resultBytes = maxKeptBytes;
      if (this.#id === 0 && ConclaveError.is(error, 'PERMISSION_DENIED'))
        return await this.#mutateWithoutSession(mutation, options, error);
      if (!ConclaveError.is(error, 'SESSION_EXPIRED') || error.outcome === 'not-applied') throw error;
      throw new ConclaveError('OUTCOME_UNKNOWN', error.message, { outcome: 'unknown', cause: error });
    } finally {
      if (slot.sequence !== null) this.#settle(slot.sequence, resultBytes);
      this.#pendingMutations--;
      this.#closeIfDrained();
    }
  }

  #settle(sequence: number, resultBytes: number): void {
    this.#ledger.settle(sequence, resultBytes);
    // A queued mutation may be waiting for room in the ledger.
    if (this.queue.length > 0) this.#exchange.scheduleFlush();
    this.#scheduleAcknowledgement();
  }

  /** Each mutation acknowledges earlier results, but there may be no further one, or the cluster may reject it. */
  #scheduleAcknowledgement(): void {
    if (this.#cancelAcknowledgement !== null || this.liveness.hasEnded || !this.#ledger.owesAcknowledgement) return;
    this.#cancelAcknowledgement = this.#environment.timers.after(bounds.acknowledgeAfterMs, () => {
      void this.#acknowledge();
    });
  }

  async #acknowledge(): Promise<void> {
    // A TTL never shrinks, so this mutation has no effect but the acknowledgement that it carries.
    const isDone = !this.#ledger.owesAcknowledgement || (await this.#extend(limits.minTtlMs));
    this.#cancelAcknowledgement = null;
    if (isDone) this.#scheduleAcknowledgement();
  }

  /** A reader gets no session. Without one, the member names the permission that the mutation lacks. */
  async #mutateWithoutSession<T extends string>(
    mutation: Encoded<T>,
    options: MutateOptions,
    denial: ConclaveError,
  ): Promise<Reply<ResultOf<T>>> {
    try {
      return await this.#exchange.mutate(mutation, options);
    } catch (error) {
      // If the permission was granted between the two attempts, a lock request fails for lack of a session instead.
      throw ConclaveError.is(error, 'INVALID_ARGUMENT') ? denial : error;
    }
  }

  identify(slot: SequenceSlot): Identity {
    if (slot.sequence === null) {
      slot.sequence = this.#ledger.take();
      slot.assigned?.(slot.sequence);
    }
    const { acknowledgedBelow } = this.#ledger;
    slot.acknowledgedBelow = acknowledgedBelow;
    return { by: 'session', session: this.#id, sequence: slot.sequence, acknowledgedBelow, epoch: this.#epoch };
  }

  withdraw(slot: SequenceSlot): void {
    if (slot.sequence === null || slot.sequence === unnumbered) return;
    this.grantWaiters.delete(slot.sequence);
    this.#settle(slot.sequence, 0);
    slot.sequence = null;
  }

  /** Handles the response to a claim. `ttlMs` is `null` if the session no longer exists. */
  #resumed(ttlMs: number | null, sentMs: number): void {
    if (ttlMs === null) return this.ended('expired');
    this.#isAttached = true;
    this.liveness.confirm(sentMs);
    this.#closeIfDrained();
    this.#exchange.flush();
    this.#owner.resumed();
    for (const waiter of this.grantWaiters.values()) waiter.poll();
  }

  /** Handles the response to a keepalive. Asks for a longer TTL if the session has the default and that has grown. */
  renewed(ttlMs: number, defaultTtlMs: number, sentMs: number): void {
    this.liveness.confirm(sentMs);
    this.ttl.reported(ttlMs, this.#environment.clock.nowMs());
    this.#scheduleAcknowledgement();
    if (this.ttl.requestedMs !== null || ttlMs >= defaultTtlMs || this.#isExtending) return;
    this.#isExtending = true;
    void this.#extend(defaultTtlMs).then(() => (this.#isExtending = false));
  }

  /** Returns false after a failure. The next keepalive then tries again. */
  async #extend(ttlMs: number): Promise<boolean> {
    const options = { label: 'session.extend', deadline: noDeadline };
    try {
      await this.mutate(encode({ type: 'sessionExtend', ttlMs }), options, { sequence: unnumbered });
      return true;
    } catch {
      return false;
    }
  }

  disconnected(): void {
    this.#isClaimCurrent = false;
    this.#isAttached = false;
  }

  /** Claims the session on the current connection, after a change of members or if the member reports FENCED. */
  async resume(): Promise<void> {
    if (this.#isResuming || !this.#mayExistInCluster) return;
    this.#isResuming = true;
    this.#isAttached = false;
    // Each attempt starts a new epoch.
    const fields = (): { sessions: SessionClaim[] } =>
      this.#claim({
        sessions: this.#mayExistInCluster ? [{ session: this.#id, secret: this.#secret, epoch: ++this.#epoch }] : [],
      });
    const options = this.#controlOptions(noDeadline);
    try {
      while (!this.#isAttached && this.#mayExistInCluster) {
        const { result, sentMs } = await this.#exchange.control('sessionResume', fields, options);
        this.queue.lastError = null;
        if (this.#isClaimCurrent) this.#resumed(result.sessions[0]?.ttlMs ?? null, sentMs);
      }
    } catch (error) {
      // The session expires at its deadline unless a later connection claims it.
      if (!(error instanceof ConclaveError)) this.#environment.report(error, `resuming session ${this.#id}`);
    } finally {
      this.#isResuming = false;
    }
  }

  /** Ends the session at once, because the cluster no longer accepts it or the client has shut down. */
  ended(cause: SessionEndCause): void {
    if (this.#phase === 'closed') return;
    const code = cause === 'fenced' ? 'FENCED' : 'SESSION_EXPIRED';
    const error = new ConclaveError(code, `${this.liveness.label} has ended: ${cause}`, { details: { cause } });
    this.liveness.end(cause === 'fenced' || cause === 'closed' ? cause : 'expired', error);
    this.#dispose();
    if (cause !== 'expired' || this.#loss === null) return;
    // The cluster expired the session before the close could explain it. Nothing waits for this request.
    const mutation = encode({ type: 'lossExplain', session: this.#id, explanation: this.#loss.explanation });
    this.#exchange.mutate(mutation, { label: 'session.explain', deadline: noDeadline }).catch(() => {});
  }

  /** Ends the session, because the process is exiting. Returns what a member needs to end it too, if it is open. */
  exit(explanation: string): SessionSecret | null {
    const secret = this.#mayExistInCluster ? { session: this.#id, secret: this.#secret } : null;
    const message = `${this.liveness.label} has ended: its process is exiting with ${explanation}`;
    this.liveness.end('closed', new ConclaveError('SESSION_EXPIRED', message, { details: { cause: 'exited' } }));
    this.#dispose();
    return secret;
  }

  /** Aborts the signals, waits for pending mutations, and then closes the session in the cluster. */
  async close(): Promise<void> {
    if (!this.liveness.hasEnded) {
      this.liveness.end('closed', null);
      if (this.#phase === 'opening') this.#abandonOpening();
      this.#closeIfDrained();
    }
    await this.#closed.promise;
  }

  /** Waits briefly for the response, to close the new session cleanly. Otherwise it expires after its TTL. */
  #abandonOpening(): void {
    if (!this.#exchange.isConnected) return this.#opening.abort();
    const cancelTimer = startTimeout(this.#environment, bounds.closeTimeoutMs, () => this.#opening.abort());
    void this.#closed.promise.then(cancelTimer);
  }

  #handleLocalExpiry(): void {
    for (const request of this.queue.toArray()) if (request.attempts === 0) request.fail(this.liveness.endedError());
    this.#closeIfDrained();
  }

  #closeIfDrained(): void {
    if (this.liveness.hasEnded && this.#phase === 'open' && this.#pendingMutations === 0) void this.#sendClose();
  }

  async #sendClose(): Promise<void> {
    this.#phase = 'closing';
    const mutation = encode({ type: 'sessionClose', session: this.#id, loss: this.#loss });
    const options = { label: 'session.close', deadline: noDeadline, retryWhile: () => this.#mayExistInCluster };
    try {
      await this.#exchange.mutate(mutation, options, this, { sequence: unnumbered });
    } catch {
      // The session has already expired, or the client is closed and the session will expire.
    }
    this.#dispose();
  }

  #dispose(): void {
    this.#phase = 'closed';
    this.#cancelAcknowledgement?.();
    this.#isAttached = false;
    this.#exchange.removeQueue(this.queue, ({ attempts, spec }) => {
      const cause = this.liveness.endedError();
      if (attempts === 0) return cause;
      const message = `${spec.label}: session ${this.#id} has ended`;
      return new ConclaveError('OUTCOME_UNKNOWN', message, { outcome: 'unknown', cause });
    });
    this.#owner.closed();
    this.#closed.resolve();
  }
}
