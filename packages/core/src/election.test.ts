import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, electionMs, RaftMember } from '../testing/fixtures.ts';
import type { Index, MemberId, Term } from './types.ts';

const t = (term: number): Term => term as Term;
const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

/** Builds the last-entry fields of a vote request. */
const end = (lastIndex: number, lastTerm: number): { lastIndex: Index; lastTerm: Term } => ({
  lastIndex: i(lastIndex),
  lastTerm: t(lastTerm),
});

/** Returns a member that has just won its pre-vote. Its new term and vote are not durable yet. */
function candidate(setup: ConstructorParameters<typeof RaftMember>[0] = {}): RaftMember {
  const member = new RaftMember(setup);
  member.campaign();
  for (const from of [2, 3])
    if (member.role === 'pre-candidate')
      member.receive('preVoteResponse', {
        from: m(from),
        term: t(member.term),
        campaignTerm: t(member.term + 1),
        granted: true,
      });
  return member;
}

test('a member starts as a follower without a leader (Raft §5.2)', () => {
  const member = new RaftMember();
  assert.equal(member.role, 'follower');
  assert.equal(member.leader, null);
});

test('a follower campaigns after an election timeout without a leader (Raft §5.2)', () => {
  const member = new RaftMember();
  member.advance(electionMs - 1);
  assert.equal(member.role, 'follower');
  member.advance(1);
  assert.equal(member.role, 'pre-candidate');
});

test('heartbeats and appends reset the election timer (Raft §5.2)', () => {
  const member = new RaftMember({ term: 1 });
  for (let round = 0; round < 10; round++) {
    member.advance(electionMs - 1);
    if (round % 2 === 0) member.receive('heartbeat', { from: m(2), term: t(1), commit: i(0), readSequence: 0 });
    else member.receive('append', append(2, 1, [0, 0]));
  }
  assert.equal(member.role, 'follower');
  assert.equal(member.leader, 2);
});

test('each campaign draws a new timeout between one and two times electionMs (Raft §5.2)', () => {
  const draws = [0, 0.999, 0.5, 0.25, 0.75, 0.1];
  let next = 0;
  const member = new RaftMember({ random: () => draws[next++ % draws.length] as number });
  const timeouts = new Set<number>();
  for (let campaign = 0; campaign < 4; campaign++) {
    const timeoutMs = member.node.nextDeadline() - member.now;
    assert.ok(timeoutMs >= electionMs && timeoutMs < 2 * electionMs, `${timeoutMs}`);
    timeouts.add(timeoutMs);
    member.advance(timeoutMs);
  }
  assert.ok(timeouts.size > 1);
});

test('a candidate increments its term, votes for itself and requests votes from all peers (Raft §5.2)', () => {
  const member = candidate({ term: 4, log: [1, 4] });
  member.persist();
  assert.equal(member.term, 5);
  assert.equal(member.vote, 1);
  assert.deepEqual(
    member.takeSent('vote').map(({ to, term, lastIndex, lastTerm }) => [to, term, lastIndex, lastTerm]),
    [
      [2, 5, 2, 4],
      [3, 5, 2, 4],
    ],
  );
});

test('a candidate with a majority becomes leader and sends heartbeats immediately (Raft §5.2)', () => {
  const member = candidate();
  member.persist();
  member.receive('voteResponse', { from: m(3), term: t(1), granted: true });
  assert.equal(member.role, 'leader');
  assert.deepEqual(
    member.takeSent('heartbeat').map(({ to }) => to),
    [2, 3],
  );
});

for (const [members, needed] of [
  [1, 0],
  [2, 1],
  [3, 1],
  [4, 2],
  [5, 2],
  [7, 3],
] as const) {
  test(`a candidate in a cluster of ${members} needs votes from ${needed} distinct peers (Raft §5.2)`, () => {
    const voters = Array.from({ length: members }, (_, n) => n + 1);
    const member = new RaftMember({ voters });
    member.campaign();
    for (const from of voters.slice(1))
      member.receive('preVoteResponse', { from: m(from), term: t(0), campaignTerm: t(1), granted: true });
    member.persist();
    for (let vote = 0; vote < needed; vote++) {
      assert.equal(member.role, 'candidate');
      for (let repeated = 0; repeated < 3; repeated++)
        member.receive('voteResponse', { from: m(2 + vote), term: t(1), granted: true });
    }
    assert.equal(member.role, 'leader');
  });
}

test('a candidate rejected by a majority becomes a follower (Raft §5.2)', () => {
  const member = candidate();
  member.persist();
  for (const from of [2, 3]) member.receive('voteResponse', { from: m(from), term: t(1), granted: false });
  assert.equal(member.role, 'follower');
});

