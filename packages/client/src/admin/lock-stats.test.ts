import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { Harness } from '../../testing/harness.ts';
import { inspectLockActivity, topLocks } from './lock-stats.ts';

test("every member's figures agree with the application's own counts, also without a quorum", async (context) => {
  const harness = await Harness.start(context);
  const { endpoints } = harness.cluster;
  const clients = await Promise.all(endpoints.map(async (url) => (await harness.client({ endpoints: [url] })).client));
  const counts = { grants: 0, timeouts: 0 };
  await Promise.all(
    [...clients, ...clients].map(async (client) => {
      for (let i = 0; i < 30; i++) {
        try {
          await client.withLock('orders/42', async () => harness.sleep(20 + i), { timeoutMs: 120 });
          counts.grants++;
        } catch (error) {
          if (!ConclaveError.is(error, 'LOCK_BUSY')) throw error;
          counts.timeouts++;
        }
      }
    }),
  );
  await harness.settled();
  assert.ok(counts.timeouts > 10, `only ${counts.timeouts} timeouts`);
  const { client: operator } = await harness.client({ endpoints: endpoints.slice(0, 1) });
  for (const client of clients) {
    const { locks, patterns } = await topLocks(client, { span: '5m' });
    assert.deepEqual([locks[0]?.name, patterns[0]?.name], ['orders/42', 'orders/*']);
    for (const { grants, timeouts } of [...locks, ...patterns]) assert.deepEqual({ grants, timeouts }, counts);
    await client.close();
  }
  for (const id of [2, 3]) await harness.cluster.member(id)?.stop();
  await harness.sleep(2_000);
  const { figures, requests } = await inspectLockActivity(operator, 'orders/42');
  assert.deepEqual([figures?.grants, requests.length, requests[0]?.end], [counts.grants, 50, 'released']);
  assert.equal((await inspectLockActivity(operator, 'x'.repeat(1_024))).figures, null);
});
