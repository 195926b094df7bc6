import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareBytes, electionKey, isReservedKey } from '@conclave/formats';
import * as fc from 'fast-check';
import { encodeOperation } from '../codec.ts';
import { type Delete, electionsIn, type KeyRange } from './keys.ts';

const bound = fc.uint8Array({ min: 1, max: 4, maxLength: 3 });
const range: fc.Arbitrary<KeyRange> = fc
  .record({ key: bound, end: fc.option(bound, { nil: null }) })
  .filter(({ key, end }) => key.length > 0 || end !== null);

function contains({ key, end }: KeyRange, other: Uint8Array): boolean {
  if (end === null) return compareBytes(key, other) === 0;
  return compareBytes(key, other) <= 0 && (end.length === 0 || compareBytes(other, end) < 0);
}

function isEmpty({ key, end }: KeyRange): boolean {
  return end !== null && end.length > 0 && compareBytes(key, end) >= 0;
}

test('a branch is rejected if and only if two of its writes overlap', async () => {
  await fc.assert(
    fc.property(
      fc.array(
        range.filter((keyRange) => !isEmpty(keyRange)),
        { maxLength: 5 },
      ),
      (ranges) => {
        // Two ranges overlap if and only if one contains the first key of the other.
        const overlaps = ranges.some((a, i) => ranges.some((b, j) => i !== j && contains(a, b.key)));
        const then = ranges.map((keyRange): Delete => ({ type: 'delete', range: keyRange, returnPrevious: false }));
        const check = (): unknown => encodeOperation({ type: 'txn', compares: [], then, else: [] });
        if (overlaps) assert.throws(check, /written only once/);
        else check();
      },
    ),
    { numRuns: 3_000 },
  );
});

test('compareBytes orders keys like memcmp', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 6 }), fc.uint8Array({ maxLength: 6 }), (a, b) => {
      assert.equal(Math.sign(compareBytes(a, b)), Buffer.compare(a, b));
    }),
  );
});

test('an election key is reserved and maps back to its name', () => {
  const name = new Uint8Array(Buffer.from('scheduler'));
  const key = electionKey(name);
  assert.equal(isReservedKey(key), true);
  assert.deepEqual(electionsIn({ key, end: null }), { key: name, end: null });
  assert.equal(electionsIn({ key: name, end: null }), null);
  assert.equal(isReservedKey(name), false);
});
