import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, electionMs, RaftMember } from '../testing/fixtures.ts';
import type { Index, MemberId, Term } from './types.ts';

const t = (term: number): Term => term as Term;
const m = (member: number): MemberId => member as MemberId;

/** Builds the last-entry fields of a pre-vote request. */
const end = (lastIndex: number, lastTerm: number): { lastIndex: Index; lastTerm: Term } => ({
  lastIndex: lastIndex as Index,
  lastTerm: t(lastTerm),
});

test('a pre-vote neither increments the term nor writes to disk (thesis §9.6)', () => {
  const member = new RaftMember({ term: 3 });
  member.advance(electionMs);
  assert.equal(member.term, 3);
  assert.deepEqual(member.writes, []);
  assert.deepEqual(
    member.takeSent('preVote').map(({ to, term, campaignTerm }) => [to, term, campaignTerm]),
    [
      [2, 3, 4],
      [3, 3, 4],
    ],
  );
});

test('a partitioned member never increments its term (thesis §9.6)', () => {
  const member = new RaftMember({ term: 3 });
  member.advance(100 * electionMs);
  assert.equal(member.term, 3);
});

test('granting a pre-vote leaves term, vote and timer unchanged (thesis §9.6, hashicorp/raft #609)', () => {
  const member = new RaftMember({ term: 3 });
  const deadline = member.node.nextDeadline();
  member.now = 500;
  for (const from of [2, 3]) member.receive('preVote', { from: m(from), term: t(3), campaignTerm: t(4), ...end(0, 0) });
  assert.deepEqual(
    member.takeSent('preVoteResponse').map(({ to, granted }) => [to, granted]),
    [
      [2, true],
      [3, true],
    ],
  );
  assert.equal(member.term, 3);
  assert.equal(member.vote, null);
  assert.equal(member.node.nextDeadline(), deadline);
  assert.deepEqual(member.writes, []);
});

test('two simultaneous pre-candidates do not split the vote', () => {
  for (const [logs, leader] of [
    [[[1], [1]], 1],
    [[[1], [1, 1]], 2],
  ] as const) {
    const cluster = new Cluster(logs.map((log) => ({ term: 1, log })).concat({ term: 1, log: [1] }));
    cluster.isolate(3);
    for (const id of [1, 2]) cluster.member(id).campaign();
    cluster.settle();
    assert.deepEqual(
      [1, 2].map((id) => [cluster.member(id).term, cluster.member(id).leader]),
      [
        [2, leader],
        [2, leader],
      ],
    );
  }
});

test('a pre-candidate yields to a longer log, or to an equal log with a lower id', () => {
  for (const [from, log, role] of [
    [1, end(1, 1), 'follower'],
    [3, end(2, 1), 'follower'],
    [3, end(1, 1), 'pre-candidate'],
    [1, end(0, 0), 'pre-candidate'],
  ] as const) {
    const member = new RaftMember({ id: 2, term: 1, log: [1] });
    member.campaign();
    member.receive('preVote', { from: m(from), term: t(1), campaignTerm: t(2), ...log });
    assert.equal(member.role, role, `${from}, whose log ends at ${log.lastIndex}`);
  }
});

test('a pre-candidate that yielded retries well before an election timeout', () => {
  const member = new RaftMember({ id: 3 });
  member.campaign();
  member.receive('preVote', { from: m(1), term: t(0), campaignTerm: t(1), ...end(0, 0) });
  assert.equal(member.role, 'follower');
  member.advance(electionMs / 2);
  assert.equal(member.role, 'pre-candidate');
});

test("a pre-vote is granted only for a term above the voter's (thesis §9.6)", () => {
  const member = new RaftMember({ term: 3 });
  member.receive('preVote', { from: m(2), term: t(2), campaignTerm: t(3), ...end(9, 3) });
  const [response] = member.takeSent('preVoteResponse');
  assert.deepEqual([response?.granted, response?.term], [false, 3]);
});

test('a pre-candidate adopts the higher term of a rejection (openraft #1796)', () => {
  const member = new RaftMember({ term: 2 });
  member.campaign();
  member.receive('preVoteResponse', { from: m(2), term: t(7), campaignTerm: t(3), granted: false });
  assert.equal(member.role, 'follower');
  assert.equal(member.term, 7);
});

test('a pre-vote granted by a member in an older term counts (thesis §9.6)', () => {
  const cluster = new Cluster([
    { term: 5, log: [1] },
    { term: 3, log: [1] },
    { term: 3, log: [1] },
  ]);
  cluster.isolate(3);
  assert.equal(cluster.elect(1).role, 'leader');
});

test('a pre-vote granted for an earlier term does not count', () => {
  const member = new RaftMember({ term: 2 });
  member.campaign();
  member.receive('preVoteResponse', { from: m(2), term: t(1), campaignTerm: t(2), granted: true });
  assert.equal(member.role, 'pre-candidate');
});
