import type { CallOptions } from '@conclave/client';

/** Lists the rows after the given one in order, or all rows if it is `null`. It must pass `call` to every call. */
export type ListFrom<T> = (after: T | null, call: CallOptions) => AsyncIterable<T>;

/** Matches the page size of the cluster's list responses. */
const pageRows = 1_000;
/** Bounds the memory used by the browser tab. */
const maxRows = 500_000;

/** A sorted list that loads as the user scrolls and refreshes only the visible rows. Calls must not overlap. */
export class PagedList<T> {
  readonly #listFrom: ListFrom<T>;
  readonly #order: (a: T, b: T) => number;
  #rows: T[] = [];
  #isComplete = false;

  constructor(listFrom: ListFrom<T>, order: (a: T, b: T) => number) {
    this.#listFrom = listFrom;
    this.#order = order;
  }

  get rows(): readonly T[] {
    return this.#rows;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Loads rows until there are at least `count` or the list ends. */
  async readTo(count: number): Promise<void> {
    if (this.#isComplete || this.#rows.length >= Math.min(count, maxRows)) return;
    await this.#read(this.#rows.length, Math.max(count, this.#rows.length + pageRows), {});
  }

  /** Reloads rows `first` through `last`. */
  async refresh(first: number, last: number, call: CallOptions = {}): Promise<void> {
    const end = this.#rows[last + 1];
    if (end === undefined) return this.#read(first, last + pageRows, call);
    const reloaded: T[] = [];
    for await (const row of this.#listFrom(this.#rows[first - 1] ?? null, call)) {
      if (this.#order(row, end) >= 0) break;
      reloaded.push(row);
    }
    this.#rows = [...this.#rows.slice(0, first), ...reloaded, ...this.#rows.slice(last + 1)];
  }

  /** Replaces all rows from index `first` on, up to a total length of `target`. */
  async #read(first: number, target: number, call: CallOptions): Promise<void> {
    const count = Math.min(maxRows, target);
    const rows = this.#rows.slice(0, first);
    let isComplete = true;
    for await (const row of this.#listFrom(rows.at(-1) ?? null, call)) {
      rows.push(row);
      if (rows.length < count) continue;
      // The list may end exactly here. The next read will find out.
      isComplete = false;
      break;
    }
    this.#rows = rows;
    this.#isComplete = isComplete;
  }
}
