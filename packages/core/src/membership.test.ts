import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, electionMs, heartbeatMs, RaftMember } from '../testing/fixtures.ts';
import { decodeConfiguration, isJoint } from './configuration.ts';
import { EntryKind, type Index, type MemberId, type Term } from './types.ts';

const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;
const ids = (...members: readonly number[]): MemberId[] => members as MemberId[];

/** Returns a cluster of initial voters plus joiners that have an empty configuration. */
function clusterOf(founders: number, joiners: number = 0): Cluster {
  const ofAll = Array.from({ length: founders }, (_, n) => n + 1);
  const founding = ofAll.map(() => ({ voters: ofAll }));
  return new Cluster([...founding, ...Array.from({ length: joiners }, () => ({ voters: [] }))]);
}

function voters(member: RaftMember): [readonly number[], readonly number[]] {
  return [member.configuration.voters, member.configuration.votersOutgoing];
}

function reasons(member: RaftMember): [number, string][] {
  return member.failed.map(({ id, reason }) => [id, reason]);
}

/** Returns the leader of three voters and learner 4, with its no-op committed. */
function leaderWithLearner(): RaftMember {
  const member = new RaftMember({ learners: [4] });
  member.becomeLeader();
  member.receive('appendAccepted', { from: m(2), term: 1 as Term, match: i(1) });
  return member;
}

test('a cluster grows from one member to seven and shrinks back to one', () => {
  const cluster = clusterOf(1, 6);
  const leader = cluster.elect(1);
  leader.change(1, { addLearners: ids(2, 3) });
  cluster.settle();
  leader.change(2, { promote: ids(2, 3), addLearners: ids(4, 5, 6, 7) });
  cluster.settle();
  assert.deepEqual(voters(leader), [[1, 2, 3], []]);
  leader.change(3, { promote: ids(4, 5, 6, 7) });
  cluster.settle();
  for (const member of cluster.members) assert.deepEqual(voters(member), [[1, 2, 3, 4, 5, 6, 7], []]);
  leader.propose(9);
  leader.change(4, { remove: ids(2, 3, 4, 5, 6, 7) });
  cluster.settle();
  assert.deepEqual(voters(leader), [[1], []]);
  assert.deepEqual(reasons(leader), []);
  assert.equal(leader.commitIndex, leader.lastIndex);
});

test('a joint configuration takes effect on append and needs both majorities to commit (Raft §6)', () => {
  const member = leaderWithLearner();
  member.receive('appendAccepted', { from: m(4), term: 1 as Term, match: i(1) });
  member.change(1, { promote: ids(4), remove: ids(2, 3) });
  member.persist();
  assert.deepEqual(voters(member), [
    [1, 4],
    [1, 2, 3],
  ]);
  member.receive('appendAccepted', { from: m(4), term: 1 as Term, match: i(2) });
  assert.equal(member.commitIndex, 1, 'all of the new voters, and one of the three old ones');
  member.receive('appendAccepted', { from: m(3), term: 1 as Term, match: i(2) });
  assert.equal(member.commitIndex, 2);
  assert.deepEqual(voters(member), [[1, 4], []], 'left as soon as it was committed');
});

test('the context is stored only in the entry that starts the change', () => {
  const member = leaderWithLearner();
  member.receive('appendAccepted', { from: m(4), term: 1 as Term, match: i(1) });
  member.change(1, { promote: ids(4) }, Uint8Array.of(7, 7));
  assert.deepEqual(member.accepted.at(-1), { id: 1, index: 2, term: 1 });
  member.persist();
  for (const from of [2, 3, 4]) member.receive('appendAccepted', { from: m(from), term: 1 as Term, match: i(2) });
  member.persist();
  const entries = member.disk.entries.filter(({ kind }) => kind === EntryKind.Configuration);
  const decoded = entries.map(({ data }) => decodeConfiguration(data));
  assert.deepEqual(
    decoded.map(({ configuration, context }) => [isJoint(configuration), [...context]]),
    [
      [true, [7, 7]],
      [false, []],
    ],
  );
});

