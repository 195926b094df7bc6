import { limits } from '@conclave/protocol';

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
