import assert from 'node:assert/strict';
import { test } from 'node:test';
import { halfSipHash } from './sip-hash.ts';

test('the hash matches the published HalfSipHash-1-3 test vectors', () => {
  const secret = Int32Array.of(0x0302_0100, 0x0706_0504);
  const expected = [0x5814_c896, 0xe7e8_64ca, 0xbc4b_0e30, 0x0153_9939, 0x7e05_9ea6, 0x88e3_d89b];
  const input = Uint8Array.of(0, 1, 2, 3, 4);
  assert.deepEqual(
    expected.map((_, length) => halfSipHash(secret, input.subarray(0, length)) >>> 0),
    expected,
  );
});
