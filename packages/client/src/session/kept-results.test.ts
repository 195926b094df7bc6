import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import type { Client } from '../client.ts';

const value = 'x'.repeat(4_000);

/** Returns the memory of the live state. These tests write only one key, so it changes only with the sessions. */
function liveBytes({ cluster }: Harness): number {
  return cluster.member(cluster.leader!)!.stats.quotas.find(({ resource }) => resource === 'memory')!.used;
}

async function overwrite(client: Client, count: number): Promise<void> {
  await Promise.all(Array.from({ length: count }, async () => client.put('cart', value, { previous: true })));
}

test('a request that waits for a lock pins no later results', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await client.lock('leader');
  client.lock('leader').catch(() => {});
  for (let round = 0; round < 2; round++) await overwrite(client, 1);
  const before = liveBytes(harness);
  for (let round = 0; round < 50; round++) await overwrite(client, 1);
  assert.ok(liveBytes(harness) <= before, `${before} bytes have become ${liveBytes(harness)}`);
});

test('a session that goes quiet keeps nothing of its last burst', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await client.put('cart', value);
  const before = liveBytes(harness);
  await overwrite(client, 300);
  assert.ok(liveBytes(harness) > before + 100_000, 'the burst left no results');
  await harness.sleep(1_000);
  assert.equal(liveBytes(harness), before);
});

test('occasional small writes cost no acknowledgements of their own', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  for (let write = 0; write < 20; write++) {
    await client.put('k', 'v', { previous: true });
    await harness.sleep(300);
  }
  assert.equal(network.framesSent.flat().filter(({ type }) => type === 'mutate').length, 20);
});

test('a request that the cluster keeps rejecting holds up neither later results nor later writes', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await client.put('k', 'v');
  const before = liveBytes(harness);
  harness.cluster.setDiskLow(harness.cluster.leader!, true);
  await until(async () =>
    client.put('k', 'v', { timeoutMs: 400 }).then(
      () => false,
      () => true,
    ),
  );
  const lock = client.lock('l');
  await Promise.all(Array.from({ length: 2 * limits.maxSessionWindow }, async () => client.delete('missing')));
  await harness.sleep(1_000);
  assert.equal(liveBytes(harness), before);
  harness.cluster.setDiskLow(harness.cluster.leader!, false);
  await (await lock).release();
});

test('bursts whose results exceed the share of their client all finish', async (context) => {
  const harness = await Harness.start(context, 1, undefined, { stateCapacityBytes: 4_194_304 });
  const clients = await Promise.all(Array.from({ length: 8 }, async () => (await harness.client()).client));
  await Promise.all(clients.map(async (client) => overwrite(client, 150)));
  await harness.sleep(1_000);
  const [alarm] = harness.cluster.member(harness.cluster.leader!)!.stats.alarms;
  assert.equal(alarm?.kind, 'writesRefused', 'the share was never full');
});
