import assert from 'node:assert/strict';
import { test } from 'node:test';
import { electionKey } from '@conclave/formats';
import { type LockName, limits, type Result, unnumbered } from '@conclave/protocol';
import { withSessions } from '../../testing/lock-scenarios.ts';
import { MachineMember } from '../../testing/member.ts';
import {
  acquire,
  election,
  expire,
  lock,
  one,
  proclaim,
  put,
  range,
  release,
  session,
  sessionOpen,
  txn,
} from '../../testing/operations.ts';
import { bytes, plain, text } from '../../testing/plain.ts';
import { deletionOverheadBytes, lockWeight, maxElectionValueBytes } from '../bounds.ts';
import type { ErrorResponse } from '../errors.ts';

const a = lock('a');

test('a lock is granted in log order, with the grant revision as its fence', () => {
  const member = withSessions(3);
  assert.deepEqual(requestLock(member, 1, 1, a), { state: 'held', fence: 2 });
  assert.deepEqual(requestLock(member, 2, 1, a), { state: 'queued', ahead: 1 });
  assert.deepEqual(requestLock(member, 3, 1, a), { state: 'queued', ahead: 2 });
  const first = member.do(release(1, 2), session(1, 2));
  assert.deepEqual(
    first.notifications.filter(({ type }) => type === 'granted'),
    [{ type: 'granted', session: 2, sequence: 1, fence: 3, contended: true }],
  );
  const second = member.do(release(1, 3), session(2, 2));
  assert.deepEqual(second.notifications[0], { type: 'granted', session: 3, sequence: 1, fence: 4, contended: false });
  assert.equal(second.revision, 4);
});

test('a lock is never granted to an expired session (etcd#11456)', () => {
  const member = withSessions(3);
  for (const id of [1, 2, 3]) requestLock(member, id, 1, a);
  member.do(expire(2, member.term));
  const { notifications } = member.do(release(1, 2), session(1, 2));
  assert.deepEqual(notifications[0], { type: 'granted', session: 3, sequence: 1, fence: 3, contended: false });
});

test('a session that ends is not granted its own second request', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 1, 2, a);
  requestLock(member, 2, 1, a);
  const { notifications } = member.do({ type: 'sessionClose', session: 1, loss: null }, session(1, 3));
  assert.deepEqual(notifications, [
    { type: 'granted', session: 2, sequence: 1, fence: 3, contended: false },
    { type: 'sessionEnded', session: 1, cause: 'closed' },
  ]);
});

test('a retried release never ends a later hold, even in the same session (etcd#22082)', () => {
  const member = withSessions(1);
  requestLock(member, 1, 1, a);
  requestLock(member, 1, 2, a);
  member.do(release(1, 2), session(1, 3));
  // The same command again, and the same release under a new identity.
  assert.equal(member.do(release(1, 2), session(1, 3)).repeated, true);
  assert.deepEqual(member.do(release(1, 2), session(1, 4)).response, {
    type: 'lockRelease',
    revision: 3,
    outcome: 'ended',
  });
  assert.deepEqual(requestLock(member, 1, 2, a), { state: 'held', fence: 3 });
});

test('a retried acquire reports the current state of its request', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  assert.deepEqual(requestLock(member, 2, 1, a), { state: 'queued', ahead: 1 });
  member.do(release(1, 2), session(1, 2));
  assert.deepEqual(requestLock(member, 2, 1, a), { state: 'held', fence: 3 });
  member.do(release(1, 3), session(2, 2));
  assert.deepEqual(requestLock(member, 2, 1, a), { state: 'released', fence: 3 });
});

