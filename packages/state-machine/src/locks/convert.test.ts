// Upgrades and downgrades between shared and exclusive mode.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LockClaim, LockConvert, LockConvertResult, LockDescription } from '@conclave/protocol';
import { codeOf, withSessions } from '../../testing/lock-scenarios.ts';
import type { MachineMember } from '../../testing/member.ts';
import { acquire, acquireAll, election, expire, lock, release, session, share, txn } from '../../testing/operations.ts';
import type { Applied } from '../apply.ts';

const a = lock('a');

test('a sole holder upgrades and downgrades immediately, with a new fence each time', () => {
  const member = withSessions(3);
  member.do(share(a), session(1, 1));
  assert.deepEqual(resultOf(member.do(upgrade(1), session(1, 2))), { revision: 3, outcome: 'held', fence: 3 });
  assert.equal(stateOf(member.do(share(a), session(2, 1))), 'queued');
  assert.equal(stateOf(member.do(acquire(a), session(3, 1))), 'queued');
  const shared = member.do(downgrade(1), session(1, 3));
  assert.deepEqual(resultOf(shared), { revision: 4, outcome: 'held', fence: 4 });
  assert.deepEqual(
    granted(shared),
    ['2:1 under 4'],
    'the downgrade admits the first reader but not the writer behind it',
  );
  assert.deepEqual(modes(member), ['shared', 'shared']);
  // A repeated downgrade issues no new fence.
  assert.deepEqual(resultOf(member.do(downgrade(1), session(1, 4))), { revision: 4, outcome: 'held', fence: 4 });
});

test('an upgrade waits for the other readers and blocks new ones', () => {
  const member = withSessions(5);
  for (const id of [1, 2, 3]) member.do(share(a), session(id, 1));
  const waits = member.do(upgrade(1), session(1, 2));
  assert.deepEqual(resultOf(waits), { revision: 4, outcome: 'queued', fence: 2 });
  assert.deepEqual(notifiedRequests(waits, 'contended'), ['2:1', '3:1'], 'only the other holders are notified');
  assert.equal(stateOf(member.do(share(a), session(4, 1))), 'queued', 'a stream of readers would starve it');
  assert.equal(stateOf(member.do(share(a, { wait: false }), session(5, 1))), 'refused');
  assert.deepEqual(
    describe(member).queue.map(({ mode, session: id }) => `${id} ${mode}`),
    ['1 exclusive', '4 shared'],
  );
  member.checkpoint();
  member.restart();
  assert.deepEqual(granted(member.do(release(1, 3), session(2, 2))), []);
  assert.deepEqual(granted(member.do(release(1, 4), session(3, 2))), ['1:1 under 5']);
  assert.deepEqual(modes(member), ['exclusive']);
  // The old fence can no longer guard a write or release the lock.
  assert.equal(isGuarded(member, 2), false);
  assert.equal(isGuarded(member, 5), true);
  member.do(release(1, 2), session(1, 3));
  assert.deepEqual(modes(member), ['exclusive']);
  assert.deepEqual(granted(member.do(release(1, 5), session(1, 4))), ['4:1 under 6']);
});

test('a pending upgrade keeps its shared hold, and abandoning it unblocks the queue', () => {
  const ways: readonly ((member: MachineMember) => Applied)[] = [
    (member) => member.do(downgrade(1), session(1, 3)),
    (member) => member.do(release(1, 2), session(1, 3)),
    (member) => member.do({ type: 'lockCancel', sequence: 1, loss: null }, session(1, 3)),
    (member) => member.do({ type: 'sessionClose', session: 1, loss: null }),
    (member) => member.do(expire(1, member.term)),
    (member) => member.do({ type: 'lockRevoke', name: a, fence: 2, holder: null, now: true }),
    // The delayed hold blocks writers but not readers.
    (member) => member.do({ type: 'lockRevoke', name: a, fence: 2, holder: null, now: false }),
  ];
  for (const [i, way] of ways.entries()) {
    const member = withSessions(4);
    member.do(share(a, { lockDelayMs: 500 }), session(1, 1));
    member.do(share(a), session(2, 1));
    member.do(upgrade(1), session(1, 2));
    member.do(share(a), session(3, 1));
    assert.equal(isGuarded(member, 2), true);
    assert.deepEqual(granted(way(member)), ['3:1 under 4'], `way ${i}`);
    // The abandoned upgrade does not block a new one.
    assert.equal(resultOf(member.do(upgrade(1), session(2, 2)))?.outcome, 'queued', `way ${i}`);
  }
});

