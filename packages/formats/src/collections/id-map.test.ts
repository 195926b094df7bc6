import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getHeapSpaceStatistics } from 'node:v8';
import * as fc from 'fast-check';
import { IdMap } from './id-map.ts';

// Narrow ranges make IDs repeat. The high range covers requests between members, whose IDs start anywhere.
const id = fc.oneof(fc.integer({ min: 1, max: 64 }), fc.integer({ min: 2 ** 52, max: 2 ** 52 + 64 }));

test('an IdMap behaves like a Map', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(id, fc.boolean()), { maxLength: 300 }), (steps) => {
      const map = new IdMap<number>();
      const model = new Map<number, number>();
      for (const [step, [at, isSet]] of steps.entries()) {
        if (isSet) {
          map.set(at, step);
          model.set(at, step);
        } else {
          assert.equal(map.delete(at), model.get(at));
          model.delete(at);
        }
        assert.equal(map.size, model.size);
        assert.equal(map.get(at), model.get(at));
      }
      assert.deepEqual(
        map.entries(),
        [...model].toSorted(([a], [b]) => a - b),
      );
    }),
    { numRuns: 500 },
  );
});

test('an IdMap keeps its entries while it grows and shrinks', () => {
  const map = new IdMap<number>();
  const count = 3_000;
  for (let i = 1; i <= count; i++) map.set(i, -i);
  // 7 and 3,000 are coprime, so this visits every ID once, out of order.
  for (let step = 1; step <= count; step++) {
    const at = ((step * 7) % count) + 1;
    assert.equal(map.delete(at), -at);
    if (step % 100 !== 0) continue;
    const left = map.entries();
    assert.equal(left.length, count - step);
    assert.ok(left.every(([one, value]) => value === -one && map.get(one) === value));
  }
  assert.equal(map.size, 0);
});

test('deleted entries are not promoted to the old generation', () => {
  const map = new IdMap<object>();
  const inFlight = 16;
  const churn = (count: number, from: number): void => {
    for (let at = from; at < from + count; at++) {
      map.set(at, { at, text: [at, at, at, at, at, at, at, at] });
      map.delete(at - inFlight);
    }
  };
  // Promote the table itself, as happens on an idle connection.
  churn(inFlight, 1);
  for (let i = 0; i < 3_000_000; i++) sink = [i, i, i, i, i];
  const before = oldBytes();
  churn(300_000, inFlight + 1);
  // A `Map` promotes megabytes here.
  assert.ok(oldBytes() - before < 500_000, `${oldBytes() - before} bytes were promoted`);
});

/** Keeps the optimizer from eliminating the allocations. */
let sink: readonly number[] = [];

function oldBytes(): number {
  assert.ok(sink.length >= 0);
  const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'old_space');
  return space?.space_used_size ?? 0;
}
