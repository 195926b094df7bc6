import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes } from '../../testing/conformance/fixtures.ts';
import { frameSeed, frameValue, unframeValue } from './frame.ts';

const key = bytes('orders/42');
const uuid = '01234567-89ab-4cde-8f01-23456789abcd';
const seed = frameSeed(uuid, 0);

test('a framed value round-trips, including every kind of empty buffer', () => {
  for (const value of [bytes('value'), new Uint8Array(), new Uint8Array(100).subarray(50, 50), Buffer.alloc(0)]) {
    assert.deepEqual(new Uint8Array(unframeValue(key, frameValue(key, value, seed), seed)!), new Uint8Array(value));
    assert.deepEqual(unframeValue(key, new Uint8Array(frameValue(key, value, seed)), seed)?.length, value.length);
  }
});

test('any flipped bit, truncation or wrong key is detected', () => {
  const framed = frameValue(key, bytes('value'), seed);
  for (let bit = 0; bit < framed.length * 8; bit++) {
    const damaged = Buffer.from(framed);
    damaged[bit >> 3]! ^= 1 << (bit & 7);
    assert.equal(unframeValue(key, damaged, seed), null, `bit ${bit}`);
  }
  for (let length = 0; length < framed.length; length++)
    assert.equal(unframeValue(key, framed.subarray(0, length), seed), null);
  assert.equal(unframeValue(bytes('orders/43'), framed, seed), null);
});

test('a value from another store or generation is detected', () => {
  const framed = frameValue(key, bytes('value'), seed);
  assert.equal(unframeValue(key, framed, frameSeed(uuid.replace('0', '1'), 0)), null);
  assert.equal(unframeValue(key, framed, frameSeed(uuid, 1)), null);
});
