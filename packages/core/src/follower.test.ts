import assert from 'node:assert/strict';
import { test } from 'node:test';
import { append, Cluster, heartbeatMs, RaftMember } from '../testing/fixtures.ts';
import { LostWritesError } from './assertion.ts';
import type { Index, MemberId, Term } from './types.ts';

const i = (index: number): Index => index as Index;
const leader = { from: 2 as MemberId };

test('an append is rejected unless the log matches its previous index and term (Raft §5.3)', () => {
  for (const [previous, holds] of [
    [[0, 0], true],
    [[2, 1], true],
    [[3, 2], true],
    [[3, 1], false],
    [[2, 2], false],
    [[4, 2], false],
  ] as const) {
    const member = new RaftMember({ log: [1, 1, 2], term: 3 });
    member.receive('append', append(2, 3, previous));
    member.persist();
    assert.equal(member.takeSent('appendAccepted').length, holds ? 1 : 0, previous.join('/'));
    assert.equal(member.takeSent('appendRejected').length, holds ? 0 : 1, previous.join('/'));
  }
});

// The six logs of figure 7, for a leader of term 8 whose log is 1 1 1 4 4 5 5 6 6 6.
for (const [name, log] of [
  ['a', [1, 1, 1, 4, 4, 5, 5, 6, 6]],
  ['b', [1, 1, 1, 4]],
  ['c', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]],
  ['d', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]],
  ['e', [1, 1, 1, 4, 4, 4, 4]],
  ['f', [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]],
] as const) {
  test(`follower (${name}) of figure 7 is repaired in one round trip per diverging term (Raft §5.3)`, () => {
    const member = new RaftMember({ log, term: 7 });
    const newLeader = new RaftMember({ id: 2, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6], term: 7 });
    newLeader.becomeLeader([3]);
    let roundTrips = 0;
    for (let round = 0; round < 20; round++) {
      newLeader.now += heartbeatMs;
      newLeader.receive('heartbeatResponse', { from: member.id, term: newLeader.term as Term, readSequence: 0 });
      for (const message of newLeader.takeSent('append').filter(({ to }) => to === member.id)) {
        if (member.lastIndex !== 11 || member.log[10] !== 8) roundTrips++;
        member.deliver(message);
      }
      member.persist();
      for (const response of [...member.takeSent('appendRejected'), ...member.takeSent('appendAccepted')])
        newLeader.deliver(response);
    }
    assert.deepEqual(member.log, [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]);
    assert.ok(roundTrips <= 4, `${roundTrips} round trips`);
  });
}

test('a conflicting entry is removed along with all later entries (Raft §5.3)', () => {
  const member = new RaftMember({ log: [1, 1, 2, 2, 2], term: 3 });
  member.receive('append', append(2, 3, [2, 1], [3]));
  assert.deepEqual(member.log, [1, 1, 3]);
  member.persist();
  assert.deepEqual(
    member.disk.entries.map(({ term }) => term),
    [1, 1, 3],
  );
});

test('an append without new entries never truncates the log (async-raft 9540c904)', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1, 1, 1]));
  member.receive('append', append(2, 1, [0, 0], [1]));
  member.receive('append', append(2, 1, [1, 1]));
  assert.deepEqual(member.log, [1, 1, 1]);
});

test('a duplicate append is acknowledged again and has no other effect (Raft §5.5)', () => {
  const member = new RaftMember();
  for (let time = 0; time < 2; time++) {
    member.receive('append', append(2, 1, [0, 0], [1, 1], 1));
    member.persist();
  }
  assert.deepEqual(member.log, [1, 1]);
  assert.deepEqual(
    member.takeSent('appendAccepted').map(({ match }) => match),
    [2, 2],
  );
  assert.equal(member.committed.length, 1);
});

