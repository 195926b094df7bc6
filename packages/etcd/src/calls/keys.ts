// Keys, ranges and entries: their translation between etcd and Conclave, and set operations on ranges.

import { isReservedKey, partitionPoint } from '@conclave/formats';
import { type KeyValue as Entry, isEmptyRange, type KeyRange, limits, selects } from '@conclave/protocol';
import type { Call } from '../call.ts';
import type { KeyValue } from '../schema/messages.ts';
import { toEtcdLease } from './lease-id.ts';

export const noBytes: Uint8Array = new Uint8Array(0);

/** The first key that is not reserved. */
const firstKey = Uint8Array.of(1);

export const oneKey = (key: Uint8Array): KeyRange => ({ key, end: null });

/** Returns the range that etcd's fields select. It has no reserved keys, and is empty for a key that cannot exist. */
export function toKeyRange(key: Uint8Array, rangeEnd: Uint8Array): KeyRange {
  const isReserved = isReservedKey(key);
  if (rangeEnd.length === 0 && !isReserved && key.length <= limits.maxKeyBytes) return oneKey(key);
  const isUnbounded = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return {
    key: isReserved ? firstKey : toBound(key),
    end: isUnbounded ? noBytes : toBound(rangeEnd.length === 0 ? key : rangeEnd),
  };
}

/** Cuts off the bytes that cannot affect the comparison with any key. */
function toBound(key: Uint8Array): Uint8Array {
  return key.subarray(0, limits.maxKeyBytes + 1);
}

export function toKeyValue({ cluster }: Pick<Call, 'cluster'>, entry: Entry): Required<KeyValue> {
  return {
    key: entry.key,
    create_revision: entry.createRevision,
    mod_revision: entry.modRevision,
    version: entry.version,
    value: entry.value ?? noBytes,
    lease: entry.lease === null ? 0 : toEtcdLease(cluster, entry.lease),
  };
}

/** Returns the first key that sorts after `key`. */
export function successor(key: Uint8Array): Uint8Array {
  return Buffer.concat([key], key.length + 1);
}

/** Neither range may be empty. */
export function overlaps(a: KeyRange, b: KeyRange): boolean {
  return selects(a, b.key) || selects(b, a.key);
}

/** Returns the parts of `range` that are in none of the `cuts`, in order. No cut may be empty. */
export function subtract(range: KeyRange, cuts: readonly KeyRange[]): KeyRange[] {
  if (isEmptyRange(range)) return [];
  const parts: KeyRange[] = [];
  let rest = range;
  for (const cut of cuts.filter((item) => overlaps(range, item)).toSorted((a, b) => Buffer.compare(a.key, b.key))) {
    if (!overlaps(rest, cut)) continue;
    if (Buffer.compare(rest.key, cut.key) < 0) parts.push({ key: rest.key, end: cut.key });
    const next = cut.end ?? successor(cut.key);
    if (next.length === 0 || !selects(rest, next)) return parts;
    rest = { key: next, end: rest.end };
  }
  return [...parts, rest];
}

/** A set of keys, as sorted and disjoint ranges. */
export class RangeSet {
  readonly #ranges: KeyRange[] = [];

  overlaps(range: KeyRange): boolean {
    const next = this.#ranges[this.#find(range.key)];
    return next !== undefined && !isEmptyRange(range) && overlaps(next, range);
  }

  /** Returns the parts of `range` that were not in the set. */
  add(range: KeyRange): KeyRange[] {
    if (isEmptyRange(range)) return [];
    const ranges = this.#ranges;
    const start = this.#find(range.key);
    let end = start;
    while (end < ranges.length && overlaps(ranges[end]!, range)) end++;
    const cuts = ranges.slice(start, end);
    const merged = [range, ...cuts.flatMap((cut) => subtract(cut, [range]))];
    ranges.splice(start, cuts.length, ...merged.toSorted((a, b) => Buffer.compare(a.key, b.key)));
    return subtract(range, cuts);
  }

  /** Returns the position of the first range that contains or follows `key`. */
  #find(key: Uint8Array): number {
    return partitionPoint(0, this.#ranges.length, (index) => {
      const range = this.#ranges[index]!;
      return Buffer.compare(range.key, key) < 0 && !selects(range, key);
    });
  }
}
