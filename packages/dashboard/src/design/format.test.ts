import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatBytes, formatCompact, formatCount, formatCountOf, formatDuration, formatLatency } from './format.ts';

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

test('a short duration has milliseconds, and a long one its two largest units', () => {
  assertFormats(formatDuration, [
    [-5, '0 ms'],
    [200.4, '200 ms'],
    [999.6, '1 s'],
    [1_250, '1.25 s'],
    [59_999, '59 s'],
    [60_000, '1 min'],
    [200_000, '3 min 20 s'],
    [18_720_000, '5 h 12 min'],
    [273_600_000, '3 d 4 h'],
  ]);
});

test('a noun agrees with its count', () => {
  const texts = [0, 1, 1_200].map((count) => formatCountOf(count, 'connection'));
  assert.deepEqual(texts, ['0 connections', '1 connection', '1,200 connections']);
});
