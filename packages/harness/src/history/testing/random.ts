// A seeded random number generator, so that failures are reproducible.

export class HistoryRandom {
  #state: number;

  constructor(seed: number) {
    this.#state = seed >>> 0;
  }

  /** Returns a number in [0, 1), using mulberry32. */
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let t = this.#state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  }

  /** An integer from `from` up to and including `to`. */
  integer(from: number, to: number): number {
    return from + Math.floor(this.next() * (to - from + 1));
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.integer(0, items.length - 1)] as T;
  }

  /** Yields the items forever, reshuffled for each round. */
  *shuffledCycle<T>(items: readonly T[]): Generator<T, never> {
    for (;;) {
      const remaining = [...items];
      while (remaining.length > 0) yield* remaining.splice(this.integer(0, remaining.length - 1), 1);
    }
  }
}
