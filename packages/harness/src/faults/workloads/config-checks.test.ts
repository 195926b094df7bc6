import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkObservations, measureLatency, type Observation, type Write } from './config-checks.ts';

const ms = 1e6;

const writes: readonly Write[] = [
  { revision: 3, text: 'a', isValid: true, sentNs: 0 },
  { revision: 5, text: 'broken', isValid: false, sentNs: 100 * ms },
  { revision: 6, text: 'b', isValid: true, sentNs: 200 * ms },
];

const a: Observation = { kind: 'valid', revision: 3, value: 'a', atNs: 0 };
const broken: Observation = { kind: 'invalid', revision: 5, value: 'a', atNs: 0 };
const b: Observation = { kind: 'valid', revision: 6, value: 'b', atNs: 0 };

test('a subscriber that sees every version in order and keeps the last valid value passes', () => {
  assert.deepEqual(checkObservations(writes, [a, broken, b]), []);
});

const bugs: readonly (readonly [bug: string, observations: readonly Observation[], violations: readonly string[]])[] = [
  ['a skipped version', [a, b], ['revision 5 was missed']],
  ['a missing last version', [a, broken], ['revision 6 was missed']],
  ['a duplicate version', [a, broken, broken, b], ['revision 5 arrived after revision 5']],
  ['a reordered version', [a, b, broken], ['revision 5 was missed', 'revision 5 arrived after revision 6']],
  ['an invented version', [a, broken, { ...b, revision: 4 }, b], ['revision 4 was never written']],
  [
    'an accepted invalid version',
    [a, { ...broken, kind: 'valid', value: 'broken' }, b],
    ['revision 5 was reported as valid', 'the value at revision 5 was broken, expected a'],
  ],
  [
    'an invalid value between notifications',
    [a, broken, { ...broken, kind: 'polled', value: 'broken' }, b],
    ['the value at revision 5 was broken, expected a'],
  ],
];
for (const [bug, observations, violations] of bugs) {
  test(`${bug} is reported`, () => assert.deepEqual(checkObservations(writes, observations), violations));
}

test('latency ignores writes during faults and reports the slowest subscriber', () => {
  const observeAfter = (...delaysMs: readonly number[]): Observation[] =>
    writes.map(({ revision, sentNs }, index) => ({ ...a, revision, atNs: sentNs + (delaysMs[index] ?? 0) * ms }));
  const subscribers = [observeAfter(9_000, 1, 2), observeAfter(9_000, 30, 40)];
  const latency = measureLatency(writes, subscribers, [{ fromNs: 50 * ms, toNs: 250 * ms }]);
  assert.deepEqual(latency, { count: 4, medianMs: 2, p99Ms: 40, worstMedianMs: 30 });
});
