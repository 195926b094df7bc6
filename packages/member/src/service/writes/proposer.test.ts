import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeOperation, type Identity, maxEntryCommands, type Operation } from '@conclave/protocol';
import { bytes, put } from '../../../testing/raw-client.ts';
import { stub } from '../../../testing/stubs.ts';
import { bounds } from '../../settings.ts';
import { type Intent, Mutation, type Origin } from './mutation.ts';
import { packIntoEntries } from './proposer.ts';

const session: Identity = { by: 'session', session: 1, sequence: 1, acknowledgedBelow: 1, epoch: 0 };

function write(operation: Operation, identity: Identity = session): Mutation {
  return new Mutation(stub<Intent>({ identity, operation: encodeOperation(operation) }), stub<Origin>({}), 0);
}

function puts(count: number, valueBytes = 1): Mutation[] {
  return Array.from({ length: count }, (_, i) => write(put(`${i}`, 'x'.repeat(valueBytes))));
}

function entrySizes(...batch: Mutation[]): number[] {
  const entries = packIntoEntries(batch);
  assert.deepEqual(entries.flat(), batch, 'the order is unchanged');
  return entries.map(({ length }) => length);
}

test('only puts without an idempotency key share an entry', () => {
  const others = [
    write({ type: 'compact', revision: 1, keepExtended: false }),
    write({ type: 'txn', compares: [], then: [], else: [] }),
    write(put('k', 'v'), { by: 'key', key: bytes('once') }),
  ];
  for (const other of others) assert.deepEqual(entrySizes(...puts(2), other, other, ...puts(3)), [2, 1, 1, 3]);
  assert.deepEqual(entrySizes(...puts(2), write(put('k', 'v'), { by: 'none' })), [3]);
});

test('an entry is limited in commands and bytes', () => {
  assert.deepEqual(entrySizes(...puts(maxEntryCommands + 1)), [maxEntryCommands, 1]);
  assert.deepEqual(entrySizes(...puts(5, 0.4 * bounds.maxSharedEntryBytes)), [2, 2, 1]);
});

test('a put above the byte limit gets an entry of its own', () => {
  assert.deepEqual(entrySizes(...puts(2), ...puts(1, bounds.maxSharedEntryBytes), ...puts(2)), [2, 1, 2]);
});
