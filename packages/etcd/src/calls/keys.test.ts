import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selects } from '@conclave/protocol';
import { noBytes, RangeSet } from './keys.ts';

const bounds = [1, 2, 3].map((byte) => Uint8Array.of(byte));
const ranges = bounds.flatMap((key) => [null, noBytes, ...bounds].map((end) => ({ key, end })));
const allKeys = bounds.flatMap((key) => [key, Uint8Array.of(...key, 0)]);

test('a range set reports exactly the keys that it had not seen', () => {
  for (const added of ranges.flatMap((a) => ranges.flatMap((b) => ranges.map((c) => [a, b, c])))) {
    const [set, seen] = [new RangeSet(), new Set<Uint8Array>()];
    for (const range of added) {
      const keys = allKeys.filter((key) => selects(range, key));
      const fresh = keys.filter((key) => !seen.has(key));
      assert.equal(set.overlaps(range), fresh.length < keys.length);
      const parts = set.add(range).flatMap((part) => allKeys.filter((key) => selects(part, key)));
      assert.equal(parts.join(' '), fresh.join(' '));
      for (const key of keys) seen.add(key);
    }
  }
});
