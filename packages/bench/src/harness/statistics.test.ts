import assert from 'node:assert/strict';
import { test } from 'node:test';
import { longestGapAfter, median, percentile, StallTracker } from './statistics.ts';

test('the median is the middle value or the mean of the middle two', () => {
  assert.equal(median([3, 1, 2]), 2);
  assert.equal(median([4, 1, 2, 3]), 2.5);
  assert.ok(Number.isNaN(median([])));
});

test('percentiles interpolate between neighbors', () => {
  const values = Array.from({ length: 101 }, (_, i) => 100 - i);
  assert.equal(percentile(values, 99), 99);
  assert.equal(percentile([0, 10], 25), 2.5);
});

test('gaps before the disruption are ignored, and one that spans it counts in full', () => {
  assert.equal(longestGapAfter([0, 500, 510, 700, 710], 600, 715), 190);
});

test('a gap lasts until the end if writes never resume', () => {
  assert.equal(longestGapAfter([10, 20], 25, 3_000), 2_980);
});

test('a stall lasts until the counter grows and is attributed to its own interval', () => {
  const stalls = new StallTracker();
  for (const [count, nowMs] of [
    [1, 10],
    [1, 20],
    [1, 60],
    [2, 70],
    [3, 80],
  ] as const) {
    stalls.sample(count, nowMs);
  }
  assert.equal(stalls.takeMs(), 60);
  stalls.sample(3, 90);
  stalls.sample(4, 100);
  assert.equal(stalls.takeMs(), 20);
});
