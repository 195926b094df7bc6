import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeDisagreement, type MemberView, pickMajorityView } from './cluster-survey.ts';

function view(member: number, leader: number | null, term = 5, clusterId = 'c', incarnation = 1): MemberView {
  const status = { clusterId, term, leader, revision: 1, hasQuorum: leader !== null, incarnation };
  return { url: `ws://m${member}`, member, status: { ...status, level: 1, leaseReads: false, members: [] } };
}

test("the survey picks the majority view and prefers the leader's own response", () => {
  const cases: readonly (readonly [string, readonly MemberView[], number])[] = [
    ['one follower is partitioned', [view(1, null), view(2, 3), view(3, 3)], 3],
    ['the old leader is partitioned', [view(1, 1, 4), view(2, 3), view(3, 3)], 3],
    ['one member is starting and another is down', [view(1, null), view(2, 3)], 2],
    ['the leader has lost its quorum', [view(1, 1), view(2, null), view(3, null)], 2],
    ['a tie between two leaders', [view(1, 1, 4), view(2, 3, 5)], 2],
    ['an endpoint of another cluster', [view(1, 1, 9, 'other'), view(2, 3), view(3, 3)], 3],
    ['the majority from before a restore is back', [view(1, 1), view(2, 1), view(4, 4, 1, 'c~0123abcd', 2)], 4],
    ['another cluster was restored', [view(1, 1), view(2, 1), view(4, 4, 1, 'd~0123abcd', 2)], 1],
    ['a single response', [view(2, null)], 2],
  ];
  for (const [name, views, expected] of cases) {
    for (const order of [views, views.toReversed()]) assert.equal(pickMajorityView(order)?.member, expected, name);
  }
  assert.equal(pickMajorityView([]), null);
});

test('a disagreement names the member and its view', () => {
  const shared = view(2, 3).status;
  assert.match(describeDisagreement(view(1, null), shared), /^member 1 \(ws:\/\/m1\) has no leader/);
  assert.match(describeDisagreement(view(1, 1, 4), shared), /follows member 1 in term 4$/);
  assert.match(describeDisagreement(view(1, 1, 4, 'other'), shared), /belongs to another cluster, other$/);
  const restored = view(4, 4, 1, 'c~0123abcd', 2).status;
  assert.match(describeDisagreement(view(1, 1), restored), /belongs to incarnation 1 of this cluster, c$/);
});