test('only the holder can release a lock, and a revocation delays the next grant', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 2, 1, a);
  const others = member.do(release(1, 2), session(2, 2)).response;
  assert.equal(others?.type === 'lockRelease' && others.outcome, 'ended');
  const revoked = member.do({ type: 'lockRevoke', name: a, fence: 2, holder: null, now: false });
  assert.deepEqual(revoked.response, { type: 'lockRevoke', revision: 2, revoked: true, delayMs: 10_000 });
  assert.deepEqual(plain(revoked.deadlines), [
    plain({ type: 'delayStarted', session: 1, sequence: 1, delayMs: 10_000 }),
  ]);
  const notification = { type: 'revoked', session: 1, sequence: 1, fence: 2, author: null, reason: null } as const;
  assert.deepEqual(revoked.notifications, [{ ...notification, delayMs: 10_000 }]);
  assert.equal(
    member.do({ type: 'lockDelayEnd', session: 1, sequence: 1, term: member.term + 1 }).notifications.length,
    0,
  );
  const ended = member.do({ type: 'lockDelayEnd', session: 1, sequence: 1, term: member.term });
  assert.deepEqual(ended.notifications, [{ type: 'granted', session: 2, sequence: 1, fence: 3, contended: false }]);
});

test('an immediate revocation notifies the holder before the next grant', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 2, 1, a);
  const revoked = member.do({ type: 'lockRevoke', name: a, fence: 2, holder: null, now: true });
  assert.deepEqual(revoked.notifications, [
    { type: 'revoked', session: 1, sequence: 1, fence: 2, delayMs: 0, author: null, reason: null },
    { type: 'granted', session: 2, sequence: 1, fence: 3, contended: false },
  ]);
  assert.deepEqual(revoked.deadlines, []);
});

test('closing a session from another session counts as a revocation', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 2, 1, a);
  const { notifications } = member.do({ type: 'sessionClose', session: 1, loss: null }, session(2, 2));
  assert.deepEqual(notifications, [{ type: 'sessionEnded', session: 1, cause: 'revoked' }]);
});

test("a revoked session's locks are delayed by its TTL", () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 2, 1, a);
  const { notifications, deadlines } = member.do({ type: 'leaseRevoke', lease: 1 });
  assert.deepEqual(notifications, [{ type: 'sessionEnded', session: 1, cause: 'revoked' }]);
  assert.deepEqual(plain(deadlines[0]), plain({ type: 'delayStarted', session: 1, sequence: 1, delayMs: 10_000 }));
});

test('the lock delay also applies when a session revokes itself', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 2, 1, a);
  const { notifications, deadlines } = member.do({ type: 'leaseRevoke', lease: 1 }, session(1, 2));
  assert.deepEqual(notifications, [{ type: 'sessionEnded', session: 1, cause: 'revoked' }]);
  assert.deepEqual(plain(deadlines[0]), plain({ type: 'delayStarted', session: 1, sequence: 1, delayMs: 10_000 }));
});

test('lockDelayMs applies when a session expires but not when it closes', () => {
  for (const orderly of [true, false]) {
    const member = withSessions(1);
    member.do(acquire(a, { lockDelayMs: 700 }), session(1, 1));
    if (orderly) member.do({ type: 'sessionClose', session: 1, loss: null }, session(1, 2));
    else member.do(expire(1, member.term));
    member.do(sessionOpen(9));
    const state = requestLock(member, 2, 1, a);
    assert.deepEqual(state, orderly ? { state: 'held', fence: 3 } : { state: 'queued', ahead: 0 });
  }
});

test('a cancel that overtakes its acquire prevents it', () => {
  const member = withSessions(1);
  const cancelled = member.do({ type: 'lockCancel', sequence: 1, loss: null }, session(1, 2));
  assert.deepEqual(cancelled.response, { type: 'lockCancel', revision: 1, was: 'ended' });
  assert.deepEqual(requestLock(member, 1, 1, a), { state: 'cancelled' });
  assert.equal(member.machine.revision, 1);
});

test('an acquire with wait: false fails on a held lock, and so does its retry', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  const tryAcquire = acquire(a, { wait: false });
  assert.deepEqual(stateOf(member.do(tryAcquire, session(2, 1)).response), { state: 'refused' });
  member.do(release(1, 2), session(1, 2));
  assert.deepEqual(stateOf(member.do(tryAcquire, session(2, 1)).response), { state: 'refused' });
});

test('a guarded transaction succeeds only while its fence is held', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  const guarded = txn([put('k', 'v')], { compares: [{ target: 'lock', name: a, fence: 2, holder: null }] });
  const succeeded = (): unknown => {
    const { response } = member.do(guarded);
    return response?.type === 'txn' && response.succeeded;
  };
  assert.equal(succeeded(), true);
  member.do({ type: 'sessionClose', session: 1, loss: null });
  requestLock(member, 2, 1, a);
  assert.equal(succeeded(), false);
});

