// Raft §5.2: leader election. README.md maps each rule to its test.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, electionMs, heartbeatMs, RaftMember } from '../../testing/fixtures.ts';
import type { Index, MemberId, Term } from '../types.ts';

const t = (term: number): Term => term as Term;
const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

test('granting a vote resets the election timer (§5.2)', () => {
  const member = new RaftMember({ term: 1 });
  member.advance(electionMs - 1);
  member.receive('vote', { from: m(2), term: t(1), lastIndex: i(0), lastTerm: t(0) });
  member.advance(electionMs - 1);
  assert.equal(member.role, 'follower');
  member.persist();
  member.advance(1);
  assert.equal(member.role, 'pre-candidate');
});

test('a vote is persisted before it is sent, even if the term is unchanged (§5.2, figure 2)', () => {
  const member = new RaftMember({ term: 1 });
  member.receive('vote', { from: m(2), term: t(1), lastIndex: i(0), lastTerm: t(0) });
  assert.equal(member.takeSent('voteResponse').length, 0);
  member.persist();
  assert.equal(member.disk.hardState.vote, 2);
  assert.deepEqual(
    member.takeSent('voteResponse').map(({ granted }) => granted),
    [true],
  );
});

test('rejecting a vote does not reset the election timer (§5.2)', () => {
  const member = new RaftMember({ log: [1, 1], term: 1 });
  member.advance(electionMs - 1);
  member.receive('vote', { from: m(2), term: t(1), lastIndex: i(1), lastTerm: t(1) });
  member.advance(1);
  assert.equal(member.role, 'pre-candidate');
});

test('a pre-candidate follows a leader of the same or a higher term (§5.2)', () => {
  for (const term of [1, 4]) {
    const member = new RaftMember({ term: 1 });
    member.campaign();
    member.receive('append', append(3, term, [0, 0]));
    assert.deepEqual([member.role, member.leader, member.term], ['follower', 3, term]);
  }
});

test('a candidate follows a leader of a higher term (§5.2)', () => {
  const member = new RaftMember();
  member.campaign();
  for (const from of [2, 3])
    if (member.role === 'pre-candidate')
      member.receive('preVoteResponse', { from: m(from), term: t(0), campaignTerm: t(1), granted: true });
  assert.equal(member.role, 'candidate');
  member.receive('heartbeat', { from: m(3), term: t(2), commit: i(0), readSequence: 0 });
  assert.deepEqual([member.role, member.leader, member.term], ['follower', 3, 2]);
});

test('votes from an earlier term are not counted (§5.2)', () => {
  const member = new RaftMember({ term: 4 });
  member.campaign();
  member.receive('preVoteResponse', { from: m(2), term: t(4), campaignTerm: t(5), granted: true });
  member.persist();
  for (const from of [2, 3]) member.receive('voteResponse', { from: m(from), term: t(4), granted: true });
  assert.equal(member.role, 'candidate');
});

test('differing timeouts resolve a split vote in a later term (§5.2)', () => {
  const cluster = new Cluster([{}, {}, {}, {}]);
  // All members campaign at once, so each gets only its own vote.
  for (const member of cluster.members) member.campaign();
  for (const member of cluster.members)
    for (const from of [1, 2, 3, 4])
      if (from !== member.id && member.role === 'pre-candidate')
        member.receive('preVoteResponse', { from: m(from), term: t(0), campaignTerm: t(1), granted: true });
  cluster.settle();
  assert.deepEqual(
    cluster.members.map(({ role, term }) => [role === 'leader', term]),
    [1, 2, 3, 4].map(() => [false, 1]),
  );
  cluster.run(3 * electionMs);
  const leaders = cluster.members.filter(({ role }) => role === 'leader');
  assert.equal(leaders.length, 1);
  assert.ok(cluster.members.every(({ term }) => term === leaders[0]?.term));
});

test('a reachable leader stays leader (§5.2)', () => {
  const cluster = new Cluster([{}, {}, {}, {}, {}]);
  const leader = cluster.elect(3);
  cluster.run(100 * heartbeatMs);
  assert.deepEqual([leader.role, leader.term], ['leader', 1]);
  assert.ok(cluster.members.every((member) => member.leader === 3));
});
