import assert from 'node:assert/strict';
import { test } from 'node:test';
import { electionMs, heartbeatMs, RaftMember } from '../testing/fixtures.ts';
import type { Index, MemberId, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

/** Advances time while both followers respond to heartbeats. Stops early if the leader steps down. */
function advanceWithHeartbeats(member: RaftMember, durationMs: number): void {
  for (let passed = 0; passed < durationMs; passed += heartbeatMs) {
    if (member.role !== 'leader') return;
    for (const from of [2, 3])
      member.receive('heartbeatResponse', { from: m(from), term: member.term as Term, readSequence: 0 });
    member.advance(heartbeatMs);
  }
}

test('a leader with a stalled disk resigns in favor of the most caught-up voter (hashicorp/raft #503, #614)', () => {
  const member = new RaftMember();
  member.becomeLeader();
  member.propose(1);
  member.receive('appendAccepted', { from: m(3), term: 1 as Term, match: i(2) });
  advanceWithHeartbeats(member, electionMs);
  assert.equal(member.role, 'leader');
  member.takeSent('heartbeat');
  advanceWithHeartbeats(member, heartbeatMs);
  assert.equal(member.role, 'follower');
  assert.equal(member.takeSent('heartbeat').length, 0);
  assert.deepEqual(
    member.takeSent('timeoutNow').map(({ to }) => to),
    [3],
  );
  member.advance(5 * electionMs);
  assert.equal(member.role, 'follower', 'it does not campaign while its disk is stalled');
  member.persist();
  member.advance(2 * electionMs);
  assert.equal(member.role, 'pre-candidate');
});

test('a leader with a slow disk stays leader while each write finishes within an election timeout', () => {
  const member = new RaftMember();
  member.becomeLeader();
  for (let id = 1; id <= 20; id++) {
    member.propose(id);
    advanceWithHeartbeats(member, electionMs / 2);
    if (member.writes.length > 1) member.persist(1);
  }
  assert.equal(member.role, 'leader');
  assert.ok(member.node.status().diskBehindMs >= electionMs / 2);
});

test('a leader that is short of CPU time does not blame its disk, until a write has outlasted as many rounds', () => {
  const member = new RaftMember();
  member.becomeLeader();
  member.propose(1);
  const longTurn = (): void => {
    for (const from of [2, 3])
      member.receive('heartbeatResponse', { from: m(from), term: member.term as Term, readSequence: 0 });
    member.now += electionMs;
    member.step({ type: 'tick' });
  };
  for (let round = 0; round < electionMs / heartbeatMs; round++) longTurn();
  assert.equal(member.role, 'leader');
  longTurn();
  assert.equal(member.role, 'follower');
});

test('a backlog gives the disk another election timeout for each 512 KiB, and five at most', () => {
  for (const [bytes, timeouts] of [
    [600_000, 2],
    [9_000_000, 5],
  ] as const) {
    const member = new RaftMember();
    member.becomeLeader();
    member.step({ type: 'propose', proposals: [{ id: 1, data: new Uint8Array(bytes) }] });
    advanceWithHeartbeats(member, timeouts * electionMs);
    assert.equal(member.role, 'leader');
    advanceWithHeartbeats(member, heartbeatMs);
    assert.equal(member.role, 'follower');
  }
});

test('the backlog that a stalled disk causes gives it no more time', () => {
  const member = new RaftMember();
  member.becomeLeader();
  member.propose(1);
  advanceWithHeartbeats(member, 2 * heartbeatMs);
  member.step({ type: 'propose', proposals: [{ id: 2, data: new Uint8Array(9_000_000) }] });
  advanceWithHeartbeats(member, electionMs - heartbeatMs);
  assert.equal(member.role, 'follower');
});

test('proposals beyond maxUnappliedEntries are rejected', () => {
  const member = new RaftMember({ options: { maxUnappliedEntries: 3 } });
  member.becomeLeader();
  member.receive('appendAccepted', { from: m(2), term: 1 as Term, match: i(1) });
  member.propose(1, 2, 3, 4);
  assert.deepEqual(
    member.failed.map(({ id, reason }) => [id, reason]),
    [[4, 'overloaded']],
  );
});