test('a new election leader replaces the value in one revision, with its fence as the create revision', () => {
  const member = withSessions(2);
  const name = election('e');
  member.do(acquire(name, { value: bytes('one') }), session(1, 1));
  member.do(acquire(name, { value: bytes('two') }), session(2, 1));
  member.do(proclaim(name, 2, 'one, later'), session(1, 2));
  assert.deepEqual(published(member, 'e'), {
    value: 'one, later',
    createRevision: 2,
    modRevision: 3,
    version: 2,
    lease: 1,
  });
  const { events, revision } = member.do(expire(1, member.term));
  assert.equal(revision, 4);
  assert.deepEqual(
    events?.events.map(({ type, previous }) => [type, text(previous!.value!)]),
    [['put', 'one, later']],
  );
  assert.deepEqual(published(member, 'e'), { value: 'two', createRevision: 4, modRevision: 4, version: 1, lease: 2 });
  assert.deepEqual(member.do(proclaim(name, 2, 'late'), session(2, 2)).response, {
    type: 'proclaim',
    revision: 4,
    written: false,
  });
  const left = member.do(release(1, 4), session(2, 3));
  assert.deepEqual(
    left.events?.events.map((event) => [event.type, event.type === 'delete' && event.cause]),
    [['delete', 'release']],
  );
});

test('session expiry releases locks, leaves queues and deletes keys in one revision', () => {
  const member = withSessions(2);
  requestLock(member, 1, 1, a);
  requestLock(member, 2, 1, a);
  member.do(acquire(election('e')), session(1, 2));
  requestLock(member, 2, 2, lock('b'));
  requestLock(member, 1, 3, lock('b'));
  for (const key of ['z', 'y']) member.do(put(key, 'v', { lease: 1 }));
  const before = member.machine.revision;
  const { revision, events } = member.do(expire(1, member.term));
  assert.equal(revision, before + 1);
  assert.deepEqual(
    events?.events.map((event) => [event.type, event.type === 'delete' ? text(event.key) : '']),
    [
      ['delete', `\u0000ee`],
      ['delete', 'y'],
      ['delete', 'z'],
    ],
  );
  assert.deepEqual(requestLock(member, 2, 1, a), { state: 'held', fence: before + 1 });
});

test('an expiry from another term is ignored (etcd#15247, etcd#12528)', () => {
  const member = withSessions(1);
  member.term = 5;
  for (const stale of [expire(1, 4), expire(1, 6)]) {
    const { response, notifications } = member.do(stale);
    assert.deepEqual([response, notifications], [null, []]);
    assert.ok(member.machine.session(1));
  }
  member.do(expire(1, 5));
  assert.equal(member.machine.session(1), null);
});

test('a session cannot have more holds and keys than one entry can remove', () => {
  const member = withSessions(1);
  let sequence = 0;
  const next = (): ReturnType<typeof session> => {
    sequence += 1;
    return session(1, sequence, Math.max(1, sequence - 1));
  };
  for (let i = 1; i < limits.maxLeaseChanges / lockWeight; i++) member.do(acquire(lock(`${i}`)), next());
  assert.equal(codeOf(member.do(acquire(election('x')), next()).response), 'LIMIT_EXCEEDED');
  assert.equal(stateOf(member.do(acquire(lock('last')), next()).response).state, 'held');
  assert.equal(codeOf(member.do(acquire(lock('one too many')), next()).response), 'LIMIT_EXCEEDED');
  assert.equal(codeOf(member.do(put('k', 'v', { lease: 1 }), next()).response), 'LIMIT_EXCEEDED');
  // A release frees capacity.
  assert.deepEqual(member.do(release(1, 2), next()).response?.type, 'lockRelease');
  assert.equal(stateOf(member.do(acquire(lock('again')), next()).response).state, 'held');
  assert.equal(member.do({ type: 'sessionClose', session: 1, loss: null }).notifications.length, 1);
});

