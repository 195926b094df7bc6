import { bounds } from '../settings.ts';

/** How one connection has used this member lately, and when it may receive the next suggestion to move. */
export class Traffic {
  /** Writes and linearizable reads since the last period without any. */
  requests = 0;
  #currentRequests = 0;
  #periods = 0;
  /** Periods since the client connected or was last busy. */
  #quietPeriods = 0;
  #suggestions = 0;
  #dueMs = Number.NEGATIVE_INFINITY;

  /** Counts a request that involves the leader: a write or a linearizable read. */
  count(): void {
    this.#currentRequests++;
  }

  endPeriod(): void {
    const wasActive = this.#currentRequests > 0;
    this.requests = wasActive ? this.requests + this.#currentRequests : 0;
    this.#periods = wasActive ? this.#periods + 1 : 0;
    this.#currentRequests = 0;
    this.#quietPeriods = this.isBusy ? 0 : this.#quietPeriods + 1;
  }

  /** Whether the client keeps sending requests that involve the leader. One burst, as at startup, does not count. */
  get isBusy(): boolean {
    return this.#periods > 1 && this.requests >= bounds.busyRequests;
  }

  /** True after `quietAfterMs` without being busy. A new client starts as not quiet, because busy clients move here. */
  get isQuiet(): boolean {
    return this.#quietPeriods * bounds.sweepMs >= bounds.quietAfterMs;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#dueMs;
  }

  /** Backs off, because a client that stays may be unable to reach the other member. */
  suggested(nowMs: number): void {
    this.#dueMs = nowMs + Math.min(bounds.moveRetryMs * 2 ** this.#suggestions++, bounds.maxMoveRetryMs);
  }

  resetBackoff(): void {
    this.#suggestions = 0;
    this.#dueMs = Number.NEGATIVE_INFINITY;
  }
}
