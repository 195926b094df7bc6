import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FifoChecker } from './contend.ts';

test('grants in queue order are accepted', () => {
  const fifo = new FifoChecker();
  fifo.grant(7);
  fifo.queue([1, 2, 3]);
  fifo.grant(1);
  fifo.queue([2, 3, 7]);
  for (const contender of [2, 3, 7, 9]) fifo.grant(contender);
  assert.deepEqual([fifo.granted, fifo.checked, fifo.violations], [6, 4, []]);
});

test('an out-of-order grant is reported once', () => {
  const fifo = new FifoChecker();
  fifo.queue([1, 2, 3]);
  fifo.grant(2);
  fifo.grant(1);
  assert.deepEqual(fifo.violations, ['grant 1 went to 2, expected 1']);
});

test('a waiter that jumps the queue is reported', () => {
  const fifo = new FifoChecker();
  fifo.queue([1, 2]);
  fifo.queue([1, 3, 2]);
  assert.equal(fifo.violations.length, 1);
});