test('a candidate follows a leader of the same term (Raft §5.2)', () => {
  for (const kind of ['append', 'heartbeat'] as const) {
    const member = candidate();
    if (kind === 'append') member.receive('append', append(2, 1, [0, 0]));
    else member.receive('heartbeat', { from: m(2), term: t(1), commit: i(0), readSequence: 0 });
    assert.equal(member.role, 'follower');
    assert.equal(member.leader, 2);
  }
});

test('a candidate does not follow a leader of an older term (Raft §5.2)', () => {
  const member = candidate({ term: 4 });
  member.receive('append', append(2, 4, [0, 0]));
  assert.equal(member.role, 'candidate');
});

test('a candidate that wins no majority within a timeout campaigns again (Raft §5.2)', () => {
  const member = candidate();
  member.persist();
  member.advance(electionMs);
  assert.equal(member.role, 'pre-candidate');
  member.receive('preVoteResponse', { from: m(2), term: t(1), campaignTerm: t(2), granted: true });
  assert.equal(member.term, 2);
});

test('a member votes for at most one candidate in a term, first come first served (Raft §5.2)', () => {
  const member = new RaftMember();
  member.receive('vote', { from: m(2), term: t(1), ...end(0, 0) });
  member.receive('vote', { from: m(3), term: t(1), ...end(9, 1) });
  member.receive('vote', { from: m(2), term: t(1), ...end(0, 0) });
  member.persist();
  assert.deepEqual(
    new Set(member.takeSent('voteResponse').map(({ to, granted }) => `${to} ${granted}`)),
    new Set(['2 true', '3 false']),
  );
});

test('a vote survives a restart (Raft §5.2)', () => {
  const member = new RaftMember();
  member.receive('vote', { from: m(2), term: t(1), ...end(0, 0) });
  member.persist();
  member.restart();
  member.receive('vote', { from: m(3), term: t(1), ...end(0, 0) });
  member.persist();
  assert.deepEqual(
    member.takeSent('voteResponse').map(({ to, granted }) => [to, granted]),
    [[3, false]],
  );
});

test('stepping down keeps the vote, and only a higher term clears it (redpanda, PR #14)', () => {
  const member = candidate();
  member.persist();
  member.receive('append', append(2, 1, [0, 0]));
  assert.equal(member.vote, 1);
  member.receive('append', append(2, 2, [0, 0]));
  assert.equal(member.vote, null);
});

test('a member that knows the leader of a term grants no vote in that term', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0]));
  member.persist();
  member.now += 3 * electionMs;
  member.receive('vote', { from: m(3), term: t(1), ...end(9, 1) });
  assert.deepEqual(
    member.takeSent('voteResponse').map(({ granted }) => granted),
    [false],
  );
});

for (const [log, lastIndex, lastTerm, granted] of [
  [[1, 1], 2, 1, true],
  [[1, 1], 3, 1, true],
  [[1, 1], 1, 1, false],
  [[1, 1], 1, 2, true],
  [[1, 1, 1, 1], 1, 2, true],
  [[1, 2], 2, 1, false],
  [[1, 2], 9, 1, false],
  [[], 0, 0, true],
] as const) {
  const verb = granted ? 'accepts' : 'rejects';
  test(`log [${log.join(' ')}] ${verb} a candidate at index ${lastIndex}, term ${lastTerm} (Raft §5.4.1)`, () => {
    for (const type of ['vote', 'preVote'] as const) {
      const member = new RaftMember({ log, term: 3 });
      if (type === 'vote') member.receive(type, { from: m(2), term: t(4), ...end(lastIndex, lastTerm) });
      else member.receive(type, { from: m(2), term: t(3), campaignTerm: t(4), ...end(lastIndex, lastTerm) });
      member.persist();
      const responses = [...member.takeSent('voteResponse'), ...member.takeSent('preVoteResponse')];
      assert.deepEqual(
        responses.map((response) => response.granted),
        [granted],
      );
    }
  });
}

test('a follower with a live leader ignores vote requests and keeps its term (thesis §4.2.3)', () => {
  const member = new RaftMember({ term: 1 });
  member.receive('heartbeat', { from: m(2), term: t(1), commit: i(0), readSequence: 0 });
  member.outbox = [];
  member.advance(electionMs - 1);
  member.receive('vote', { from: m(3), term: t(9), ...end(9, 9) });
  member.receive('preVote', { from: m(3), term: t(8), campaignTerm: t(9), ...end(9, 9) });
  assert.equal(member.term, 1);
  assert.deepEqual(member.outbox, []);
});

