import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index } from '@conclave/core';
import { stubContext } from '../../testing/stubs.ts';
import { ReadBarrier } from './read-barrier.ts';

function setUp(applied = 0): {
  readonly barrier: ReadBarrier;
  readonly requested: number[];
  readonly clock: { nowMs: number };
} {
  const clock = { nowMs: 100 };
  const requested: number[] = [];
  const context = stubContext({ clock: { nowMs: () => clock.nowMs }, machine: { applied: { index: applied } } });
  return {
    barrier: new ReadBarrier(context, { push: (input) => input.type === 'readIndex' && requested.push(input.id) }),
    requested,
    clock,
  };
}

test('callers in one turn share a round, and a caller that arrives after it began gets the next', () => {
  const { requested, barrier } = setUp();
  const done: string[] = [];
  barrier.wait(() => done.push('a'));
  barrier.wait(() => done.push('b'));
  barrier.sealRound();
  barrier.wait(() => done.push('c'));
  assert.deepEqual(requested, [1, 2]);
  barrier.confirmed([{ id: 1, index: 0 as Index }]);
  assert.deepEqual(done, ['a', 'b']);
});

test('slow waiters continue in later turns, in order', () => {
  const clock = { ms: 0 };
  const later: (() => void)[] = [];
  const stub = stubContext({ clock: { nowMs: () => clock.ms }, machine: { applied: { index: 0 } } });
  const timers = { ...stub.timers, soon: (run: () => void) => void later.push(run) };
  const barrier = new ReadBarrier({ ...stub, timers }, { push: () => {} });
  const done: string[] = [];
  for (const name of 'abcd') {
    barrier.wait(() => {
      done.push(name);
      clock.ms += 6;
    });
    if (name === 'c') barrier.sealRound();
  }
  barrier.confirmed([1, 2].map((id) => ({ id, index: 0 as Index })));
  assert.equal(done.join(''), 'ab');
  later.shift()?.();
  assert.deepEqual([done.join(''), later], ['abcd', []]);
});

test('the barrier holds until the read index is applied', () => {
  const { barrier } = setUp(4);
  const done: boolean[] = [];
  barrier.wait((confirmed) => done.push(confirmed));
  barrier.sealRound();
  barrier.confirmed([{ id: 1, index: 6 as Index }]);
  barrier.appliedUpTo(5 as Index);
  assert.deepEqual(done, []);
  barrier.appliedUpTo(6 as Index);
  assert.deepEqual(done, [true]);
});

test('the delay stays that of a slow round until a faster one has passed', () => {
  const { barrier, clock } = setUp();
  const delays = [2_600, 10].map((tookMs, at) => {
    barrier.wait(() => {});
    barrier.sealRound();
    clock.nowMs += tookMs;
    barrier.confirmed([{ id: at + 1, index: 0 as Index }]);
    return barrier.delayMs;
  });
  assert.deepEqual(delays, [2_600, 10]);
});

test('a rejected round fails all its callers, and an unknown read ID throws', () => {
  const { barrier } = setUp();
  const done: boolean[] = [];
  barrier.wait((confirmed) => done.push(confirmed));
  barrier.wait((confirmed) => done.push(confirmed));
  barrier.sealRound();
  barrier.rejected(1);
  assert.deepEqual(done, [false, false]);
  assert.throws(() => barrier.rejected(1), /unknown read/);
});

test('stopping fails confirmed, unconfirmed and later callers', () => {
  const { barrier } = setUp(4);
  const done: string[] = [];
  barrier.wait((confirmed) => done.push(`parked ${confirmed}`));
  barrier.sealRound();
  barrier.confirmed([{ id: 1, index: 6 as Index }]);
  barrier.wait((confirmed) => done.push(`requested ${confirmed}`));
  barrier.stop();
  barrier.wait((confirmed) => done.push(`late ${confirmed}`));
  assert.deepEqual(done.toSorted(), ['late false', 'parked false', 'requested false']);
});

test('confirmedMs is the start of the latest round whose read index is applied', () => {
  const { barrier, clock } = setUp(4);
  assert.deepEqual([barrier.lastRoundMs, barrier.confirmedMs], [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY]);
  for (const nowMs of [110, 120, 130, 140]) {
    clock.nowMs = nowMs;
    barrier.sealRound();
    barrier.wait(() => {});
  }
  clock.nowMs = 200;
  assert.equal(barrier.lastRoundMs, 140);
  barrier.confirmed([
    { id: 2, index: 4 as Index },
    { id: 1, index: 4 as Index },
    { id: 3, index: 6 as Index },
  ]);
  barrier.rejected(4);
  assert.equal(barrier.confirmedMs, 120);
  barrier.appliedUpTo(6 as Index);
  assert.equal(barrier.confirmedMs, 130);
});
