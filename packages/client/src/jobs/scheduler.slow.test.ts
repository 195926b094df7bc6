import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { Harness } from '../../testing/harness.ts';
import { cron } from '../jobs.ts';
import { now } from './turn.ts';

/** The smaller number is still more than an instance runs at a time. */
const schedules = process.env['CONCLAVE_TEST_SOAK'] ? 10_000 : 1_200;

test(`three instances run ${schedules} daily schedules once each, while config() and lock() work`, async (context) => {
  const harness = await Harness.start(context, 1);
  const instances = [await harness.client(), await harness.client(), await harness.client()];
  const minute = now(instances[0]!.client).getUTCMinutes() + 2;
  const runs = Array.from({ length: schedules }, () => 0);
  const shares = instances.map(() => 0);
  for (const [index, { client }] of instances.entries()) {
    for (const tenant of runs.keys()) {
      // All are due in the same second, which is the hardest case.
      cron(client, `digest-${tenant}`, `${minute} 0 * * *`, () => void [runs[tenant]!++, shares[index]!++]);
    }
  }
  for (let round = 0; round < 200; round++) {
    const { client } = instances[round % instances.length]!;
    await using _config = await client.config('limits', z.number(), { default: 1 });
    await client.withLock('orders/1', async () => harness.sleep(1_000), { timeoutMs: 5_000 });
  }
  context.diagnostic(`the instances ran ${shares.join(', ')} jobs`);
  assert.deepEqual(new Set(runs), new Set([1]));
  assert.deepEqual(
    instances.flatMap(({ network }) => [...network.errors, ...network.warnings]),
    [],
  );
});
