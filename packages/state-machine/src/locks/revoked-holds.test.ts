import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeLock, withSessions } from '../../testing/lock-scenarios.ts';
import type { MachineMember } from '../../testing/member.ts';
import { acquire, lock, release, session } from '../../testing/operations.ts';
import { maxRevokedHoldsPerSession } from '../bounds.ts';

function atLevel(level: number): MachineMember {
  const member = withSessions(1);
  member.do({ type: 'clusterLevel', level });
  return member;
}

/** Returns the fence that the hold had. */
function holdAndRevoke(member: MachineMember, sequence: number): number {
  const name = lock(`lock-${sequence}`);
  member.do(acquire(name), session(1, sequence, sequence));
  const { fence } = describeLock(member, name).holders[0]!;
  member.do({ type: 'lockRevoke', name, fence, holder: null, now: true });
  return fence;
}

test('a session remembers a revoked hold across a restart, until it releases it', () => {
  const member = atLevel(3);
  const fence = holdAndRevoke(member, 1);
  member.checkpoint();
  member.restart();
  assert.deepEqual(member.machine.revokedHolds(1), [1]);
  member.do(release(1, fence), session(1, 2));
  assert.deepEqual(member.machine.revokedHolds(1), []);
});

test('a session remembers only its latest revoked holds', () => {
  const member = atLevel(3);
  const sequences = Array.from({ length: maxRevokedHoldsPerSession + 2 }, (_, at) => at + 1);
  for (const sequence of sequences) holdAndRevoke(member, sequence);
  assert.deepEqual(member.machine.revokedHolds(1), sequences.slice(2));
});

test('below level 3 nothing is stored that the previous release cannot read', () => {
  const member = atLevel(2);
  holdAndRevoke(member, 1);
  assert.deepEqual(member.machine.revokedHolds(1), []);
});
