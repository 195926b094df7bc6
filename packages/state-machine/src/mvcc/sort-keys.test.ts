import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { KeyId } from './key-table.ts';
import { sortKeys } from './sort-keys.ts';

/** Returns the number of pauses. */
function assertSorts(names: readonly string[]): number {
  const ids = names.map((_, i) => i as KeyId);
  const pauses = [...sortKeys(ids, (id) => names[id]!)].length;
  assert.deepEqual(
    ids.map((id) => names[id]),
    names.toSorted(),
  );
  return pauses;
}

test('keys sort in byte order, including zero bytes and keys that are prefixes of others', async () => {
  const key = fc.string({ unit: fc.constantFrom('\u0000', '\u00ff', 'a', 'shared/') });
  await fc.assert(
    fc.property(fc.uniqueArray(key, { maxLength: 600, size: 'max' }), (names) => void assertSorts(names)),
    { numRuns: 20 },
  );
});

test('a large sort pauses', () => {
  assert.notEqual(assertSorts(Array.from({ length: 10_000 }, (_, i) => `key/${i}`)), 0);
});
