import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '@conclave/admin-tasks';
import { type AlarmKind, alarmSeverities } from '@conclave/protocol';
import type { MemberStatus } from '../../cluster/status.ts';
import { assessCluster, assessHealth, assessVoters, computeLag, describeLag, summarizeSamples } from './health.ts';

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
  release: '1.0.0',
  maxLevel: 1,
};

test("a member's health is its most severe condition", () => {
  const cases: readonly (readonly [Partial<MemberStatus>, string])[] = [
    [{}, 'Healthy'],
    [{ role: 'follower', applied: 4_100 }, 'Healthy'],
    [{ role: 'follower', applied: 3_900 }, 'Lagging'],
    [{ role: 'unreachable', applied: null, diskLow: null }, 'Unreachable'],
    [{ role: 'unreachable', membership: 'joining', applied: null }, 'Waiting to start'],
    [{ role: 'learner', membership: 'joining', applied: 10 }, 'Catching up'],
  ];
  for (const [change, text] of cases) {
    const member = { ...leader, ...change };
    assert.equal(assessHealth(member, { members: [leader, member] }, []).text, text);
  }
});

function problem(kind: AlarmKind, member: number | null): Problem {
  return { kind, severity: alarmSeverities[kind], member, sinceMs: null, detail: '' };
}

test('a member is healthy only if the problems are known and none concerns it', () => {
  const cases = [[problem('clockSkew', 2)], [problem('clockSkew', 1)], [problem('noLeader', null)], null];
  assert.deepEqual(
    cases.map((problems) => assessHealth(leader, { members: [leader] }, problems).text),
    ['Healthy', 'Clock skew', 'No leader', 'Unknown'],
  );
});

test('the verdict tells an outage from a failure that the cluster tolerates', () => {
  const verdicts = [
    assessCluster({ leader: 1 }, [problem('memberDown', 2)]),
    assessCluster({ leader: 1 }, [problem('memberDown', 2), problem('writesRefused', 1)]),
    assessCluster({ leader: null }, [problem('noLeader', null)]),
  ];
  assert.deepEqual(
    verdicts.map(({ text }) => text),
    ['The cluster is available, but needs attention', 'The cluster rejects writes', 'The cluster is unavailable'],
  );
});

test('a learner awaiting promotion is distinguished from a permanent learner', () => {
  const learner: MemberStatus = { ...leader, role: 'learner', membership: 'learner' };
  const unreachable: MemberStatus = { ...learner, role: 'unreachable', applied: null };
  const labels = [learner, unreachable].flatMap((member) =>
    (['joining', 'learner'] as const).map(
      (membership) => assessHealth({ ...member, membership }, { members: [leader] }, []).text,
    ),
  );
  assert.deepEqual(labels, ['Catching up', 'Healthy', 'Waiting to start', 'Unreachable']);
});

test('a member whose removal is stuck counts as a voter', () => {
  const members: MemberStatus[] = [leader, { ...leader, membership: 'leaving' }, { ...leader, role: 'unreachable' }];
  assert.deepEqual(assessVoters({ members }), { tone: 'warn', online: '2 of 3', margin: '0 can fail' });
});

test('lag is measured from the highest reported commit index and is never negative', () => {
  const members = [{ ...leader, commit: null }, leader];
  assert.equal(computeLag({ applied: 4_990 }, { members }), 10);
  assert.equal(computeLag({ applied: 5_001 }, { members }), 0);
  assert.equal(computeLag({ applied: null }, { members }), null);
});

test('the summary leaves out the old samples of unreachable and removed members', () => {
  const follower: MemberStatus = { ...leader, id: 2, role: 'follower' };
  const members: MemberStatus[] = [leader, follower, { ...leader, id: 3, role: 'unreachable' }];
  const samples = new Map([1, 2, 3, 4].map((id) => [id, { connections: id, freeBytes: 100 - id }]));
  assert.deepEqual(summarizeSamples({ members }, samples), {
    connections: 3,
    fullestDisk: { member: follower, freeBytes: 98 },
  });
  assert.deepEqual(summarizeSamples({ members }, new Map()), { connections: null, fullestDisk: null });
});

test('a member is not called behind for the few entries that are in flight', () => {
  assert.deepEqual([null, 3, 1_200].map(describeLag), ['', 'up to date', '1,200 behind']);
});
