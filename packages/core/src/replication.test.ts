import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, entriesOf, heartbeatMs, RaftMember, type Setup, termsOf } from '../testing/fixtures.ts';
import { sizeOf } from './log.ts';
import type { Index, LoadToken, MemberId, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const m = (member: number): MemberId => member as MemberId;

function leaderOf(setup: Setup = {}, granting: readonly number[] = [2]): RaftMember {
  const member = new RaftMember(setup);
  member.becomeLeader(granting);
  return member;
}

function accept(member: RaftMember, from: number, match: number): void {
  member.receive('appendAccepted', { from: m(from), term: member.term as Term, match: i(match) });
}

function reject(member: RaftMember, from: number, rejected: number, hint: readonly [number, number]): void {
  const [hintIndex, hintTerm] = [i(hint[0]), hint[1] as Term];
  const term = member.term as Term;
  member.receive('appendRejected', { from: m(from), term, rejected: i(rejected), hintIndex, hintTerm });
}

function ackHeartbeat(member: RaftMember, from: number, hasWaiters = true): void {
  member.receive('heartbeatResponse', { from: m(from), term: member.term as Term, readSequence: 0, hasWaiters });
}

/** Takes the sent appends and returns [to, previous index, entry terms] for each. */
function appendsOf(member: RaftMember): [number, number, number[]][] {
  return member.takeSent('append').map((message) => [message.to, message.prevIndex, termsOf(message)]);
}

test('a new leader appends a no-op and sends it to all followers (Raft §8)', () => {
  const member = new RaftMember({ log: [1, 1], term: 1 });
  member.campaign();
  member.receive('preVoteResponse', { from: m(2), term: 1 as Term, campaignTerm: 2 as Term, granted: true });
  member.persist();
  member.receive('voteResponse', { from: m(2), term: 2 as Term, granted: true });
  assert.deepEqual(member.log, [1, 1, 2]);
  assert.deepEqual(appendsOf(member), [
    [2, 2, [2]],
    [3, 2, [2]],
  ]);
});

test('a leader appends proposals in order and reports their index and term (Raft §5.3)', () => {
  const member = leaderOf();
  member.propose(7, 8);
  assert.deepEqual(member.accepted, [
    { id: 7, index: 2, term: 1 },
    { id: 8, index: 3, term: 1 },
  ]);
});

test('a leader never removes or replaces an entry of its own log (Raft, figure 3: leader append-only)', () => {
  const member = leaderOf({ log: [1, 2, 2] });
  member.propose(1);
  for (const from of [2, 3]) reject(member, from, 3, [0, 0]);
  assert.deepEqual(member.log, [1, 2, 2, 3, 3]);
});

test('an entry is committed and applied once a majority has it (Raft §5.3)', () => {
  const member = leaderOf({ voters: [1, 2, 3, 4, 5] }, [2, 3]);
  member.propose(1);
  member.persist();
  accept(member, 2, 2);
  assert.deepEqual(member.committed, []);
  accept(member, 3, 2);
  assert.equal(member.committed.length, 2);
});

test('the leader counts itself only once its own disk holds the entry (thesis §10.2.1)', () => {
  const member = leaderOf();
  accept(member, 2, 1);
  member.propose(1);
  accept(member, 2, 2);
  assert.equal(member.commitIndex, 1);
  member.persist();
  assert.equal(member.commitIndex, 2);
});

test('the leader replicates in parallel with its own write (thesis §10.2.1)', () => {
  const member = leaderOf();
  accept(member, 2, 1);
  member.propose(1);
  assert.equal(member.writes.length, 1);
  assert.deepEqual(appendsOf(member), [[2, 1, [1]]]);
});

test('followers alone can commit an entry, but the leader applies it only after its own write (etcd #14370)', () => {
  const member = leaderOf();
  member.propose(1);
  for (const from of [2, 3]) accept(member, from, 2);
  assert.equal(member.commitIndex, 2);
  assert.deepEqual(
    member.committed.map(({ index }) => index),
    [1],
  );
  member.persist();
  assert.equal(member.committed.length, 2);
});

test('an entry from an earlier term commits only with one from the current term (Raft §5.4.2, figure 8)', () => {
  const member = leaderOf({ log: [1, 2], term: 3 });
  accept(member, 2, 2);
  assert.equal(member.commitIndex, 0);
  accept(member, 2, 3);
  assert.equal(member.commitIndex, 3);
});

test('committing an entry commits all earlier entries (Raft §5.3)', () => {
  const member = leaderOf({ log: [1, 2, 2] });
  accept(member, 3, 4);
  assert.deepEqual(
    member.committed.map(({ term }) => term),
    [1, 2, 2, 3],
  );
});

test('a follower with waiters gets one immediate commit notice', () => {
  const member = leaderOf();
  accept(member, 2, 1);
  assert.deepEqual(
    member.takeSent('commitNotice').map(({ to, commit }) => [to, commit]),
    [[2, 1]],
  );
  member.step({ type: 'applied', index: i(1) });
  assert.deepEqual(member.takeSent('commitNotice'), []);
});

test('a follower without waiters learns of commits from the next append or heartbeat', () => {
  const member = leaderOf();
  ackHeartbeat(member, 2, false);
  accept(member, 2, 1);
  assert.equal(member.commitIndex, 1);
  assert.deepEqual(member.takeSent('commitNotice'), []);
  member.advance(heartbeatMs);
  assert.deepEqual(
    member.takeSent('heartbeat').map(({ to, commit }) => [to, commit]),
    [
      [2, 1],
      [3, 0],
    ],
  );
  member.propose(1);
  member.persist();
  accept(member, 3, 2);
  assert.equal(member.commitIndex, 2);
  member.takeSent('commitNotice');
  accept(member, 2, 2);
  assert.deepEqual(member.takeSent('commitNotice'), []);
  ackHeartbeat(member, 2, true);
  assert.deepEqual(
    member.takeSent('commitNotice').map(({ to, commit }) => [to, commit]),
    [[2, 2]],
  );
});

const batchMs = heartbeatMs / 5;

/** Returns a leader whose followers have no waiters, and have just acknowledged its first entry. */
function leaderWithoutWaiters(setup: Setup = {}): RaftMember {
  const member = leaderOf(setup);
  for (const from of [2, 3]) {
    ackHeartbeat(member, from, false);
    accept(member, from, 1);
  }
  member.takeSent('append');
  return member;
}

/** Proposes an entry and returns the followers that get it at once. */
function recipientsOfWrite(member: RaftMember): number[] {
  member.propose(member.lastIndex);
  member.persist();
  return appendsOf(member).map(([to]) => to);
}

test('a follower that neither the quorum nor a client waits for gets its entries in larger batches', () => {
  const member = leaderWithoutWaiters();
  for (const index of [2, 3]) {
    assert.deepEqual(recipientsOfWrite(member), [2]);
    accept(member, 2, index);
    assert.equal(member.commitIndex, index);
  }
  member.advance(batchMs);
  assert.deepEqual(appendsOf(member), [[3, 1, [1, 1]]]);
  member.advance(batchMs);
  assert.deepEqual(recipientsOfWrite(member), [2, 3], 'a write after a pause goes to all');
});

test('no entries are held back from a follower that is catching up', () => {
  const member = leaderWithoutWaiters({ options: { maxAppendBytes: 1, maxInFlightAppends: 1 } });
  member.advance(batchMs);
  member.propose(1, 2, 3);
  member.persist();
  for (const index of [2, 3, 4]) accept(member, 2, index);
  member.takeSent('append');
  accept(member, 3, 2);
  assert.deepEqual(appendsOf(member), [[3, 2, [1]]]);
});

test('a slow follower delays one batch, and then the other takes its place in the quorum', () => {
  const member = leaderWithoutWaiters();
  assert.deepEqual(recipientsOfWrite(member), [2]);
  member.advance(batchMs);
  assert.deepEqual(appendsOf(member), [[3, 1, [1]]]);
  accept(member, 3, 2);
  assert.equal(member.commitIndex, 2);
  assert.ok(recipientsOfWrite(member).includes(3));
});

test('of two followers that have caught up, the one that was first stays in the quorum', () => {
  const member = leaderWithoutWaiters();
  member.advance(batchMs);
  assert.deepEqual(recipientsOfWrite(member), [2, 3]);
  accept(member, 3, 2);
  member.advance(batchMs / 2);
  accept(member, 2, 2);
  assert.deepEqual(recipientsOfWrite(member), [3]);
});

test('the target of a transfer gets the entries that were held back at once, because writes wait for it', () => {
  const member = leaderWithoutWaiters();
  recipientsOfWrite(member);
  member.transfer(1, 3);
  assert.deepEqual(appendsOf(member), [[3, 1, [1]]]);
});

test('a follower without waiters gets its removal before a leader that is removed with it resigns', () => {
  const member = leaderWithoutWaiters();
  member.change(1, { remove: [m(1), m(3)] });
  for (const index of [2, 3]) {
    member.persist();
    accept(member, 2, index);
  }
  assert.equal(member.role, 'follower');
  const received = member.takeSent('append').flatMap(({ entries, to }) => (to === 3 ? entries : []));
  assert.equal(received.at(-1)?.index, 3);
});

test('a follower gets the entries that were held back as soon as it has a waiter', () => {
  const member = leaderWithoutWaiters();
  recipientsOfWrite(member);
  ackHeartbeat(member, 3, true);
  assert.deepEqual(appendsOf(member), [[3, 1, [1]]]);
  assert.deepEqual(recipientsOfWrite(member), [2, 3]);
});

test('a heartbeat caps the commit index at the match index (etcd: min(match, committed))', () => {
  const member = leaderOf();
  member.propose(1, 2, 3);
  member.persist();
  accept(member, 2, 4);
  accept(member, 3, 1);
  member.takeSent('commitNotice');
  member.advance(heartbeatMs);
  assert.deepEqual(
    member.takeSent('heartbeat').map(({ to, commit }) => [to, commit]),
    [
      [2, 4],
      [3, 1],
    ],
  );
});

test('proposals are batched into one append', () => {
  const member = leaderOf();
  accept(member, 2, 1);
  member.step(...[1, 2, 3].map((id) => ({ type: 'propose', proposals: [{ id, data: new Uint8Array(1) }] }) as const));
  assert.deepEqual(appendsOf(member), [[2, 1, [1, 1, 1]]]);
});

test('appends are split at maxAppendBytes and limited by the window', () => {
  const bytes = sizeOf(entriesOf([1])[0] as never);
  const member = leaderOf({ options: { maxAppendBytes: 2 * bytes, maxInFlightAppends: 2 } });
  accept(member, 2, 1);
  member.step({ type: 'propose', proposals: [1, 2, 3, 4, 5].map((id) => ({ id, data: new Uint8Array(2) })) });
  assert.deepEqual(appendsOf(member), [
    [2, 1, [1, 1]],
    [2, 3, [1, 1]],
  ]);
  accept(member, 2, 3);
  assert.deepEqual(appendsOf(member), [[2, 5, [1]]]);
});

test('a rejection moves next back by whole diverging terms (Raft §5.3)', () => {
  const member = leaderOf({ log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6], term: 7 });
  reject(member, 3, 10, [10, 3]);
  assert.deepEqual(appendsOf(member), [[3, 3, [4, 4, 5, 5, 6, 6, 6, 8]]]);
});

