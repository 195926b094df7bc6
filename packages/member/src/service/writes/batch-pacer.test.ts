import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index } from '@conclave/core';
import { stubContext } from '../../../testing/stubs.ts';
import { virtualTime } from '../../../testing/virtual-time.ts';
import { Random } from '../../in-memory/random.ts';
import { VirtualScheduler } from '../../in-memory/scheduler.ts';
import { defaultTuning } from '../../tuning.ts';
import { BatchPacer } from './batch-pacer.ts';

const [first, second] = [1 as Index, 2 as Index];
const { batchHold: hold, batchLinger: linger } = defaultTuning;
const busy = 16;

/** Returns a pacer that has a batch in flight, and the times at which it wakes the driver. */
function proposing(writes: number): { pacer: BatchPacer; scheduler: VirtualScheduler; wakes: number[] } {
  const scheduler = new VirtualScheduler();
  const wakes: number[] = [];
  const pacer = new BatchPacer(stubContext(virtualTime(scheduler)), () => wakes.push(scheduler.now));
  assert.equal(pacer.isDue(writes, 0), true);
  pacer.proposed(first, writes);
  return { pacer, scheduler, wakes };
}

test('a client that writes alone never waits', () => {
  const { pacer } = proposing(1);
  pacer.appliedUpTo(first, 0);
  assert.equal(pacer.isDue(1, 0), true);
});

test('one or two writes in flight hold back nothing, but three do', () => {
  const { pacer } = proposing(1);
  for (const index of [2, 3]) {
    assert.equal(pacer.isDue(1, 0), true);
    pacer.proposed(index as Index, 1);
  }
  assert.equal(pacer.isDue(1, 0), false);
});

test('a batch holds back the next one until its last entry is applied', () => {
  const { pacer, wakes } = proposing(2);
  pacer.proposed(second, 1);
  pacer.appliedUpTo(first, 1);
  assert.deepEqual([pacer.isDue(3, 0), wakes], [false, []]);
  pacer.appliedUpTo(second, 1);
  assert.deepEqual([pacer.isDue(4, 0), wakes], [true, [0]]);
});

test('a hold times out, and later writes do not extend it', () => {
  const { pacer, scheduler, wakes } = proposing(3);
  assert.equal(pacer.isDue(1, 0), false);
  scheduler.runUntil(hold.minMs / 2);
  assert.equal(pacer.isDue(2, 0), false);
  scheduler.runUntil(2 * hold.minMs);
  assert.deepEqual([pacer.isDue(2, 0), wakes], [true, [hold.minMs]]);
});

test('the pacer lingers until most busy clients have written again', () => {
  const { pacer } = proposing(busy / 2);
  pacer.appliedUpTo(first, busy / 2);
  assert.deepEqual([pacer.isDue(busy / 2, 0), pacer.isDue(busy - 1, 0)], [false, true]);
});

test('lingering times out, and the missing clients are not awaited again', () => {
  const { pacer, scheduler, wakes } = proposing(busy);
  pacer.appliedUpTo(first, 0);
  assert.equal(pacer.isDue(1, 0), false);
  scheduler.runUntil(linger.minMs);
  assert.deepEqual([pacer.isDue(1, 0), wakes], [true, [linger.minMs]]);
  pacer.proposed(second, 1);
  pacer.appliedUpTo(second, 0);
  assert.equal(pacer.isDue(1, 0), true);
});

for (const [writes, holdMs] of [
  [32, 32 * hold.perWriteMs],
  [1_000, hold.maxMs],
] as const) {
  test(`a batch of ${writes} writes holds back the next one for ${holdMs} ms`, () => {
    const { pacer, scheduler, wakes } = proposing(writes);
    assert.equal(pacer.isDue(1, 0), false);
    scheduler.runUntil(2 * hold.maxMs);
    assert.deepEqual(wakes, [holdMs]);
  });
}

for (const [writes, tookMs, lingerMs] of [
  [32, 100, 32 * linger.perWriteMs],
  [1_000, 100, linger.maxMs],
  [1_000, 3, 3],
  [1_000, 0, linger.minMs],
] as const) {
  test(`after a batch of ${writes} writes that took ${tookMs} ms, the pacer lingers for ${lingerMs} ms`, () => {
    const { pacer, scheduler, wakes } = proposing(writes);
    scheduler.runUntil(tookMs);
    pacer.appliedUpTo(first, 0);
    assert.equal(pacer.isDue(1, 0), false);
    scheduler.runUntil(tookMs + 2 * linger.maxMs);
    assert.deepEqual(wakes, [tookMs + lingerMs]);
  });
}

test('a full batch never waits', () => {
  const { pacer } = proposing(busy);
  assert.equal(pacer.isDue(1, defaultTuning.fullBatchBytes), true);
  pacer.proposed(second, busy);
  pacer.appliedUpTo(second, 0);
  assert.equal(pacer.isDue(1, defaultTuning.fullBatchBytes), true);
});

test('a reset ends the wait and cancels its timer', () => {
  const { pacer, scheduler, wakes } = proposing(busy);
  assert.equal(pacer.isDue(1, 0), false);
  pacer.reset();
  assert.equal(pacer.isDue(1, 0), true);
  scheduler.runUntil(hold.maxMs);
  assert.deepEqual(wakes, []);
});

/** Returns how long writes that arrive at random wait for their batch on average, if a batch takes `batchMs`. */
function meanWaitMs(perSecond: number, batchMs: number): number {
  const [scheduler, random] = [new VirtualScheduler(), new Random(1)];
  const queue: number[] = [];
  let [lastIndex, waitedMs] = [0, 0];
  const propose = (): void => {
    if (queue.length === 0 || !pacer.isDue(queue.length, 0)) return;
    const index = ++lastIndex as Index;
    pacer.proposed(index, queue.length);
    for (const arrivedMs of queue.splice(0)) waitedMs += scheduler.now - arrivedMs;
    scheduler.after(batchMs, () => pacer.appliedUpTo(index, queue.length));
  };
  const pacer = new BatchPacer(stubContext(virtualTime(scheduler)), propose);
  const writes = 5_000;
  for (let i = 0; i < writes; i++) {
    scheduler.runUntil(scheduler.now + random.exponential(1_000 / perSecond));
    queue.push(scheduler.now);
    propose();
  }
  return waitedMs / writes;
}

test('writes that arrive independently wait little more than for the batch in flight', () => {
  for (const perSecond of [20, 200, 2_000, 4_000]) {
    for (const batchMs of [2, 5, 10]) {
      const waitMs = meanWaitMs(perSecond, batchMs);
      assert.ok(waitMs < batchMs / 2 + 1, `${waitMs} ms at ${perSecond}/s, with batches of ${batchMs} ms`);
    }
  }
});
