// Raft §6: membership changes. README.md maps each rule to its test.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, electionMs, heartbeatMs, type RaftMember } from '../../testing/fixtures.ts';
import { isJoint } from '../configuration.ts';
import type { MemberId } from '../types.ts';

const ids = (...members: number[]): MemberId[] => members as MemberId[];

/** Returns a cluster with leader 1, followers 2 and 3, and caught-up learners 4 and 5. */
function threeAndTwoLearners(): Cluster {
  const cluster = new Cluster([1, 2, 3, 4, 5].map((id) => ({ voters: id <= 3 ? [1, 2, 3] : [] })));
  cluster.elect(1).change(1, { addLearners: ids(4, 5) });
  cluster.settle();
  cluster.run(heartbeatMs);
  assert.deepEqual(cluster.member(1).configuration.learners, [4, 5]);
  return cluster;
}

/**
 * Starts replacing 2 and 3 with 4 and 5. The members in `reached` persist the joint entry, but it stays uncommitted.
 */
function enterJoint(cluster: Cluster, reached: readonly number[]): RaftMember {
  const leader = cluster.member(1);
  leader.change(2, { promote: ids(4, 5), remove: ids(2, 3) });
  leader.persist();
  for (const message of leader.takeSent('append')) {
    if (!reached.includes(message.to)) continue;
    cluster.member(message.to).deliver(message);
    cluster.member(message.to).persist();
    cluster.member(message.to).outbox = [];
  }
  leader.outbox = [];
  assert.ok(isJoint(leader.configuration));
  return leader;
}

test('a joint configuration replicates entries to both halves (§6)', () => {
  const cluster = threeAndTwoLearners();
  const leader = enterJoint(cluster, [2, 3, 4, 5]);
  leader.propose(9);
  assert.deepEqual(
    leader
      .takeSent('append')
      .map(({ to }) => to)
      .toSorted((a, b) => a - b),
    [2, 3, 4, 5],
  );
});

for (const successor of [2, 4]) {
  const side = successor === 2 ? 'old' : 'new';
  test(`a member of only the ${side} half can lead a joint configuration (§6)`, () => {
    const cluster = threeAndTwoLearners();
    enterJoint(cluster, [2, 3, 4, 5]);
    cluster.isolate(1);
    cluster.run(1);
    for (const member of cluster.members) member.now += electionMs;
    const next = cluster.elect(successor);
    // Member 2 completes its own removal and resigns.
    assert.deepEqual(
      [next.log.slice(0, 4), next.vote, next.role === 'leader'],
      [[1, 1, 1, 2], successor, successor === 4],
    );
    cluster.run(electionMs);
    assert.deepEqual(cluster.member(4).configuration.voters, [1, 4, 5], 'and the change is finished');
  });
}

test('in a joint configuration no candidate wins with one majority alone (§6)', () => {
  for (const [alive, isEnough] of [
    [[2, 3], false],
    [[4, 5], false],
    [[2, 4, 5], false],
    [[2, 3, 4, 5], true],
  ] as const) {
    const cluster = threeAndTwoLearners();
    enterJoint(cluster, [2, 3, 4, 5]);
    for (const member of cluster.members)
      if (!(alive as readonly number[]).includes(member.id)) cluster.isolate(member.id);
    cluster.run(6 * electionMs);
    const elected = cluster.members.some(({ id, role }) => id !== 1 && role === 'leader');
    assert.equal(elected, isEnough, alive.join(', '));
  }
});

test('after a leader fails mid-change, its successor may have either configuration (§6)', () => {
  // No peer has the joint entry, so 2 and 3 keep the old configuration.
  const without = threeAndTwoLearners();
  enterJoint(without, []);
  without.isolate(1);
  without.run(3 * electionMs);
  const old = without.members.find(({ id, role }) => id !== 1 && role === 'leader');
  assert.deepEqual(old?.configuration.voters, [1, 2, 3]);
  // Both majorities have the joint entry, so the next leader finishes the change.
  const within = threeAndTwoLearners();
  enterJoint(within, [2, 3, 4, 5]);
  within.isolate(1);
  within.run(6 * electionMs);
  const next = within.members.find(({ id, role }) => id !== 1 && role === 'leader');
  assert.deepEqual([next?.configuration.voters, next?.configuration.votersOutgoing], [[1, 4, 5], []]);
});

test('only members that have a committed joint configuration can be elected (§6)', () => {
  const cluster = threeAndTwoLearners();
  // Both majorities have the joint entry: old voters 1 and 2, and new voters 1 and 4.
  enterJoint(cluster, [2, 4]);
  for (const candidate of [3, 5]) {
    cluster.isolate(1);
    for (const member of cluster.members) member.now += electionMs;
    cluster.elect(candidate);
    assert.notEqual(cluster.member(candidate).role, 'leader');
  }
});

test('removed members can be shut down once the final configuration is committed (§6)', () => {
  const cluster = threeAndTwoLearners();
  const leader = enterJoint(cluster, []);
  cluster.run(3 * heartbeatMs);
  assert.deepEqual([leader.configuration.voters, leader.configuration.votersOutgoing], [[1, 4, 5], []]);
  for (const removed of [2, 3]) cluster.isolate(removed);
  leader.propose(9);
  cluster.settle();
  assert.equal(leader.commitIndex, leader.lastIndex);
});
