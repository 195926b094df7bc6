import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, electionMs, entriesOf, heartbeatMs, RaftMember, type Setup } from '../testing/fixtures.ts';
import { configurationOf } from './configuration.ts';
import type { Index, MemberId, SnapshotMeta, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const t = (term: number): Term => term as Term;
const m = (member: number): MemberId => member as MemberId;

function snapshotAt(index: number, term: number, id: string = 'one'): SnapshotMeta {
  const configuration = configurationOf([1, 2, 3, 9] as MemberId[]);
  return { id, position: { index: i(index), term: t(term) }, configuration };
}

function deliverSnapshot(member: RaftMember, snapshot: SnapshotMeta, term: number): void {
  member.step({ type: 'snapshotReceived', snapshot, term: t(term) });
}

/** Returns the leader of term 2 with ten committed entries and a compacted log. Member 3 has not responded yet. */
function compactedLeader(options: Setup['options'] = {}): RaftMember {
  const member = new RaftMember({ log: [1, 1, 1, 1, 1, 1, 1, 1, 1], options: { keptLogEntries: 3, ...options } });
  member.becomeLeader();
  member.receive('appendAccepted', { from: m(2), term: t(2), match: i(10) });
  member.checkpoint(10);
  member.outbox = [];
  return member;
}

function reject(member: RaftMember, from: number, rejected: number, hint: number): void {
  const fields = {
    from: m(from),
    term: t(2),
    rejected: i(rejected),
    hintIndex: i(hint),
    hintTerm: t(Math.min(hint, 1)),
  };
  member.receive('appendRejected', fields);
}

test('a follower that needs compacted entries gets a snapshot while the others keep replicating (Raft §7)', () => {
  const member = compactedLeader();
  assert.deepEqual(member.node.state.log.base, { index: 7, term: 1 });
  reject(member, 3, 9, 0);
  assert.deepEqual(member.snapshotSends, [{ token: 1, member: 3, atLeast: 10, oldest: member.node.state.log.base }]);
  member.propose(1);
  assert.deepEqual(
    member.takeSent('append').map(({ to, prevIndex }) => [to, prevIndex]),
    [[2, 10]],
  );
  member.persist();
  member.receive('appendAccepted', { from: m(2), term: t(2), match: i(11) });
  assert.equal(member.commitIndex, 11);
});

test('replication resumes after the snapshot index', () => {
  const member = compactedLeader();
  reject(member, 3, 9, 0);
  member.propose(1);
  member.takeSent('append');
  member.step({ type: 'snapshotSent', token: 1, index: i(10) });
  assert.deepEqual(
    member.takeSent('append').map(({ to, prevIndex, entries }) => [to, prevIndex, entries.length]),
    [[3, 10, 1]],
  );
});

test('an idle leader probes a peer whose snapshot acknowledgement was lost', () => {
  const member = compactedLeader();
  reject(member, 3, 9, 0);
  member.step({ type: 'snapshotSent', token: 1, index: i(10) });
  assert.deepEqual(member.takeSent('append'), []);
  member.advance(heartbeatMs);
  member.receive('heartbeatResponse', { from: m(3), term: t(2), readSequence: 0 });
  assert.deepEqual(
    member.takeSent('append').map(({ to, prevIndex, entries }) => [to, prevIndex, entries.length]),
    [[3, 10, 0]],
  );
});

test('a failed or unreported snapshot is resent after a heartbeat response (etcd #10225)', () => {
  const member = compactedLeader({ snapshotDeadlineMs: 200 });
  reject(member, 3, 9, 0);
  member.step({ type: 'snapshotFailed', token: 1 });
  assert.equal(member.snapshotSends.length, 1, 'the retry is not immediate');
  const respond = (): void => member.receive('heartbeatResponse', { from: m(3), term: t(2), readSequence: 0 });
  member.advance(heartbeatMs);
  respond();
  assert.deepEqual(
    member.snapshotSends.map(({ token }) => token),
    [1, 2],
  );
  member.step({ type: 'snapshotFailed', token: 1 });
  for (let n = 0; n < 6; n++) {
    member.receive('heartbeatResponse', { from: m(2), term: t(2), readSequence: 0 });
    member.advance(heartbeatMs);
    respond();
  }
  assert.deepEqual(
    member.snapshotSends.map(({ token }) => token),
    [1, 2, 3],
  );
});

test('a snapshot times out only when it stops making progress', () => {
  const member = compactedLeader({ snapshotDeadlineMs: 1_000 });
  reject(member, 3, 9, 0);
  const advanceWithHeartbeats = (durationMs: number, progresses: boolean): void => {
    for (let passed = 0; passed < durationMs; passed += heartbeatMs) {
      member.advance(heartbeatMs);
      for (const from of [2, 3]) member.receive('heartbeatResponse', { from: m(from), term: t(2), readSequence: 0 });
      if (progresses) member.step({ type: 'snapshotProgress', token: 1 });
    }
  };
  advanceWithHeartbeats(10_000, true);
  assert.deepEqual(
    member.snapshotSends.map(({ token }) => token),
    [1],
  );
  advanceWithHeartbeats(2_000, false);
  assert.deepEqual(
    member.snapshotSends.map(({ token }) => token),
    [1, 2],
  );
});

test('an acknowledgement within the log ends the snapshot state (etcd: snapshot_succeed_via_app_resp)', () => {
  const member = compactedLeader();
  reject(member, 3, 9, 0);
  member.receive('appendAccepted', { from: m(3), term: t(2), match: i(8) });
  assert.equal(member.node.state.progress.get(m(3))?.state, 'replicate');
  assert.deepEqual(
    member.takeSent('append').map(({ to, prevIndex }) => [to, prevIndex]),
    [[3, 8]],
  );
  member.step({ type: 'snapshotFailed', token: 1 });
  assert.equal(member.node.state.progress.get(m(3))?.state, 'replicate');
});

test('an inactive peer is not sent a snapshot', () => {
  const member = compactedLeader();
  for (let passed = 0; passed <= electionMs; passed += heartbeatMs) {
    member.receive('heartbeatResponse', { from: m(2), term: t(2), readSequence: 0 });
    member.advance(heartbeatMs);
  }
  const progress = member.node.state.progress.get(m(3));
  progress?.probeFrom(i(1));
  member.propose(1);
  assert.deepEqual(member.snapshotSends, []);
});

test('entries compacted during their load are replaced by a snapshot', () => {
  const options = { keptLogEntries: 3, keptForPeersBytes: 1, maxLogWindowBytes: 1 };
  const member = new RaftMember({ log: [1, 1, 1, 1, 1, 1, 1, 1, 1], options });
  member.becomeLeader();
  member.receive('appendAccepted', { from: m(2), term: t(2), match: i(10) });
  // The next output evicts the applied entries from memory.
  member.step();
  reject(member, 3, 9, 2);
  const [load] = member.loads;
  assert.equal(load?.from, 3);
  member.outbox = [];
  member.checkpoint(10);
  const token = load?.token ?? 0;
  member.step({ type: 'entriesLoaded', token, entries: entriesOf([1, 1], 3) });
  assert.deepEqual(
    member.takeSent('append').filter(({ to }) => to === 3),
    [],
  );
  assert.equal(member.snapshotSends.length, 1);
});

test('compaction retains the entries after an in-flight snapshot, up to a limit', () => {
  for (const [bound, base] of [
    [1_000_000, 10],
    [1, 14],
  ] as const) {
    const member = compactedLeader({ keptLogEntries: 1, keptForPeersBytes: bound });
    assert.equal(member.node.state.log.base.index, 9);
    reject(member, 3, 9, 0);
    member.propose(1, 2, 3, 4, 5);
    member.persist();
    member.receive('appendAccepted', { from: m(2), term: t(2), match: i(15) });
    member.checkpoint(15);
    assert.equal(member.node.state.log.base.index, base);
  }
});

/** Commits eight more entries and checkpoints. Member 3 reports `canLead` and acknowledges `more` entries. */
function writeMore(member: RaftMember, spareBytes: number, { canLead = true, more = 0 } = {}): void {
  member.propose(1, 2, 3, 4, 5, 6, 7, 8);
  member.persist();
  member.receive('heartbeatResponse', { from: m(3), term: t(2), readSequence: 0, canLead });
  member.receive('appendAccepted', { from: m(2), term: t(2), match: i(member.lastIndex) });
  const match = i((member.node.state.progress.get(m(3))?.match ?? 0) + more);
  if (more > 0) member.receive('appendAccepted', { from: m(3), term: t(2), match });
  member.checkpoint(member.lastIndex, spareBytes);
}

test('entries written during a snapshot are retained until the receiver has restored it and caught up', () => {
  const options = { keptLogEntries: 1, keptForPeersBytes: 1, keptForSnapshotsBytes: 1_000_000 };
  const plenty = 1_000_000_000;
  for (const order of ['sent', 'acknowledged first'] as const) {
    const member = compactedLeader(options);
    const base = (): number => member.node.state.log.base.index;
    reject(member, 3, 9, 0);
    writeMore(member, plenty);
    assert.equal(base(), 10, 'the snapshot is in flight');
    if (order === 'sent') member.step({ type: 'snapshotSent', token: 1, index: i(10) });
    else member.receive('appendAccepted', { from: m(3), term: t(2), match: i(10) });
    writeMore(member, plenty, { canLead: false, more: order === 'sent' ? 10 : 0 });
    assert.equal(base(), 10, 'the peer is restoring the snapshot');
    writeMore(member, plenty, { canLead: false, more: member.lastIndex + 8 - 10 });
    const taken = member.lastIndex;
    writeMore(member, plenty, { canLead: false });
    assert.equal(base(), taken, 'the peer caught up once but is still restoring');
    writeMore(member, plenty, { more: 4 });
    assert.equal(base(), taken + 4, 'the peer is catching up');
    writeMore(member, plenty, { more: member.lastIndex + 8 - taken - 4 });
    writeMore(member, plenty);
    assert.equal(base(), member.lastIndex - 1, `${order}: the normal limit applies once the peer has caught up`);
    assert.equal(member.snapshotSends.length, 1);
  }
});

test('the larger retention for snapshots requires free disk space and a receiver that makes progress', () => {
  const options = {
    keptLogEntries: 1,
    keptForPeersBytes: 1,
    keptForSnapshotsBytes: 1_000_000,
    snapshotDeadlineMs: 500,
  };
  const full = compactedLeader(options);
  reject(full, 3, 9, 0);
  writeMore(full, 0);
  assert.equal(full.node.state.log.base.index, 17);
  const stalled = compactedLeader(options);
  reject(stalled, 3, 9, 0);
  stalled.step({ type: 'snapshotSent', token: 1, index: i(10) });
  for (let passed = 0; passed <= 500; passed += heartbeatMs) {
    stalled.advance(heartbeatMs);
    for (const from of [2, 3]) stalled.receive('heartbeatResponse', { from: m(from), term: t(2), readSequence: 0 });
  }
  writeMore(stalled, 1_000_000_000);
  assert.equal(stalled.node.state.log.base.index, 17);
});

test('compaction retains the entries that an active peer still needs', () => {
  const member = compactedLeader();
  reject(member, 3, 9, 0);
  member.step({ type: 'snapshotSent', token: 1, index: i(10) });
  const more = (): void => {
    member.propose(1, 2, 3, 4, 5, 6, 7, 8);
    member.persist();
    member.receive('appendAccepted', { from: m(2), term: t(2), match: i(member.lastIndex) });
    member.checkpoint(member.lastIndex);
  };
  more();
  assert.equal(member.node.state.log.base.index, 10, 'the peer needs the entries after its snapshot');
  for (let time = 0; time < electionMs + heartbeatMs; time += heartbeatMs) {
    member.advance(heartbeatMs);
    member.receive('heartbeatResponse', { from: m(2), term: t(2), readSequence: 0 });
  }
  more();
  assert.equal(member.node.state.log.base.index, 23, 'nothing extra is retained for an inactive peer');
});

test('a snapshot replaces the log in one job and is acknowledged and restored once durable', () => {
  const member = new RaftMember({ log: [1, 1, 1], term: 1 });
  member.receive('append', append(2, 2, [9, 2]));
  member.persist();
  member.outbox = [];
  const snapshot = snapshotAt(8, 2);
  deliverSnapshot(member, snapshot, 2);
  assert.deepEqual(
    member.writes.map(({ snapshot: held, base, tail, entries }) => [held, base, tail, entries.length]),
    [[snapshot, snapshot.position, 8, 0]],
  );
  assert.deepEqual([member.outbox, member.restored], [[], []]);
  member.persist();
  assert.deepEqual(
    member.takeSent('appendAccepted').map(({ to, match }) => [to, match]),
    [[2, 8]],
  );
  assert.deepEqual(member.restored, [snapshot]);
  assert.deepEqual(member.configuration, snapshot.configuration);
  assert.deepEqual([member.commitIndex, member.lastIndex], [8, 8]);
});

test('entries after a snapshot are accepted before it is durable and applied after it', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 2, [9, 2]));
  member.persist();
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.receive('append', append(2, 2, [8, 2], [2, 2], 10));
  assert.deepEqual(member.committed, []);
  member.persist(1);
  assert.deepEqual([member.restored.length, member.committed.length], [1, 0]);
  member.persist();
  assert.deepEqual(
    member.committed.map(({ index }) => index),
    [9, 10],
  );
});

