import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toLatin1 } from '@conclave/formats';
import { type KeyRange, selects } from '@conclave/protocol';
import * as fc from 'fast-check';
import { mergeRanges, selectsAny, skipReserved, WatchIndex } from './watch-index.ts';

const key = fc.uint8Array({ min: 97, max: 99, maxLength: 3 });
const distinctKeys = fc.uniqueArray(key, { selector: toLatin1 });
const range: fc.Arbitrary<KeyRange> = fc.record({ key, end: fc.option(key) });

test('keys match exactly the watches that select them, once each, even after removals', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(range, fc.boolean()), { maxLength: 12 }), distinctKeys, (ranges, changed) => {
      const index = new WatchIndex<number>();
      for (const [i, [item]] of ranges.entries()) index.add(item, i);
      for (const [i, [item, isRemoved]] of ranges.entries()) if (isRemoved) index.remove(item, i);
      const found: number[] = [];
      index.match(changed.map(toLatin1), (watch) => found.push(watch));
      const expected = ranges.flatMap(([item, isRemoved], at) =>
        !isRemoved && changed.some((one) => selects(item, one)) ? [at] : [],
      );
      assert.deepEqual(
        found.toSorted((a, b) => a - b),
        expected,
      );
    }),
  );
});

test('merged ranges are sorted, disjoint, and select the same keys', async () => {
  await fc.assert(
    fc.property(fc.array(range, { maxLength: 8 }), fc.array(key, { maxLength: 20 }), (ranges, keys) => {
      const result = mergeRanges(ranges);
      for (const item of keys) {
        const times = result.filter((keyRange) => selects(keyRange, item)).length;
        assert.equal(selectsAny(result, item), times === 1);
        assert.equal(times, ranges.some((keyRange) => selects(keyRange, item)) ? 1 : 0);
      }
      const starts = result.map((keyRange) => toLatin1(keyRange.key));
      assert.deepEqual(starts, starts.toSorted());
    }),
    { numRuns: 1_000 },
  );
});

test('a range over all keys skips the reserved keys, which can still be selected explicitly', () => {
  const everything = skipReserved({ key: new Uint8Array(), end: new Uint8Array() });
  const reserved = Uint8Array.of(0, 101, 1);
  assert.equal(selects(everything, reserved), false);
  assert.equal(selects(everything, Uint8Array.of(1)), true);
  assert.equal(selects(skipReserved({ key: reserved, end: null }), reserved), true);
});
