import { limits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';

/**
 * The share of the TTL between keepalives. One can be lost without the session expiring. So can two turns of the event
 * loop that take a third of the TTL each: one before the keepalive is sent, and one before its response is read.
 */
export const intervalShare = 0.3;

/** Returns the safety margin to subtract from a TTL. It covers 1% of clock drift, plus rounding. */
export function driftMarginMs(ttlMs: number): number {
  return ttlMs / 100 + bounds.driftConstantMs;
}

/**
 * A conservative estimate of a lease (Chubby §2.8). The cluster counts the TTL from when a request arrived,
 * and the client from when it was sent. The local deadline therefore comes first, without synchronized clocks.
 */
export class LocalLease {
  readonly #ttl: SessionTtl;
  #ttlMs: number;
  #confirmedMs: number | null = null;
  #suspectSinceMs: number | null = null;

  constructor(ttl: SessionTtl) {
    this.#ttl = ttl;
    this.#ttlMs = ttl.at(Number.NEGATIVE_INFINITY);
  }

  /** The TTL of the latest confirmation. */
  get ttlMs(): number {
    return this.#ttlMs;
  }

  /** Records that a request sent at `sentMs` renewed the lease. Responses may arrive out of order. */
  confirm(sentMs: number): void {
    if (this.#confirmedMs === null || sentMs > this.#confirmedMs) this.#ttlMs = this.#ttl.at(sentMs);
    this.prolong(sentMs);
  }

  /** Like `confirm`, but keeps the TTL even if that of the session has grown. */
  prolong(sentMs: number): void {
    this.#confirmedMs = Math.max(this.#confirmedMs ?? sentMs, sentMs);
    if (this.#suspectSinceMs !== null && sentMs >= this.#suspectSinceMs) this.#suspectSinceMs = null;
  }

  /** Puts the lease in jeopardy until a later request confirms it. Used when the monotonic clock may have stopped. */
  suspect(nowMs: number): void {
    this.#suspectSinceMs = nowMs;
  }

  /** Infinite until the first confirmation, because the session holds nothing before that. */
  get deadlineMs(): number {
    return (this.#confirmedMs ?? Number.POSITIVE_INFINITY) + this.ttlMs - driftMarginMs(this.ttlMs);
  }

  isExpired(nowMs: number): boolean {
    return nowMs >= this.deadlineMs;
  }

  /**
   * Whether a keepalive should have been sent by now. A new lease can be overdue if the event loop is slow. It must
   * then be confirmed at once, because a timer would fire one turn too late.
   */
  isOverdue(nowMs: number): boolean {
    return nowMs >= (this.#confirmedMs ?? Number.POSITIVE_INFINITY) + this.ttlMs * intervalShare;
  }

  isInJeopardy(nowMs: number): boolean {
    return this.#suspectSinceMs !== null || nowMs >= this.jeopardyMs;
  }

  /** Returns the time at which the lease enters jeopardy, or its deadline if it is already in jeopardy. */
  nextChangeMs(nowMs: number): number {
    return this.isInJeopardy(nowMs) ? this.deadlineMs : this.jeopardyMs;
  }

  get jeopardyMs(): number {
    return (this.#confirmedMs ?? Number.POSITIVE_INFINITY) + this.ttlMs / 2;
  }
}

/**
 * The TTL of a session, as far as the client knows it. For an open session, it never exceeds the TTL in the log. A
 * default TTL grows when the fleet does (docs/internals/lock-safety.md).
 */
export class SessionTtl {
  /** The TTL that the application asked for, or `null` if the cluster chooses it. */
  readonly requestedMs: number | null;
  #openedMs: number;
  /** The longer TTLs that the cluster has reported since, in order, and when each report arrived. */
  readonly #extensions: { readonly ttlMs: number; readonly knownMs: number }[] = [];

  constructor(requestedMs: number | null) {
    this.requestedMs = requestedMs;
    // Until the session is open, the value only sets timeouts.
    this.#openedMs = requestedMs ?? limits.defaultTtlMs;
  }

  opened(ttlMs: number): void {
    this.#openedMs = ttlMs;
  }

  /** Records the TTL with which the leader has renewed the session. */
  reported(ttlMs: number, nowMs: number): void {
    if (ttlMs > this.at(Number.POSITIVE_INFINITY)) this.#extensions.push({ ttlMs, knownMs: nowMs });
  }

  /**
   * Returns the TTL to count from a request that was sent at `sentMs`. An extension does not cover earlier requests,
   * because a hold that they confirmed may have been revoked with the shorter lock delay.
   */
  at(sentMs: number): number {
    return this.#extensions.findLast(({ knownMs }) => knownMs < sentMs)?.ttlMs ?? this.#openedMs;
  }
}
