import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toEntry } from './entry.ts';
import { KeySpace } from './key-space.ts';

const metadata = { key: Uint8Array.of(1), createRevision: 1, modRevision: 1, version: 1, lease: null };

for (const [valueBytes, frameBytes, keptBytes] of [
  [100, 120, 100],
  [50_000, 50_100, 50_100],
  [50_000, 100_100, 50_000],
] as const) {
  test(`a value of ${valueBytes} bytes from a frame of ${frameBytes} keeps ${keptBytes} in memory`, () => {
    const value = new Uint8Array(frameBytes).fill(7, 10, 10 + valueBytes).subarray(10, 10 + valueBytes);
    const entry = toEntry({ ...metadata, value }, new KeySpace());
    assert.deepEqual(entry.value, value);
    assert.equal(entry.value.buffer.byteLength, keptBytes);
  });
}
