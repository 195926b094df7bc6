import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index } from '@conclave/core';
import { type Command, encodeOperation, type Relation } from '@conclave/protocol';
import { bytes } from '../../../testing/raw-client.ts';
import { stub, stubContext } from '../../../testing/stubs.ts';
import { UnappliedWrites, worstCostOf } from './unapplied-writes.ts';

/** Runs one entry of 400 ms through the log. Returns the room afterward, and after a further minute. */
function roomAfter(commitMs: number, applyMs: number): number[] {
  let nowMs = 0;
  const unapplied = new UnappliedWrites(stubContext({ clock: { nowMs: () => nowMs } }));
  const index = 1 as Index;
  unapplied.add(index, [{ bytes: 0, worstCost: { workMs: 400, memoryBytes: 0 } }]);
  assert.equal(unapplied.roomMs(500), 100);
  nowMs += commitMs;
  unapplied.committedUpTo(index);
  nowMs += applyMs;
  unapplied.appliedUpTo(index);
  const room = unapplied.roomMs(500);
  nowMs += 60_000;
  return [room, unapplied.roomMs(500)];
}

test('there is less room for a while after entries took longer to apply than estimated', () => {
  assert.deepEqual(roomAfter(1, 8_000), [25, 500]);
});

test('fast applying adds no room, and a slow commit takes none', () => {
  assert.deepEqual(roomAfter(8_000, 1), [500, 500]);
});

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
