import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { RangeIndex } from './range-index.ts';

test('the tree stays balanced under ascending and descending inserts and removals', () => {
  const count = 50_000;
  const upwards = Array.from({ length: count }, (_, n) => n);
  for (const order of [upwards, upwards.toReversed()]) insertAndRemove(order);
});

function insertAndRemove(order: readonly number[]): void {
  const index = new RangeIndex<number>();
  const spanOf = (n: number) => ({ start: `${n}`.padStart(6, '0'), end: `${n}`.padStart(6, '0').concat('~') });
  // An unbalanced tree would overflow the stack.
  for (const n of order) index.insert(spanOf(n), n);
  const found: number[] = [];
  index.match('000042/x', (value) => found.push(value));
  assert.deepEqual(found, [42]);
  for (const n of order) index.remove(spanOf(n));
  assert.equal(index.isEmpty, true);
}

test('matches equal those of a linear scan after random inserts and removals', async () => {
  const text = fc.stringMatching(/^[a-d]{0,3}$/);
  const change = fc.record({ start: text, end: text, isRemoval: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 60 }), text, (changes, key) => {
      const index = new RangeIndex<string>();
      const present = new Map<string, { readonly start: string; readonly end: string }>();
      for (const { end, isRemoval, start } of changes) {
        const name = `${start} ${end}`;
        if (isRemoval) index.remove({ start, end });
        else if (!present.has(name)) index.insert({ start, end }, name);
        if (isRemoval) present.delete(name);
        else present.set(name, { start, end });
        assert.equal(index.get({ start, end }), isRemoval ? undefined : name);
      }
      const found: string[] = [];
      index.match(key, (name) => found.push(name));
      const expected = [...present].filter(([, { end, start }]) => start <= key && key < end).map(([name]) => name);
      assert.deepEqual(found.toSorted(), expected.toSorted());
    }),
  );
});
