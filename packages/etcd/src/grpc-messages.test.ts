import assert from 'node:assert/strict';
import { test } from 'node:test';
import { frameMessage, MessageBuffer } from './grpc-messages.ts';

test('a message stays counted until the next one is requested, whatever arrives meanwhile', () => {
  const framed = Buffer.concat(frameMessage([Buffer.alloc(100_000)]));
  let reservedBytes = 0;
  const messages = new MessageBuffer({ checkBytes: () => {} }, { reserve: (bytes) => (reservedBytes += bytes) });
  messages.push(framed.subarray(0, 10));
  messages.push(framed.subarray(10));
  assert.equal(messages.shift()?.length, 100_000);
  messages.push(framed.subarray(0, 10));
  assert.equal(reservedBytes, framed.length);
  messages.push(framed.subarray(10));
  assert.equal(reservedBytes, 2 * framed.length);
  assert.equal(messages.shift()?.length, 100_000);
  assert.equal(reservedBytes, framed.length);
  assert.equal(messages.shift(), null);
  assert.equal(reservedBytes, 0);
});
