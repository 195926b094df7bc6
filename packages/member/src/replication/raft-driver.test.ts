import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Input, RaftNode } from '@conclave/core';
import { stubContext } from '../../testing/stubs.ts';
import { RaftDriver } from './raft-driver.ts';

test('one timer is enough for a deadline, although timers round down', () => {
  const deadlineMs = 100.8;
  let nowMs = 0.9;
  const pending: (() => void)[] = [];
  let timerCount = 0;
  const timers = {
    soon: (run: () => void) => void pending.push(run),
    // The earliest time at which Node.js fires a timer.
    after: (delayMs: number, run: () => void) => {
      timerCount++;
      pending.push(() => {
        nowMs = Math.floor(nowMs) + Math.max(1, Math.floor(delayMs));
        run();
      });
      return () => {};
    },
  };
  const inputs: Input[] = [];
  const node = {
    step: (input: Input) => void inputs.push(input),
    takeOutput: () => {},
    nextDeadline: () => (inputs.length === 0 ? deadlineMs : Number.POSITIVE_INFINITY),
  } as unknown as RaftNode;
  const context = stubContext({ timers, clock: { nowMs: () => nowMs, wallMs: () => 0 } });
  const handler = { beginTurn: () => {}, takeProposals: () => [], handleOutput: () => {}, endTurn: () => {} };

  new RaftDriver(context, node, handler).wake();
  for (const run of pending) run();

  assert.deepEqual(inputs, [{ type: 'tick' }]);
  assert.equal(timerCount, 1);
});

test('the first input of an event loop turn is stepped at once, and the others form one batch', () => {
  const pending: (() => void)[] = [];
  const timers = { soon: (run: () => void) => void pending.push(run), after: () => () => {} };
  const batches: number[] = [];
  let steps = 0;
  const node = { step: () => steps++, takeOutput: () => {}, nextDeadline: () => Number.POSITIVE_INFINITY };
  const driver = new RaftDriver(stubContext({ timers }), node as unknown as RaftNode, {
    beginTurn: () => (steps = 0),
    takeProposals: () => [],
    handleOutput: () => {},
    endTurn: () => batches.push(steps),
  });

  for (const inputs of [4, 1, 3]) {
    for (let i = 0; i < inputs; i++) {
      driver.push({ type: 'tick' });
      driver.hurry();
    }
    for (const run of pending.splice(0)) run();
  }

  assert.deepEqual(batches, [1, 3, 1, 1, 2]);

  driver.wake();
  driver.hurry();
  driver.wake();
  assert.equal(pending.length, 1, 'a backlog would get more turns in each turn of the event loop');
});
