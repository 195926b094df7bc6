// Raft §5.3: log replication. README.md maps each rule to its test.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, electionMs, heartbeatMs, RaftMember, termsOf } from '../../testing/fixtures.ts';
import type { Index, MemberId, Term } from '../types.ts';

const t = (term: number): Term => term as Term;
const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

function accept(member: RaftMember, from: number, match: number): void {
  member.receive('appendAccepted', { from: m(from), term: t(member.term), match: i(match) });
}

/** Returns a leader whose no-op both followers have acknowledged. */
function leaderOfThree(): RaftMember {
  const member = new RaftMember();
  member.becomeLeader();
  for (const from of [2, 3]) accept(member, from, 1);
  member.outbox = [];
  return member;
}

test('the leader sends appends to all followers in parallel (§5.3)', () => {
  const member = leaderOfThree();
  member.propose(1);
  assert.deepEqual(
    member.takeSent('append').map(({ to, entries }) => [to, termsOf({ entries })]),
    [
      [2, [1]],
      [3, [1]],
    ],
  );
});

test('one round trip to a majority commits an entry despite a slow member (§5.3)', () => {
  const member = leaderOfThree();
  for (let id = 1; id <= 50; id++) {
    member.propose(id);
    member.persist();
    accept(member, 2, member.lastIndex);
    assert.equal(member.commitIndex, member.lastIndex);
  }
});

test('a follower catches up after a long partition (§5.3)', () => {
  const cluster = new Cluster([{}, {}, {}]);
  const leader = cluster.elect(1);
  cluster.isolate(3);
  for (let id = 1; id <= 20; id++) {
    leader.propose(id);
    cluster.run(electionMs);
  }
  assert.equal(leader.commitIndex, 21);
  assert.equal(cluster.member(3).lastIndex, 1);
  cluster.heal();
  cluster.run(3 * electionMs);
  assert.deepEqual(cluster.member(3).log, leader.log);
  assert.equal(cluster.member(3).committed.length, leader.committed.length);
});

test('an entry keeps its original term when a later leader replicates it (§5.3, §5.4.2)', () => {
  const cluster = new Cluster([{ log: [1, 1], term: 1 }, { log: [1], term: 1 }, {}]);
  cluster.elect(1);
  cluster.run(heartbeatMs);
  for (const member of cluster.members) assert.deepEqual(member.log, [1, 1, 2]);
});

test('appends carry the commit index, and heartbeats cap it at the match index (§5.3)', () => {
  const member = leaderOfThree();
  member.propose(1);
  member.persist();
  accept(member, 2, 2);
  member.outbox = [];
  member.propose(2);
  assert.deepEqual(
    member.takeSent('append').map(({ to, commit }) => [to, commit]),
    [
      [2, 2],
      [3, 2],
    ],
  );
  member.advance(heartbeatMs);
  assert.deepEqual(
    member.takeSent('heartbeat').map(({ to, commit }) => [to, commit]),
    [
      [2, 2],
      [3, 1],
    ],
  );
});

test('all members apply the same entries once, in log order (§5.3)', () => {
  const cluster = new Cluster([{}, {}, {}]);
  for (const [n, id] of [1, 2, 3].entries()) {
    if (n === 0) cluster.elect(id);
    else cluster.member(n).transfer(n, id);
    cluster.settle();
    cluster.member(id).propose(10 + n, 20 + n);
    cluster.settle();
  }
  const expected = Array.from({ length: 9 }, (_, n) => n + 1);
  for (const member of cluster.members) {
    assert.deepEqual(
      member.committed.map(({ index }) => index),
      expected,
    );
    assert.deepEqual(member.committed, cluster.member(1).committed);
  }
});

test('a new leader starts replicating from the end of its own log (§5.3)', () => {
  const member = new RaftMember({ log: [1, 1, 2, 2], term: 2 });
  member.campaign();
  member.receive('preVoteResponse', { from: m(2), term: t(2), campaignTerm: t(3), granted: true });
  member.persist();
  member.receive('voteResponse', { from: m(2), term: t(3), granted: true });
  assert.deepEqual(
    member.takeSent('append').map(({ to, prevIndex, prevTerm, entries }) => [to, prevIndex, prevTerm, entries.length]),
    [
      [2, 4, 2, 1],
      [3, 4, 2, 1],
    ],
  );
});

test('diverged logs converge despite message loss (§5.3, figure 3)', () => {
  const starts = [
    [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
    [1, 1, 1, 4, 4, 5, 5, 6, 6],
    [1, 1, 1, 4],
    [1, 1, 1, 4, 4, 4, 4],
    [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  ];
  const cluster = new Cluster(starts.map((log) => ({ log, term: 7 })));
  cluster.cut(1, 4);
  cluster.elect(1);
  cluster.member(1).propose(1);
  cluster.run(heartbeatMs);
  cluster.heal();
  cluster.run(3 * heartbeatMs);
  for (const member of cluster.members) {
    assert.deepEqual(member.log, [...(starts[0] ?? []), 8, 8]);
    assert.equal(member.commitIndex, 12);
  }
});
