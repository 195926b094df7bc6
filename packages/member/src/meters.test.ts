import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FailingTasks } from './meters.ts';

function describeAt(minute: number, failedMinutes: readonly number[]): string | null {
  const tasks = new FailingTasks();
  for (const failed of failedMinutes) tasks.record('scrubbing', 'EACCES', failed * 60_000);
  return tasks.describe(minute * 60_000);
}

test('a task is reported after five minutes of failures, until three minutes pass without one', () => {
  assert.equal(describeAt(6, [0, 2, 4]), null);
  assert.equal(describeAt(7, [0, 2, 4, 5]), 'scrubbing: EACCES');
  assert.equal(describeAt(8, [0, 2, 4, 5]), null);
  assert.equal(describeAt(6, [0, 2, 5, 6]), null);
});
