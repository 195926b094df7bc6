import type { Index, LogPosition } from '@conclave/core';
import { partitionPoint } from '@conclave/formats';
import type { Database } from '../leveldb/database.ts';
import type { LogMeta } from './meta.ts';
import { corrupt, missingEntry, readRecord, recordAtOrBefore } from './read.ts';
import { cutRecord, type PackedRecord } from './record.ts';

export interface Truncation {
  /** Records to delete, by their first entry. */
  readonly remove: readonly Index[];
  /** The shortened record, if the cut falls inside one. */
  readonly rewrite: readonly PackedRecord[];
  /** CRC of the last remaining entry. */
  readonly chain: number;
}

/**
 * Plans the removal of all entries from `from` on. No record may extend past the tail, or a replaced entry could
 * reappear when the log grows again.
 */
export async function truncate(db: Database, records: RecordIndex, meta: LogMeta, from: Index): Promise<Truncation> {
  const last = (from - 1) as Index;
  if (last === meta.base.index) return { remove: takeRecordsPast(records, last), rewrite: [], chain: meta.chainAtBase };
  const remove = records.takeFrom(from);
  const record = await recordAtOrBefore(db, last);
  const end = record === null ? 0 : record.first + record.entries.length;
  if (record === null || end < from) throw missingEntry(last);
  if (end === from) return { remove, rewrite: [], chain: record.chain.at(-1)! };
  const { value, chain } = cutRecord(record.value, record, from);
  return { remove, rewrite: [{ first: record.first, value }], chain };
}

/** Removes from the index every record that may hold entries after `base`, including one that starts earlier. */
export function takeRecordsPast(records: RecordIndex, base: Index): Index[] {
  return records.takeFrom(records.atOrBefore(base) ?? ((base + 1) as Index));
}

/** Reads the CRC of the entry that is about to become the base, and verifies its term. */
export async function chainAt(db: Database, records: RecordIndex, base: LogPosition): Promise<number> {
  const first = records.atOrBefore(base.index);
  const record = first === null ? null : await readRecord(db, first);
  const position = record === null ? -1 : base.index - record.first;
  const entry = record?.entries[position];
  if (record === null || entry === undefined) throw missingEntry(base.index);
  if (entry.term !== base.term) throw corrupt(`entry ${base.index} has term ${entry.term}, expected ${base.term}`);
  return record.chain[position]!;
}

/** The array is not compacted until this many leading slots are unused. */
const minReleasedSlots = 4096;

/**
 * The first index of each stored record, in order, so that a truncation finds its records without reading the log.
 * Compacted records stay listed until they are deleted.
 */
export class RecordIndex {
  #firstIndexes: Index[];
  /** Number of unused slots at the start of the array. */
  #released = 0;

  constructor(firstIndexes: readonly Index[]) {
    this.#firstIndexes = [...firstIndexes];
  }

  get size(): number {
    return this.#firstIndexes.length - this.#released;
  }

  append(first: Index): void {
    this.#firstIndexes.push(first);
  }

  /** Returns the last record that starts at or before `index`. */
  atOrBefore(index: Index): Index | null {
    const position = this.#countTo(index);
    return position === this.#released ? null : this.#firstIndexes[position - 1]!;
  }

  /** Removes and returns the records that start at or after `from`. */
  takeFrom(from: Index): Index[] {
    return this.#firstIndexes.splice(this.#countTo((from - 1) as Index));
  }

  /** Removes and returns up to `limit` of the oldest records that start before `end`. */
  takeBefore(end: Index, limit: number): Index[] {
    const to = Math.min(this.#countTo((end - 1) as Index), this.#released + limit);
    const taken = this.#firstIndexes.slice(this.#released, to);
    this.#released = to;
    // Copies at most one slot per released slot, so the cost is amortized O(1).
    if (this.#released > Math.max(minReleasedSlots, this.#firstIndexes.length / 2)) {
      this.#firstIndexes = this.#firstIndexes.slice(this.#released);
      this.#released = 0;
    }
    return taken;
  }

  /** Returns the array position after the last record that starts at or before `index`. */
  #countTo(index: Index): number {
    return partitionPoint(this.#released, this.#firstIndexes.length, (i) => this.#firstIndexes[i]! <= index);
  }
}
