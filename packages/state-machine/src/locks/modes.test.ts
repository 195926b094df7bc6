// Shared locks, semaphores, multi-lock requests and successors.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LockClaim, type LockName } from '@conclave/protocol';
import { describeLock, granted, stateOf, withSessions } from '../../testing/lock-scenarios.ts';
import type { MachineMember } from '../../testing/member.ts';
import {
  acquire,
  acquireAll,
  election,
  expire,
  lock,
  permits,
  put,
  release,
  semaphore,
  session,
  share,
  txn,
} from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';
import { LockRequest } from './lock.ts';
import { WaitQueue } from './queue.ts';

const [a, b, s] = [lock('a'), lock('b'), semaphore('s')];

test('a release looks at each queue only a few times for each request that it grants', (context) => {
  const member = withSessions(2);
  const readers = 20;
  const claims = Array.from({ length: 64 }, (_, i): LockClaim => ({ mode: 'shared', name: lock(`${i}`) }));
  member.do(acquire(lock('0')), session(1, 1));
  for (let i = 1; i <= readers; i++) member.do(acquireAll(claims), session(2, i));
  member.do(acquireAll(claims.with(63, { mode: 'exclusive', name: lock('63') })), session(1, 2));
  const looks = context.mock.getter(WaitQueue.prototype, 'first').mock;
  assert.equal(granted(member.do(release(1, 2), session(1, 3))).length, readers);
  assert.ok(looks.callCount() < 3 * claims.length * readers, `${looks.callCount()} looks`);
});

test('a transaction reads the holders of a lock once, however many of its compares name that lock', (context) => {
  const member = withSessions(1);
  for (let i = 1; i <= 10; i++) member.do(share(a), session(1, i));
  const compare = { target: 'lock', name: a, fence: member.machine.revision, holder: null } as const;
  const reads = context.mock.getter(LockRequest.prototype, 'isDelayed').mock;
  const { response } = member.do(txn([], { compares: Array.from({ length: 100 }, () => compare) }));
  assert.ok(response?.type === 'txn' && response.succeeded);
  assert.equal(reads.callCount(), 10);
});

test('readers share, a writer waits for all of them, and a reader behind a waiting writer waits its turn', () => {
  const member = withSessions(4);
  assert.deepEqual(stateOf(member.do(share(a), session(1, 1))), { state: 'held', fence: 2 });
  assert.deepEqual(stateOf(member.do(share(a), session(2, 1))), { state: 'held', fence: 3 });
  assert.deepEqual(stateOf(member.do(acquire(a), session(3, 1))), { state: 'queued', ahead: 2 });
  assert.deepEqual(stateOf(member.do(share(a), session(4, 1))), { state: 'queued', ahead: 3 });
  assert.deepEqual(granted(member.do(release(1, 2), session(1, 2))), []);
  assert.deepEqual(granted(member.do(release(1, 3), session(2, 2))), ['3:1']);
  assert.deepEqual(granted(member.do(release(1, 4), session(3, 2))), ['4:1']);
});

test('adjacent readers are granted in one revision, up to the next writer', () => {
  const member = withSessions(6);
  member.do(acquire(a), session(1, 1));
  for (const id of [2, 3, 4]) member.do(share(a), session(id, 1));
  member.do(acquire(a), session(5, 1));
  member.do(share(a), session(6, 1));
  assert.deepEqual(granted(member.do(release(1, 2), session(1, 2))), ['2:1', '3:1', '4:1']);
  assert.deepEqual(
    describeLock(member, a).holders.map(({ fence, session: id }) => [id, fence]),
    [
      [2, 3],
      [3, 3],
      [4, 3],
    ],
  );
});

test('a writer that leaves the queue unblocks the readers behind it', () => {
  for (const leaves of [
    (member: MachineMember) => member.do({ type: 'lockCancel', sequence: 1, loss: null }, session(2, 2)),
    (member: MachineMember) => member.do({ type: 'sessionClose', session: 2, loss: null }),
    (member: MachineMember) => member.do(expire(2, member.term)),
  ]) {
    const member = withSessions(3);
    member.do(share(a), session(1, 1));
    member.do(acquire(a), session(2, 1));
    member.do(share(a), session(3, 1));
    assert.deepEqual(granted(leaves(member)), ['3:1']);
  }
});

