import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toExpiry } from './whoami.ts';

test('an expiry beyond the range of Date becomes the last valid date', () => {
  assert.equal(toExpiry(Number.MAX_SAFE_INTEGER)?.toISOString(), '+275760-09-13T00:00:00.000Z');
});