test('revoking all holders does not grant a pending upgrade midway', () => {
  const everything = { type: 'lockRevoke', name: a, fence: 3, holder: null } as const;
  const others: readonly ((member: MachineMember) => void)[] = [
    () => {},
    // Only a delayed hold blocks the upgrade, and the final revocation removes it too.
    (member) => member.do({ ...everything, holder: { session: 1, sequence: 1 }, now: false }),
  ];
  for (const [i, other] of others.entries()) {
    const member = withSessions(3);
    member.do(acquire(a), session(3, 1));
    for (const id of [1, 2]) member.do(share(a), session(id, 1));
    member.do(release(1, 2), session(3, 2));
    member.do(upgrade(1), session(2, 2));
    other(member);
    member.do(acquire(a), session(3, 3));
    const revoked = member.do({ ...everything, now: true });
    assert.deepEqual(granted(revoked), ['3:3 under 4'], `way ${i}`);
  }
});

test('a closing session is not granted an upgrade that only its own hold blocked', () => {
  const member = withSessions(2);
  for (const sequence of [1, 2]) member.do(share(a), session(1, sequence));
  member.do(upgrade(2), session(1, 3));
  member.do(acquire(a), session(2, 1));
  const closed = member.do({ type: 'sessionClose', session: 1, loss: null }, session(1, 4));
  assert.deepEqual(granted(closed), ['2:1 under 4']);
});

test('the second of two upgrades gets DEADLOCK with the cycle', () => {
  const member = withSessions(2);
  for (const id of [1, 2]) member.do(share(a), session(id, 1));
  member.do(upgrade(1), session(1, 2));
  const { response } = member.do(upgrade(1), session(2, 2));
  assert.ok(response?.type === 'error');
  assert.deepEqual([response.code, response.outcome], ['DEADLOCK', 'not-applied']);
  assert.equal(response.details['cycle'], 'lock "a" (2:1) → lock "a" (1:1) → lock "a" (2:1)');
  assert.deepEqual(modes(member), ['shared', 'shared']);
  assert.deepEqual(granted(member.do(release(1, 3), session(2, 3))), ['1:1 under 4']);
});

test('a cycle through an upgrade is detected in either order, even after a restart', () => {
  for (const upgradesLast of [true, false]) {
    const member = withSessions(2);
    member.do(acquire(lock('b')), session(1, 1));
    for (const id of [1, 2]) member.do(share(a), session(id, 2));
    // Session 2 keeps a and waits for b. Session 1 keeps b and upgrades a.
    const acquiring = (): Applied => member.do(acquire(lock('b'), { heldLocks: [2] }), session(2, 3));
    const upgrading = (): Applied => member.do(upgrade(2, { heldLocks: [1] }), session(1, 3));
    const [first, second] = upgradesLast ? [acquiring, upgrading] : [upgrading, acquiring];
    assert.equal(codeOf(first()), null);
    member.checkpoint();
    member.restart();
    assert.equal(codeOf(second()), 'DEADLOCK');
    // Without `heldLocks`, session 1 might release b, so there is no cycle.
    if (upgradesLast) assert.equal(resultOf(member.do(upgrade(2), session(1, 4)))?.outcome, 'queued');
  }
});

test('an upgrade deadlocks if it overtakes a waiter that keeps a hold on the same lock', () => {
  const member = withSessions(3);
  for (const id of [1, 2]) member.do(share(a), session(id, 1));
  member.do(acquire(lock('b')), session(3, 1));
  // Session 2 keeps its hold on a while it waits for b and a second hold on a, which the upgrade would block.
  const both: readonly LockClaim[] = [
    { mode: 'shared', name: a },
    { mode: 'exclusive', name: lock('b') },
  ];
  assert.equal(stateOf(member.do(acquireAll(both, { heldLocks: [1] }), session(2, 2))), 'queued');
  assert.equal(codeOf(member.do(upgrade(1), session(1, 2))), 'DEADLOCK');
  // The rejected upgrade blocks nothing.
  assert.deepEqual(granted(member.do(release(1, 4), session(3, 2))), ['2:2 under 5']);
});

test('two upgrades deadlock however many readers the lock has', () => {
  const member = withSessions(9);
  for (const id of [1, 2]) member.do(share(a), session(id, 1));
  for (let i = 0; i < 7_000; i++) {
    member.do(share(a), session(3 + (i % 7), Math.floor(i / 7) + 1));
  }
  assert.equal(resultOf(member.do(upgrade(1), session(1, 2)))?.outcome, 'queued');
  assert.equal(codeOf(member.do(upgrade(1), session(2, 2))), 'DEADLOCK');
  assert.equal(
    resultOf(member.do({ type: 'lockConvert', sequence: 1, mode: 'shared', wait: false, heldLocks: [] }, session(1, 3)))
      ?.outcome,
    'held',
  );
});

