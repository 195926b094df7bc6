import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Hash64, hashInto } from './hash.ts';

function hashOf(bytes: Uint8Array, start = 0, end = bytes.length): Hash64 {
  const hash = { high: 0, low: 0 };
  hashInto(hash, bytes, start, end);
  return hash;
}

test('every flipped bit and every trailing zero changes both halves of the checksum', () => {
  for (let length = 0; length < 100; length++) {
    const zeros = new Uint8Array(length);
    const { high, low } = hashOf(zeros);
    const flipped = Array.from({ length: length * 8 }, (_, bit) => zeros.with(bit >> 3, 1 << (bit & 7)));
    const hashes = [...flipped, new Uint8Array(length + 1)].map((bytes) => hashOf(bytes));
    assert.ok(
      hashes.every((hash) => hash.high !== high && hash.low !== low),
      `length ${length}`,
    );
  }
});

test('the checksum does not depend on alignment or on the surrounding bytes', () => {
  const bytes = Uint8Array.from({ length: 120 }, (_, i) => i * 37);
  for (let end = 3; end < 110; end++)
    assert.deepEqual(hashOf(bytes.subarray(1), 2, end - 1), hashOf(bytes.slice(3, end)));
});
