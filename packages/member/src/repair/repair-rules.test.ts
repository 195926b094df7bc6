import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configurationOf, type MemberId } from '@conclave/core';
import { findObstacle, type RepairConditions, type Requester } from './repair-rules.ts';

const ids = (...members: number[]): MemberId[] => members as MemberId[];
const lastRepair = { member: 1, successor: 4, problem: '', startedAtMs: 1_000_000, isOpen: false };

function obstacle(requester: Partial<Requester>, conditions: Partial<RepairConditions> = {}): string {
  const damaged = { id: 3 as MemberId, isDiverged: false, release: '1.0.0', isLastVoter: false };
  const cluster = { configuration: configurationOf(ids(1, 2, 3)), healthy: ids(1, 2), releaseOf: () => '1.0.0' };
  const found = findObstacle(
    { ...damaged, silentMs: 10_000, minSilentMs: 10_000, ...requester },
    { ...cluster, lastRepair: null, ...conditions },
  );
  return found ?? 'none';
}

test('the other voters must be a majority, in both halves of a joint configuration', () => {
  assert.equal(obstacle({}), 'none');
  assert.match(obstacle({}, { healthy: ids(1, 3) }), /no majority/);
  const joint = { ...configurationOf(ids(1, 2, 3)), votersOutgoing: ids(1, 3, 5) };
  assert.match(obstacle({}, { configuration: joint }), /no majority/);
  assert.match(obstacle({ isLastVoter: true }), /last voter/);
  assert.match(obstacle({ silentMs: 9_999 }), /silent for 10 s: wait 1 s more, or .*member replace/);
});

test('repairs follow each other as soon as the last one has ended', () => {
  assert.match(obstacle({}, { lastRepair: { ...lastRepair, isOpen: true } }), /repair of member 4 is open/);
  assert.equal(obstacle({}, { lastRepair }), 'none');
});

test('only a divergence waits for equal releases', () => {
  assert.equal(obstacle({ release: '1.1.0' }), 'none');
  assert.equal(obstacle({ isDiverged: true }), 'none');
  assert.match(obstacle({ isDiverged: true, release: '1.1.0' }), /same release/);
  assert.match(obstacle({ isDiverged: true }, { releaseOf: (id) => (id === 1 ? '1.0.0' : null) }), /same release/);
});