test('installing a snapshot is atomic across a crash', () => {
  const member = new RaftMember({ log: [1, 1, 1], term: 1 });
  member.receive('append', append(2, 2, [9, 2]));
  member.persist();
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.restart();
  assert.deepEqual(member.log, [1, 1, 1]);
  member.receive('append', append(2, 2, [9, 2]));
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.persist();
  member.restart();
  assert.deepEqual(member.node.state.log.base, { index: 8, term: 2 });
  assert.deepEqual(member.configuration.voters, [1, 2, 3, 9]);
});

test('a write from before a snapshot does not advance the durable index', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1, 1, 1, 1]));
  member.receive('append', append(3, 2, [9, 2]));
  deliverSnapshot(member, snapshotAt(2, 2), 2);
  assert.equal(member.writes.length, 3);
  member.persist(2);
  assert.equal(member.node.state.durability.durableIndex, 0);
  member.persist();
  assert.equal(member.node.state.durability.durableIndex, 2);
  assert.deepEqual(member.disk.acknowledged, { term: 2, index: 2 }, 'the mark does not exceed the new log');
  member.restart();
});

test('a snapshot that the log already covers is discarded but advances the commit index', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1, 1, 1], 1));
  member.persist();
  deliverSnapshot(member, snapshotAt(1, 1, 'old'), 1);
  deliverSnapshot(member, snapshotAt(3, 1, 'known'), 1);
  assert.deepEqual(member.discarded, ['old', 'known']);
  assert.deepEqual([member.log, member.commitIndex], [[1, 1, 1], 3]);
  assert.deepEqual(member.restored, []);
});