test('learners receive the log but neither campaign nor count toward commits', () => {
  const cluster = clusterOf(1, 2);
  const leader = cluster.elect(1);
  leader.change(1, { addLearners: ids(2, 3) });
  cluster.settle();
  leader.propose(5);
  cluster.settle();
  assert.equal(cluster.member(3).committed.length, leader.committed.length);
  cluster.member(3).campaign();
  assert.equal(cluster.member(3).role, 'follower');
  leader.propose(6);
  assert.equal(leader.writes.length, 1);
  cluster.member(2).deliver(leader.takeSent('append')[0] ?? assert.fail());
  const before = leader.commitIndex;
  cluster.member(2).persist();
  for (const message of cluster.member(2).takeSent('appendAccepted')) leader.deliver(message);
  assert.equal(leader.commitIndex, before, 'the only voter has not persisted the entry');
});

test('a learner grants votes, since it may have been promoted (etcd: campaign_learner_must_vote)', () => {
  const learner = new RaftMember({ id: 4, voters: [1, 2, 3], learners: [4] });
  learner.receive('vote', { from: m(1), term: 3 as Term, lastIndex: i(0), lastTerm: 0 as Term });
  learner.persist();
  assert.deepEqual(
    learner.takeSent('voteResponse').map(({ granted }) => granted),
    [true],
  );
});

test('a change is rejected while another is pending or before the first commit of the term (Ongaro, 2015)', () => {
  const member = new RaftMember({ learners: [4] });
  member.change(1, { remove: ids(4) });
  member.becomeLeader();
  member.change(2, { remove: ids(4) });
  member.receive('appendAccepted', { from: m(2), term: 1 as Term, match: i(1) });
  member.change(3, { remove: ids(4) });
  member.change(4, { leaseReads: true });
  member.persist();
  member.receive('appendAccepted', { from: m(2), term: 1 as Term, match: i(2) });
  member.change(5, { promote: ids(4) });
  assert.deepEqual(reasons(member), [
    [1, 'not-leader'],
    [2, 'no-commit-in-term'],
    [4, 'config-pending'],
    [5, 'learner-required'],
  ]);
  assert.equal(member.failed.at(-1)?.detail, 'member 4 must be added as a learner first');
});

test('a learner can be promoted only if it lags by at most an election timeout', () => {
  const member = leaderWithLearner();
  member.change(1, { promote: ids(4) });
  assert.deepEqual(reasons(member), [[1, 'not-caught-up']], 'the learner has acknowledged nothing');
  member.receive('appendAccepted', { from: m(4), term: 1 as Term, match: i(1) });
  for (let id = 10; id < 20; id++) member.propose(id);
  member.now += electionMs / 2;
  member.receive('appendAccepted', { from: m(4), term: 1 as Term, match: i(8) });
  for (let id = 20; id < 30; id++) member.propose(id);
  member.now += electionMs;
  member.receive('heartbeatResponse', { from: m(4), term: 1 as Term, readSequence: 0 });
  member.change(2, { promote: ids(4) });
  assert.deepEqual(reasons(member).at(-1), [2, 'not-caught-up'], 'the learner lags by over an election timeout');
  member.receive('appendAccepted', { from: m(4), term: 1 as Term, match: i(21) });
  member.change(3, { promote: ids(4) });
  assert.deepEqual(voters(member)[0], [1, 2, 3, 4]);
});

test('an oversized context is rejected', () => {
  const member = leaderWithLearner();
  member.change(1, { remove: ids(4) }, new Uint8Array(70_000));
  assert.match(member.failed[0]?.detail ?? '', /^context must be at most 65536 bytes, got 70000/);
});

test('a deposed leader reverts a change whose entry is truncated (Raft §6)', () => {
  const cluster = clusterOf(3, 1);
  const leader = cluster.elect(1);
  cluster.isolate(1);
  leader.change(1, { addLearners: ids(4) });
  cluster.settle();
  assert.deepEqual(leader.configuration.learners, [4]);
  cluster.run(5 * electionMs);
  cluster.heal();
  cluster.run(5 * electionMs);
  assert.equal(leader.role, 'follower');
  assert.deepEqual(leader.configuration.learners, []);
});

