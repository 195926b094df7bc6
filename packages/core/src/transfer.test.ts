import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, electionMs, heartbeatMs, RaftMember } from '../testing/fixtures.ts';
import type { Message } from './message.ts';
import type { Index, MemberId, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

function three(): Cluster {
  return new Cluster([{}, {}, {}]);
}

function leaderOf(): RaftMember {
  const member = new RaftMember({ learners: [4] });
  member.becomeLeader();
  accept(member, 2, 1);
  return member;
}

function accept(member: RaftMember, from: number, match: number): void {
  member.receive('appendAccepted', { from: m(from), term: member.term as Term, match: i(match) });
}

function ackHeartbeat(member: RaftMember, from: number, canLead = true): void {
  member.receive('heartbeatResponse', { from: m(from), term: member.term as Term, readSequence: 0, canLead });
}

function failures(member: RaftMember): (readonly [number, string])[] {
  return member.failed.map(({ id, reason }) => [id, reason] as const);
}

/** Starts a transfer from 1 to 3 and intercepts the timeoutNow. */
function startTransfer(): { readonly cluster: Cluster; readonly leader: RaftMember; readonly request: Message } {
  const cluster = three();
  const leader = cluster.elect(1);
  cluster.run(heartbeatMs);
  leader.transfer(7, 3);
  const [request] = leader.takeSent('timeoutNow');
  assert.ok(request !== undefined);
  return { cluster, leader, request };
}

test('leadership moves to the target without waiting for a timeout (thesis §3.10)', () => {
  const cluster = three();
  const leader = cluster.elect(1);
  cluster.run(heartbeatMs);
  leader.transfer(7, 3);
  cluster.settle();
  assert.deepEqual(leader.transferred, [7]);
  assert.deepEqual(
    cluster.members.map((member) => member.leader),
    [3, 3, 3],
  );
});

test('a transfer rejects proposals and sends timeoutNow once the target has caught up', () => {
  const member = leaderOf();
  member.propose(1);
  member.transfer(7, 2);
  member.propose(2);
  member.change(3, { leaseReads: true });
  assert.deepEqual(
    member.failed.map(({ id, reason }) => [id, reason]),
    [
      [2, 'transferring'],
      [3, 'transferring'],
    ],
  );
  assert.equal(member.takeSent('timeoutNow').length, 0);
  accept(member, 2, 2);
  assert.deepEqual(
    member.takeSent('timeoutNow').map(({ to }) => to),
    [2],
  );
  member.receive('heartbeatResponse', { from: m(2), term: 1 as Term, readSequence: 0 });
  member.advance(heartbeatMs);
  assert.equal(member.takeSent('timeoutNow').length, 1, 'resent with each heartbeat');
});

test('the best target is the most caught-up voter, never a learner', () => {
  const member = leaderOf();
  for (const id of [1, 2]) member.propose(id);
  accept(member, 4, 3);
  accept(member, 3, 2);
  member.transfer(7, 'best');
  assert.equal(member.node.state.transfer?.to, 3);
});

test('a transfer is aborted after an election timeout, and proposals resume', () => {
  const member = leaderOf();
  member.propose(1);
  member.transfer(7, 2);
  for (let passed = 0; passed < electionMs; passed += heartbeatMs) {
    for (const from of [2, 3]) ackHeartbeat(member, from);
    member.advance(heartbeatMs);
  }
  assert.deepEqual(
    member.failed.map(({ id, what, reason }) => [id, what, reason]),
    [[7, 'transfer', 'transfer-timeout']],
  );
  member.propose(2);
  assert.equal(member.accepted.at(-1)?.id, 2);
});

test('a transfer is rejected for an invalid target, during another transfer, and on a follower', () => {
  const member = leaderOf();
  for (const [id, to] of [
    [1, 1],
    [2, 4],
    [3, 9],
  ] as const)
    member.transfer(id, to);
  member.transfer(4, 2);
  member.transfer(5, 3);
  assert.deepEqual(
    member.failed.map(({ id, reason }) => [id, reason]),
    [
      [1, 'invalid-target'],
      [2, 'invalid-target'],
      [3, 'invalid-target'],
      [5, 'transferring'],
    ],
  );
  const follower = new RaftMember();
  follower.transfer(1, 2);
  assert.equal(follower.failed[0]?.reason, 'not-leader');
});

test('reads continue during a transfer', () => {
  const member = leaderOf();
  member.transfer(7, 3);
  member.read(1);
  const sequence = member.node.state.reads.sequence;
  member.receive('heartbeatResponse', { from: m(2), term: 1 as Term, readSequence: sequence });
  assert.deepEqual(member.reads, [{ id: 1, index: 1 }]);
});

test('the target runs a pre-vote and a vote that bypass leader stickiness', () => {
  const target = new RaftMember();
  target.receive('heartbeat', { from: m(2), term: 1 as Term, commit: i(0), readSequence: 0 });
  target.persist();
  target.receive('timeoutNow', { from: m(2), term: 1 as Term, lastIndex: i(0) });
  assert.deepEqual(
    target.takeSent('preVote').map(({ campaignTerm, to, transfer }) => [to, campaignTerm, transfer]),
    [
      [2, 2, true],
      [3, 2, true],
    ],
  );
  assert.deepEqual([target.role, target.leader], ['follower', 2], 'the target follows during the pre-vote');
  target.receive('preVoteResponse', { from: m(3), term: 1 as Term, campaignTerm: 2 as Term, granted: true });
  assert.equal(target.role, 'candidate');
  target.persist();
  assert.deepEqual(
    target.takeSent('vote').map(({ transfer, term }) => [transfer, term]),
    [
      [true, 2],
      [true, 2],
    ],
  );
  const voter = new RaftMember({ id: 3 });
  voter.receive('heartbeat', { from: m(2), term: 1 as Term, commit: i(0), readSequence: 0 });
  const vote = { from: m(1), term: 2 as Term, lastIndex: i(0), lastTerm: 0 as Term };
  const preVote = { from: m(1), term: 1 as Term, campaignTerm: 2 as Term, lastIndex: i(0), lastTerm: 0 as Term };
  voter.receive('preVote', preVote);
  assert.equal(voter.takeSent('preVoteResponse').length, 0, 'ignored without the transfer flag');
  voter.receive('preVote', { ...preVote, transfer: true });
  voter.persist();
  assert.equal(voter.takeSent('preVoteResponse')[0]?.granted, true);
  voter.receive('vote', vote);
  assert.equal(voter.term, 1, 'ignored without the transfer flag');
  voter.receive('vote', { ...vote, transfer: true });
  voter.persist();
  assert.equal(voter.takeSent('voteResponse')[0]?.granted, true);
});

test('timeoutNow is ignored from an old term, on a learner, and with a write in flight', () => {
  const [late, learner, busy] = [
    new RaftMember({ term: 5 }),
    new RaftMember({ id: 4, learners: [4] }),
    new RaftMember({ id: 3 }),
  ];
  busy.receive('append', append(2, 1, [0, 0], [1]));
  for (const member of [late, learner, busy]) {
    member.receive('timeoutNow', { from: m(2), term: 1 as Term, lastIndex: i(0) });
    assert.deepEqual([member.role, member.takeSent('preVote').length], ['follower', 0]);
  }
});

test('a transfer to a silent member is rejected', () => {
  const member = leaderOf();
  for (let beat = 0; beat < 6; beat++) {
    ackHeartbeat(member, 3);
    member.advance(heartbeatMs);
  }
  member.transfer(7, 2);
  assert.deepEqual(failures(member), [[7, 'target-unreachable']]);
  member.propose(1);
  assert.equal(member.accepted.at(-1)?.id, 1);
  member.transfer(8, 'best');
  assert.equal(member.node.state.transfer?.to, 3, 'the active member is still eligible');
});

test('a transfer to a member that is receiving or restoring a snapshot is rejected', () => {
  const member = new RaftMember({ voters: [1, 2, 3], log: [1, 1, 1], options: { keptLogEntries: 1 } });
  member.becomeLeader();
  accept(member, 2, 4);
  member.checkpoint(4);
  member.receive('appendRejected', {
    from: m(3),
    term: 2 as Term,
    rejected: i(3),
    hintIndex: i(0),
    hintTerm: 0 as Term,
  });
  assert.equal(member.snapshotSends.length, 1);
  member.transfer(7, 3);
  assert.deepEqual(failures(member), [[7, 'target-behind']], 'at once');
  accept(member, 3, 4);
  ackHeartbeat(member, 3, false);
  member.transfer(8, 3);
  member.receive('heartbeatResponse', { from: m(2), term: 2 as Term, readSequence: 0, canLead: false });
  member.transfer(9, 'best');
  assert.deepEqual(failures(member), [
    [7, 'target-behind'],
    [8, 'target-behind'],
    [9, 'target-behind'],
  ]);
  ackHeartbeat(member, 3);
  member.transfer(10, 'best');
  assert.equal(member.node.state.transfer?.to, 3);
});

test('a closed connection aborts the transfer and rules out the target until it responds again', () => {
  const member = leaderOf();
  member.propose(1);
  member.transfer(7, 2);
  member.step({ type: 'peerDisconnected', member: m(3) });
  assert.deepEqual(failures(member), [], 'member 3 is not the target');
  member.step({ type: 'peerDisconnected', member: m(2) });
  assert.deepEqual(failures(member), [[7, 'target-unreachable']]);
  member.propose(2);
  assert.equal(member.accepted.at(-1)?.id, 2);
  member.transfer(8, 2);
  assert.deepEqual(failures(member).at(-1), [8, 'target-unreachable']);
  ackHeartbeat(member, 2);
  member.transfer(9, 2);
  assert.equal(member.node.state.transfer?.to, 2);
});

test('a transfer is aborted early when its target goes silent', () => {
  const member = leaderOf();
  member.propose(1);
  member.transfer(7, 2);
  for (let beat = 0; beat < 6; beat++) {
    ackHeartbeat(member, 3);
    member.advance(heartbeatMs);
  }
  assert.deepEqual(failures(member), [[7, 'target-unreachable']]);
});

test("the leader's heartbeats do not interrupt the target's pre-vote", () => {
  const { cluster, leader, request } = startTransfer();
  const target = cluster.member(3);
  target.deliver(request);
  target.receive('heartbeat', { from: m(1), term: 1 as Term, commit: i(1), readSequence: 9 });
  assert.deepEqual([target.role, target.leader], ['follower', 1]);
  cluster.settle();
  assert.deepEqual([target.role, leader.transferred], ['leader', [7]]);
});

test('a target that has the no-op of an aborted transfer ignores a late timeoutNow', () => {
  const { cluster, leader, request } = startTransfer();
  leader.step({ type: 'peerDisconnected', member: m(3) });
  cluster.settle();
  assert.deepEqual(failures(leader), [[7, 'target-unreachable']]);
  const target = cluster.member(3);
  assert.equal(target.lastIndex, 2, 'the leader appended a no-op');
  target.deliver(request);
  cluster.settle();
  assert.deepEqual(
    cluster.members.map(({ role, term }) => [role, term]),
    [
      ['leader', 1],
      ['follower', 1],
      ['follower', 1],
    ],
  );
});

test('a target that lacks the no-op of an aborted transfer loses the pre-vote', () => {
  const { cluster, leader, request } = startTransfer();
  cluster.cut(1, 3);
  leader.step({ type: 'peerDisconnected', member: m(3) });
  cluster.settle();
  const target = cluster.member(3);
  assert.equal(target.lastIndex, 1);
  target.deliver(request);
  assert.equal(target.node.state.transferIndex, 1);
  cluster.settle();
  assert.deepEqual(
    cluster.members.map(({ role, term }) => [role, term]),
    [
      ['leader', 1],
      ['follower', 1],
      ['follower', 1],
    ],
  );
});

test('a leader rejects the pre-vote of an aborted transfer, even from a longer log', () => {
  const { cluster, leader, request } = startTransfer();
  const target = cluster.member(3);
  target.deliver(request);
  const preVote = target.takeSent('preVote').find(({ to }) => to === 1);
  assert.ok(preVote !== undefined);
  leader.step({ type: 'peerDisconnected', member: m(3) });
  leader.deliver({ ...preVote, lastIndex: i(99) });
  leader.persist();
  assert.deepEqual(
    leader.takeSent('preVoteResponse').map(({ granted }) => granted),
    [false],
  );
});

test("a new entry from the leader ends the target's pre-vote", () => {
  const { cluster, request } = startTransfer();
  const target = cluster.member(3);
  target.deliver(request);
  target.receive('append', append(1, 1, [1, 1], [1], 1));
  target.receive('preVoteResponse', { from: m(2), term: 1 as Term, campaignTerm: 2 as Term, granted: true });
  assert.deepEqual([target.role, target.term, target.node.state.transferIndex], ['follower', 1, null]);
});
