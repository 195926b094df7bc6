import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SerialQueue } from './serial-queue.ts';

function blockedTask(): { readonly task: () => Promise<void>; readonly release: () => void } {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  return { task: async () => released, release: () => release() };
}

test('on an idle queue, a task starts before run returns', async () => {
  const queue = new SerialQueue();
  const started: number[] = [];
  for (const at of [1, 2, 3]) {
    const done = queue.run(async () => started.push(at));
    assert.deepEqual(started.at(-1), at);
    await done;
  }
});

test('tasks run one at a time in order, even after a failure', async () => {
  const queue = new SerialQueue();
  const order: string[] = [];
  const first = blockedTask();
  const one = queue.run(async () => {
    order.push('1 begins');
    await first.task();
    order.push('1 ends');
    throw new Error('broken');
  });
  const two = queue.run(async () => order.push('2'));
  const three = queue.run(async () => order.push('3'));
  assert.deepEqual(order, ['1 begins']);
  first.release();
  await assert.rejects(one, /broken/);
  await Promise.all([two, three]);
  assert.deepEqual(order, ['1 begins', '1 ends', '2', '3']);
});

test('idle waits for all queued tasks, and resolves at once if there are none', async () => {
  const queue = new SerialQueue();
  await queue.idle();
  const first = blockedTask();
  let ended = 0;
  const count = async (): Promise<void> => {
    await first.task();
    ended++;
  };
  const runs = [queue.run(count), queue.run(count)];
  const idle = queue.idle().then(() => assert.equal(ended, 2));
  first.release();
  await Promise.all([...runs, idle]);
});
