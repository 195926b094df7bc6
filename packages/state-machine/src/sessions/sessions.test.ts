import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { MachineMember } from '../../testing/member.ts';
import {
  acquire,
  compact,
  everything,
  lock,
  put,
  range,
  remove,
  session,
  sessionAttach,
  sessionOpen,
  txn,
} from '../../testing/operations.ts';
import { bytes, hex } from '../../testing/plain.ts';
import { maxCachedBytesPerSession, maxCachedResponseBytes } from '../bounds.ts';
import type { Response } from '../errors.ts';
import { prepareForSession } from './cached-response.ts';

test('a command from an ended or unknown session is not applied', () => {
  const member = withSession();
  member.do({ type: 'sessionClose', session: 1, loss: null });
  for (const id of [1, 77]) {
    const { response } = member.do(put('a', '1'), session(id, 1));
    assert.ok(response?.type === 'error');
    // The outcome is unknown, because an earlier copy may have been applied before the session ended.
    assert.deepEqual([response.code, response.outcome], ['SESSION_EXPIRED', 'unknown']);
  }
  assert.equal(member.machine.revision, 1);
});

test('a duplicate command gets the same response and has no effect, in any order', () => {
  const member = withSession();
  const second = member.do(put('a', '2'), session(1, 2));
  const first = member.do(put('a', '1'), session(1, 1));
  for (const [sequence, applied] of [
    [1, first],
    [2, second],
  ] as const) {
    const again = member.do(put('a', `${sequence}`), session(1, sequence));
    assert.equal(again.repeated, true);
    assert.deepEqual(again.response, applied.response);
    assert.equal(again.events, null);
  }
  assert.equal(member.machine.revision, 3);
});

test('a cached FUTURE_REVISION error keeps its revision detail', () => {
  const member = withSession();
  member.do(put('a', '1'));
  for (const isRepeated of [false, true]) {
    const { repeated, response } = member.do(compact(9), session(1, 1));
    assert.equal(repeated, isRepeated);
    assert.ok(response?.type === 'error');
    assert.deepEqual([response.code, response.details], ['FUTURE_REVISION', { revision: 2 }]);
  }
});

test('resuming requires a live session, its secret, and a higher epoch', () => {
  const member = withSession();
  const claim = (epoch: number, more: { session?: number; secret?: number } = {}): unknown => {
    const { notifications, response } = member.do(sessionAttach({ session: 1, epoch, ...more }));
    assert.ok(response?.type === 'sessionAttach');
    const moved = notifications.map((notification) =>
      notification.type === 'sessionMoved' ? notification.epoch : notification.type,
    );
    return [response.sessions.map(({ ttlMs }) => ttlMs), moved];
  };
  assert.deepEqual(claim(2, { secret: 9 }), [[null], []]);
  assert.deepEqual(claim(2, { session: 7 }), [[null], []]);
  assert.deepEqual(claim(2), [[10_000], [2]]);
  assert.deepEqual(claim(2), [[null], []]);
  assert.deepEqual(claim(1), [[null], []]);
  member.checkpoint();
  member.restart();
  assert.deepEqual(claim(2), [[null], []], 'the epoch survives a restart');
  assert.deepEqual(claim(7), [[10_000], [7]]);
  member.do({ type: 'sessionClose', session: 1, loss: null });
  assert.deepEqual(claim(8), [[null], []]);
});

test('a new command with an old epoch is fenced, but a duplicate gets its cached response', () => {
  const member = withSession();
  const first = member.do(put('a', '1'), session(1, 1));
  member.do(sessionAttach({ session: 1, epoch: 1 }));
  const late = member.do(put('b', '2'), session(1, 2));
  assert.ok(late.response?.type === 'error');
  assert.deepEqual([late.response.code, late.response.outcome], ['FENCED', 'not-applied']);
  assert.equal(member.machine.revision, 2);
  const again = member.do(put('a', '1'), session(1, 1));
  assert.deepEqual([again.repeated, again.response], [true, first.response]);
  // FENCED is not cached, so a retry on the current connection executes.
  const present = member.do(put('b', '2'), session(1, 2, 1, 1));
  assert.deepEqual([present.repeated, present.response?.type], [false, 'put']);
});

