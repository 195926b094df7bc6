import { assert, fail, LostWritesError } from './assertion.ts';
import { LogSize } from './log-size.ts';
import { TermIndex } from './term-index.ts';
import type { BootState, Entry, Index, LogPosition, Term } from './types.ts';

/** Fixed per-entry overhead, charged against every byte limit. */
const entryOverheadBytes = 32;

/** Minimum number of released slots before the entry array is compacted. */
const minReleasedSlots = 4_096;

/**
 * The Raft log. Memory holds the terms of all entries and a window of the newest entries:
 *
 *     base      windowStart          applied   handedOut   committed          last
 *      |------------|-------------------|----------|-----------|---------------|
 *       on disk only        in memory: #entries
 *
 * The window always reaches back to `applied`, so applying never reads the disk. Older entries stay in memory, up to a
 * byte limit, for slightly lagging followers.
 */
export class RaftLog {
  readonly #terms: TermIndex;
  readonly #size = new LogSize();
  #entries: (Entry | null)[];
  /** Number of empty slots at the front of `#entries`. */
  #released = 0;
  #windowStart: Index;
  #windowBytes = 0;
  #unappliedBytes = 0;
  #backlogBytes = 0;
  #committed: Index;
  #handedOut: Index;
  #applied: Index;

  constructor(boot: BootState) {
    this.#terms = new TermIndex(boot.base, boot.terms, boot.tail);
    this.#entries = [...boot.entries];
    this.#windowStart = (boot.tail - boot.entries.length + 1) as Index;
    this.#applied = boot.applied;
    this.#handedOut = boot.applied;
    // The stored commit index is only a hint. Clamp it between the applied index and the end of the log.
    this.#committed = Math.max(Math.min(boot.hardState.commit, boot.tail), boot.applied) as Index;
    assert(
      boot.applied >= boot.base.index && boot.applied <= boot.tail,
      `applied index ${boot.applied} is outside the log`,
    );
    assert(
      this.#windowStart <= boot.applied + 1,
      `boot state lacks unapplied entries ${boot.applied + 1}..${this.#windowStart - 1}`,
    );
    let index = this.#windowStart;
    for (const entry of boot.entries) {
      if (entry.index !== index) fail(`entry ${index} is missing: found ${entry.index}`);
      if (entry.term !== this.#terms.termAt(index)) fail(`the term of entry ${index} disagrees with the term index`);
      this.#windowBytes += sizeOf(entry);
      this.#size.append(index, sizeOf(entry));
      if (index > this.#applied) this.#unappliedBytes += sizeOf(entry);
      if (index > this.#applied && index <= this.#committed) this.#backlogBytes += sizeOf(entry);
      index = (index + 1) as Index;
    }
  }

  /** The last compacted entry. The log starts right after it. */
  get base(): LogPosition {
    return this.#terms.base;
  }

  get lastIndex(): Index {
    return this.#terms.last;
  }

  get lastTerm(): Term {
    return this.termAt(this.lastIndex) as Term;
  }

  get committed(): Index {
    return this.#committed;
  }

  /** The last committed index passed to the driver. */
  get handedOut(): Index {
    return this.#handedOut;
  }

  /** The last index the driver has reported as applied. */
  get applied(): Index {
    return this.#applied;
  }

  /** Size of the entries after `applied`, which cannot be evicted from memory. */
  get unappliedBytes(): number {
    return this.#unappliedBytes;
  }

  get unappliedEntries(): number {
    return this.lastIndex - this.#applied;
  }

  /** Size of the entries that are committed but not yet applied. */
  get backlogBytes(): number {
    return this.#backlogBytes;
  }

  get backlogEntries(): number {
    return this.#committed - this.#applied;
  }

  get windowStart(): Index {
    return this.#windowStart;
  }

  get terms(): TermIndex {
    return this.#terms;
  }

  /** Returns null if `index` is outside the log. */
  termAt(index: Index): Term | null {
    return this.#terms.termAt(index);
  }

  matches(position: LogPosition): boolean {
    return this.#terms.termAt(position.index) === position.term;
  }

  /** Returns whether `other` is at least as up to date as this log, by last term and then length (Raft §5.4.1). */
  isUpToDate(other: LogPosition): boolean {
    return other.term > this.lastTerm || (other.term === this.lastTerm && other.index >= this.lastIndex);
  }

  append(entry: Entry): void {
    if (entry.index !== this.lastIndex + 1) fail(`entry ${entry.index} does not follow ${this.lastIndex}`);
    this.#terms.append(entry.term);
    this.#entries.push(entry);
    const bytes = sizeOf(entry);
    this.#windowBytes += bytes;
    this.#unappliedBytes += bytes;
    this.#size.append(entry.index, bytes);
  }

  /** Returns the first entry that is missing from this log or conflicts with it, or null if there is none. */
  firstNew(entries: readonly Entry[]): Entry | null {
    for (const entry of entries) {
      if (entry.index <= this.#committed) this.checkLeaderPosition(entry);
      else if (!this.matches(entry)) return entry;
    }
    return null;
  }

  /**
   * Throws `LostWritesError` if a log that contains this position cannot contain all committed entries, as a leader's
   * must (Raft §5.4). Terms never decrease along a log, so a position before the base or after the commit index can
   * prove that too.
   */
  checkLeaderPosition({ index, term }: LogPosition): void {
    const nearest = Math.max(this.base.index, Math.min(index, this.#committed)) as Index;
    const own = this.termAt(nearest) as Term;
    if (term === own || (index < nearest && term < own) || (index > nearest && term > own)) return;
    throw new LostWritesError(
      `the cluster has lost writes: this member has committed up to entry ${this.#committed} and has entry ` +
        `${nearest} of term ${own}, but the leader has entry ${index} of term ${term}`,
    );
  }

  /** Removes all entries from `index` on. They must be uncommitted (State Machine Safety, Raft figure 3). */
  truncateFrom(index: Index): void {
    assert(index > this.#committed, `cannot truncate from ${index}: entry ${this.#committed} is committed`);
    while (this.lastIndex >= index) {
      const entry = this.#entries.pop();
      assert(entry?.index === this.lastIndex, `entry ${this.lastIndex} is not in memory`);
      this.#windowBytes -= sizeOf(entry);
      this.#unappliedBytes -= sizeOf(entry);
      this.#size.removeLast(entry.index, sizeOf(entry));
      this.#terms.truncateFrom(entry.index);
    }
  }

  commitTo(index: Index): void {
    if (index > this.lastIndex)
      fail(`commit index ${index} exceeds last index ${this.lastIndex}: the log lost entries`);
    for (let i = this.#committed + 1; i <= index; i++) this.#backlogBytes += sizeOf(this.#entryAt(i as Index));
    if (index > this.#committed) this.#committed = index;
  }

  /** Returns the committed entries up to `limit` that have not been handed out yet. */
  takeCommitted(limit: Index): Entry[] {
    const end = Math.min(this.#committed, limit);
    const taken: Entry[] = [];
    for (let i = this.#handedOut + 1; i <= end; i++) taken.push(this.#entryAt(i as Index));
    if (end > this.#handedOut) this.#handedOut = end as Index;
    return taken;
  }

  appliedTo(index: Index): void {
    // An installed snapshot may have superseded this report.
    if (index <= this.base.index) return;
    if (index < this.#applied || index > this.#handedOut)
      fail(`applied index ${index} is outside the range handed out, ${this.#applied}..${this.#handedOut}`);
    for (let i = this.#applied + 1; i <= index; i++) {
      const bytes = sizeOf(this.#entryAt(i as Index));
      this.#unappliedBytes -= bytes;
      this.#backlogBytes -= bytes;
    }
    this.#applied = index;
  }

  /** Returns entries starting at `from`, or null if they were evicted. Only the first entry may exceed `maxBytes`. */
  slice(from: Index, maxBytes: number): Entry[] | null {
    if (from < this.#windowStart) return null;
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= this.lastIndex; index = (index + 1) as Index) {
      const entry = this.#entryAt(index);
      bytes += sizeOf(entry);
      if (bytes > maxBytes && entries.length > 0) break;
      entries.push(entry);
    }
    return entries;
  }

  /** Discards the entries up to `index`, which must be applied and durable. */
  compactTo(index: Index): void {
    assert(index > this.base.index && index <= this.#applied, `cannot compact the log to ${index}`);
    while (this.#windowStart <= index) this.#releaseOldest();
    this.#terms.compactTo(index);
    this.#size.compactTo(index);
    this.#trimReleasedSlots();
  }

  /**
   * Resets to an empty log after a snapshot at `position`. The snapshot counts as applied immediately, because the
   * driver restores it before applying any later entry.
   */
  resetTo(position: LogPosition): void {
    assert(position.index > this.#committed, `snapshot index ${position.index} must exceed commit ${this.#committed}`);
    this.#terms.resetTo(position);
    this.#size.clear();
    this.#entries = [];
    this.#released = 0;
    this.#windowStart = (position.index + 1) as Index;
    this.#windowBytes = 0;
    this.#unappliedBytes = 0;
    this.#backlogBytes = 0;
    this.#committed = position.index;
    this.#handedOut = position.index;
    this.#applied = position.index;
  }

  /** Returns the index just before the longest suffix that fits both limits. */
  indexBeforeTail(maxEntries: number, maxBytes: number): Index {
    return Math.min(
      this.lastIndex,
      Math.max(this.lastIndex - maxEntries, this.#size.firstWithin(maxBytes) - 1),
    ) as Index;
  }

  /** Evicts the oldest applied entries before `keepFrom` until the window fits in `maxBytes`. */
  shrinkWindow(maxBytes: number, keepFrom: Index): void {
    while (this.#windowBytes > maxBytes && this.#windowStart <= this.#applied && this.#windowStart < keepFrom) {
      this.#releaseOldest();
    }
    this.#trimReleasedSlots();
  }

  #releaseOldest(): void {
    this.#windowBytes -= sizeOf(this.#entryAt(this.#windowStart));
    this.#entries[this.#released] = null;
    this.#released++;
    this.#windowStart = (this.#windowStart + 1) as Index;
  }

  /** Drops the released slots once they make up over half of the array, which keeps eviction amortized O(1). */
  #trimReleasedSlots(): void {
    if (this.#released <= Math.max(minReleasedSlots, this.#entries.length / 2)) return;
    this.#entries = this.#entries.slice(this.#released);
    this.#released = 0;
  }

  #entryAt(index: Index): Entry {
    const entry = this.#entries[index - this.#windowStart + this.#released];
    return entry ?? fail(`entry ${index} is not in memory`);
  }
}

export function sizeOf(entry: Entry): number {
  return entryOverheadBytes + entry.data.byteLength;
}
