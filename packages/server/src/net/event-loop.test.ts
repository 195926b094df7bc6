import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as endOfTurn } from 'node:timers/promises';
import { EventLoop } from './event-loop.ts';

/** Returns an event loop whose clock advances only when the test says so. */
function setUp(context: TestContext, acceptMs: number) {
  const clock = { nowMs: 0 };
  context.mock.method(performance, 'now', () => clock.nowMs);
  const loop = new EventLoop();
  /** Accepts one connection and waits for the next turn. */
  const accept = async (): Promise<void> => {
    loop.accepted();
    clock.nowMs += acceptMs;
    await endOfTurn();
  };
  return { accept, clock, loop };
}

for (const { name, taskMs, acceptMs, accepts } of [
  { name: 'does not delay short tasks', taskMs: 1, acceptMs: 0.125, accepts: 1 },
  { name: 'gets one accept per millisecond of work', taskMs: 20, acceptMs: 0.125, accepts: 20 },
  { name: 'delays a task by no more than 50 ms', taskMs: 500, acceptMs: 5, accepts: 11 },
]) {
  test(`an endless backlog ${name}`, async (context) => {
    const { accept, clock, loop } = setUp(context, acceptMs);
    const acceptsPerTask: number[] = [];
    let count = 0;
    const work = (): void => {
      clock.nowMs += taskMs;
      if (acceptsPerTask.push(count) < 10) loop.soon(work);
      count = 0;
    };
    loop.soon(work);
    for (; acceptsPerTask.length < 10; count++) await accept();
    assert.deepEqual(acceptsPerTask.slice(-3), [accepts, accepts, accepts]);
  });
}

test('postponed tasks run in order once the backlog is empty, each followed by its microtasks', async (context) => {
  const { accept, clock, loop } = setUp(context, 0.125);
  const ran: string[] = [];
  loop.accepted();
  clock.nowMs += 40;
  for (const task of ['a', 'b', 'c']) {
    loop.soon(() => {
      ran.push(task);
      queueMicrotask(() => ran.push(`after ${task}`));
    });
    await accept();
  }
  assert.equal(ran.length, 0);
  await new Promise<void>((resolve) => loop.soon(resolve));
  assert.deepEqual(ran, ['a', 'after a', 'b', 'after b', 'c', 'after c']);
});