test('one snapshot is installed at a time', () => {
  const member = new RaftMember();
  deliverSnapshot(member, snapshotAt(8, 2, 'first'), 2);
  deliverSnapshot(member, snapshotAt(9, 2, 'second'), 2);
  assert.deepEqual(member.discarded, ['second']);
  member.persist();
  deliverSnapshot(member, snapshotAt(12, 2, 'third'), 2);
  member.persist();
  assert.deepEqual(
    member.restored.map(({ id }) => id),
    ['first', 'third'],
  );
});

test('a leader discards a snapshot, and a candidate ends its campaign to install one', () => {
  const leader = new RaftMember();
  leader.becomeLeader();
  deliverSnapshot(leader, snapshotAt(8, 1), 1);
  assert.deepEqual(leader.discarded, ['one']);
  const candidate = new RaftMember();
  candidate.campaign();
  deliverSnapshot(candidate, snapshotAt(8, 1), 0);
  assert.equal(candidate.role, 'follower');
  assert.equal(candidate.takeSent('vote').length, 0);
});

test('a member does not campaign until its snapshot is durable', () => {
  const member = new RaftMember();
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.advance(3 * electionMs);
  assert.equal(member.role, 'follower');
  member.persist();
  member.advance(3 * electionMs);
  assert.equal(member.role, 'pre-candidate');
});

