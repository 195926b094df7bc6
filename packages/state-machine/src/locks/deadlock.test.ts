// See convert.test.ts and priority.test.ts for cycles that involve upgrades and priorities.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LockClaim } from '@conclave/protocol';
import { codeOf, describeLock, granted, stateOf, withSessions } from '../../testing/lock-scenarios.ts';
import { MachineMember } from '../../testing/member.ts';
import {
  acquire,
  acquireAll,
  lock,
  permits,
  release,
  semaphore,
  session,
  sessionOpen,
} from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';
import { deadlockBudgetMs, deadlockStepsPerMs, maxDeadlockSteps } from '../bounds.ts';

const [a, b, s] = [lock('a'), lock('b'), semaphore('s')];

test('a request that would close a cycle gets DEADLOCK with the cycle', () => {
  const member = withSessions(3);
  member.do(acquire(a), session(1, 1));
  member.do(acquire(b), session(2, 1));
  assert.equal(stateOf(member.do(acquire(b, { heldLocks: [1] }), session(1, 2))).state, 'queued');
  const { response } = member.do(acquire(a, { heldLocks: [1] }), session(2, 2));
  assert.ok(response?.type === 'error');
  assert.equal(response.code, 'DEADLOCK');
  assert.equal(response.outcome, 'not-applied');
  assert.equal(response.details['cycle'], 'lock "a" (2:2) → lock "b" (1:2) → lock "a" (2:2)');
  // The rejected request is not queued.
  assert.equal(describeLock(member, a).waiting, 0);
  assert.deepEqual(granted(member.do(release(1, 3), session(2, 3))), ['1:2']);
});

test('a cycle through a semaphore is not reported, because another holder may free permits', () => {
  const member = withSessions(3);
  for (const id of [1, 2]) member.do(permits(s, 1, 2), session(id, 1));
  member.do(acquire(a), session(3, 1));
  member.do(acquire(a, { heldLocks: [1] }), session(1, 2));
  assert.equal(stateOf(member.do(permits(s, 1, 2, { heldLocks: [1] }), session(3, 2))).state, 'queued');
  assert.deepEqual(granted(member.do(release(1, 3), session(2, 2))), ['3:2']);
});

test('a real deadlock over permits is left to timeouts', () => {
  const member = withSessions(2);
  for (const id of [1, 2]) member.do(permits(s, 1, 2), session(id, 1));
  for (const id of [1, 2]) {
    assert.equal(stateOf(member.do(permits(s, 1, 2, { heldLocks: [1] }), session(id, 2))).state, 'queued');
  }
  member.do({ type: 'lockCancel', sequence: 2, loss: null }, session(2, 3));
  assert.deepEqual(granted(member.do(release(1, 3), session(2, 4))), ['1:2']);
});

test('the reported cycle omits the free locks of a multi-lock request', () => {
  const member = withSessions(2);
  member.do(acquire(a), session(1, 1));
  member.do(acquire(b), session(2, 1));
  const several: LockClaim[] = [
    { mode: 'exclusive', name: lock('free') },
    { mode: 'exclusive', name: b },
  ];
  member.do(acquireAll(several, { heldLocks: [1] }), session(1, 2));
  const { response } = member.do(acquire(a, { heldLocks: [1] }), session(2, 2));
  assert.ok(response?.type === 'error');
  assert.equal(response.details['cycle'], 'lock "a" (2:2) → lock "b" (1:2) → lock "a" (2:2)');
});

test('a hold that is not listed in heldLocks forms no cycle, because another task may release it', () => {
  const member = withSessions(2);
  member.do(acquire(a), session(1, 1));
  member.do(acquire(b), session(2, 1));
  assert.equal(stateOf(member.do(acquire(b), session(1, 2))).state, 'queued');
  assert.equal(stateOf(member.do(acquire(a, { heldLocks: [1] }), session(2, 2))).state, 'queued');
});