test('errors are cached like results', () => {
  const member = withSession();
  const orphan = put('a', '1', { lease: 2 });
  assert.equal(codeOf(member.do(orphan, session(1, 1)).response), 'NOT_FOUND');
  member.do({ type: 'leaseGrant', ttlMs: 5_000 });
  const again = member.do(orphan, session(1, 1));
  assert.equal(again.repeated, true);
  assert.equal(codeOf(again.response), 'NOT_FOUND');
  assert.equal(member.do(orphan, session(1, 2)).response?.type, 'put');
});

test('error messages are not stored, so that members of different releases agree', () => {
  const member = withSession();
  member.do(put('a', '1', { lease: 2 }), session(1, 1));
  for (const { value } of member.checkpoint().changes) {
    assert.ok(value !== null && !hex(value).includes(hex(bytes('lease'))) && !hex(value).includes('006c006500610073'));
  }
});

test('a malformed operation is rejected, and the error is cached', () => {
  const member = withSession();
  for (const garbage of [new Uint8Array(0), Uint8Array.of(0xc1), bytes('hello'), new Uint8Array(400).fill(0x91)]) {
    const { response, events } = member.do(garbage);
    assert.equal(codeOf(response), 'INVALID_ARGUMENT');
    assert.equal(events, null);
  }
  member.do(Uint8Array.of(0xc1), session(1, 1));
  member.checkpoint();
  member.restart();
  assert.equal(codeOf(member.do(put('a', '1'), session(1, 1)).response), 'INVALID_ARGUMENT');
});

test('acknowledged responses are evicted, and their sequence numbers become stale', () => {
  const member = withSession();
  const swap = put('a', '1', { returnPrevious: true });
  for (let sequence = 1; sequence <= 5; sequence++) member.do(swap, session(1, sequence));
  member.do(swap, session(1, 6, 5));
  const { response } = member.do(put('a', '1'), session(1, 4));
  assert.ok(response?.type === 'error');
  assert.deepEqual([response.code, response.outcome], ['STALE_SEQUENCE', 'unknown']);
  const { changes } = member.checkpoint();
  assert.deepEqual(
    changes.filter(({ key }) => key[0] === 0x10).map(({ key }) => key.at(-1)),
    [5, 6],
  );
});

test('a window of put responses is stored in one record and survives a restart', () => {
  const member = withSession();
  member.checkpoint();
  const sendAll = (): unknown[] =>
    Array.from({ length: limits.maxSessionWindow }, (_, i) => member.do(put('a', '1'), session(1, i + 1)).response);
  const responses = sendAll();
  member.checkpoint();
  assert.equal(member.store.comparable().length, 4, 'the counters, the session, its ring and the history digest');
  member.restart();
  assert.deepEqual(sendAll(), responses);
});

test('resuming a session does not make the next checkpoint rewrite its window', () => {
  const member = withSession();
  member.do(put('a', '1'), session(1, limits.maxSessionWindow));
  member.checkpoint();
  member.do(sessionAttach({ session: 1, epoch: 1 }));
  for (const { value } of member.checkpoint().changes) assert.ok(value!.length < 256, `${value!.length} bytes`);
});

test('a sequence number beyond the window is rejected until the window advances', () => {
  const member = withSession();
  const far = limits.maxSessionWindow + 1;
  assert.equal(codeOf(member.do(put('a', '1'), session(1, far)).response), 'LIMIT_EXCEEDED');
  assert.equal(member.do(put('a', '1'), session(1, far, 2)).response?.type, 'put');
});

