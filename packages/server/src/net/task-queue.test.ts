import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../bounds.ts';
import { TaskQueue } from './task-queue.ts';

function work(forMs: number): void {
  for (const endMs = performance.now() + forMs; performance.now() < endMs; );
}

test('tasks run in order, and the event loop does other work in between', async () => {
  const tasks = new TaskQueue(1);
  const events: string[] = [];
  await new Promise<void>((resolve) => {
    for (let task = 1; task <= 4; task++) {
      tasks.add('a', () => {
        work(bounds.taskSliceMs);
        events.push(`task ${task}`);
        setImmediate(() => events.push('other'));
      });
    }
    tasks.add('a', resolve);
  });
  assert.deepEqual(events, ['task 1', 'other', 'task 2', 'other', 'task 3', 'other', 'task 4', 'other']);
});

test("a client's task waits for at most one task of each other client", async () => {
  const tasks = new TaskQueue(1);
  const order: string[] = [];
  for (let task = 0; task < 100; task++) tasks.add('busy', () => order.push('busy'));
  await tasks.run('other', () => order.push('other'));
  assert.deepEqual(order.slice(0, 2), ['busy', 'other']);
});

test('a task that throws rejects its promise, and the next task runs', async () => {
  const tasks = new TaskQueue(1);
  const failed = tasks.run('a', () => {
    throw new Error('no');
  });
  const next = tasks.run('a', () => 'yes');
  await assert.rejects(failed, /no/);
  assert.equal(await next, 'yes');
});

test('once the share is used up, new tasks wait', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const tasks = new TaskQueue(0.0001);
  const done: number[] = [];
  for (const task of [1, 2]) {
    await new Promise<void>((resolve) => {
      tasks.add('a', () => {
        work(2 * bounds.taskSliceMs);
        done.push(task);
      });
      // An unthrottled task would run within two turns.
      setImmediate(() => setImmediate(() => setImmediate(resolve)));
    });
  }
  assert.deepEqual(done, [1]);
  context.mock.timers.tick(100_000_000);
  assert.deepEqual(done, [1, 2]);
});