test('a follower reports waiters with each heartbeat response, and its first waiter at once', () => {
  const member = new RaftMember();
  const heartbeat = (): void =>
    member.receive('heartbeat', { from: 2 as MemberId, term: 1 as Term, commit: 0 as Index, readSequence: 7 });
  const reports = (): [number, boolean][] =>
    member.takeSent('heartbeatResponse').map(({ hasWaiters, readSequence }) => [readSequence, hasWaiters]);
  heartbeat();
  assert.deepEqual(reports(), [[7, true]], 'the default');
  member.step({ type: 'waiters', present: false });
  heartbeat();
  assert.deepEqual(reports(), [[7, false]]);
  member.step({ type: 'waiters', present: true });
  assert.deepEqual(reports(), [[0, true]], 'it must confirm no round');
});

test('an acknowledgement covers only the entries that the append verified (CCF #6016)', () => {
  const member = new RaftMember({ log: [1, 1, 1, 1], term: 2 });
  member.receive('append', append(2, 2, [1, 1], [1]));
  member.persist();
  assert.deepEqual(
    member.takeSent('appendAccepted').map(({ match }) => match),
    [2],
  );
});

test('a follower commits what the leader has committed, and applies it (Raft §5.3)', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1, 1, 1], 2));
  member.persist();
  assert.deepEqual(
    member.committed.map(({ index }) => index),
    [1, 2],
  );
});

test('a follower commits only the entries that the append verified (CRDB #122100)', () => {
  const member = new RaftMember({ log: [1, 1, 2, 2], term: 3 });
  member.receive('append', append(2, 3, [2, 1], [], 4));
  assert.equal(member.commitIndex, 2);
});

test('a follower applies committed entries only once they are locally durable (etcd #14370)', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1, 1], 2));
  assert.deepEqual(member.committed, []);
  member.persist();
  assert.equal(member.committed.length, 2);
});

test('heartbeats and commit notices advance the commit index', () => {
  for (const kind of ['heartbeat', 'commitNotice'] as const) {
    const member = new RaftMember();
    member.receive('append', append(2, 1, [0, 0], [1, 1]));
    member.persist();
    const fields = { ...leader, term: 1 as Term, commit: i(2) };
    if (kind === 'heartbeat') member.receive(kind, { ...fields, readSequence: 0 });
    else member.receive(kind, fields);
    assert.equal(member.committed.length, 2);
  }
});

test('reordered messages never lower the commit index', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0], [1, 1], 2));
  member.receive('append', append(2, 1, [0, 0], [1, 1], 1));
  member.receive('heartbeat', { ...leader, term: 1 as Term, commit: i(0), readSequence: 0 });
  assert.equal(member.commitIndex, 2);
});

test('a follower stops when a heartbeat reveals that it lost acknowledged entries (tikv #994)', () => {
  const member = new RaftMember({ log: [1], term: 1 });
  assert.throws(
    () => member.receive('heartbeat', { ...leader, term: 1 as Term, commit: i(2), readSequence: 0 }),
    /lost/,
  );
});

test('an append below the commit index is acknowledged with it only if the leader wrote that entry', () => {
  for (const [term, match] of [
    [1, 3],
    [2, 2],
  ] as const) {
    const member = new RaftMember({ log: [1, 1, 1], commit: 3, term });
    member.receive('append', append(2, term, [1, 1], [1]));
    member.persist();
    assert.equal(member.takeSent('appendAccepted')[0]?.match, match);
  }
});

test('a follower stops with its log unchanged if the leader lacks a committed entry', () => {
  for (const [previous, entries] of [
    [[1, 1], [3]],
    [[2, 3], []],
    [[3, 3], [3]],
    [[9, 1], [3]],
  ] as const) {
    const member = new RaftMember({ log: [1, 2, 2], commit: 3, term: 3 });
    assert.throws(() => member.receive('append', append(2, 3, previous, entries)), LostWritesError);
    assert.deepEqual(member.log, [1, 2, 2]);
  }
});

