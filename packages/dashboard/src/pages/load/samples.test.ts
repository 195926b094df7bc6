import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberSample } from '@conclave/protocol';
import { buildPlot, findLeaderChanges, mergeSamples, toTableRows } from './samples.ts';

function sample(atMs: number, events = 0): MemberSample {
  return { atMs, periodMs: 1_000, events } as MemberSample;
}

const events = ({ events: count }: MemberSample): number => count;

test('missing samples leave a gap, but late samples do not', () => {
  const away = [sample(1_000, 1), sample(2_010, 2), sample(7_000, 3), sample(8_000, 4)];
  const late = [sample(1_500, 10), sample(3_400, 20), sample(4_500, 30)];
  const { rows, times } = buildPlot(
    new Map([
      [1, away],
      [2, late],
    ]),
    [1, 2, 3],
    events,
  );
  assert.deepEqual(times, [1, 1.5, 2.01, 3.01, 3.4, 4.5, 7, 8]);
  assert.deepEqual(rows, [
    [1, undefined, 2, null, null, null, 3, 4],
    [undefined, 10, undefined, undefined, 20, 30, undefined, undefined],
    Array.from({ length: 8 }, () => undefined),
  ]);
});

test('merging removes duplicate samples and keeps the newest', () => {
  const known = [1, 2, 3].map((second) => sample(second * 1_000));
  const times = (incoming: readonly number[], max = 10): number[] =>
    mergeSamples(
      known,
      incoming.map((second) => sample(second * 1_000)),
      max,
    ).map(({ atMs }) => atMs / 1_000);
  assert.deepEqual(times([4, 5]), [1, 2, 3, 4, 5]);
  assert.deepEqual(times([3, 4]), [1, 2, 3, 4]);
  assert.deepEqual(times([0.5, 2, 4], 3), [2, 3, 4]);
});

test('the table groups samples from the same period into one row', () => {
  const rows = [
    [1, undefined, 2, null, null, null, 3],
    [undefined, 10, undefined, undefined, 20, 30, undefined],
  ];
  assert.deepEqual(toTableRows({ times: [1, 1.4, 2.1, 3.1, 3.2, 4.2, 7], rows }, 1), [
    { time: 7, values: [3, undefined] },
    { time: 4, values: [null, 30] },
    { time: 3, values: [null, 20] },
    { time: 2, values: [2, undefined] },
    { time: 1, values: [1, 10] },
  ]);
});

test('a leader change is marked where a member starts to lead, and not where its samples start', () => {
  const samples = [true, false, true, true].map((isLeader, atMs) => ({ atMs, isLeader }));
  assert.deepEqual(findLeaderChanges(new Map([[3, samples]])), [{ leader: 3, sinceMs: 2 }]);
});
