import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, electionMs, heartbeatMs, RaftMember, type Setup } from '../testing/fixtures.ts';
import type { Index, MemberId, Term } from './types.ts';

const m = (member: number): MemberId => member as MemberId;

function leaderOf(setup: Setup = {}): RaftMember {
  const member = new RaftMember(setup);
  member.becomeLeader();
  return member;
}

function ackHeartbeat(member: RaftMember, from: number, readSequence: number = 0): void {
  member.receive('heartbeatResponse', { from: m(from), term: member.term as Term, readSequence });
}

test('an idle leader sends heartbeats to all peers (Raft §5.2)', () => {
  const member = leaderOf();
  member.advance(3 * heartbeatMs);
  assert.deepEqual(
    member.takeSent('heartbeat').map(({ to }) => to),
    [2, 3, 2, 3, 2, 3],
  );
});

test('a leader steps down after an election timeout without a quorum (CheckQuorum, thesis §6.2)', () => {
  const member = leaderOf();
  member.advance(electionMs);
  assert.equal(member.role, 'leader');
  member.advance(heartbeatMs);
  assert.equal(member.role, 'follower');
  assert.equal(member.leader, null);
});

test('a leader stays although its followers never respond in the same round', () => {
  const member = new RaftMember({ voters: [1, 2, 3, 4, 5] });
  member.becomeLeader([2, 3]);
  member.persist();
  for (let round = 0; round < 50; round++) {
    member.advance(heartbeatMs / 2);
    ackHeartbeat(member, 2 + (round % 4));
    member.advance(heartbeatMs / 2);
  }
  assert.equal(member.role, 'leader');
});

test('a leader that was paused reads its responses before it blames its peers or its disk', () => {
  const member = leaderOf();
  member.propose(1);
  member.advance(2 * heartbeatMs);
  member.now += 3 * electionMs;
  member.step({ type: 'tick' });
  assert.equal(member.role, 'leader');
  ackHeartbeat(member, 2);
  member.persist();
  member.advance(heartbeatMs);
  assert.equal(member.role, 'leader');
});

test('heartbeat responses, acknowledgements and rejections all count for CheckQuorum (thesis §6.2)', () => {
  const member = leaderOf({ options: { maxAppendBytes: 1 } });
  const term = member.term as Term;
  const responses = [
    (): void => ackHeartbeat(member, 2),
    (): void => member.receive('appendAccepted', { from: m(2), term, match: 1 as Index }),
    (): void =>
      member.receive('appendRejected', {
        from: m(3),
        term,
        rejected: 9 as Index,
        hintIndex: 0 as Index,
        hintTerm: 0 as Term,
      }),
  ];
  for (const respond of [...responses, ...responses]) {
    member.advance(electionMs - heartbeatMs);
    respond();
  }
  assert.equal(member.role, 'leader');
});

test('a leader that reaches one of four followers does not block an election (openraft #2080; Cloudflare 2020)', () => {
  const cluster = new Cluster([{}, {}, {}, {}, {}]);
  cluster.elect(1);
  for (const other of [3, 4, 5]) {
    cluster.cut(1, other);
    cluster.cut(other, 1);
  }
  // Member 5 is down, so a majority needs member 2, which the old leader can still reach.
  cluster.isolate(5);
  cluster.run(8 * electionMs);
  const leaders = cluster.members.filter(({ role }) => role === 'leader');
  assert.equal(leaders.length, 1);
  assert.ok([2, 3, 4].includes(leaders[0]?.id ?? 0));
});

test('a leader that can send but not receive is replaced (thesis §6.2)', () => {
  const cluster = new Cluster([{}, {}, {}]);
  cluster.elect(1);
  for (const other of [2, 3]) cluster.cut(other, 1);
  cluster.run(5 * electionMs);
  assert.ok([2, 3].includes(cluster.members.find(({ role }) => role === 'leader')?.id ?? 0));
});

test('read rounds do not postpone CheckQuorum (thesis §6.2)', () => {
  const member = leaderOf();
  member.receive('appendAccepted', { from: m(2), term: 1 as Term, match: 1 as Index });
  for (let time = 0, id = 1; time < electionMs + heartbeatMs; time += heartbeatMs - 1) {
    member.read(id++);
    member.advance(heartbeatMs - 1);
  }
  assert.equal(member.role, 'follower');
});

test('a sole voter stays leader indefinitely', () => {
  const member = new RaftMember({ voters: [1] });
  member.becomeLeader([]);
  member.advance(20 * electionMs);
  assert.equal(member.role, 'leader');
});

test('a leader that steps down fails its pending reads and keeps its log', () => {
  const member = leaderOf();
  member.propose(1);
  member.read(2);
  member.advance(electionMs + heartbeatMs);
  assert.deepEqual(
    member.failed.map(({ what, id, reason }) => [what, id, reason]),
    [['read', 2, 'leadership-lost']],
  );
  assert.equal(member.lastIndex, 2);
});

test('a leader steps down when it sees a higher term (Raft §5.1)', () => {
  const member = leaderOf();
  member.receive('append', append(3, 2, [0, 0], [2]));
  assert.equal(member.role, 'follower');
  assert.equal(member.leader, 3);
  assert.deepEqual(member.log, [2]);
});
