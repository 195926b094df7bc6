import type { KeyNode } from './key-version.ts';

const runLength = 16_384;

/**
 * Incremental merge sort for bulk loading, at half the cost of inserting each key. Runs are merged as keys arrive, so
 * even a million keys cause no long pause.
 */
export class SortedRuns {
  #unsorted: KeyNode[] = [];
  /** Longest first. */
  readonly #runs: (readonly KeyNode[])[] = [];

  /** Keys must be unique. */
  add(node: KeyNode): void {
    if (this.#unsorted.push(node) === runLength) this.#close();
  }

  /** Returns all keys in ascending order. */
  take(): readonly KeyNode[] {
    this.#close();
    while (this.#runs.length > 1) this.#mergeLast();
    return this.#runs.pop() ?? [];
  }

  #close(): void {
    const run = this.#unsorted;
    this.#unsorted = [];
    if (run.length === 0) return;
    this.#runs.push(run.toSorted((a, b) => (a.key < b.key ? -1 : 1)));
    while (this.#runs.length > 1 && this.#runs.at(-2)!.length <= this.#runs.at(-1)!.length) this.#mergeLast();
  }

  #mergeLast(): void {
    const later = this.#runs.pop()!;
    const earlier = this.#runs.pop()!;
    this.#runs.push(merge(earlier, later));
  }
}

function merge(a: readonly KeyNode[], b: readonly KeyNode[]): readonly KeyNode[] {
  // Fast path for keys that were written sequentially.
  if (a.at(-1)!.key < b[0]!.key) return a.concat(b);
  const merged: KeyNode[] = [];
  let [i, j] = [0, 0];
  while (i < a.length && j < b.length) merged.push(a[i]!.key < b[j]!.key ? a[i++]! : b[j++]!);
  while (i < a.length) merged.push(a[i++]!);
  while (j < b.length) merged.push(b[j++]!);
  return merged;
}
