import assert from 'node:assert/strict';
import { test } from 'node:test';
import { randomArrivalsMs, runOpenLoop } from './open-loop.ts';

test('an operation starts although no earlier one has ended', async () => {
  const pending: (() => void)[] = [];
  const results = await runOpenLoop(
    randomArrivalsMs(1_000, 0.01),
    async () =>
      new Promise<void>((resolve) => {
        if (pending.push(resolve) === 10) for (const finish of pending) finish();
      }),
  );
  assert.equal(results.length, 10);
});