test('a leader ignores vote requests from a higher term (thesis §4.2.3)', () => {
  const member = new RaftMember();
  member.becomeLeader();
  member.receive('vote', { from: m(3), term: t(9), ...end(9, 9) });
  assert.equal(member.role, 'leader');
});

test('a follower grants votes again after an election timeout without a leader (thesis §4.2.3)', () => {
  const member = new RaftMember({ term: 1, random: () => 0.9 });
  member.receive('heartbeat', { from: m(2), term: t(1), commit: i(0), readSequence: 0 });
  member.advance(electionMs);
  assert.equal(member.role, 'follower', 'its own timeout is later');
  member.receive('vote', { from: m(3), term: t(2), ...end(0, 0) });
  assert.equal(member.vote, 3);
});

test('a partitioned member with a higher term can rejoin the cluster (etcd #8501)', () => {
  const cluster = new Cluster([{}, {}, { term: 9 }]);
  cluster.isolate(3);
  cluster.elect(1);
  cluster.heal();
  cluster.run(6 * electionMs);
  const leaders = cluster.members.filter((member) => member.role === 'leader');
  assert.equal(leaders.length, 1);
  assert.deepEqual(
    cluster.members.map((member) => member.leader),
    Array.from(cluster.members, () => leaders[0]?.id),
  );
  assert.ok((leaders[0]?.term ?? 0) >= 9);
});

test('a candidate requests votes only once its term, vote and log are durable (thesis §10.2.1; raft-rs)', () => {
  const member = candidate();
  assert.deepEqual(member.takeSent('vote'), []);
  member.persist();
  assert.equal(member.takeSent('vote').length, 2);
});

test('a candidate counts its own vote only when it is durable (thesis §10.2.1)', () => {
  const member = new RaftMember({ voters: [1, 2, 3, 4, 5] });
  member.campaign();
  for (const from of [2, 3])
    member.receive('preVoteResponse', { from: m(from), term: t(0), campaignTerm: t(1), granted: true });
  for (const from of [2, 3]) member.receive('voteResponse', { from: m(from), term: t(1), granted: true });
  assert.equal(member.role, 'candidate');
  member.persist();
  assert.equal(member.role, 'leader');
});

test('a single member elects itself, but not before its vote is durable', () => {
  const member = new RaftMember({ voters: [1] });
  member.advance(electionMs);
  assert.equal(member.role, 'candidate');
  member.persist();
  assert.equal(member.role, 'leader');
});

test('a sole voter campaigns immediately unless lease reads are on', () => {
  for (const leaseReads of [false, true]) {
    const member = new RaftMember({ voters: [1], leaseReads });
    member.advance(0);
    assert.equal(member.role, leaseReads ? 'follower' : 'candidate');
  }
});

test('held vote requests are dropped when the campaign ends (thesis §10.2.1)', () => {
  const member = candidate();
  member.receive('append', append(2, 1, [0, 0], [1]));
  member.persist();
  assert.deepEqual(member.takeSent('vote'), []);
});

test('votes for a campaign from before a restart are ignored', () => {
  const member = candidate();
  member.persist();
  member.restart();
  for (const from of [2, 3]) member.receive('voteResponse', { from: m(from), term: t(1), granted: true });
  assert.equal(member.role, 'follower');
});

test('a member with a write in flight does not campaign (cowsql: StayFollowerIfPersistingEntries)', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1]));
  member.advance(3 * electionMs);
  assert.equal(member.role, 'follower');
  member.persist();
  member.advance(electionMs);
  assert.equal(member.role, 'pre-candidate');
});

test('a member with a stalled disk still forgets a silent leader', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1]));
  member.read(1);
  member.advance(3 * electionMs);
  assert.equal(member.leader, null);
  assert.deepEqual(
    member.failed.map(({ id, reason }) => [id, reason]),
    [[1, 'leadership-lost']],
  );
});

test('a candidate with a slow disk keeps its term until its vote requests are sent', () => {
  const member = candidate();
  member.advance(3 * electionMs);
  assert.equal(member.role, 'candidate');
  assert.equal(member.term, 1);
  member.persist();
  assert.equal(member.takeSent('vote').length, 2);
});

test('a learner never campaigns', () => {
  const member = new RaftMember({ voters: [2, 3], learners: [1] });
  member.advance(3 * electionMs);
  member.campaign();
  assert.equal(member.role, 'follower');
  assert.deepEqual(member.outbox, []);
});

test('a restarted member campaigns after an ordinary election timeout (openraft 228077a6)', () => {
  const member = new RaftMember({ term: 3, log: [1, 2, 3], commit: 2 });
  member.now = 10_000;
  member.restart();
  member.advance(electionMs);
  assert.equal(member.role, 'pre-candidate');
});
