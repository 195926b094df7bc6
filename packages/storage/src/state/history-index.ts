import { maxBlockSpan } from '../bounds.ts';

/** A record's offset in its block is `(revision - first revision) * partsPerRevision + part`. */
const partsPerRevision = 2 ** 32;

/** Shared by the single-record blocks that a quiet cluster writes. Never modified. */
const singleRecordOffsets: number[] = [0];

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

  firstRevision(block: number): number {
    return this.#revisions[block]!;
  }

  firstPart(block: number): number {
    return this.#parts[block]!;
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

  isLoaded(block: number): boolean {
    return this.#live[block] !== null;
  }

  /** Counts live records. A block that has not been loaded counts as one. */
  liveCount(block: number): number {
    return this.#live[block]?.length ?? 1;
  }

  tombstoneCount(block: number): number {
    return this.#removed[block]?.length ?? 0;
  }

  isRemoved(block: number, revision: number, part: number): boolean {
    return this.#removed[block]?.includes(this.#offsetOf(block, revision, part)) === true;
  }

  /** Adds a tombstone. Returns `false` if the record is known to be absent. `fill` checks unloaded blocks later. */
  remove(block: number, revision: number, part: number): boolean {
    const offset = this.#offsetOf(block, revision, part);
    const live = this.#live[block]!;
    const removed = this.#removed[block]!;
    if (live === null) {
      if (removed?.includes(offset)) return false;
    } else {
      const position = live.indexOf(offset);
      if (position < 0) return false;
      if (live.length === 1) {
        this.#live[block] = [];
      } else {
        live[position] = live.at(-1)!;
        live.pop();
      }
    }
    this.addTombstone(block, revision, part);
    return true;
  }

  /** Adds a tombstone without checking for duplicates. */
  addTombstone(block: number, revision: number, part: number): void {
    const offset = this.#offsetOf(block, revision, part);
    const removed = this.#removed[block]!;
    if (removed === null) this.#removed[block] = [offset];
    else removed.push(offset);
  }

  /** Sets a block's records, given as alternating revisions and parts. Keeps the tombstones that match them. */
  fill(block: number, records: readonly number[]): void {
    const removed = this.#removed[block]!;
    const live: number[] = [];
    const dead: number[] = [];
    for (let pair = 0; pair < records.length; pair += 2) {
      const offset = this.#offsetOf(block, records[pair]!, records[pair + 1]!);
      if (removed?.includes(offset)) dead.push(offset);
      else live.push(offset);
    }
    this.#live[block] = live.length === 1 && live[0] === 0 ? singleRecordOffsets : live;
    this.#removed[block] = dead.length === 0 ? null : dead;
  }

  /** Clears the tombstones of a block that was rewritten or deleted. */
  clearTombstones(block: number): void {
    this.#removed[block] = null;
  }

  /**
   * Collects about `limit` tombstones as alternating revisions and parts, starting at block `from`. The returned `next`
   * is the block to continue with.
   */
  collectTombstones(
    from: number,
    limit: number,
    except: { has(block: number): boolean },
  ): { pairs: number[]; next: number } {
    const pairs: number[] = [];
    let block = from;
    for (; block < this.length && pairs.length < limit * 2; block++) {
      const removed = this.#removed[block]!;
      if (removed === null || except.has(block)) continue;
      const first = this.#revisions[block]!;
      for (const offset of removed)
        pairs.push(first + Math.floor(offset / partsPerRevision), offset % partsPerRevision);
    }
    return { pairs, next: block };
  }

  /** Drops empty blocks from the index, which changes the positions of the others. */
  dropEmptyBlocks(): void {
    const live = this.#live;
    const isNonEmpty = (_: unknown, block: number): boolean => live[block]?.length !== 0;
    this.#revisions = this.#revisions.filter(isNonEmpty);
    this.#parts = this.#parts.filter(isNonEmpty);
    this.#removed = this.#removed.filter(isNonEmpty);
    this.#live = live.filter(isNonEmpty);
  }

  #offsetOf(block: number, revision: number, part: number): number {
    return (revision - this.#revisions[block]!) * partsPerRevision + part;
  }
}
