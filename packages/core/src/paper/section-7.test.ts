// Raft §7: snapshots. README.md maps each rule to its test.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, RaftMember } from '../../testing/fixtures.ts';
import { configurationOf } from '../configuration.ts';
import type { Index, MemberId, SnapshotMeta, Term } from '../types.ts';

const t = (term: number): Term => term as Term;
const i = (index: number): Index => index as Index;

const snapshot: SnapshotMeta = {
  id: 's',
  position: { index: i(8), term: t(2) },
  configuration: configurationOf([1, 2, 3] as MemberId[]),
};

test('each member compacts its log independently (§7)', () => {
  const cluster = new Cluster([{}, {}, {}].map(() => ({ options: { keptLogEntries: 1 } })));
  cluster.elect(1).propose(1, 2, 3, 4);
  cluster.settle();
  cluster.member(2).checkpoint(4);
  cluster.member(1).propose(5);
  cluster.settle();
  assert.deepEqual(
    cluster.members.map(({ disk }) => disk.base.index),
    [0, 4, 0],
  );
});

test('a snapshot covers only committed entries (§7)', () => {
  const member = new RaftMember();
  member.becomeLeader();
  member.propose(1);
  member.persist();
  assert.equal(member.commitIndex, 0);
  assert.throws(() => member.node.configurationAt(i(2)), /not committed/);
});

test('the last index and term of a snapshot are kept for the consistency check (§7)', () => {
  const member = new RaftMember({ term: 2 });
  member.step({ type: 'snapshotReceived', snapshot, term: t(2) });
  member.persist();
  member.receive('append', append(2, 2, [8, 2], [2]));
  member.persist();
  assert.deepEqual(
    member.takeSent('appendAccepted').map(({ match }) => match),
    [9],
  );
  member.receive('append', append(2, 2, [11, 2], [2]));
  member.persist();
  assert.equal(member.takeSent('appendRejected').length, 1);
  assert.equal(member.lastIndex, 9);
});

test('the write after a checkpoint compacts the log, except for a tail (§7)', () => {
  const member = new RaftMember({ voters: [1], options: { keptLogEntries: 2 } });
  member.becomeLeader([]);
  member.propose(1, 2, 3, 4, 5);
  member.persist();
  assert.equal(member.commitIndex, 6);
  member.checkpoint(6);
  assert.equal(member.writes.length, 0);
  member.propose(6);
  member.persist();
  assert.deepEqual([member.disk.base.index, member.disk.entries.length], [4, 3]);
});

test('a snapshot that conflicts with the log replaces all of it (§7)', () => {
  const member = new RaftMember({ log: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1], term: 2 });
  member.step({ type: 'snapshotReceived', snapshot, term: t(2) });
  member.persist();
  assert.deepEqual([member.lastIndex, member.disk.entries.length], [8, 0]);
  assert.deepEqual(member.restored, [snapshot]);
});

test('a snapshot that covers a prefix of the log is discarded, and the log is kept (§7)', () => {
  const member = new RaftMember({ log: [1, 1, 1, 1, 1, 1, 2, 2, 2, 2], term: 2 });
  member.step({ type: 'snapshotReceived', snapshot, term: t(2) });
  assert.deepEqual([member.lastIndex, member.commitIndex], [10, 8]);
  assert.deepEqual([member.discarded, member.restored], [['s'], []]);
});
