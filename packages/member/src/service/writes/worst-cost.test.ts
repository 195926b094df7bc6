import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Command, encodeOperation, type Relation } from '@conclave/protocol';
import { bytes } from '../../../testing/raw-client.ts';
import { stub } from '../../../testing/stubs.ts';
import { worstCostOf } from './worst-cost.ts';

test('each compare that orders values counts as a read of the largest value', () => {
  const workMs = (relation: Relation, count: number): number => {
    const compare = { target: 'value', key: bytes('k'), relation, operand: bytes('') } as const;
    const compares = Array.from({ length: count }, () => compare);
    const operation = encodeOperation({ type: 'txn', compares, then: [], else: [] });
    const command = stub<Command>({ identity: { by: 'none' }, operation });
    return Math.round(worstCostOf(command, { estimateDeletions: () => 0, estimateResponseBytes: () => 0 }).workMs);
  };
  assert.deepEqual([workMs('=', 4), workMs('<', 1), workMs('>', 4)], [0, 13, 50]);
});

test('a delete counts with its keys, because one that fails can be repeated', () => {
  const operation = encodeOperation({
    type: 'delete',
    range: { key: bytes('a'), end: bytes('b') },
    returnPrevious: false,
  });
  const machine = { estimateDeletions: () => 100_000, estimateResponseBytes: () => 0 };
  assert.equal(Math.round(worstCostOf(stub<Command>({ identity: { by: 'none' }, operation }), machine).workMs), 300);
});