test('apply and checkpoint reports superseded by a snapshot are ignored', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 2, [0, 0], [1, 1], 2));
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.step({ type: 'applied', index: i(1) });
  member.step({ type: 'checkpointed', index: i(1), spareBytes: 0 });
  assert.equal(member.node.configurationAt(i(1)), null);
  member.persist();
  assert.deepEqual(member.node.configurationAt(i(8)), snapshotAt(8, 2).configuration);
});

test('an append that overlaps compacted entries is accepted', () => {
  const member = new RaftMember();
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.persist();
  member.receive('append', append(2, 2, [6, 2], [2, 2, 2]));
  assert.equal(member.lastIndex, 9);
  member.persist();
  assert.equal(member.takeSent('appendAccepted').at(-1)?.match, 9);
});

test('a member that is restoring a snapshot never campaigns and reports that it cannot lead', () => {
  const member = new RaftMember({ stateMachineStalls: true });
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  member.persist();
  assert.deepEqual(member.restored.length, 1);
  member.receive('heartbeat', { from: m(2), term: t(2), commit: i(8), readSequence: 1 });
  assert.deepEqual(
    member.takeSent('heartbeatResponse').map(({ canLead }) => canLead),
    [false],
  );
  member.receive('timeoutNow', { from: m(2), term: t(2), lastIndex: i(8) });
  member.advance(4 * electionMs);
  member.campaign();
  assert.deepEqual([member.role, member.takeSent('preVote').length], ['follower', 0]);
  member.apply('another', null);
  member.campaign();
  assert.equal(member.role, 'follower', 'a report for another snapshot is ignored');
  member.apply('one', null);
  member.receive('heartbeat', { from: m(2), term: t(2), commit: i(8), readSequence: 2 });
  assert.deepEqual(
    member.takeSent('heartbeatResponse').map(({ canLead }) => canLead),
    [true],
  );
  member.advance(4 * electionMs);
  assert.equal(member.role, 'pre-candidate');
});

test('a member that is restoring a snapshot accepts entries only up to the backlog limit', () => {
  const member = new RaftMember({ stateMachineStalls: true, options: { maxUnappliedEntries: 3 } });
  deliverSnapshot(member, snapshotAt(8, 2), 2);
  for (let index = 8; index < 20; index++) {
    member.receive('append', append(2, 2, [index, 2], [2], index + 1));
    member.persist();
  }
  assert.equal(member.lastIndex, 12);
  assert.equal(member.takeSent('appendAccepted').at(-1)?.match, 12);
  member.apply('one', i(12));
  member.receive('append', append(2, 2, [12, 2], [2, 2], 14));
  assert.equal(member.lastIndex, 14);
});
