import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, electionMs, heartbeatMs, RaftMember, type Setup } from '../testing/fixtures.ts';
import type { Index, MemberId, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const t = (term: number): Term => term as Term;
const m = (member: number): MemberId => member as MemberId;

const drift = 0.1;
const marginMs = 20;
/** The lease duration when the voter's clock runs fastest and the leader's slowest. */
const leaseMs = (electionMs * (1 - drift)) / (1 + drift) - marginMs;

/** Returns the leader of three members, with its no-op committed and no lease yet. */
function leaderOf(setup: Setup = {}): RaftMember {
  const options = { maxClockDrift: drift, leaseMarginMs: marginMs, ...setup.options };
  const member = new RaftMember({ leaseReads: true, ...setup, options });
  // Wait out any lease that the member might have granted before it started.
  member.now = electionMs;
  member.becomeLeader();
  member.receive('appendAccepted', { from: m(2), term: t(1), match: i(1) });
  assert.equal(member.role, 'leader');
  member.outbox = [];
  return member;
}

/** Runs a heartbeat round that `from` acknowledges, and returns its send time. */
function renew(member: RaftMember, from: number): number {
  member.advance(heartbeatMs);
  const sentAt = member.now;
  const readSequence = member.takeSent('heartbeat').at(-1)?.readSequence ?? assert.fail();
  member.receive('heartbeatResponse', { from: m(from), term: t(1), readSequence });
  return sentAt;
}

function servesRead(member: RaftMember, id: number): boolean {
  member.read(id);
  return member.reads.some((read) => read.id === id);
}

test('a lease lasts an election timeout from the heartbeat, less drift and margin (thesis §6.4.1)', () => {
  const member = leaderOf();
  assert.ok(!servesRead(member, 1), 'no heartbeat has been acknowledged');
  const sentAt = renew(member, 2);
  member.now = sentAt + leaseMs - 1;
  assert.ok(servesRead(member, 2));
  assert.equal(member.takeSent('heartbeat').length, 0);
  member.now = sentAt + leaseMs;
  assert.ok(!servesRead(member, 3));
});

test('a delayed heartbeat response does not extend the lease', () => {
  const member = leaderOf();
  member.advance(heartbeatMs);
  const readSequence = member.takeSent('heartbeat').at(-1)?.readSequence ?? assert.fail();
  member.now += 400;
  member.receive('heartbeatResponse', { from: m(2), term: t(1), readSequence });
  member.now += leaseMs - 400;
  assert.ok(!servesRead(member, 1));
});

test('there is no lease when lease reads are off', () => {
  const member = leaderOf({ leaseReads: false });
  renew(member, 2);
  assert.ok(!servesRead(member, 1));
});

test('a voter counts toward the lease only once it has the setting in its log', () => {
  const member = leaderOf({ leaseReads: false });
  member.change(1, { leaseReads: true });
  member.persist();
  renew(member, 3);
  assert.ok(!servesRead(member, 1), 'the setting is not committed');
  member.receive('appendAccepted', { from: m(2), term: t(1), match: i(2) });
  renew(member, 3);
  assert.ok(!servesRead(member, 2), 'member 3 lacks the setting');
  renew(member, 2);
  assert.ok(servesRead(member, 3));
});

test('a transfer suspends the lease, and a timeoutNow ends it for the term (etcd-io/raft #99)', () => {
  const member = leaderOf();
  member.propose(9);
  member.persist();
  renew(member, 2);
  member.transfer(7, 2);
  assert.ok(!servesRead(member, 1));
  for (let passed = 0; passed < electionMs; passed += heartbeatMs) renew(member, 2);
  assert.equal(member.failed.at(-1)?.reason, 'transfer-timeout');
  assert.ok(servesRead(member, 2), 'no timeoutNow was sent');
  member.receive('appendAccepted', { from: m(2), term: t(1), match: i(2) });
  member.transfer(8, 2);
  for (let passed = 0; passed < electionMs; passed += heartbeatMs) renew(member, 2);
  assert.equal(member.failed.at(-1)?.id, 8);
  assert.ok(!servesRead(member, 3), 'the timeoutNow may still arrive');
});

const voteRequest = { from: m(3), term: t(2), lastIndex: i(5), lastTerm: t(1) };

test('a voter honors the lease across a restart (braft #365)', () => {
  const voter = new RaftMember({ leaseReads: true, term: 1 });
  voter.restart();
  voter.now += electionMs - 1;
  voter.receive('vote', voteRequest);
  assert.equal(voter.term, 1);
  voter.now += 1;
  voter.receive('vote', voteRequest);
  assert.equal(voter.term, 2);
  const without = new RaftMember({ term: 1 });
  without.receive('vote', voteRequest);
  assert.equal(without.term, 2);
});

test('a voter honors the lease after it sees a higher term', () => {
  const voter = new RaftMember({ leaseReads: true });
  voter.now = 5_000;
  voter.receive('append', append(2, 1, [0, 0], [1]));
  voter.receive('heartbeatResponse', { from: m(3), term: t(4), readSequence: 0 });
  assert.equal(voter.leader, null);
  voter.receive('vote', { ...voteRequest, term: t(5) });
  assert.equal(voter.term, 4);
  voter.campaign();
  assert.equal(voter.role, 'follower', 'the voter does not campaign either');
});

test('a voter that has entered a higher term votes in it only after the lease or for a transfer', () => {
  const voter = new RaftMember({ leaseReads: true });
  voter.now = 5_000;
  voter.receive('append', append(2, 1, [0, 0], [1]));
  // A delayed response advances the term.
  voter.receive('voteResponse', { from: m(3), term: t(4), granted: false });
  voter.persist();
  const late = { ...voteRequest, term: t(4) };
  const granted = (): number => voter.takeSent('voteResponse').filter((response) => response.granted).length;
  voter.receive('vote', late);
  voter.persist();
  assert.equal(granted(), 0);
  voter.now += electionMs;
  voter.receive('vote', late);
  voter.persist();
  assert.equal(granted(), 1);

  const other = new RaftMember({ leaseReads: true });
  other.now = 5_000;
  other.receive('append', append(2, 1, [0, 0], [1]));
  other.receive('voteResponse', { from: m(3), term: t(4), granted: false });
  other.persist();
  other.receive('vote', { ...late, transfer: true });
  other.persist();
  assert.deepEqual(
    other.takeSent('voteResponse').map((response) => response.granted),
    [true],
  );
});

test('a follower campaigns early when its connection to the leader closes, but connected followers ignore it', () => {
  const lost = new RaftMember({ random: () => 0.5 });
  lost.now = 5_000;
  lost.receive('append', append(2, 1, [0, 0]));
  lost.persist();
  lost.step({ type: 'peerDisconnected', member: m(3) });
  assert.ok(lost.node.nextDeadline() >= 5_000 + electionMs, 'member 3 is not the leader');
  lost.step({ type: 'peerDisconnected', member: m(2) });
  assert.ok(lost.node.nextDeadline() <= 5_000 + heartbeatMs);
  lost.advance(heartbeatMs);
  assert.equal(lost.role, 'pre-candidate');

  const request = { from: m(1), term: t(1), campaignTerm: t(2), lastIndex: i(0), lastTerm: t(0) };
  const grants = (isLost: boolean): number => {
    const voter = new RaftMember({ id: 3 });
    voter.receive('append', append(2, 1, [0, 0]));
    voter.persist();
    if (isLost) voter.step({ type: 'peerDisconnected', member: m(2) });
    voter.receive('preVote', request);
    voter.persist();
    return voter.takeSent('preVoteResponse').filter(({ granted }) => granted).length;
  };
  assert.deepEqual([grants(true), grants(false)], [1, 0]);
});

test('a closed connection has no effect when lease reads are on', () => {
  const member = new RaftMember({ leaseReads: true });
  member.receive('append', append(2, 1, [0, 0]));
  const deadline = member.node.nextDeadline();
  member.step({ type: 'peerDisconnected', member: m(2) });
  assert.equal(member.node.nextDeadline(), deadline);
  member.receive('vote', voteRequest);
  assert.equal(member.term, 1);
});
