import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClosedLoop, OpenLoop } from './schedule.ts';

const never = (): boolean => false;

test('a late open loop measures from the scheduled times', async () => {
  const startMs = performance.now() - 10_000;
  const loop = new OpenLoop(10, startMs, startMs + 60_000, never);
  for (let n = 0; n < 5; n++) assert.equal(await loop.next(), startMs + n * 100);
});

test('an open loop waits for each scheduled time', async () => {
  const startMs = performance.now() + 5;
  const loop = new OpenLoop(200, startMs, startMs + 1_000, never);
  assert.equal(await loop.next(), startMs);
  assert.equal(await loop.next(), startMs + 5);
});

test('an open loop never starts an operation early', async () => {
  const startMs = performance.now();
  const loop = new OpenLoop(2_000, startMs, startMs + 100, never);
  const early: number[] = [];
  const work = async (): Promise<void> => {
    for (let atMs = await loop.next(); atMs !== null; atMs = await loop.next()) {
      if (performance.now() < atMs) early.push(atMs - performance.now());
    }
  };
  await Promise.all(Array.from({ length: 64 }, work));
  assert.deepEqual(early, []);
});

test('an open loop stops at its end time and counts unstarted operations', async () => {
  const startMs = performance.now() - 1_000;
  const loop = new OpenLoop(10, startMs, startMs + 500, never);
  for (let n = 0; n < 3; n++) await loop.next();
  assert.equal(loop.notStarted(startMs + 1_000), 2);
  assert.equal(loop.notStarted(startMs + 300), 0);
  await loop.next();
  await loop.next();
  assert.equal(await loop.next(), null);
});

test('a stopped loop starts no operations', async () => {
  const startMs = performance.now();
  assert.equal(await new OpenLoop(10, startMs, startMs + 500, () => true).next(), null);
  assert.equal(new ClosedLoop(() => true).next(), null);
});
