import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { Harness } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import type { Client } from '../client.ts';

for (const identity of ['session', 'idempotency-key'] as const) {
  test(`a mutation in flight during a restore is not resent and has an unknown outcome (${identity})`, async (context) => {
    const harness = await Harness.start(context);
    const { client, network } = await harness.client({ identity });
    await client.put('before', '1');
    let sent = 0;
    network.filters.toMember = (message) => {
      if (message.type === 'mutate') sent++;
      return true;
    };
    // Drop the response and the connection, and let the client reconnect to a restored cluster.
    network.filters.toClient = (message) => {
      if (message.type !== 'result') return true;
      for (const id of harness.cluster.ids) network.incarnations.set(id, 2);
      network.filters.toClient = () => true;
      return false;
    };
    await assert.rejects(
      client.put('during', '1'),
      (error) => ConclaveError.is(error, 'OUTCOME_UNKNOWN') && error.outcome === 'unknown',
    );
    assert.equal(sent, 1);
  });
}

test('a mutation that was not yet sent goes to the restored cluster', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ identity: 'idempotency-key' });
  await client.put('before', '1');
  for (const id of harness.cluster.ids) network.incarnations.set(id, 2);
  await cut(client, network);
  await client.put('during', '1');
  assert.equal((await client.get('during'))?.text(), '1');
});

test('a watch that fails after a restore reports the revision to restart from', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const watcher = await client.watch('k');
  await client.put('k', '1');
  await watcher.next();
  await harness.settled();
  for (const id of harness.cluster.ids) network.incarnations.set(id, 2);
  await cut(client, network);
  const error: unknown = await watcher.next().catch((reason: unknown) => reason);
  assert.equal(ConclaveError.is(error, 'COMPACTED'), true);
  const from = Number((error as ConclaveError).details['oldest']);
  const { value: batch } = await (await client.watch('k', { from, initial: 'none', progressMs: 100 })).next();
  assert.ok((batch?.revision ?? 0) >= from, 'the new watch started too early');
});

test('the client avoids members of an earlier incarnation', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  for (const id of harness.cluster.ids) network.incarnations.set(id, 2);
  await cut(client, network);
  await client.put('k', '1');
  const [, ...others] = harness.cluster.ids;
  for (const id of others) network.incarnations.set(id, 1);
  for (let round = 0; round < 5; round++) {
    await cut(client, network);
    await client.put('k', `${round}`);
    assert.equal(network.current?.memberId, harness.cluster.ids[0]);
  }
});

test('the client refuses a second restore that reuses an incarnation, whose fences would repeat', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  network.filters.replace = (sent) =>
    sent.type === 'welcome' ? { ...sent, clusterId: `${sent.clusterId}~0123abcd` } : sent;
  await cut(client, network);
  await assert.rejects(client.get('k', { timeoutMs: 5_000 }), /incarnation 1, expected at least 2/);
});

test('a client whose addresses lead to another cluster tells onError, once and without delay', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  network.filters.replace = (sent) => (sent.type === 'welcome' ? { ...sent, clusterId: 'old' } : sent);
  await cut(client, network);
  await assert.rejects(client.get('k', { timeoutMs: 10_000 }), { code: 'DEADLINE_EXCEEDED' });
  assert.equal(network.errors.length, 1);
  assert.match(String(network.errors[0]), /this is cluster old, not test: check the endpoints, or restart the client/);
});

/** Cuts the connection and waits for the state event. Polling could miss a fast reconnect. */
async function cut(client: Client, network: TestNetwork): Promise<void> {
  const noticed = new Promise<void>((resolve) => {
    client.on('state', (state) => {
      if (state !== 'ready') resolve();
    });
  });
  network.current?.cut();
  await noticed;
}
