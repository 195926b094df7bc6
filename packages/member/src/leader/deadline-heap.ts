import { MinHeap } from '../min-heap.ts';

/** The heap is rebuilt when its stale entries outnumber the live ones by this much. */
const maxStaleEntries = 1_024;

interface HeapEntry<Key> {
  readonly key: Key;
  readonly atMs: number;
}

/**
 * A min-heap of deadlines with lazy updates.
 *
 * Postponing a deadline only updates a map. The old heap entry is reinserted when it comes due. That keeps renewals
 * cheap, even with 100,000 leases.
 */
export class DeadlineHeap<Key> {
  readonly #deadlines = new Map<Key, number>();
  readonly #heap = new MinHeap<HeapEntry<Key>>((a, b) => a.atMs < b.atMs);

  get size(): number {
    return this.#deadlines.size;
  }

  /** Number of heap entries, including stale ones. For tests. */
  get storedEntries(): number {
    return this.#heap.size;
  }

  deadlineOf(key: Key): number | undefined {
    return this.#deadlines.get(key);
  }

  /** Takes O(1) to postpone a deadline, and O(log n) to add one or move it earlier. */
  set(key: Key, atMs: number): void {
    const previousMs = this.#deadlines.get(key);
    this.#deadlines.set(key, atMs);
    if (previousMs === undefined || atMs < previousMs) this.#heap.push({ key, atMs });
  }

  delete(key: Key): void {
    this.#deadlines.delete(key);
    // The heap entry stays until it comes due, so short-lived leases can leave many behind.
    if (this.#heap.size > 2 * this.#deadlines.size + maxStaleEntries) this.#rebuild();
  }

  /** Returns a lower bound for the earliest deadline. */
  nextMs(): number {
    return this.#heap.first?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** Removes and returns up to `max` keys that are due at `nowMs`. */
  takeDue(nowMs: number, max: number): Key[] {
    const due: Key[] = [];
    while (due.length < max) {
      const first = this.#heap.first;
      if (first === undefined || first.atMs > nowMs) break;
      this.#heap.removeFirst();
      const atMs = this.#deadlines.get(first.key);
      if (atMs === undefined) continue;
      if (atMs > first.atMs) {
        this.#heap.push({ key: first.key, atMs });
      } else if (atMs === first.atMs) {
        this.#deadlines.delete(first.key);
        due.push(first.key);
      }
      // Otherwise the deadline was moved earlier, and has its own heap entry.
    }
    return due;
  }

  #rebuild(): void {
    this.#heap.takeAll();
    for (const [key, atMs] of this.#deadlines) this.#heap.push({ key, atMs });
  }
}
