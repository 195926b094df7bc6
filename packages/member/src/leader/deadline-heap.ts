/** The heap is rebuilt when its stale entries outnumber the live ones by this much. */
const maxStaleEntries = 1_024;

interface Due<Key> {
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
  readonly #heap: Due<Key>[] = [];

  get size(): number {
    return this.#deadlines.size;
  }

  /** Number of heap entries, including stale ones. For tests. */
  get storedEntries(): number {
    return this.#heap.length;
  }

  deadlineOf(key: Key): number | undefined {
    return this.#deadlines.get(key);
  }

  /** Takes O(1) to postpone a deadline, and O(log n) to add or advance one. */
  set(key: Key, atMs: number): void {
    const before = this.#deadlines.get(key);
    this.#deadlines.set(key, atMs);
    if (before === undefined || atMs < before) this.#push({ key, atMs });
  }

  delete(key: Key): void {
    this.#deadlines.delete(key);
    // The heap entry stays until it comes due, so short-lived leases can leave many behind.
    if (this.#heap.length > 2 * this.#deadlines.size + maxStaleEntries) this.#rebuild();
  }

  /** Returns a lower bound for the earliest deadline. */
  nextMs(): number {
    return this.#heap[0]?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** Removes and returns up to `max` keys that are due at `nowMs`. */
  takeDue(nowMs: number, max: number): Key[] {
    const due: Key[] = [];
    while (due.length < max) {
      const first = this.#heap[0];
      if (first === undefined || first.atMs > nowMs) break;
      this.#pop();
      const atMs = this.#deadlines.get(first.key);
      if (atMs === undefined) continue;
      if (atMs > first.atMs) {
        this.#push({ key: first.key, atMs });
      } else if (atMs === first.atMs) {
        this.#deadlines.delete(first.key);
        due.push(first.key);
      }
      // Otherwise the deadline was advanced, and has its own heap entry.
    }
    return due;
  }

  #rebuild(): void {
    this.#heap.length = 0;
    for (const [key, atMs] of this.#deadlines) this.#push({ key, atMs });
  }

  #push(due: Due<Key>): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(due);
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      const above = heap[parent] as Due<Key>;
      if (above.atMs <= due.atMs) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = due;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop() as Due<Key>;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      const right = heap[child + 1];
      if (right !== undefined && right.atMs < (heap[child] as Due<Key>).atMs) child++;
      if ((heap[child] as Due<Key>).atMs >= last.atMs) break;
      heap[at] = heap[child] as Due<Key>;
      at = child;
    }
    heap[at] = last;
  }
}
