import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationProblem, formatDuration, parseDuration } from './units.ts';

test('a duration is parsed and formatted', () => {
  const durations = { 0: 0, '500ms': 500, '15s': 15_000, '5m': 300_000, '1h30m': 5_400_000, '90d1ms': 7_776_000_001 };
  for (const [text, ms] of Object.entries(durations))
    assert.deepEqual([parseDuration(text), formatDuration(ms)], [ms, text]);
});

test('a duration that could be misread is refused with the expected form', () => {
  for (const text of ['', '15', '1.5s', '-1s', '1h30', '30m1h', '1s1s', '1M', '1 s', 's', '1e3s', '1s\n'])
    assert.match(durationProblem(text, 0, 1e9) ?? '', /such as 500ms, 15s/, text);
});

test('a duration out of range is refused with the range', () => {
  assert.equal(durationProblem('0s', 1, 60_000), 'must be from 1ms to 1m, got "0s"');
  assert.match(durationProblem(`${'9'.repeat(400)}d`, 1, 60_000) ?? '', /^must be from/);
  assert.equal(durationProblem('60s', 1, 60_000), null);
});