test('a late rejection never moves next back to match (etcd-io/raft #52, #110, #149)', () => {
  const member = leaderOf({ log: [1, 1, 1, 1, 1] });
  accept(member, 3, 6);
  member.propose(1);
  reject(member, 3, 7, [1, 1]);
  assert.equal(member.node.status().peers.find(({ id }) => id === 3)?.next, 7);
});

test('a heartbeat response recovers a lost append even when the window is full (etcd #14633)', () => {
  const member = leaderOf({ options: { maxInFlightAppends: 1 } });
  accept(member, 2, 1);
  member.propose(1);
  member.outbox = [];
  member.advance(heartbeatMs);
  ackHeartbeat(member, 2);
  assert.deepEqual(appendsOf(member), [[2, 2, []]], 'the leader sends an empty append to detect the loss');
  reject(member, 2, 2, [1, 1]);
  assert.deepEqual(appendsOf(member), [[2, 1, [1]]]);
});

test('a lost probe is resent after a heartbeat response', () => {
  const member = leaderOf();
  member.advance(heartbeatMs);
  ackHeartbeat(member, 3);
  assert.deepEqual(appendsOf(member), [[3, 0, [1]]]);
});

/** Returns a leader that is probing member 3 with a large entry. */
function leaderWithLargeProbe(options: Setup['options'] = {}): RaftMember {
  const member = leaderOf({ options });
  accept(member, 3, 1);
  member.step({ type: 'propose', proposals: [{ id: 1, data: new Uint8Array(1_500_000) }] });
  member.persist();
  member.outbox = [];
  member.step({ type: 'unreachable', member: m(3) });
  assert.deepEqual(appendsOf(member), [[3, 1, [1]]]);
  return member;
}

