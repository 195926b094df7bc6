import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationProblem, formatDuration, formatElapsed, parseDuration } from './units.ts';

test('a duration is parsed and formatted', () => {
  const durations = { 0: 0, '500ms': 500, '15s': 15_000, '5m': 300_000, '1h30m': 5_400_000, '90d1ms': 7_776_000_001 };
  for (const [text, ms] of Object.entries(durations))
    assert.deepEqual([parseDuration(text), formatDuration(ms)], [ms, text]);
});

test('a duration that could be misread is refused with the expected form', () => {
  for (const text of [
    '',
    '15',
    '1.5h',
    '.5s',
    '0.0001s',
    '-1s',
    '1h30',
    '30m1h',
    '1s1s',
    '1M',
    '1 s',
    's',
    '1e3s',
    '1s\n',
  ])
    assert.match(durationProblem(text, 0, 1e9) ?? '', /such as 500ms, 1\.5s/, text);
});

test('a duration out of range is refused with the range', () => {
  assert.equal(durationProblem('0s', 1, 60_000), 'must be from 1ms to 1m, got "0s"');
  assert.match(durationProblem(`${'9'.repeat(400)}d`, 1, 60_000) ?? '', /^must be from/);
  assert.equal(durationProblem('60s', 1, 60_000), null);
});

test('a measured duration keeps its two largest units', () => {
  const times = [-1, 200.4, 999.6, 1_250, 9_999, 42_900, 200_500, 3_600_999, 273_700_000];
  assert.deepEqual(times.map(formatElapsed), ['0ms', '200ms', '1s', '1.25s', '10s', '42s', '3m20s', '1h', '3d4h']);
});

test('a flag accepts every duration that is printed, and reads about the same time from it', () => {
  for (let ms = 0.7; ms < 1e12; ms *= 1.07) {
    const text = formatElapsed(ms);
    assert.ok(Math.abs(parseDuration(text) - ms) <= Math.max(0.5, ms / 10), `${ms} was printed as ${text}`);
    assert.equal(parseDuration(formatDuration(ms)), Math.round(ms));
  }
});