test('a cycle is detected after a restart and disappears when a hold is released', () => {
  const member = withSessions(4);
  member.do(acquire(a), session(1, 1));
  member.do(acquire(b), session(2, 1));
  // Session 1 keeps a and queues for b behind session 4.
  member.do(acquire(b), session(4, 1));
  member.do(acquire(b, { heldLocks: [1] }), session(1, 2));
  member.checkpoint();
  member.restart();
  assert.equal(codeOf(member.do(acquire(a, { heldLocks: [1] }), session(2, 2))), 'DEADLOCK');
  member.do(release(1, 2), session(1, 3));
  assert.equal(stateOf(member.do(acquire(a, { heldLocks: [1] }), session(2, 3))).state, 'held');
});

test('a cycle is detected behind a long queue', () => {
  const member = withSessions(4);
  member.do(acquire(a), session(1, 1));
  member.do(acquire(b), session(2, 1));
  for (let sequence = 1; sequence <= 1_000; sequence++) member.do(acquire(b), session(3, sequence));
  assert.equal(stateOf(member.do(acquire(b, { heldLocks: [1] }), session(1, 2))).state, 'queued');
  assert.equal(codeOf(member.do(acquire(a, { heldLocks: [1] }), session(2, 2))), 'DEADLOCK');
});

test('the search stops after maxDeadlockSteps, and the request then waits', () => {
  // Each link of the ring costs three steps: a claim, a holder and an edge.
  const longest = Math.floor(maxDeadlockSteps / 3);
  for (const length of [longest, longest + 2]) {
    const member = new MachineMember();
    for (let id = 1; id <= length; id++) {
      member.do({ ...sessionOpen(), secretHash: bytes(`${id}`.padStart(32)) });
      member.do(acquire(lock(`${id}`)), session(id, 1));
    }
    for (let id = 1; id < length; id++) member.do(acquire(lock(`${id + 1}`), { heldLocks: [1] }), session(id, 2));
    const closing = member.do(acquire(lock('1'), { heldLocks: [1] }), session(length, 2));
    assert.equal(codeOf(closing), length === longest ? 'DEADLOCK' : null);
  }
});

test('long searches share a budget that survives a restart and refills, and short ones need none', () => {
  const member = withSessions(2);
  const length = 300;
  const nth = (i: number) => lock(`${i}`);
  for (let i = 1; i <= length; i++) member.do(acquire(nth(i)), session(1, i));
  for (let i = 1; i < length; i++) member.do(acquire(nth(i + 1), { heldLocks: [i] }), session(1, length + i));
  let sequence = 2 * length;
  const closeRing = (clusterTimeMs: number): string | null => {
    const code = codeOf(
      member.do(acquire(nth(1), { heldLocks: [length] }), { ...session(1, ++sequence), clusterTimeMs }),
    );
    member.do({ type: 'lockCancel', sequence, loss: null }, session(1, ++sequence));
    return code;
  };

  const maxSearches = (deadlockBudgetMs * deadlockStepsPerMs) / length;
  for (let searches = 0; closeRing(0) === 'DEADLOCK'; searches++) {
    assert.ok(searches < maxSearches, 'the budget never ran out');
  }
  member.checkpoint();
  member.restart();
  assert.equal(closeRing(0), null);

  for (const [i, name] of [a, b].entries()) member.do(acquire(name), session(2, i + 1));
  member.do(acquire(b, { heldLocks: [1] }), session(2, 3));
  assert.equal(codeOf(member.do(acquire(a, { heldLocks: [2] }), session(2, 4))), 'DEADLOCK');
  assert.equal(closeRing(deadlockBudgetMs), 'DEADLOCK');
});

test('the error abbreviates a long cycle and long names', () => {
  const member = withSessions(1);
  const length = 100;
  const nth = (i: number) => lock(`${i % length}`.padEnd(1_000, '.'));
  for (let i = 1; i <= length; i++) member.do(acquire(nth(i)), session(1, i));
  for (let i = 1; i < length; i++) member.do(acquire(nth(i + 1), { heldLocks: [i] }), session(1, length + i));
  const { response } = member.do(acquire(nth(1), { heldLocks: [length] }), session(1, 2 * length));
  assert.ok(response?.type === 'error' && response.code === 'DEADLOCK', 'the cycle was not found');
  assert.match(response.message, / → 92 more → /);
});
