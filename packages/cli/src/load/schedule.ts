import { setTimeout as sleep } from 'node:timers/promises';

/** Decides when each operation starts. */
export interface Schedule {
  /** Waits until the next operation is due and returns its scheduled time, or `null` if the run is over. */
  next(): Promise<number | null> | number | null;
  /** Counts the operations that were due by `untilMs` but never started. */
  notStarted(untilMs: number): number;
}

/** Starts an operation as soon as a worker is free. */
export class ClosedLoop implements Schedule {
  readonly #isOver: () => boolean;

  constructor(isOver: () => boolean) {
    this.#isOver = isOver;
  }

  next(): number | null {
    return this.#isOver() ? null : performance.now();
  }

  notStarted(): number {
    return 0;
  }
}

/**
 * Starts operations at a fixed rate. Latency counts from the scheduled time even if no worker was free, which avoids
 * coordinated omission. It also includes up to a millisecond of timer delay.
 */
export class OpenLoop implements Schedule {
  readonly #startMs: number;
  readonly #endMs: number;
  readonly #intervalMs: number;
  readonly #isOver: () => boolean;
  #issued = 0;

  constructor(ratePerSecond: number, startMs: number, endMs: number, isOver: () => boolean) {
    this.#startMs = startMs;
    this.#endMs = endMs;
    this.#intervalMs = 1_000 / ratePerSecond;
    this.#isOver = isOver;
  }

  async next(): Promise<number | null> {
    const atMs = this.#startMs + this.#issued * this.#intervalMs;
    if (this.#isOver() || atMs >= this.#endMs) return null;
    this.#issued++;
    // Timers can fire up to 2 ms early, because they use the event loop's cached, whole-millisecond clock.
    for (let waitMs = atMs - performance.now(); waitMs > 0; waitMs = atMs - performance.now()) {
      await sleep(Math.ceil(waitMs));
    }
    if (!this.#isOver()) return atMs;
    this.#issued--;
    return null;
  }

  notStarted(untilMs: number): number {
    const endMs = Math.min(untilMs, this.#endMs);
    return Math.max(0, Math.ceil((endMs - this.#startMs) / this.#intervalMs) - this.#issued);
  }
}