test('a large probe is resent only after an empty append shows that it was lost', () => {
  const member = leaderWithLargeProbe();
  for (let round = 0; round < 20; round++) {
    member.advance(heartbeatMs);
    ackHeartbeat(member, 3);
    assert.deepEqual(appendsOf(member), [[3, 1, []]]);
  }
  // The empty appends all arrive at once, but the probe was lost.
  for (let round = 0; round < 20; round++) accept(member, 3, 1);
  assert.deepEqual(appendsOf(member), [[3, 1, [1]]]);
  accept(member, 3, 2);
  assert.equal(member.node.status().peers.find(({ id }) => id === 3)?.state, 'replicate');
});

test('a large probe that the transport dropped is resent after a heartbeat response', () => {
  const member = leaderWithLargeProbe();
  member.step({ type: 'unreachable', member: m(3) });
  member.advance(heartbeatMs);
  ackHeartbeat(member, 3);
  assert.deepEqual(appendsOf(member), [[3, 1, [1]]]);
});

test('a snapshot replaces a pending large probe whose entries were compacted', () => {
  const member = leaderWithLargeProbe({ keptLogEntries: 1, keptForPeersBytes: 1 });
  for (let index = 3; index <= 6; index++) {
    member.propose(index);
    member.persist();
    accept(member, 2, index);
  }
  member.checkpoint(6);
  assert.equal(member.node.state.log.base.index, 5);
  member.advance(heartbeatMs);
  ackHeartbeat(member, 3);
  assert.deepEqual(
    member.snapshotSends.map((send) => send.member),
    [3],
  );
});