test("a lease's keys are limited by the size of their delete events, including keys that move to it", () => {
  const member = new MachineMember();
  for (let i = 0; i < 2; i++) member.do({ type: 'leaseGrant', ttlMs: 5_000 });
  const key = new Uint8Array(limits.maxKeyBytes).fill(1);
  const attach = (i: number, lease: number): string | null => {
    new DataView(key.buffer).setUint16(1, i);
    return codeOf(member.do({ ...put('', '', { lease }), key }).response);
  };
  const capacity = Math.floor(limits.maxEventBytesPerEntry / (key.length + deletionOverheadBytes));
  for (let i = 0; i < capacity; i++) assert.equal(attach(i, 1), null);
  assert.deepEqual([attach(capacity, 2), attach(capacity, 1), attach(0, 1)], [null, 'LIMIT_EXCEEDED', null]);
  assert.deepEqual([attach(0, 2), attach(capacity, 1)], [null, null]);
});

test('an oversized election value is rejected', () => {
  const member = withSessions(1);
  const value = new Uint8Array(maxElectionValueBytes + 1);
  assert.equal(codeOf(member.do(acquire(election('e'), { value }), session(1, 1)).response), 'TOO_LARGE');
});

test('an unnumbered cancel is not deduplicated, and an unnumbered acquire is rejected', () => {
  const member = withSessions(1);
  for (const sequence of [1, 2]) {
    assert.equal(stateOf(member.do(acquire(a), session(1, sequence)).response).state, 'held');
    const { response } = member.do({ type: 'lockCancel', sequence, loss: null }, session(1, unnumbered));
    assert.equal(response?.type === 'lockCancel' && response.was, 'held');
  }
  const { response } = member.do(acquire(a), session(1, unnumbered));
  assert.equal(response?.type === 'error' && response.code, 'INVALID_ARGUMENT');
});

function requestLock(member: MachineMember, id: number, sequence: number, name: LockName): object {
  return stateOf(member.do(acquire(name), session(id, sequence)).response);
}

function stateOf(response: Result | ErrorResponse | null): { readonly state: string } {
  assert.ok(response?.type === 'lockAcquire');
  const { type: _, revision: __, ...state } = response;
  return state;
}

function published(member: MachineMember, name: string): object {
  const found = member.machine.query(range({ key: electionKey(bytes(name)), end: null }));
  assert.ok(found.type === 'range');
  const { key: _, value, ...entry } = found.entries[0]!;
  return { value: text(value!), ...entry };
}

function codeOf(response: Result | ErrorResponse | null): string | null {
  return response?.type === 'error' ? response.code : null;
}

test('locks are listed in the order of their names, page by page', () => {
  const member = withSessions(1);
  for (const [i, name] of ['b', 'a', 'c', 'ab'].entries()) requestLock(member, 1, i + 1, lock(name));
  member.do(acquire(election('a')), session(1, 5));
  const page = (after: string | null, prefix?: string): unknown => {
    const found = member.machine.query({
      type: 'locks',
      kind: 'lock',
      after: after === null ? null : bytes(after),
      limit: 2,
      prefix: prefix === undefined ? null : bytes(prefix),
    });
    return found.type === 'locks' && [found.locks.map(({ name }) => text(name.name)), found.more];
  };
  assert.deepEqual(page(null), [['a', 'ab'], true]);
  assert.deepEqual(page('ab'), [['b', 'c'], false]);
  assert.deepEqual(page('c'), [[], false]);
  assert.deepEqual(page(null, 'a'), [['a', 'ab'], false]);
  assert.deepEqual(page('a', 'a'), [['ab'], false]);
  assert.deepEqual(page('a', 'b'), [['b'], false]);
  assert.deepEqual(page('b', 'a'), [[], false]);
});

test('election keys are visible only when requested explicitly', () => {
  const member = withSessions(1);
  member.do(acquire(election('e')), session(1, 1));
  const all = member.machine.query(range({ key: bytes(''), end: bytes('') }));
  assert.ok(all.type === 'range');
  assert.equal(all.count, 0);
  const named = member.machine.query(range(one('\u0000ee')));
  assert.ok(named.type === 'range');
  assert.equal(named.count, 1);
});
