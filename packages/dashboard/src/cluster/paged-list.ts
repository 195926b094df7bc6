/** Lists the rows after the given one in order, or all rows if it is `null`. */
export type ListFrom<T> = (after: T | null) => AsyncIterable<T>;

/** Matches the page size of the cluster's list responses. */
const pageRows = 1_000;
/** Bounds the memory used by the browser tab. */
const maxRows = 500_000;

/** A sorted list that loads as the user scrolls and refreshes only the visible rows. */
export class PagedList<T> {
  readonly #listFrom: ListFrom<T>;
  readonly #order: (a: T, b: T) => number;
  #rows: T[] = [];
  #isComplete = false;
  #isReading = false;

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
    if (this.#isReading || this.#isComplete || this.#rows.length >= Math.min(count, maxRows)) return;
    const target = Math.max(count, this.#rows.length + pageRows);
    await this.#whileReading(async () => this.#read(this.#rows.length, target));
  }

  /** Reloads rows `first` through `last`. */
  async refresh(first: number, last: number): Promise<void> {
    if (this.#isReading) return;
    await this.#whileReading(async () => {
      const end = this.#rows[last + 1];
      if (end === undefined) return this.#read(first, last + pageRows);
      const reloaded: T[] = [];
      for await (const row of this.#listFrom(this.#rows[first - 1] ?? null)) {
        if (this.#order(row, end) >= 0) break;
        reloaded.push(row);
      }
      this.#rows = [...this.#rows.slice(0, first), ...reloaded, ...this.#rows.slice(last + 1)];
    });
  }

  /** Replaces all rows from index `first` on, up to a total length of `target`. */
  async #read(first: number, target: number): Promise<void> {
    const count = Math.min(maxRows, target);
    const rows = this.#rows.slice(0, first);
    let isComplete = true;
    for await (const row of this.#listFrom(rows.at(-1) ?? null)) {
      rows.push(row);
      if (rows.length < count) continue;
      // The list may end exactly here. The next read will find out.
      isComplete = false;
      break;
    }
    this.#rows = rows;
    this.#isComplete = isComplete;
  }

  async #whileReading(read: () => Promise<void>): Promise<void> {
    this.#isReading = true;
    try {
      await read();
    } finally {
      this.#isReading = false;
    }
  }
}
