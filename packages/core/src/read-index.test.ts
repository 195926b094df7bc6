import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, electionMs, heartbeatMs, RaftMember, type Setup } from '../testing/fixtures.ts';
import type { Index, MemberId, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

/** A leader of three that has committed an entry of its term. */
function leaderOf(setup: Setup = {}): RaftMember {
  const member = new RaftMember(setup);
  member.becomeLeader();
  member.receive('appendAccepted', {
    from: m(2),
    term: member.term as Term,
    match: i(member.lastIndex),
  });
  member.outbox = [];
  return member;
}

/** The heartbeat round sent on election. The helpers below number rounds relative to it. */
const opening = 1;

function confirm(member: RaftMember, from: number, round: number): void {
  const readSequence = opening + round;
  member.receive('heartbeatResponse', { from: m(from), term: member.term as Term, readSequence });
}

function rounds(member: RaftMember): number[] {
  return [...new Set(member.takeSent('heartbeat').map(({ readSequence }) => readSequence - opening))];
}

/** A follower of member 2, in term 1. */
function followerOf(setup: Setup = {}): RaftMember {
  const member = new RaftMember(setup);
  member.receive('append', append(2, 1, [0, 0], [1]));
  member.persist();
  member.outbox = [];
  return member;
}

test('a read waits for a quorum to acknowledge a heartbeat sent after it (Raft §8, thesis §6.4)', () => {
  const member = leaderOf();
  member.read(7);
  assert.deepEqual(member.reads, []);
  assert.deepEqual(rounds(member), [1]);
  confirm(member, 3, 0);
  assert.deepEqual(member.reads, [], 'the response is to an earlier heartbeat');
  confirm(member, 3, 1);
  assert.deepEqual(member.reads, [{ id: 7, index: 1 }]);
});

test('the read index is the commit index at the start of the round (thesis §6.4)', () => {
  const member = leaderOf();
  member.read(1);
  member.propose(9);
  member.persist();
  member.receive('appendAccepted', { from: m(2), term: 1 as Term, match: i(2) });
  member.read(2);
  confirm(member, 2, 1);
  confirm(member, 2, 2);
  assert.deepEqual(member.reads, [
    { id: 1, index: 1 },
    { id: 2, index: 2 },
  ]);
});

test('reads wait until the leader has committed an entry of its own term (Raft §8; etcd #7331, tikv #6340)', () => {
  const member = new RaftMember({ log: [1, 1], commit: 1 });
  member.becomeLeader();
  member.read(1);
  for (const from of [2, 3]) confirm(member, from, 5);
  assert.deepEqual(member.reads, []);
  member.receive('appendAccepted', { from: m(2), term: 2 as Term, match: i(3) });
  confirm(member, 2, 1);
  assert.deepEqual(member.reads, [{ id: 1, index: 3 }]);
});

test('reads on a sole voter also wait for the first commit of the term', () => {
  const member = new RaftMember({ voters: [1], log: [1, 1] });
  member.campaign();
  member.persist();
  assert.equal(member.role, 'leader');
  member.read(1);
  assert.deepEqual(member.reads, []);
  member.persist();
  assert.deepEqual(member.reads, [{ id: 1, index: 3 }]);
});

test('confirming a round releases its reads and those of all earlier rounds', () => {
  const member = leaderOf();
  member.step(...[1, 2, 3].map((id) => ({ type: 'readIndex', id }) as const));
  member.read(4);
  assert.deepEqual(rounds(member), [1, 2]);
  confirm(member, 2, 2);
  assert.deepEqual(
    member.reads.map(({ id }) => id),
    [1, 2, 3, 4],
  );
});

function recipients(member: RaftMember): number[] {
  return member.takeSent('heartbeat').map(({ to }) => to);
}

/** A leader whose first round of reads went to all peers and was acknowledged by `fastest`. */
function busyLeaderOf(fastest: readonly number[], setup: Setup = {}): RaftMember {
  const member = new RaftMember(setup);
  member.becomeLeader(fastest);
  for (const from of fastest)
    member.receive('appendAccepted', { from: m(from), term: 1 as Term, match: i(member.lastIndex) });
  member.read(1);
  for (const from of fastest) confirm(member, from, 1);
  assert.equal(member.reads.splice(0).length, 1);
  member.outbox = [];
  return member;
}

for (const [setup, fastest] of [
  [{}, [2]],
  [{}, [3]],
  [{ voters: [1, 2, 3, 4, 5] }, [3, 5]],
  [{ learners: [4] }, [3]],
] as const) {
  test(`frequent rounds go only to the fastest quorum: ${fastest.join()} in ${JSON.stringify(setup)}`, () => {
    const member = busyLeaderOf(fastest, setup);
    member.read(2);
    assert.deepEqual(recipients(member), fastest);
    for (const from of fastest) confirm(member, from, 2);
    assert.deepEqual(member.reads, [{ id: 2, index: 1 }]);
    member.advance(heartbeatMs / 2);
    assert.deepEqual(recipients(member), [], 'a confirmed round is not repeated');
  });
}

test('a slower voter does not take over by acknowledging the same round later', () => {
  const member = busyLeaderOf([3]);
  confirm(member, 2, 1);
  member.read(2);
  assert.deepEqual(recipients(member), [3]);
});

test('occasional rounds go to all peers', () => {
  const member = busyLeaderOf([2]);
  member.advance(heartbeatMs / 10);
  member.read(2);
  assert.deepEqual(recipients(member), [2, 3]);
});

test('a silent voter delays reads by a tenth of the heartbeat interval, and loses its place in the quorum', () => {
  const member = busyLeaderOf([2]);
  member.read(2);
  assert.deepEqual(recipients(member), [2]);
  assert.equal(member.node.nextDeadline(), member.now + heartbeatMs / 10);
  member.advance(heartbeatMs / 10);
  assert.deepEqual(recipients(member), [2, 3]);
  confirm(member, 3, 3);
  assert.deepEqual(member.reads, [{ id: 2, index: 1 }]);
  member.read(3);
  assert.deepEqual(recipients(member), [3]);
});

test('a late response does not confirm a retried read with the same ID (etcd #20418)', () => {
  const member = leaderOf();
  member.read(7);
  confirm(member, 2, 1);
  member.read(7);
  confirm(member, 3, 1);
  assert.equal(member.reads.length, 1);
  confirm(member, 3, 2);
  assert.equal(member.reads.length, 2);
});

test('responses from an earlier term confirm nothing, even for a re-elected leader', () => {
  const member = leaderOf();
  member.read(1);
  member.receive('append', append(2, 2, [0, 0]));
  member.now += 3 * electionMs;
  member.persist();
  member.becomeLeader([3]);
  assert.equal(member.term, 3);
  member.receive('appendAccepted', { from: m(3), term: 3 as Term, match: i(member.lastIndex) });
  member.read(2);
  for (const from of [2, 3]) member.receive('heartbeatResponse', { from: m(from), term: 1 as Term, readSequence: 99 });
  assert.deepEqual(member.reads, []);
});

test('a partitioned leader serves no reads (Raft §8)', () => {
  const cluster = new Cluster([{}, {}, {}]);
  const old = cluster.elect(1);
  cluster.isolate(1);
  cluster.run(electionMs - heartbeatMs);
  old.read(1);
  cluster.run(4 * electionMs);
  assert.deepEqual(old.reads, []);
  assert.deepEqual(
    old.failed.map(({ id, reason }) => [id, reason]),
    [[1, 'leadership-lost']],
  );
});

test('a follower batches its reads into one request to the leader (thesis §6.4)', () => {
  const member = followerOf();
  member.step(...[1, 2].map((id) => ({ type: 'readIndex', id }) as const));
  const [request, ...others] = member.takeSent('readIndexRequest');
  assert.deepEqual([request?.to, others.length], [2, 0]);
  member.receive('readIndexResponse', { from: m(2), term: 1 as Term, request: request?.request ?? 0, index: i(1) });
  assert.deepEqual(member.reads, [
    { id: 1, index: 1 },
    { id: 2, index: 1 },
  ]);
});

test('a read never joins a request that is already in flight', () => {
  const member = followerOf();
  member.read(1);
  const [first] = member.takeSent('readIndexRequest');
  member.read(2);
  member.receive('readIndexResponse', { from: m(2), term: 1 as Term, request: first?.request ?? 0, index: i(1) });
  assert.deepEqual(
    member.reads.map(({ id }) => id),
    [1],
  );
});

test('a follower retries its request and ignores a duplicate response', () => {
  const member = followerOf();
  member.read(1);
  const [first] = member.takeSent('readIndexRequest');
  member.advance(heartbeatMs);
  const [second] = member.takeSent('readIndexRequest');
  assert.equal(second?.request, first?.request);
  for (const index of [1, 2])
    member.receive('readIndexResponse', { from: m(2), term: 1 as Term, request: first?.request ?? 0, index: i(index) });
  assert.deepEqual(member.reads, [{ id: 1, index: 1 }]);
});

test('a response to a request from before a restart is ignored', () => {
  let draw = 0.25;
  const member = followerOf({ random: () => (draw += 0.01) });
  member.read(1);
  const [before] = member.takeSent('readIndexRequest');
  member.restart();
  member.receive('append', append(2, 1, [1, 1]));
  member.read(2);
  assert.equal(member.takeSent('readIndexRequest').length, 1);
  member.receive('readIndexResponse', { from: m(2), term: 1 as Term, request: before?.request ?? 0, index: i(1) });
  assert.deepEqual(member.reads, []);
});

test('the leader responds once to a request that was queued twice', () => {
  const member = new RaftMember({ voters: [1, 2, 3, 4, 5] });
  member.becomeLeader([2, 3]);
  for (const request of [5, 5, 6]) member.receive('readIndexRequest', { from: m(3), term: 1 as Term, request });
  for (const from of [2, 4]) member.receive('appendAccepted', { from: m(from), term: 1 as Term, match: i(1) });
  confirm(member, 2, 1);
  assert.deepEqual(member.takeSent('readIndexResponse'), []);
  confirm(member, 4, 1);
  assert.deepEqual(
    member.takeSent('readIndexResponse').map(({ to, request, index }) => [to, request, index]),
    [
      [3, 5, 1],
      [3, 6, 1],
    ],
  );
});

test("in a cluster of three, a follower's request needs no heartbeat round", () => {
  const member = leaderOf();
  member.receive('readIndexRequest', { from: m(3), term: 1 as Term, request: 5 });
  assert.deepEqual(
    member.takeSent('readIndexResponse').map(({ to, request, index }) => [to, request, index]),
    [[3, 5, 1]],
  );
  assert.deepEqual(rounds(member), []);
});

for (const [who, setup] of [
  ['one of four followers', { voters: [1, 2, 3, 4, 5] }],
  ['a learner', { voters: [1, 2, 4], learners: [3] }],
] as const) {
  test(`a request from ${who} waits for a heartbeat round`, () => {
    const member = new RaftMember(setup);
    member.becomeLeader(setup.voters.slice(1));
    for (const from of setup.voters.slice(1))
      member.receive('appendAccepted', { from: m(from), term: 1 as Term, match: i(1) });
    member.outbox = [];
    member.receive('readIndexRequest', { from: m(3), term: 1 as Term, request: 5 });
    assert.deepEqual(member.takeSent('readIndexResponse'), []);
    assert.deepEqual(rounds(member), [1]);
  });
}

test('a member without a leader rejects reads immediately', () => {
  const member = new RaftMember();
  member.read(1);
  assert.deepEqual(member.failed, [{ what: 'read', id: 1, reason: 'not-leader', detail: null, leaderHint: null }]);
});

test("a follower's reads fail exactly once when it loses its leader (openraft #1761)", () => {
  const member = followerOf({ options: { maxReadRounds: 1 } });
  member.read(1);
  member.read(2);
  member.receive('append', append(3, 2, [1, 1]));
  member.persist();
  member.read(3);
  member.advance(electionMs);
  assert.deepEqual(
    member.failed.map(({ id, reason, leaderHint }) => [id, reason, leaderHint]),
    [
      [1, 'leadership-lost', null],
      [2, 'leadership-lost', null],
      [3, 'leadership-lost', null],
    ],
  );
  assert.deepEqual(member.reads, []);
});

test('local and forwarded reads have separate limits', () => {
  const member = leaderOf({ options: { maxWaitingReads: 3, maxReadRounds: 1 } });
  for (let request = 1; request <= 50; request++)
    member.receive('readIndexRequest', { from: m(3), term: 1 as Term, request });
  for (const id of [1, 2, 3, 4]) member.read(id);
  assert.deepEqual(
    member.failed.map(({ id, reason }) => [id, reason]),
    [[4, 'overloaded']],
  );
  assert.ok(member.node.state.reads.requests.length <= 2);
});

test('reads share the next round while maxReadRounds rounds are in flight', () => {
  const member = leaderOf({ options: { maxReadRounds: 2 } });
  for (const id of [1, 2, 3, 4]) member.read(id);
  assert.deepEqual(rounds(member), [1, 2]);
  confirm(member, 2, 1);
  assert.deepEqual(rounds(member), [3]);
  confirm(member, 2, 3);
  assert.equal(member.reads.length, 4);
});