test('an immediate upgrade is rejected if blocking a queued reader would close a cycle', () => {
  const member = withSessions(3);
  member.do(share(a), session(1, 1));
  member.do(acquire(lock('b')), session(3, 1));
  // Session 2 is blocked only by b. Session 1 queues behind it for b and keeps a.
  const both: readonly LockClaim[] = [
    { mode: 'shared', name: a },
    { mode: 'exclusive', name: lock('b') },
  ];
  member.do(acquireAll(both), session(2, 1));
  member.do(acquire(lock('b'), { heldLocks: [1] }), session(1, 2));
  assert.equal(codeOf(member.do(upgrade(1), session(1, 3))), 'DEADLOCK');
  assert.deepEqual(modes(member), ['shared']);
  assert.deepEqual(granted(member.do(release(1, 3), session(3, 2))), ['2:1 under 4']);
});

test('a pending upgrade counts as exclusive for the readers in the queue', () => {
  const member = withSessions(4);
  for (const id of [1, 4]) member.do(share(a), session(id, 1));
  member.do(acquire(lock('b')), session(3, 1));
  const both: readonly LockClaim[] = [
    { mode: 'shared', name: a },
    { mode: 'exclusive', name: lock('b') },
  ];
  member.do(acquireAll(both), session(2, 1));
  member.do(acquire(lock('b'), { heldLocks: [1] }), session(1, 2));
  // The upgrade itself would be granted when session 4 releases, but sessions 1 and 2 would then block each other.
  assert.equal(codeOf(member.do(upgrade(1), session(1, 3))), 'DEADLOCK');
});

test('a cycle through a reader that is queued behind an upgrade is detected', () => {
  const member = withSessions(3);
  for (const id of [1, 2]) member.do(share(a), session(id, 1));
  member.do(acquire(lock('b')), session(3, 1));
  member.do(upgrade(1), session(1, 2));
  // Session 3 waits for the upgrade of 1, which waits for 2, which requests the lock that 3 keeps.
  assert.equal(stateOf(member.do(share(a, { heldLocks: [1] }), session(3, 2))), 'queued');
  assert.equal(codeOf(member.do(acquire(lock('b'), { heldLocks: [1] }), session(2, 2))), 'DEADLOCK');
});

test("conversion requires a session's hold on a single lock and honors wait: false", () => {
  const member = withSessions(2);
  member.do(acquire(election('e')), session(1, 1));
  const claims = [
    { mode: 'shared', name: a },
    { mode: 'shared', name: lock('b') },
  ] as const;
  member.do(acquireAll(claims), session(1, 2));
  for (const sequence of [1, 2])
    assert.equal(codeOf(member.do(downgrade(sequence), session(1, 2 + sequence))), 'INVALID_ARGUMENT');
  assert.deepEqual(resultOf(member.do(downgrade(9), session(1, 5))), { revision: 3, outcome: 'ended', fence: null });
  member.do(share(a), session(2, 1));
  assert.deepEqual(resultOf(member.do(upgrade(1, { wait: false }), session(2, 2))), {
    revision: 4,
    outcome: 'refused',
    fence: 4,
  });
  assert.deepEqual(resultOf(member.do(upgrade(1), session(2, 3)))?.outcome, 'queued');
  assert.equal(codeOf(member.do(upgrade(1), { identity: { by: 'none' } })), 'INVALID_ARGUMENT');
});

function upgrade(sequence: number, more: Partial<LockConvert> = {}): LockConvert {
  return { type: 'lockConvert', sequence, mode: 'exclusive', wait: true, heldLocks: [], ...more };
}

function downgrade(sequence: number): LockConvert {
  return { type: 'lockConvert', sequence, mode: 'shared', wait: false, heldLocks: [] };
}

function describe(member: MachineMember): LockDescription {
  const found = member.machine.query({ type: 'lock', name: a });
  assert.ok(found.type === 'lock');
  return found.lock;
}

function modes(member: MachineMember): string[] {
  return describe(member).holders.map(({ mode }) => mode);
}

function isGuarded(member: MachineMember, fence: number): boolean {
  const guard = { target: 'lock', name: a, fence, holder: { session: 1, sequence: 1 } } as const;
  const { response } = member.do(txn([], { compares: [guard] }));
  return response?.type === 'txn' && response.succeeded;
}

function resultOf({ response }: Applied): Omit<LockConvertResult, 'type'> | null {
  if (response?.type !== 'lockConvert') return null;
  const { fence, outcome, revision } = response;
  return { revision, outcome, fence };
}

function stateOf({ response }: Applied): string | null {
  return response?.type === 'lockAcquire' ? response.state : null;
}

function granted({ notifications }: Applied): string[] {
  return notifications.flatMap((notification) => {
    return notification.type === 'granted'
      ? `${notification.session}:${notification.sequence} under ${notification.fence}`
      : [];
  });
}

function notifiedRequests({ notifications }: Applied, type: 'contended'): string[] {
  return notifications.flatMap((notification) =>
    notification.type === type ? `${notification.session}:${notification.sequence}` : [],
  );
}
