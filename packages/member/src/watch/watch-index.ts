import { compareBytes, partitionPoint, TextMap, toLatin1 } from '@conclave/formats';
import { isEmptyRange, type KeyRange, selects } from '@conclave/protocol';
import { afterAllKeys, RangeIndex } from './range-index.ts';

/** Returns whether one of the ranges selects `key`. They must be sorted and disjoint. */
export function selectsAny(ranges: readonly KeyRange[], key: Uint8Array): boolean {
  const last = ranges[partitionPoint(1, ranges.length, (index) => compareBytes(ranges[index]!.key, key) <= 0) - 1];
  return last !== undefined && selects(last, key);
}

const firstUnreserved = Uint8Array.of(1);

/** Makes a range that starts at the empty key skip the reserved keys, as a range query does. */
export function skipReserved(range: KeyRange): KeyRange {
  return range.end !== null && range.key.length === 0 ? { key: firstUnreserved, end: range.end } : range;
}

/** Sorts ranges, and merges those that overlap or touch. */
export function mergeRanges(ranges: readonly KeyRange[]): KeyRange[] {
  const sorted = ranges
    .filter((range) => !isEmptyRange(range))
    .toSorted((a, b) => compareBytes(a.key, b.key) || (a.end === null ? -1 : 1));
  const result: KeyRange[] = [];
  for (const range of sorted) {
    const last = result.at(-1);
    if (last === undefined || !canMerge(last, range)) result.push(range);
    else result[result.length - 1] = { key: last.key, end: laterEnd(last, range) };
  }
  return result;
}

/** Returns whether `next` overlaps or adjoins the first range. The two must be ordered by start key. */
function canMerge({ end, key }: KeyRange, next: KeyRange): boolean {
  if (end === null) return compareBytes(key, next.key) === 0;
  return (
    end.length === 0 || compareBytes(next.key, end) < 0 || (next.end !== null && compareBytes(next.key, end) === 0)
  );
}

function laterEnd(a: KeyRange, b: KeyRange): Uint8Array | null {
  if (b.end === null) return a.end;
  if (a.end === null) return b.end;
  if (a.end.length === 0 || b.end.length === 0) return new Uint8Array();
  return compareBytes(a.end, b.end) >= 0 ? a.end : b.end;
}

/**
 * Finds the watchers of a key. Single keys are in a map and ranges in an interval tree, so watches on unrelated keys
 * add almost nothing to the cost of an event.
 */
export class WatchIndex<T> {
  readonly #keys = new TextMap<Set<T>>();
  readonly #ranges = new RangeIndex<Set<T>>();

  add(range: KeyRange, item: T): void {
    const existing = this.#itemsFor(range);
    if (existing !== undefined) {
      existing.add(item);
      return;
    }
    if (range.end === null) this.#keys.set(toLatin1(range.key), new Set([item]));
    else if (!isEmptyRange(range)) this.#ranges.insert(spanOf(range.key, range.end), new Set([item]));
  }

  remove(range: KeyRange, item: T): void {
    const existing = this.#itemsFor(range);
    existing?.delete(item);
    if (existing?.size !== 0) return;
    if (range.end === null) this.#keys.delete(toLatin1(range.key));
    else this.#ranges.remove(spanOf(range.key, range.end));
  }

  #itemsFor({ end, key }: KeyRange): Set<T> | undefined {
    return end === null ? this.#keys.get(toLatin1(key)) : this.#ranges.get(spanOf(key, end));
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0 && this.#ranges.isEmpty;
  }

  /** Calls `onMatch` for each item that selects one of the distinct Latin-1 `keys`, once per matching range. */
  match(keys: readonly string[], onMatch: (item: T) => void): void {
    const visitAll = (items: ReadonlySet<T>): void => {
      for (const item of items) onMatch(item);
    };
    let previous: string | null = null;
    for (const key of keys.toSorted()) {
      // Skipping the ranges that an earlier key has found keeps the cost from growing with keys × watches.
      this.matchKey(key, visitAll, previous);
      previous = key;
    }
  }

  /** Calls `onMatch` with the items of each range that selects `key`, except ranges that start at or before `after`. */
  matchKey(key: string, onMatch: (items: ReadonlySet<T>) => void, after: string | null = null): void {
    const exact = this.#keys.get(key);
    if (exact !== undefined) onMatch(exact);
    this.#ranges.match(key, onMatch, after);
  }
}

function spanOf(key: Uint8Array, end: Uint8Array): { readonly start: string; readonly end: string } {
  return { start: toLatin1(key), end: end.length === 0 ? afterAllKeys : toLatin1(end) };
}
