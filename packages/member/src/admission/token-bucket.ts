/** A full bucket holds the share of this much time. */
const burstMs = 100;
/** The longest pause that one step can cause. Its measured time can include a pause of this process. */
const maxDebtMs = 1_000;

/** Limits work to a share of the time, apart from a short burst. Times are monotonic. */
export class TokenBucket {
  /** The time at which the work so far has been paid for. */
  #paidAtMs = Number.NEGATIVE_INFINITY;

  isEmpty(nowMs: number): boolean {
    return this.#paidAtMs > nowMs;
  }

  /** `rate` is in milliseconds of work per millisecond. */
  take(costMs: number, rate: number, nowMs: number): void {
    const fromMs = Math.max(this.#paidAtMs, nowMs - burstMs);
    this.#paidAtMs = Math.min(fromMs + costMs / rate, nowMs + maxDebtMs);
  }
}