test('a rejection hints at the last entry where the logs may match', () => {
  for (const [log, previous, hint] of [
    [
      [1, 1, 1],
      [9, 4],
      [3, 1],
    ],
    [
      [1, 2, 2, 2, 5, 5],
      [6, 4],
      [4, 2],
    ],
    [
      [3, 3, 3],
      [3, 2],
      [0, 0],
    ],
  ] as const) {
    const member = new RaftMember({ log, term: 6 });
    member.receive('append', append(2, 6, previous));
    member.persist();
    assert.deepEqual(
      member.takeSent('appendRejected').map(({ rejected, hintIndex, hintTerm }) => [rejected, hintIndex, hintTerm]),
      [[previous[0], ...hint]],
    );
  }
});

test("a stale leader's appends and heartbeats are rejected with the current term (Raft §5.1; etcd #8501)", () => {
  for (const kind of ['append', 'heartbeat'] as const) {
    const member = new RaftMember({ term: 5 });
    if (kind === 'append') member.receive(kind, append(2, 4, [0, 0], [4]));
    else member.receive(kind, { ...leader, term: 4 as Term, commit: i(0), readSequence: 0 });
    assert.equal(member.lastIndex, 0);
    assert.equal(member.leader, null);
    assert.deepEqual(
      member.takeSent('appendRejected').map(({ to, term }) => [to, term]),
      [[2, 5]],
    );
  }
});

test('a second leader in one term stops the member (Raft, figure 3: election safety)', () => {
  const member = new RaftMember();
  member.receive('append', append(2, 1, [0, 0]));
  assert.throws(() => member.receive('append', append(3, 1, [0, 0])), /both lead term 1/);
});

for (const [bound, options] of [
  ['entries', { maxUnappliedEntries: 3 }],
  ['bytes', { maxUnappliedBytes: 3 * 34 }],
] as const) {
  test(`a follower drops new appends while too many committed ${bound} are unapplied`, () => {
    const member = new RaftMember({ stateMachineStalls: true, options });
    member.receive('append', append(2, 1, [0, 0], [1, 1, 1, 1], 4));
    member.persist();
    assert.equal(member.takeSent('appendAccepted').length, 1);
    member.receive('append', append(2, 1, [4, 1], [1], 5));
    member.persist();
    assert.deepEqual([member.lastIndex, member.takeSent('appendAccepted').length], [4, 0]);
    member.receive('append', append(2, 1, [2, 1], [1, 1], 4));
    assert.equal(member.takeSent('appendAccepted')[0]?.match, 4, 'duplicates are still acknowledged');
    member.apply(null, i(1));
    member.receive('append', append(2, 1, [4, 1], [1], 5));
    member.persist();
    assert.deepEqual([member.lastIndex, member.takeSent('appendAccepted').at(-1)?.match], [5, 5]);
  });
}

test('uncommitted entries never block an append, so a new leader can commit them', () => {
  const member = new RaftMember({ log: [1, 1, 1, 1, 1, 1], options: { maxUnappliedEntries: 3 } });
  member.receive('append', append(2, 2, [6, 1], [2]));
  member.persist();
  assert.equal(member.takeSent('appendAccepted')[0]?.match, 7);
});

test('replication resumes by itself once a slow follower has applied its backlog', () => {
  const cluster = new Cluster([{}, {}, { stateMachineStalls: true, options: { maxUnappliedEntries: 3 } }]);
  const newLeader = cluster.elect(1);
  const slow = cluster.member(3);
  for (let id = 1; id <= 20; id++) {
    newLeader.propose(id);
    cluster.settle();
    cluster.run(heartbeatMs);
  }
  assert.equal(newLeader.commitIndex, 21, 'the other members keep committing');
  assert.ok(slow.lastIndex <= 5, `${slow.lastIndex}`);
  while (slow.lastIndex < 21) {
    slow.apply(null, slow.node.state.log.handedOut);
    cluster.run(2 * heartbeatMs);
  }
});
