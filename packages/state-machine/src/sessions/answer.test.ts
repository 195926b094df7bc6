import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepForSession } from './answer.ts';

test('a cached response does not retain a larger buffer', () => {
  const { answer } = keepForSession({ type: 'txn', revision: 1, succeeded: true, results: [] }, 1, 0);
  assert.ok(answer.form === 'bytes');
  assert.equal(answer.bytes.buffer.byteLength, answer.bytes.length);
});
