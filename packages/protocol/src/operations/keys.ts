// Reading and writing keys.

import { compareBytes, electionByte, isReservedKey, reservedByte } from '@conclave/formats';
import type { Compressed } from '../compression.ts';
import { count, LeaseId, Revision, valueBytes } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, refine, struct, variant } from '../schema/composites.ts';
import { boolean, bytes, choice, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { SchemaViolation } from '../schema/violation.ts';

/** A key. Keys sort as unsigned bytes. Those that start with 0x00 are reserved: clients can only read them. */
export type Key = Infer<typeof Key>;
export const Key = bytes(1, limits.maxKeyBytes);

/** One byte longer than a key, so that a page can start right after the longest key. */
const rangeBound = bytes(0, limits.maxKeyBytes + 1);

/**
 * A single key, or the half-open interval from `key` to `end`.
 *
 * If `end` is null, `key` must be a valid key.
 */
export interface KeyRange extends Infer<typeof KeyRange> {}
export const KeyRange = struct({
  /** The first key. An empty key starts the range after the reserved keys. */
  key: rangeBound,
  /** Exclusive upper bound. Empty for no bound, or `null` to select only `key`. */
  end: nullable(rangeBound),
})
  .unroll((fields, reader) => ({
    key: fields.key.read(reader),
    end: fields.end.read(reader),
  }))
  .where(({ end, key }) => {
    const max = limits.maxKeyBytes;
    if (end !== null || (key.length >= 1 && key.length <= max)) return;
    throw new SchemaViolation(`must have 1 to ${max} bytes, got ${key.length}`, key.length > max ? max : null, 'key');
  });

/** A key and its value at some revision. */
export interface KeyValue extends Infer<typeof KeyValue> {}
export const KeyValue = struct({
  key: Key,
  /** `null` if omitted because of `keysOnly` or `modifiedSince`. */
  value: nullable(valueBytes),
  /** Revision that created the key, or last recreated it after a delete. */
  createRevision: Revision,
  /** Revision of the last write. */
  modRevision: Revision,
  /** Number of writes since the key was created, starting at 1. */
  version: integer(1),
  lease: nullable(LeaseId),
}).unroll((fields, reader) => ({
  key: fields.key.read(reader),
  value: fields.value.read(reader),
  createRevision: fields.createRevision.read(reader),
  modRevision: fields.modRevision.read(reader),
  version: fields.version.read(reader),
  lease: fields.lease.read(reader),
}));

/** Writes one key. */
export interface Put extends Infer<typeof Put> {
  /** Set if the put was decoded from a packed operation. Reading `value` then unpacks this. */
  readonly compressed?: Compressed;
}
export const Put = variant('put', 1, {
  key: refine(Key, 'not reserved', rejectReservedKey),
  value: valueBytes,
  /** If set, the key is deleted when this lease or session ends. */
  lease: nullable(LeaseId),
  returnPrevious: boolean,
}).unroll((fields, reader) => ({
  type: 'put',
  key: fields.key.read(reader),
  value: fields.value.read(reader),
  lease: fields.lease.read(reader),
  returnPrevious: fields.returnPrevious.read(reader),
}));

export interface PutResult extends Infer<typeof PutResult> {}
export const PutResult = variant('put', 1, {
  revision: Revision,
  /** `null` if the key is new or `returnPrevious` was false. */
  previous: nullable(KeyValue),
}).unroll((fields, reader) => ({
  type: 'put',
  revision: fields.revision.read(reader),
  previous: fields.previous.read(reader),
}));

/** Deletes as many keys as the quota `deleteKeys` allows, or up to `maxReadsPerEntry` with `returnPrevious`. */
export interface Delete extends Infer<typeof Delete> {}
export const Delete = variant('delete', 2, {
  range: refine(KeyRange, 'not starting at a reserved key', ({ key }) => rejectReservedKey(key)),
  returnPrevious: boolean,
});

export interface DeleteResult extends Infer<typeof DeleteResult> {}
export const DeleteResult = variant('delete', 2, {
  /** The revision after the delete. It does not advance if no key matched. */
  revision: Revision,
  deleted: count,
  /** Empty unless `returnPrevious` was set. */
  previous: list(KeyValue, limits.maxReadsPerEntry),
});

/** Reads keys. */
export interface Range extends Infer<typeof Range> {}
export const Range = variant('range', 32, {
  range: KeyRange,
  /** Revision to read at, or `null` for the latest. */
  revision: nullable(Revision),
  /** Maximum number of entries, or 0 for as many as fit. */
  limit: integer(0, limits.maxRangeEntries),
  order: choice({ ascending: 0, descending: 1 }),
  keysOnly: boolean,
  countOnly: boolean,
  /** If set, values that have not been written after this revision are omitted. */
  modifiedSince: nullable(Revision),
}).unroll((fields, reader) => ({
  type: 'range',
  range: fields.range.read(reader),
  revision: fields.revision.read(reader),
  limit: fields.limit.read(reader),
  order: fields.order.read(reader),
  keysOnly: fields.keysOnly.read(reader),
  countOnly: fields.countOnly.read(reader),
  modifiedSince: fields.modifiedSince.read(reader),
}));

/** Returns a read of `range`. By default, it gets the latest values in key order. */
export function rangeQuery(range: KeyRange, options: Partial<Omit<Range, 'range' | 'type'>> = {}): Range {
  const { revision = null, limit = 0, order = 'ascending', keysOnly = false, countOnly = false } = options;
  const { modifiedSince = null } = options;
  return { type: 'range', range, revision, limit, order, keysOnly, countOnly, modifiedSince };
}

export interface RangeResult extends Infer<typeof RangeResult> {}
export const RangeResult = variant('range', 32, {
  /** The revision that the result reflects. */
  revision: Revision,
  entries: list(KeyValue, limits.maxRangeEntries),
  more: boolean,
  /** Number of keys in the whole range, regardless of `limit`. */
  count,
}).unroll((fields, reader) => ({
  type: 'range',
  revision: fields.revision.read(reader),
  entries: fields.entries.read(reader),
  more: fields.more.read(reader),
  count: fields.count.read(reader),
}));

function rejectReservedKey(key: Key): void {
  if (isReservedKey(key)) throw new SchemaViolation('keys that begin with 0x00 are reserved');
}

/** Returns the names of the elections whose keys are in the range, or `null` if it can contain any other key. */
export function electionsIn({ end, key }: KeyRange): KeyRange | null {
  if (key[0] !== reservedByte || key[1] !== electionByte) return null;
  if (end === null) return { key: key.subarray(2), end };
  const isWithin = end[0] === reservedByte && end[1] === (end.length === 2 ? electionByte + 1 : electionByte);
  return isWithin ? { key: key.subarray(2), end: end.subarray(2) } : null;
}

export function selects({ end, key: from }: KeyRange, key: Uint8Array): boolean {
  if (end === null) return compareBytes(from, key) === 0;
  return compareBytes(from, key) <= 0 && (end.length === 0 || compareBytes(key, end) < 0);
}

export function isEmptyRange({ end, key }: KeyRange): boolean {
  return end !== null && end.length > 0 && compareBytes(key, end) >= 0;
}
