import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { bounds } from '../bounds.ts';
import type { Client } from '../client.ts';
import { createClient } from '../connect.ts';

test('a round trip of 3 seconds is only slow', async (context) => {
  const harness = await Harness.start(context, 1);
  const network = new TestNetwork(harness.cluster);
  network.roundTripMs = 3_000;
  await using client = await createClient(network.environment, { endpoints: harness.cluster.endpoints });
  const mirror = await client.mirror('k');
  const lock = await client.lock('job');
  await mirror.waitFor((await client.put('k', 'v')).revision);
  await harness.sleep(30_000);
  lock.assertHeld();
  assert.equal(network.used.length, 1);
});

test('a client keeps its lock if the link becomes slow', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const lock = await client.lock('job');
  network.roundTripMs = 3_000;
  await client.put('k', 'v');
  await harness.sleep(20_000);
  lock.assertHeld();
});

test('a value arrives although its transfer takes 6 seconds', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await client.put('k', 'v'.repeat(6_000));
  network.transferMs = ({ length }) => length;
  assert.equal((await client.get('k'))?.value.length, 6_000);
});

/** Returns the virtual time that a read takes after its member has gone silent. */
async function failOver(client: Client, network: TestNetwork): Promise<number> {
  const { clock } = network.environment;
  const startedMs = clock.nowMs();
  network.current?.silence();
  await client.get('k');
  return clock.nowMs() - startedMs;
}

test('a client leaves a silent member on time, even after a slow period and earlier failovers', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  network.roundTripMs = 3_000;
  await client.get('k');
  network.roundTripMs = 0;
  await until(async () => (await client.get('k')) === null);
  for (let i = 0; i < 4; i++) {
    await harness.sleep(5_000);
    const elapsedMs = await failOver(client, network);
    assert.ok(elapsedMs <= bounds.responseSilenceMs + 100, `failover ${i} took ${elapsedMs} ms`);
  }
});

test('connections that go silent now and then do not add up to the patience for a slow link', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  for (let i = 0; i < 6; i++) {
    const elapsedMs = await failOver(client, network);
    assert.ok(elapsedMs <= bounds.responseSilenceMs + 100, `failover ${i} took ${elapsedMs} ms`);
    network.current?.cut();
    await client.get('k');
  }
});
