import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as endOfTurn } from 'node:timers/promises';
import { EventLoop } from './event-loop.ts';

/** Returns an event loop whose clock advances only when the test says so. */
function setUp(context: TestContext) {
  const clock = { nowMs: 0 };
  context.mock.method(performance, 'now', () => clock.nowMs);
  const loop = new EventLoop();
  /** Accepts one connection in 0.1 ms, and waits for the next turn. */
  const accept = async (): Promise<void> => {
    loop.accepted();
    clock.nowMs += 0.1;
    await endOfTurn();
  };
  return { accept, clock, loop };
}

for (const { taskMs, burstMs } of [
  { taskMs: 10, burstMs: 10 },
  { taskMs: 500, burstMs: 50 },
]) {
  test(`an endless backlog gets ${burstMs} ms between tasks of ${taskMs} ms`, async (context) => {
    const { accept, clock, loop } = setUp(context);
    const waitsMs: number[] = [];
    while (waitsMs.length < 10) {
      const queuedMs = clock.nowMs;
      const earlier = waitsMs.length;
      loop.soon(() => {
        waitsMs.push(Math.round(clock.nowMs - queuedMs));
        clock.nowMs += taskMs;
      });
      while (waitsMs.length === earlier) await accept();
    }
    assert.equal(Math.max(...waitsMs), burstMs, `the tasks waited ${waitsMs.join(', ')} ms`);
  });
}

test('postponed tasks run in order as soon as the backlog is empty', async (context) => {
  const { accept, clock, loop } = setUp(context);
  const ran: number[] = [];
  loop.accepted();
  clock.nowMs += 40;
  for (let task = 0; task < 5; task++) {
    loop.soon(() => ran.push(task));
    await accept();
  }
  assert.equal(ran.length, 0);
  await new Promise<void>((resolve) => loop.soon(resolve));
  assert.deepEqual(ran, [0, 1, 2, 3, 4]);
});
