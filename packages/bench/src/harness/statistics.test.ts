import assert from 'node:assert/strict';
import { test } from 'node:test';
import { longestGapAfter, median, percentile } from './statistics.ts';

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
