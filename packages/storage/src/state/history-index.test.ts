import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maxBlockSpan } from '../bounds.ts';
import { HistoryIndex } from './history-index.ts';

const nowhere = new Set<number>();

test('a record is removed only once, and rewriting its block clears the tombstone', () => {
  const index = new HistoryIndex();
  index.push(2 ** 40, 3);
  index.fill(0, [2 ** 40, 3, 2 ** 40, 4, 2 ** 40 + 7, 0]);
  assert.equal(index.remove(0, 2 ** 40, 4), true);
  assert.equal(index.remove(0, 2 ** 40, 4), false);
  assert.equal(index.remove(0, 2 ** 40, 5), false, 'never added');
  assert.deepEqual([index.liveCount(0), index.tombstoneCount(0)], [2, 1]);
  assert.deepEqual(index.collectTombstones(0, 9, nowhere).pairs, [2 ** 40, 4]);
  assert.deepEqual(index.collectTombstones(0, 9, new Set([0])).pairs, []);
  index.clearTombstones(0);
  assert.deepEqual([index.liveCount(0), index.tombstoneCount(0)], [2, 0]);
});

test("record offsets are exact for any part across a block's whole span", () => {
  const index = new HistoryIndex();
  const far = 2 ** 50 + maxBlockSpan - 1;
  const parts = [0, 1, 2, 99_999, 2 ** 32 - 1];
  index.push(2 ** 50, 0);
  index.fill(0, [2 ** 50, 0, ...parts.flatMap((part) => [far, part])]);
  for (const part of parts) assert.equal(index.remove(index.find(far, part), far, part), true);
  assert.deepEqual(
    index.collectTombstones(0, 9, nowhere).pairs,
    parts.flatMap((part) => [far, part]),
  );
  assert.equal(index.liveCount(0), 1);
  assert.equal(index.find(far + 1, 0), -1);
});

test('tombstones in an unloaded block are checked when it is loaded', () => {
  const index = new HistoryIndex();
  index.push(5, 0);
  assert.equal(index.remove(0, 6, 0), true);
  assert.equal(index.remove(0, 6, 0), false);
  assert.equal(index.remove(0, 6, 1), true);
  assert.equal(index.isLoaded(0), false);
  index.fill(0, [5, 0, 6, 0, 7, 0]);
  assert.deepEqual([index.liveCount(0), index.tombstoneCount(0)], [2, 1]);
  assert.deepEqual(index.collectTombstones(0, 9, nowhere).pairs, [6, 0]);
});