test('a new leader finishes the change that its predecessor started (raft-rs: auto-leave)', () => {
  const cluster = clusterOf(3, 1);
  const first = cluster.elect(1);
  first.change(1, { addLearners: ids(4) });
  cluster.settle();
  first.change(2, { promote: ids(4), remove: ids(3) });
  // The peers persist the joint configuration, but their acknowledgements are lost.
  for (const message of first.takeSent('append')) cluster.member(message.to).deliver(message);
  for (const id of [2, 3, 4]) cluster.member(id).persist();
  for (const id of [2, 3, 4]) cluster.member(id).outbox = [];
  cluster.isolate(1);
  for (const member of cluster.members) member.now += 2 * electionMs;
  const next = cluster.elect(2);
  assert.equal(next.role, 'leader');
  assert.deepEqual(voters(next), [[1, 2, 4], []]);
});

test('a leader that removes itself commits the change without counting itself, then resigns (Raft §6)', () => {
  const cluster = clusterOf(3);
  const leader = cluster.elect(1);
  leader.change(1, { remove: ids(1) });
  leader.persist();
  const respond = (from: number, match: number): void =>
    leader.receive('appendAccepted', { from: m(from), term: 1 as Term, match: i(match) });
  respond(2, 2);
  leader.persist();
  assert.deepEqual(
    voters(leader),
    [
      [2, 3],
      [1, 2, 3],
    ],
    'only one of the new voters has the entry',
  );
  respond(3, 2);
  leader.persist();
  assert.deepEqual(voters(leader), [[2, 3], []]);
  respond(2, 3);
  assert.equal(leader.commitIndex, 2, 'its own disk does not count any more');
  assert.equal(leader.role, 'leader');
  respond(3, 3);
  assert.equal(leader.commitIndex, 3);
  assert.equal(leader.role, 'follower');
  assert.deepEqual(
    leader.takeSent('timeoutNow').map(({ to }) => to),
    [2],
  );
});

test('a removed voter can campaign until its removal is committed (thesis §4.2.2)', () => {
  const cluster = clusterOf(3);
  const leader = cluster.elect(1);
  leader.change(1, { remove: ids(1, 3) });
  cluster.cut(1, 2);
  cluster.cut(1, 3);
  leader.persist();
  for (const message of leader.takeSent('append')) cluster.member(message.to).deliver(message);
  for (const id of [2, 3]) {
    cluster.member(id).persist();
    for (const message of cluster.member(id).takeSent('appendAccepted')) leader.deliver(message);
  }
  // Only the leader's log has the final configuration, which excludes the leader.
  assert.deepEqual(voters(leader), [[2], []]);
  leader.persist();
  leader.restart();
  cluster.heal();
  cluster.member(2).restart();
  cluster.member(3).restart();
  cluster.run(20 * electionMs);
  assert.equal(cluster.member(2).role, 'leader');
  assert.deepEqual(voters(cluster.member(2)), [[2], []]);
  assert.equal(cluster.member(1).role, 'follower');
});

test('the leader replicates to a removed member until it has learned of its removal', () => {
  const cluster = clusterOf(3);
  const leader = cluster.elect(1);
  leader.change(1, { remove: ids(3) });
  cluster.settle();
  assert.deepEqual(voters(cluster.member(3)), [[1, 2], []]);
  cluster.run(heartbeatMs);
  assert.ok(!leader.node.state.progress.has(m(3)));
  const { term } = leader;
  cluster.run(5 * electionMs);
  assert.equal(cluster.member(3).role, 'follower');
  assert.equal(leader.term, term);
});

test('the leader eventually stops replicating to an unreachable removed member', () => {
  const cluster = clusterOf(3);
  const leader = cluster.elect(1);
  cluster.isolate(3);
  leader.change(1, { remove: ids(3) });
  cluster.settle();
  assert.ok(leader.node.state.progress.has(m(3)));
  cluster.run(3 * electionMs);
  assert.ok(!leader.node.state.progress.has(m(3)));
});

test('a restart recovers the configuration from the checkpoint and the log', () => {
  const cluster = clusterOf(3, 1);
  const leader = cluster.elect(1);
  leader.change(1, { addLearners: ids(4) });
  cluster.settle();
  leader.checkpoint(leader.commitIndex);
  leader.change(2, { leaseReads: true });
  cluster.settle();
  leader.restart();
  assert.deepEqual([leader.configuration.learners, leader.configuration.leaseReads], [[4], true]);
});