test('holds that share a fence are guarded and released separately', () => {
  const member = withSessions(3);
  member.do(acquire(a), session(1, 1));
  for (const id of [2, 3]) member.do(share(a), session(id, 1));
  member.do(release(1, 2), session(1, 2));
  member.do(release(1, 3), session(2, 2));
  const isGuarded = (holder: { session: number; sequence: number } | null): boolean => {
    const guarded = txn([put('k', 'v')], { compares: [{ target: 'lock', name: a, fence: 3, holder }] });
    const { response } = member.do(guarded);
    return response?.type === 'txn' && response.succeeded;
  };
  assert.equal(isGuarded({ session: 2, sequence: 1 }), false);
  assert.equal(isGuarded({ session: 3, sequence: 1 }), true);
  assert.equal(isGuarded(null), true);
});

test('lockRevoke revokes all holds with the fence, or only the specified one', () => {
  for (const named of [true, false]) {
    const member = withSessions(4);
    member.do(acquire(a), session(1, 1));
    for (const id of [2, 3]) member.do(share(a), session(id, 1));
    member.do(acquire(a), session(4, 1));
    member.do(release(1, 2), session(1, 2));
    const holder = named ? { session: 2, sequence: 1 } : null;
    const revoked = member.do({ type: 'lockRevoke', name: a, fence: 3, holder, now: true });
    assert.deepEqual(granted(revoked), named ? [] : ['4:1']);
    assert.equal(describeLock(member, a).holding, 1);
  }
});

test('a delayed shared hold blocks writers but not readers', () => {
  const member = withSessions(3);
  member.do(share(a, { lockDelayMs: 500 }), session(1, 1));
  assert.deepEqual(member.do(expire(1, member.term)).deadlines[0], {
    type: 'delayStarted',
    session: 1,
    sequence: 1,
    delayMs: 500,
  });
  assert.equal(stateOf(member.do(share(a), session(2, 1))).state, 'held');
  assert.equal(stateOf(member.do(acquire(a), session(3, 1))).state, 'queued');
  member.do(release(1, 3), session(2, 2));
  member.checkpoint();
  member.restart();
  assert.deepEqual(member.machine.deadlines().delays, [{ session: 1, sequence: 1, delayMs: 500 }]);
  const ended = member.do({ type: 'lockDelayEnd', session: 1, sequence: 1, term: member.term });
  assert.deepEqual(granted(ended), ['3:1']);
});

test('permits are granted in queue order, even if a later request would fit', () => {
  const member = withSessions(4);
  assert.equal(stateOf(member.do(permits(s, 2, 3), session(1, 1))).state, 'held');
  assert.deepEqual(stateOf(member.do(permits(s, 2, 3), session(2, 1))), { state: 'queued', ahead: 1 });
  assert.deepEqual(stateOf(member.do(permits(s, 1, 3), session(3, 1))), { state: 'queued', ahead: 2 });
  assert.deepEqual(stateOf(member.do(permits(s, 1, 3, { wait: false }), session(4, 1))), { state: 'refused' });
  assert.deepEqual(granted(member.do(release(1, 2), session(1, 2))), ['2:1', '3:1']);
  assert.equal(describeLock(member, s).limit, 3);
});

test('a semaphore in use has one limit', () => {
  const member = withSessions(2);
  member.do(permits(s, 1, 3), session(1, 1));
  const { response } = member.do(permits(s, 1, 4), session(2, 1));
  assert.ok(response?.type === 'error');
  assert.deepEqual([response.code, response.details], ['INVALID_ARGUMENT', { limit: 3 }]);
  assert.match(response.message, /the semaphore is in use with 3 permits, but the request specifies 4/);
  member.do(release(1, 2), session(1, 2));
  assert.equal(stateOf(member.do(permits(s, 1, 4), session(2, 2))).state, 'held');
});

test('several locks are granted together or not at all, and none is held while the others are awaited', () => {
  const member = withSessions(4);
  member.do(acquire(b), session(1, 1));
  assert.deepEqual(stateOf(member.do(both({ wait: false }), session(2, 1))), { state: 'refused' });
  assert.deepEqual(stateOf(member.do(both(), session(2, 2))), { state: 'queued', ahead: 1 });
  assert.equal(describeLock(member, a).holding, 0);
  // A later request for `a` queues behind it, even though `a` is free.
  assert.equal(stateOf(member.do(acquire(a), session(3, 1))).state, 'queued');
  assert.deepEqual(granted(member.do(release(1, 2), session(1, 2))), ['2:2']);
  assert.deepEqual(
    [a, b].map((name) => describeLock(member, name).holders[0]?.session),
    [2, 2],
  );
  assert.deepEqual(granted(member.do(release(2, 3), session(2, 3))), ['3:1']);
  assert.equal(describeLock(member, b).holding, 0);
});

