import type { Logger } from '../environment.ts';
import { bounds } from '../settings.ts';

export interface MassExpiry {
  readonly expired: number;
  /** Number of leases at the start of the window. */
  readonly total: number;
  /** Monotonic time of the alarm. */
  readonly atMs: number;
}

/**
 * Warns when a large share of all leases expires within a short window, which suggests a network or deployment fault.
 * It never delays an expiry.
 */
export class ExpiryAlarm {
  #last: MassExpiry | null = null;
  readonly #log: Pick<Logger, 'warn'>;
  #windowStartMs = Number.NEGATIVE_INFINITY;
  #total = 0;
  #expired = 0;
  #isRaised = false;

  constructor(log: Pick<Logger, 'warn'>) {
    this.#log = log;
  }

  /** The latest alarm, or `null` if there has been none. */
  get last(): MassExpiry | null {
    return this.#last;
  }

  /** Records that one of the `total` existing leases is expiring. */
  record(total: number, nowMs: number): void {
    if (nowMs - this.#windowStartMs >= bounds.expiryAlarmWindowMs) {
      this.#windowStartMs = nowMs;
      this.#total = total;
      this.#expired = 0;
      this.#isRaised = false;
    }
    this.#expired++;
    if (this.#isRaised || this.#expired < bounds.minExpiriesForAlarm) return;
    if (this.#expired < this.#total * bounds.expiryAlarmShare) return;
    this.#isRaised = true;
    this.#last = { expired: this.#expired, total: this.#total, atMs: nowMs };
    const withinMs = Math.round(nowMs - this.#windowStartMs);
    this.#log.warn({ expired: this.#expired, total: this.#total, withinMs }, 'many leases expired together');
  }
}
