import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { z } from 'zod';

const instances = 200;
const writes = 300;
/** Concurrent writes of one instance. */
const carts = 20;
/** The member's estimate for a session with two waiting requests is about 6 KB. */
const maxBytesPerInstance = 12_000;

test('200 standby instances with one token write 240 MB, and their sessions keep almost none of it', {
  timeout: 600_000,
}, async (context) => {
  await using cluster = await ProcessCluster.start({ members: 1, env: { CONCLAVE_MEMORY_BUDGET: '1GiB' } });
  const host = async (...words: string[]): Promise<string> => {
    const { code, stderr, stdout } = await runConclave([...words, '--data', cluster.directoryOf(1)]);
    assert.equal(code, 0, stdout + stderr);
    return stdout.trim();
  };
  await host('namespace', 'create', 'shop/');
  const credentials = await host('token', 'create', 'shop', '--role', 'shop-app', '--role', 'shop-editor');
  const errors: unknown[] = [];
  const onError = (error: unknown): void => void errors.push(error);
  const start = async (): Promise<Client> => {
    const client = await connect({ endpoints: cluster.endpoints, credentials, namespace: 'shop/', onError });
    context.after(async () => client.close());
    return client;
  };
  const liveBytes = async (): Promise<number> => {
    const response = await fetch(`${cluster.endpoint(1).replace('ws', 'http')}/metrics`);
    return Number(/^conclave_quota_used\{resource="memory".* (\d+)$/m.exec(await response.text())?.[1]);
  };

  const leader = await start();
  await leader.put('config/limits', '{"maxItems":10}');
  await leader.election('billing').campaign('leader');
  await leader.lock('import');
  const before = await liveBytes();

  const done = new AbortController();
  const standbys: Promise<unknown>[] = [];
  const fleet: Client[] = [];
  while (fleet.length < instances) {
    const client = await start();
    await client.config('limits', z.object({ maxItems: z.number() }));
    const { signal } = done;
    for (const wait of [client.election('billing').campaign('standby', { signal }), client.lock('import', { signal })])
      standbys.push(wait.catch((error: unknown) => signal.aborted || onError(error)));
    fleet.push(client);
  }
  const work = async (client: Client, index: number): Promise<void> => {
    const save = async (_: unknown, cart: number) => client.put(`carts/${cart}`, 'x'.repeat(4_000), { previous: true });
    for (let round = 0; round < writes / carts; round++) await Promise.all(Array.from({ length: carts }, save));
    await client.withLock(`orders/${index}`, async () => {}, { timeoutMs: 30_000 });
  };
  await Promise.all(fleet.map(work));

  let addedBytes = Number.NaN;
  await waitFor(
    async () => (addedBytes = (await liveBytes()) - before) < instances * maxBytesPerInstance,
    30_000,
    () => `the sessions keep ${addedBytes} bytes`,
  );
  context.diagnostic(`${Math.round(addedBytes / instances)} bytes for each instance`);
  assert.deepEqual(errors, []);
  assert.doesNotMatch(cluster.output(), /writesRefused/);
  done.abort();
  await Promise.all(standbys);
});
