import { limits } from '@conclave/protocol';

/** The TTL of a session, as far as the client knows it. For an open session, it never exceeds the TTL in the log. */
export class SessionTtl {
  /** The TTL that the application asked for, or `null` if the cluster chooses it. */
  readonly requestedMs: number | null;
  #openedMs: number;

  constructor(requestedMs: number | null) {
    this.requestedMs = requestedMs;
    // Until the session is open, the value only sets timeouts.
    this.#openedMs = requestedMs ?? limits.defaultTtlMs;
  }

  opened(ttlMs: number): void {
    this.#openedMs = ttlMs;
  }

  get ms(): number {
    return this.#openedMs;
  }
}
