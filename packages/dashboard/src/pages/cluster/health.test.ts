import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberStatus } from '../../cluster/status.ts';
import { assessHealth, computeLag } from './health.ts';

const leader: MemberStatus = {
  id: 1,
  name: 'member-1',
  role: 'leader',
  membership: 'voter',
  clientUrl: 'ws://10.0.0.1:7400',
  peerUrl: 'ws://10.0.0.1:7500',
  applied: 5_000,
  commit: 5_000,
  durable: 5_000,
  pid: 1,
  diskLow: false,
};

test("a member's health is its most severe condition", () => {
  const cases: readonly (readonly [Partial<MemberStatus>, string])[] = [
    [{}, 'Healthy'],
    [{ role: 'follower', applied: 4_100 }, 'Healthy'],
    [{ role: 'follower', applied: 3_900 }, 'Lagging'],
    [{ role: 'follower', applied: 10, diskLow: true }, 'Disk low'],
    [{ role: 'unreachable', applied: null, diskLow: null }, 'Unreachable'],
    [{ role: 'unreachable', membership: 'joining', applied: null }, 'Waiting to start'],
    [{ role: 'learner', membership: 'joining', applied: 10 }, 'Catching up'],
  ];
  for (const [change, text] of cases) {
    const member = { ...leader, ...change };
    assert.equal(assessHealth(member, { members: [leader, member] }).text, text);
  }
});

test('a learner awaiting promotion is distinguished from a permanent learner', () => {
  const learner: MemberStatus = { ...leader, role: 'learner', membership: 'learner' };
  const unreachable: MemberStatus = { ...learner, role: 'unreachable', applied: null };
  const labels = [learner, unreachable].flatMap((member) =>
    ['voter', 'learner'].map((desiredRole) => assessHealth(member, { members: [leader] }, desiredRole).text),
  );
  assert.deepEqual(labels, ['Catching up', 'Healthy', 'Waiting to start', 'Unreachable']);
});

test('lag is measured from the highest reported commit index and is never negative', () => {
  const members = [{ ...leader, commit: null }, leader];
  assert.equal(computeLag({ applied: 4_990 }, { members }), 10);
  assert.equal(computeLag({ applied: 5_001 }, { members }), 0);
  assert.equal(computeLag({ applied: null }, { members }), null);
});
