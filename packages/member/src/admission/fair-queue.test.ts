import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FairQueue } from './fair-queue.ts';

const [a, b, c] = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];
const all = Number.POSITIVE_INFINITY;

test('a long flow does not delay other flows', () => {
  const queue = new FairQueue<string>(() => 1);
  for (let i = 0; i < 100; i++) queue.add(a, `a${i}`);
  queue.add(b, 'b0');
  queue.add(c, 'c0');
  assert.deepEqual(queue.take(3, all), ['a0', 'b0', 'c0']);
  assert.deepEqual(queue.take(2, all), ['a1', 'a2']);
  assert.equal(queue.length, 97);
});

test('flows get equal weight, whatever the size of their items', () => {
  const queue = new FairQueue<number>((bytes) => bytes);
  for (let i = 0; i < 10; i++) queue.add(a, 1_000);
  for (let i = 0; i < 1_000; i++) queue.add(b, 10);
  const taken = queue.take(1_000, 6_000);
  assert.equal(taken.filter((bytes) => bytes === 1_000).length, 3);
  assert.equal(taken.filter((bytes) => bytes === 10).length, 300);
});

test('a flow that missed a batch goes first in the next, and an oversized item is still taken', () => {
  const queue = new FairQueue<string>(({ length }) => length);
  queue.add(a, 'aaaaaaaa');
  queue.add(a, 'aaaaaaaa');
  queue.add(b, 'b');
  queue.add(c, 'c');
  assert.deepEqual(queue.take(10, 2), ['aaaaaaaa']);
  assert.deepEqual(queue.take(10, 2), ['b', 'c']);
  assert.deepEqual(queue.take(10, 2), ['aaaaaaaa']);
});

test('flows keep their order, no item is lost or duplicated, and no flow misses its turn', async () => {
  const flows = [a, b, c];
  const step = fc.oneof(
    fc.record({ add: fc.integer({ min: 0, max: 2 }) }),
    fc.record({ take: fc.integer({ min: 1, max: 5 }), bytes: fc.constantFrom(1, 4, 10, all) }),
    fc.record({ drop: fc.integer({ min: 0, max: 2 }) }),
    fc.record({ remove: fc.integer({ min: 2, max: 4 }) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const bytesOf = (item: number): number => (item * 7) % 5;
      const queue = new FairQueue<number>(bytesOf);
      const model: number[][] = [[], [], []];
      let next = 0;
      for (const action of steps) {
        if ('add' in action) {
          model[action.add]?.push(next);
          queue.add(flows[action.add] as object, next++);
        } else if ('drop' in action) {
          assert.deepEqual(queue.removeSource(flows[action.drop] as object), model[action.drop]);
          model[action.drop] = [];
        } else if ('remove' in action) {
          const matches = (item: number): boolean => item % action.remove === 0;
          const expected = model.flat().filter(matches);
          assert.deepEqual(new Set(queue.remove(matches)), new Set(expected));
          for (const [i, flow] of model.entries()) model[i] = flow.filter((item) => !matches(item));
        } else {
          const waiting = model.filter((flow) => flow.length > 0);
          const taken = queue.take(action.take, action.bytes);
          const before = taken.slice(0, -1).reduce((sum, item) => sum + bytesOf(item), 0);
          assert.ok(taken.length === 0 || before < action.bytes, 'only the last item may exceed the weight');
          const isFull = before + bytesOf(taken.at(-1) ?? 0) >= action.bytes;
          if (!isFull) assert.equal(taken.length, Math.min(action.take, waiting.flat().length));
          for (const flow of waiting) {
            const mine = taken.filter((item) => flow.includes(item));
            assert.deepEqual(mine, flow.slice(0, mine.length));
            if (!isFull && action.take >= waiting.length) assert.ok(mine.length > 0);
          }
          for (const [i, flow] of model.entries()) model[i] = flow.filter((item) => !taken.includes(item));
        }
        assert.equal(queue.length, model.flat().length);
      }
    }),
  );
});
