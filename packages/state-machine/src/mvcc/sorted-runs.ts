import type { KeyId } from './key-table.ts';

const runLength = 16_384;

/**
 * Incremental merge sort for bulk loading, at half the cost of inserting each key. Runs are merged as keys arrive,
 * which spreads the work over the load.
 */
export class SortedRuns {
  readonly #nameOf: (id: KeyId) => string;
  #unsorted: KeyId[] = [];
  /** Longest first. */
  readonly #runs: (readonly KeyId[])[] = [];

  constructor(nameOf: (id: KeyId) => string) {
    this.#nameOf = nameOf;
  }

  /** Keys must be unique. */
  add(id: KeyId): void {
    if (this.#unsorted.push(id) === runLength) this.#finishRun();
  }

  /** Removes all keys and returns them in ascending order. */
  take(): readonly KeyId[] {
    this.#finishRun();
    while (this.#runs.length > 1) this.#mergeLast();
    return this.#runs.pop() ?? [];
  }

  #finishRun(): void {
    const run = this.#unsorted;
    this.#unsorted = [];
    if (run.length === 0) return;
    this.#runs.push(run.toSorted((a, b) => (this.#isBefore(a, b) ? -1 : 1)));
    while (this.#runs.length > 1 && this.#runs.at(-2)!.length <= this.#runs.at(-1)!.length) this.#mergeLast();
  }

  #mergeLast(): void {
    const later = this.#runs.pop()!;
    const earlier = this.#runs.pop()!;
    this.#runs.push(this.#merge(earlier, later));
  }

  #merge(a: readonly KeyId[], b: readonly KeyId[]): readonly KeyId[] {
    const merged = a.concat(b);
    // Fast path for keys that were written sequentially.
    if (this.#isBefore(a.at(-1)!, b[0]!)) return merged;
    // Once `a` is used up, the rest of `b` is already in place.
    for (let i = 0, j = 0; i < a.length; ) {
      merged[i + j] = j === b.length || this.#isBefore(a[i]!, b[j]!) ? a[i++]! : b[j++]!;
    }
    return merged;
  }

  #isBefore(a: KeyId, b: KeyId): boolean {
    return this.#nameOf(a) < this.#nameOf(b);
  }
}
