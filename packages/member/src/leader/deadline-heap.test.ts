import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { DeadlineHeap } from './deadline-heap.ts';

test('due keys are returned once, earliest first, by their latest deadline', async () => {
  const step = fc.oneof(
    fc.record({ set: fc.integer({ min: 0, max: 9 }), atMs: fc.integer({ min: 0, max: 100 }) }),
    fc.record({ drop: fc.integer({ min: 0, max: 9 }) }),
    fc.record({ untilMs: fc.integer({ min: 0, max: 100 }), max: fc.integer({ min: 0, max: 4 }) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
      const heap = new DeadlineHeap<number>();
      const model = new Map<number, number>();
      for (const action of steps) {
        if ('set' in action) {
          heap.set(action.set, action.atMs);
          model.set(action.set, action.atMs);
        } else if ('drop' in action) {
          heap.delete(action.drop);
          model.delete(action.drop);
        } else {
          const due = [...model].filter(([, atMs]) => atMs <= action.untilMs).map(([key]) => key);
          const taken = heap.takeDue(action.untilMs, action.max);
          assert.equal(taken.length, Math.min(action.max, due.length));
          const times = taken.map((key) => model.get(key) as number);
          assert.deepEqual(
            times,
            times.toSorted((x, y) => x - y),
          );
          const left = due.filter((key) => !taken.includes(key)).map((key) => model.get(key) as number);
          assert.ok(left.every((atMs) => atMs >= (times.at(-1) ?? 0)));
          for (const key of taken) model.delete(key);
        }
        assert.equal(heap.size, model.size);
        assert.ok(heap.nextMs() <= Math.min(...model.values()), 'nextMs is never too late');
      }
    }),
  );
});

test('short-lived keys do not accumulate in the heap', () => {
  const heap = new DeadlineHeap<number>();
  for (let key = 0; key < 100_000; key++) {
    heap.set(key, 300_000 + key);
    heap.delete(key);
  }
  assert.ok(heap.storedEntries < 3_000, `${heap.storedEntries} stale entries`);
});
