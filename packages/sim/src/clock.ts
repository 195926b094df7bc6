import type { VirtualScheduler } from '@conclave/member/in-memory';

/** A member's monotonic clock, with an arbitrary origin and a drifting rate. */
export class Clock {
  readonly #scheduler: VirtualScheduler;
  readonly #rate: number;
  readonly #origin: number;

  constructor(scheduler: VirtualScheduler, rate: number, origin: number) {
    this.#scheduler = scheduler;
    this.#rate = rate;
    this.#origin = origin;
  }

  now(): number {
    return this.#origin + this.#scheduler.now * this.#rate;
  }

  /** Converts a reading of this clock to simulated time. Adds 1 µs so that rounding never fires a timer early. */
  trueTime(local: number): number {
    return (local - this.#origin) / this.#rate + 0.001;
  }
}
