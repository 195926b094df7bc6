import { admissionLimits } from './limits.ts';

/** Limits work to a share of the time, apart from a short burst. Times are monotonic. */
export class TokenBucket {
  /** The time at which the work so far has been paid for. */
  #paidAtMs: number;

  /** The bucket is empty at `emptyAtMs`, and fills from then on. */
  constructor(emptyAtMs: number = Number.NEGATIVE_INFINITY) {
    this.#paidAtMs = emptyAtMs;
  }

  isEmpty(nowMs: number): boolean {
    return this.#paidAtMs > nowMs;
  }

  /** `rate` is in milliseconds of work per millisecond. */
  take(costMs: number, rate: number, nowMs: number): void {
    const fromMs = Math.max(this.#paidAtMs, nowMs - admissionLimits.periodMs);
    // The debt is limited, because a measured time can include a pause of this process.
    this.#paidAtMs = Math.min(fromMs + costMs / rate, nowMs + admissionLimits.usageWindowMs);
  }
}