test('a response that is too large to cache leaves only its revision', () => {
  const member = withSession();
  member.do(put('a', 'x'.repeat(maxCachedResponseBytes)));
  const large = remove(everything, true);
  assert.equal(member.do(large, session(1, 1)).response?.type, 'delete');
  const { response } = member.do(large, session(1, 1));
  assert.ok(response?.type === 'error');
  assert.deepEqual(
    [response.code, response.details['revision'], response.outcome],
    ['RESPONSE_FORGOTTEN', 3, 'unknown'],
  );
});

test('a small write cannot fetch the large response of another operation', () => {
  const member = withSession();
  member.do(put('a', 'x'.repeat(60_000)));
  const read = txn([range(everything)]);
  member.do(read, session(1, 1));
  assert.equal(codeOf(member.do(put('b', '1'), session(1, 1)).response), 'INVALID_ARGUMENT');
  assert.equal(codeOf(member.do(read, session(1, 1)).response), 'txn');
});

test('the response cache of one session is bounded', () => {
  const member = withSession();
  member.do(put('a', 'x'.repeat(60_000)));
  const read = txn([range(everything)]);
  const count = Math.floor(maxCachedBytesPerSession / 60_000);
  for (let sequence = 1; sequence <= count + 1; sequence++) member.do(read, session(1, sequence));
  assert.equal(member.do(read, session(1, count)).response?.type, 'txn');
  assert.equal(codeOf(member.do(read, session(1, count + 1)).response), 'RESPONSE_FORGOTTEN');
  // The accounting survives a restart.
  member.checkpoint();
  member.restart();
  assert.equal(codeOf(member.do(read, session(1, count + 2)).response), 'txn');
  assert.equal(codeOf(member.do(read, session(1, count + 2)).response), 'RESPONSE_FORGOTTEN');
  member.do(read, session(1, count + 3, 3));
  assert.equal(codeOf(member.do(read, session(1, count + 3)).response), 'txn');
});

test('cluster time never goes back', () => {
  const member = new MachineMember();
  member.do(put('a', '1'), { clusterTimeMs: 5_000 });
  member.do(put('a', '1'), { clusterTimeMs: 4_000 });
  assert.equal(member.machine.clusterTimeMs, 5_000);
});

test('the response to closing a session is not cached', () => {
  const member = withSession();
  const close = { type: 'sessionClose', session: 1, loss: null } as const;
  assert.equal(member.do(close, session(1, 1)).response?.type, 'leaseRevoke');
  assert.equal(codeOf(member.do(close, session(1, 1)).response), 'SESSION_EXPIRED');
});

test('a duplicate sessionOpen returns the same session until it ends', () => {
  const member = withSession();
  const again = (): unknown => {
    const { response } = member.do(sessionOpen());
    return response?.type === 'sessionOpen' && response.session;
  };
  assert.equal(again(), 1);
  member.checkpoint();
  member.restart();
  assert.equal(again(), 1);
  member.do({ type: 'sessionClose', session: 1, loss: null });
  assert.equal(again(), 2);
});

test('a lock needs a session', () => {
  assert.equal(codeOf(new MachineMember().do(acquire(lock('a'))).response), 'INVALID_ARGUMENT');
});

test('a query in the log is rejected', () => {
  assert.equal(codeOf(new MachineMember().do(range(everything)).response), 'INVALID_ARGUMENT');
});

function withSession(): MachineMember {
  const member = new MachineMember();
  member.do(sessionOpen());
  return member;
}

function codeOf(response: Response | null): string | null {
  if (response === null) return null;
  return response.type === 'error' ? response.code : response.type;
}

test('a cached response does not retain a larger buffer', () => {
  const { cached } = prepareForSession({ type: 'txn', revision: 1, succeeded: true, results: [] }, 1, 0);
  assert.ok(cached.form === 'bytes');
  assert.equal(cached.bytes.buffer.byteLength, cached.bytes.length);
});
