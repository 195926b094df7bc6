import { maxBlockSpan } from '../bounds.ts';

/** A record's offset in its block is `(revision - first revision) * partsPerNumber + part`. */
const partsPerRevision = 2 ** 32;

/** Shared by the single-record blocks that a quiet cluster writes. Never modified. */
const onlyFirst: number[] = [0];

/**
 * In-memory index of the history blocks: each block's first key, live records and tombstones. It uses parallel arrays
 * of numbers, because a million changes take 60,000 blocks and every removal searches them.
 */
export class HistoryIndex {
  #revisions: number[] = [];
  #parts: number[] = [];
  /** Offsets of live records, or `null` if the block has not been loaded. */
  #live: (number[] | null)[] = [];
  /** Offsets of removed records, or `null` if there are none. */
  #removed: (number[] | null)[] = [];

  get length(): number {
    return this.#revisions.length;
  }

  /** Appends a block. Its records are unknown until `fill`. */
  push(revision: number, part: number): void {
    this.#revisions.push(revision);
    this.#parts.push(part);
    this.#live.push(null);
    this.#removed.push(null);
  }

  firstRevision(at: number): number {
    return this.#revisions[at]!;
  }

  firstPart(at: number): number {
    return this.#parts[at]!;
  }

  /** Returns the position of the block that would contain this record, or -1. */
  find(revision: number, part: number): number {
    const revisions = this.#revisions;
    let low = 0;
    let high = revisions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const first = revisions[middle]!;
      if (first < revision || (first === revision && this.#parts[middle]! <= part)) low = middle + 1;
      else high = middle;
    }
    return low > 0 && revision - revisions[low - 1]! < maxBlockSpan ? low - 1 : -1;
  }

  isLoaded(at: number): boolean {
    return this.#live[at] !== null;
  }

  /** Counts live records. A block that has not been loaded counts as one. */
  liveCount(at: number): number {
    return this.#live[at]?.length ?? 1;
  }

  tombstoneCount(at: number): number {
    return this.#removed[at]?.length ?? 0;
  }

  isRemoved(at: number, revision: number, part: number): boolean {
    return this.#removed[at]?.includes(this.#offsetOf(at, revision, part)) === true;
  }

  /** Adds a tombstone. Returns `false` if the record is known to be absent. `fill` checks unloaded blocks later. */
  remove(at: number, revision: number, part: number): boolean {
    const offset = this.#offsetOf(at, revision, part);
    const live = this.#live[at]!;
    const removed = this.#removed[at]!;
    if (live === null) {
      if (removed?.includes(offset)) return false;
    } else {
      const found = live.indexOf(offset);
      if (found < 0) return false;
      if (live.length === 1) {
        this.#live[at] = [];
      } else {
        live[found] = live.at(-1)!;
        live.pop();
      }
    }
    this.addTombstone(at, revision, part);
    return true;
  }

  /** Adds a tombstone without checking for duplicates. */
  addTombstone(at: number, revision: number, part: number): void {
    const offset = this.#offsetOf(at, revision, part);
    const removed = this.#removed[at]!;
    if (removed === null) this.#removed[at] = [offset];
    else removed.push(offset);
  }

  /** Sets a block's records, given as alternating revisions and parts. Keeps the tombstones that match them. */
  fill(at: number, records: readonly number[]): void {
    const removed = this.#removed[at]!;
    const live: number[] = [];
    const dead: number[] = [];
    for (let pair = 0; pair < records.length; pair += 2) {
      const offset = this.#offsetOf(at, records[pair]!, records[pair + 1]!);
      if (removed?.includes(offset)) dead.push(offset);
      else live.push(offset);
    }
    this.#live[at] = live.length === 1 && live[0] === 0 ? onlyFirst : live;
    this.#removed[at] = dead.length === 0 ? null : dead;
  }

  /** Clears the tombstones of a block that was rewritten or deleted. */
  clearTombstones(at: number): void {
    this.#removed[at] = null;
  }

  /**
   * Collects about `limit` tombstones as alternating revisions and parts, starting at block `from`. The returned `next`
   * is the block to continue with.
   */
  collectTombstones(
    from: number,
    limit: number,
    except: { has(at: number): boolean },
  ): { pairs: number[]; next: number } {
    const pairs: number[] = [];
    let at = from;
    for (; at < this.length && pairs.length < limit * 2; at++) {
      const removed = this.#removed[at]!;
      if (removed === null || except.has(at)) continue;
      const first = this.#revisions[at]!;
      for (const offset of removed)
        pairs.push(first + Math.floor(offset / partsPerRevision), offset % partsPerRevision);
    }
    return { pairs, next: at };
  }

  /** Drops empty blocks from the index, which changes the positions of the others. */
  dropEmptyBlocks(): void {
    const live = this.#live;
    const isNonEmpty = (_: unknown, at: number): boolean => live[at]?.length !== 0;
    this.#revisions = this.#revisions.filter(isNonEmpty);
    this.#parts = this.#parts.filter(isNonEmpty);
    this.#removed = this.#removed.filter(isNonEmpty);
    this.#live = live.filter(isNonEmpty);
  }

  #offsetOf(at: number, revision: number, part: number): number {
    return (revision - this.#revisions[at]!) * partsPerRevision + part;
  }
}