test('a burst of heartbeat responses does not resend a recent append', () => {
  const member = leaderOf();
  accept(member, 2, 1);
  member.propose(1);
  member.outbox = [];
  for (let round = 0; round < 100; round++) for (const from of [2, 3]) ackHeartbeat(member, from);
  assert.deepEqual(appendsOf(member), []);
});

test('dropped appends are retried immediately with one probe from the match index', () => {
  const member = leaderOf();
  accept(member, 2, 1);
  member.propose(1);
  member.propose(2);
  member.outbox = [];
  member.step({ type: 'unreachable', member: m(2) });
  assert.deepEqual(appendsOf(member), [[2, 1, [1, 1]]]);
  member.step({ type: 'unreachable', member: m(2) });
  assert.deepEqual(appendsOf(member), [], 'a link that stays down is not flooded');
});

test('acknowledgements of an earlier term are not counted (scylla #29264)', () => {
  const member = leaderOf();
  member.receive('appendAccepted', { from: m(2), term: 0 as Term, match: i(1) });
  member.receive('heartbeatResponse', { from: m(3), term: 0 as Term, readSequence: 9 });
  assert.equal(member.commitIndex, 0);
  assert.ok(member.node.status().peers.every(({ match }) => match === 0));
});

test('applied entries stay in memory only until every peer has them', () => {
  const member = leaderOf({ log: [1, 1, 1, 1], commit: 0, options: { maxLogWindowBytes: 1_000 } });
  const { log } = member.node.state;
  accept(member, 2, 5);
  accept(member, 3, 2);
  assert.deepEqual([log.applied, log.windowStart], [5, 2]);
  accept(member, 3, 5);
  assert.equal(log.windowStart, 5);
});

