import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchBuffer } from './batch-buffer.ts';

test('next rejects once with the final error, and then reports the end', async () => {
  const buffer = new BatchBuffer(() => {});
  buffer.finish(new Error('over'));
  const next = buffer.next();
  await assert.rejects(next, /over/);
  assert.deepEqual(await buffer.next(), { done: true, value: undefined });
});

test('concurrent calls to next resolve in order, and only one gets the final error', async () => {
  const buffer = new BatchBuffer(() => {});
  const reads = [1, 2, 3, 4].map(async () => buffer.next());
  buffer.add({ type: 'progress', revision: 7 }, 0);
  buffer.add({ type: 'progress', revision: 8 }, 0);
  buffer.finish(new Error('over'));
  const [first, second, third, fourth] = reads;
  assert.deepEqual(await first, { done: false, value: { type: 'progress', revision: 7 } });
  assert.deepEqual(await second, { done: false, value: { type: 'progress', revision: 8 } });
  await assert.rejects(third as Promise<unknown>, /over/);
  assert.deepEqual(await fourth, { done: true, value: undefined });
});
