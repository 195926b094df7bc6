import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import type { Txn } from '@conclave/protocol';
import { bytes, put } from '../../../testing/raw-client.ts';
import { refusePlaintext } from './plaintext-check.ts';

test('a command with too many managed documents is refused before all their policies are read', () => {
  const storedValue = mock.fn(() => bytes('{}'));
  const then = Array.from({ length: 1_000 }, (_, i) => put(`config/${i}`, '1')) as Txn['then'];
  const operation: Txn = { type: 'txn', compares: [], then, else: [] };
  assert.throws(() => refusePlaintext({ storedValue }, operation), { code: 'TOO_LARGE' });
  assert.equal(storedValue.mock.callCount(), 65);
});