test('a canceled multi-lock request leaves all its queues', () => {
  const member = withSessions(4);
  member.do(acquire(b), session(1, 1));
  member.do(both(), session(2, 1));
  member.do(acquire(a), session(3, 1));
  assert.deepEqual(granted(member.do({ type: 'lockCancel', sequence: 1, loss: null }, session(2, 2))), ['3:1']);
  assert.equal(describeLock(member, b).waiting, 0);
});

test('a release can pass an exclusive lock to a chosen successor', () => {
  const member = withSessions(4);
  const name = election('e');
  for (const id of [1, 2, 3]) member.do(acquire(name, { value: bytes(`${id}`) }), session(id, 1));
  const absent = member.do(release(1, 2, { session: 4, sequence: 1 }), session(1, 2));
  assert.deepEqual(absent.response, { type: 'lockRelease', revision: 2, outcome: 'kept' });
  const transferred = member.do(release(1, 2, { session: 3, sequence: 1 }), session(1, 3));
  assert.deepEqual(transferred.response, { type: 'lockRelease', revision: 3, outcome: 'released' });
  assert.deepEqual(granted(transferred), ['3:1']);
  assert.equal(transferred.events?.events.length, 1);
  assert.deepEqual(
    describeLock(member, name).queue.map((waiter) => waiter.session),
    [2],
  );
});

test('an immediate revocation with the right fence ends a running lock delay', () => {
  const member = withSessions(2);
  member.do(acquire(a), session(1, 1));
  member.do(acquire(a), session(2, 1));
  const revocation = { type: 'lockRevoke', name: a, fence: 2, holder: null } as const;
  member.do({ ...revocation, now: false });
  assert.deepEqual(granted(member.do({ ...revocation, now: false })), []);
  assert.deepEqual(granted(member.do({ ...revocation, fence: 3, now: true })), []);
  const ended = member.do({ ...revocation, now: true });
  assert.deepEqual(granted(ended), ['2:1']);
  assert.deepEqual(ended.deadlines, [{ type: 'delayEnded', session: 1, sequence: 1 }]);
});

test('a lock with more than 64 holders sends no contended notifications', () => {
  for (const [readers, notifications] of [
    [64, 64],
    [65, 0],
  ] as const) {
    const member = withSessions(2);
    for (let i = 1; i <= readers; i++) member.do(share(a), session(1, i));
    assert.equal(member.do(acquire(a), session(2, 1)).notifications.length, notifications);
  }
});

test('the first waiter triggers a contended notification, and a grant reports remaining waiters', () => {
  const member = withSessions(3);
  member.do(acquire(a), session(1, 1));
  const first = member.do(acquire(a), session(2, 1));
  assert.deepEqual(first.notifications, [{ type: 'contended', session: 1, sequence: 1 }]);
  assert.deepEqual(member.do(acquire(a), session(3, 1)).notifications, []);
  const next = member.do(release(1, 2), session(1, 2)).notifications;
  assert.deepEqual(next[0], { type: 'granted', session: 2, sequence: 1, fence: 3, contended: true });
});

test('invalid claims are rejected', () => {
  const member = withSessions(1);
  const exclusive = (name: LockName): LockClaim => ({ mode: 'exclusive', name });
  const invalid: readonly (readonly LockClaim[])[] = [
    [],
    [exclusive(a), exclusive(a)],
    [exclusive(a), exclusive(election('e'))],
    [exclusive(s)],
    [{ mode: 'shared', name: election('e') }],
    [{ mode: 'permits', name: a, limit: 1, count: 1 }],
    [{ mode: 'permits', name: s, limit: 1, count: 2 }],
  ];
  for (const claims of invalid) {
    assert.throws(() => member.do(acquireAll(claims), session(1, 1)), { code: 'INVALID_ARGUMENT' });
  }
  assert.throws(() => member.do(acquire(a, { heldLocks: [1, 1] }), session(1, 1)), { code: 'INVALID_ARGUMENT' });
  assert.throws(() => member.do(acquire(a, { heldLocks: [1], wait: false }), session(1, 1)), {
    code: 'INVALID_ARGUMENT',
  });
});

function both(more: { readonly wait?: boolean } = {}): ReturnType<typeof acquireAll> {
  const claims = [a, b].map((name): LockClaim => ({ mode: 'exclusive', name }));
  return acquireAll(claims, more);
}
