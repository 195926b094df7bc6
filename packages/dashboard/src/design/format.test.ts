import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatBytes, formatCompact, formatCount, formatDuration, formatLatency } from './format.ts';

function assertFormats<T>(format: (value: T) => string, expected: readonly (readonly [T, string])[]): void {
  for (const [value, text] of expected) assert.equal(format(value), text);
}

test('numbers are formatted with separators or scaled units', () => {
  assertFormats(formatCount, [
    [0, '0'],
    [1_234_567, '1,234,567'],
  ]);
  assertFormats(formatCompact, [
    [0, '0'],
    [0.256, '0.26'],
    [12.34, '12.3'],
    [999, '999'],
    [999.7, '1k'],
    [1_234, '1.23k'],
    [45_600_000, '45.6M'],
  ]);
  assertFormats(formatBytes, [
    [0, '0 B'],
    [1_023, '1023 B'],
    [1_536, '1.5 KiB'],
    [20 * 2 ** 30, '20 GiB'],
    [1_048_575, '1 MiB'],
  ]);
  assertFormats(formatLatency, [
    [320, '320 µs'],
    [4_210, '4.21 ms'],
    [1_500_000, '1.5 s'],
  ]);
});

test('a duration is formatted with its two largest units', () => {
  assertFormats(formatDuration, [
    [-5, '0 s'],
    [59_999, '59 s'],
    [60_000, '1 min'],
    [200_000, '3 min 20 s'],
    [18_720_000, '5 h 12 min'],
    [273_600_000, '3 d 4 h'],
  ]);
});
