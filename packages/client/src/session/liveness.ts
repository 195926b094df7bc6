import { ConclaveError } from '@conclave/formats';
import { Emitter } from '../call/emitter.ts';
import type { Clock, Environment } from '../platform/environment.ts';
import type { Hold, HoldOwner } from './hold.ts';
import { LocalLease, type SessionTtl } from './local-lease.ts';
import type { Loss } from './loss.ts';

/**
 * The state of a session. The last three states are final.
 *
 * - `active`: the cluster confirmed the session within the last half TTL.
 * - `jeopardy`: no confirmation for half the TTL, or the machine was suspended. Nothing is lost yet.
 * - `expired`: the TTL ran out, or an operator revoked the session.
 * - `closed`: the application closed the session or its client.
 * - `fenced`: another connection took over the session.
 */
export type SessionState = 'active' | 'jeopardy' | 'expired' | 'closed' | 'fenced';

export type SessionEvents = {
  /** The state changed. Receives the new state and the error that caused it, if any. */
  readonly state: readonly [SessionState, ConclaveError | null];
};

interface LivenessListener {
  /** The session or one of its holds has got its first deadline. */
  leaseStarted(lease: LocalLease): void;
  explainExpiry(lease: LocalLease): Loss;
  /** The session's deadline has passed, and all signals have aborted. */
  expired(): void;
}

/**
 * Decides by the local clock whether the application may still rely on a session and its holds. Aborts their signals
 * before the cluster can grant the locks to another client (P3).
 */
export class SessionLiveness implements HoldOwner {
  readonly ttl: SessionTtl;
  readonly lease: LocalLease;
  readonly events: Emitter<SessionEvents>;
  /** Names the session in error messages. Includes the ID once the session is open. */
  label = 'session';
  readonly #clock: Clock;
  readonly #listener: LivenessListener;
  readonly #controller = new AbortController();
  #holds = new Set<Hold>();
  /** No hold ends before this time. Every call checks the deadlines, and a session can have thousands of holds. */
  #checkHoldsAtMs = Number.POSITIVE_INFINITY;
  #state: SessionState = 'active';

  constructor({ clock, report }: Environment, ttl: SessionTtl, listener: LivenessListener) {
    this.ttl = ttl;
    this.lease = new LocalLease(ttl);
    this.events = new Emitter(report, ['state']);
    this.#clock = clock;
    this.#listener = listener;
  }

  get state(): SessionState {
    return this.#state;
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get hasEnded(): boolean {
    return this.#state !== 'active' && this.#state !== 'jeopardy';
  }

  get holds(): ReadonlySet<Hold> {
    return this.#holds;
  }

  /** Starts the TTL of a newly opened session at `sentMs`. */
  start(id: number, sentMs: number): void {
    this.label = `session ${id}`;
    this.lease.confirm(sentMs);
    this.#listener.leaseStarted(this.lease);
  }

  addHold(hold: Hold): void {
    this.#holds.add(hold);
    this.watchDeadline(hold);
    if (this.hasEnded) this.#endWithSession(hold);
    else this.#listener.leaseStarted(hold.lease);
  }

  watchDeadline(hold: Hold): void {
    this.#checkHoldsAtMs = Math.min(this.#checkHoldsAtMs, hold.earliestEndMs);
  }

  removeHold(hold: Hold): void {
    this.#holds.delete(hold);
    // A long-lived Set retains deleted entries (docs/decisions/id-map.md).
    if (this.#holds.size === 0) this.#holds = new Set();
  }

  remainingMs(): number {
    return this.hasEnded ? 0 : Math.max(0, this.lease.deadlineMs - this.#clock.nowMs());
  }

  confirm(sentMs: number): void {
    this.lease.confirm(sentMs);
    this.checkDeadlines();
  }

  /**
   * Records that a new leader had started no timer when a keepalive from `sentMs` reached it. That only prolongs what
   * is still valid, because an earlier leader may have ended the rest (docs/internals/lock-safety.md).
   */
  reprieve(sentMs: number): void {
    this.checkDeadlines();
    if (this.hasEnded) return;
    for (const hold of this.#holds) hold.lease.prolong(sentMs);
    this.confirm(sentMs);
  }

  /** Updates the state, and ends the session or any hold whose deadline has passed. */
  checkDeadlines(nowMs: number = this.#clock.nowMs()): void {
    if (this.hasEnded) return;
    if (this.lease.isExpired(nowMs)) return this.#expire();
    this.#setState(this.lease.isInJeopardy(nowMs) ? 'jeopardy' : 'active', null);
    if (nowMs < this.#checkHoldsAtMs) return;
    for (const hold of this.#holds) hold.checkDeadline(nowMs);
    this.#checkHoldsAtMs = Number.POSITIVE_INFINITY;
    for (const hold of this.#holds) this.watchDeadline(hold);
  }

  /** Returns the time at which `checkDeadlines` must next run. */
  nextCheckMs(nowMs: number): number {
    if (this.hasEnded) return Number.POSITIVE_INFINITY;
    let atMs = this.lease.nextChangeMs(nowMs);
    for (const hold of this.#holds) atMs = Math.min(atMs, hold.lease.deadlineMs);
    return atMs;
  }

  end(state: 'expired' | 'closed' | 'fenced', error: ConclaveError | null): void {
    if (this.hasEnded) return;
    const reason =
      error ?? new ConclaveError('SESSION_EXPIRED', `${this.label} was closed`, { details: { cause: 'closed' } });
    // Abort the signals first, so that state listeners never see a live hold.
    this.#controller.abort(reason);
    for (const hold of this.#holds) this.#endWithSession(hold);
    this.#setState(state, error);
  }

  /** Returns the error for a call that fails because the session has ended. */
  endedError(): ConclaveError {
    const cause = this.signal.reason as ConclaveError;
    return new ConclaveError(cause.code, cause.message, { details: cause.details, cause });
  }

  explainExpiry(lease: LocalLease): Loss {
    return this.#listener.explainExpiry(lease);
  }

  #endWithSession(hold: Hold): void {
    const error = this.signal.reason as ConclaveError;
    hold.end({ reason: error.message, details: { cause: 'closed', ...error.details } }, error);
  }

  #expire(): void {
    const { details, reason } = this.explainExpiry(this.lease);
    this.end('expired', new ConclaveError('SESSION_EXPIRED', `${this.label} expired: ${reason}`, { details }));
    this.#listener.expired();
  }

  #setState(state: SessionState, error: ConclaveError | null): void {
    if (state === this.#state) return;
    this.#state = state;
    this.events.emit('state', state, error);
  }
}