test('evicted entries are loaded from storage for a slow follower', () => {
  const member = leaderOf({ log: [1, 1, 1, 1], commit: 4, options: { maxLogWindowBytes: 1 } });
  accept(member, 2, 5);
  reject(member, 3, 4, [0, 0]);
  assert.deepEqual(
    member.loads.map(({ from }) => from),
    [1],
  );
  const token = member.loads[0]?.token as LoadToken;
  member.step({ type: 'entriesLoaded', token, entries: entriesOf([1, 1]) });
  assert.deepEqual(appendsOf(member), [[3, 0, [1, 1]]]);
});

test('loaded entries are dropped if the peer no longer needs them (jraft: version and request number)', () => {
  const member = leaderOf({ log: [1, 1, 1, 1], commit: 4, options: { maxLogWindowBytes: 1 } });
  accept(member, 2, 5);
  reject(member, 3, 4, [0, 0]);
  const token = member.loads[0]?.token as LoadToken;
  accept(member, 3, 3);
  member.takeSent('append');
  member.step({ type: 'entriesLoaded', token, entries: entriesOf([1, 1]) });
  assert.ok(appendsOf(member).every(([, previous]) => previous >= 3));
});

test('a failed load is retried after a heartbeat, not immediately', () => {
  const member = leaderOf({ log: [1, 1, 1, 1], commit: 4, options: { maxLogWindowBytes: 1 } });
  accept(member, 2, 5);
  reject(member, 3, 4, [0, 0]);
  for (let attempt = 0; attempt < 10; attempt++)
    member.step({ type: 'entriesLoaded', token: attempt + 1, entries: [] });
  assert.equal(member.loads.length, 1);
  member.advance(heartbeatMs);
  ackHeartbeat(member, 3);
  assert.equal(member.loads.length, 2);
});

test('a follower rejects proposals with a leader hint', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0]));
  member.propose(5);
  assert.deepEqual(member.failed, [{ what: 'proposal', id: 5, reason: 'not-leader', detail: null, leaderHint: 2 }]);
});

test('unapplied bytes are bounded, but one oversized proposal is admitted (etcd #10199)', () => {
  const member = leaderOf({ options: { maxUnappliedBytes: 100 } });
  accept(member, 2, 1);
  member.step({ type: 'propose', proposals: [{ id: 1, data: new Uint8Array(500) }] });
  member.propose(2);
  assert.deepEqual(
    member.failed.map(({ id, reason }) => [id, reason]),
    [[2, 'overloaded']],
  );
  member.persist();
  accept(member, 2, 2);
  member.propose(3);
  assert.equal(member.failed.length, 1);
});

test('a leader with a stalled disk bounds its memory while the followers keep committing', () => {
  const member = leaderOf({ options: { maxUnappliedBytes: 1_000 } });
  for (let id = 1; id <= 100; id++) {
    member.propose(id);
    for (const from of [2, 3]) accept(member, from, member.lastIndex);
  }
  assert.equal(member.commitIndex, member.lastIndex);
  assert.ok(member.lastIndex < 40, `${member.lastIndex} entries`);
  assert.ok(member.failed.every(({ reason }) => reason === 'overloaded'));
});

test('the unapplied byte count stays exact across leader changes (etcd #10199)', () => {
  const cluster = new Cluster([{}, {}, {}]);
  cluster.elect(1).propose(1, 2, 3);
  cluster.isolate(1);
  cluster.elect(2).propose(4);
  cluster.settle();
  cluster.heal();
  cluster.run(2_000);
  for (const member of cluster.members) assert.equal(member.node.state.log.unappliedBytes, 0);
});

test('followers that agree on a write agree on the whole log (Raft, figure 3: log matching)', () => {
  const cluster = new Cluster([
    { log: [1, 2, 2], term: 2 },
    { log: [1, 1, 1, 1], term: 2 },
    { log: [1], term: 2 },
  ]);
  cluster.elect(1).propose(1);
  cluster.run(1_000);
  for (const member of cluster.members) assert.deepEqual(member.log, [1, 2, 2, 3, 3]);
});
