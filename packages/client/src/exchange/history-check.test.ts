import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { createToken, setRole } from '../admin.ts';
import type { Client } from '../client.ts';

const fenceOf = async (client: Client): Promise<number> =>
  client.withLock('orders', async ({ fence }) => fence, { timeoutMs: 10_000 });

/** Returns a client that has seen `lost` revisions more than the disks of its stopped cluster now have. */
async function rollBack(context: TestContext, members: number, lost: number) {
  const harness = await Harness.start(context, members);
  const { cluster } = harness;
  const { client, network } = await harness.client();
  await client.put('k', 'old');
  await harness.settled();
  const copies = cluster.ids.map((id) => [id, cluster.disk(id).clone()] as const);
  for (let i = 0; i < lost; i++) await client.put('k', `lost ${i}`);
  for (const id of cluster.ids) await network.kill(id);
  for (const [id, copy] of copies) cluster.replaceDisk(id, copy);
  const restart = async (): Promise<void> => {
    for (const id of cluster.ids) await network.restart(id);
  };
  return { harness, client, network, restart };
}

for (const members of [1, 3]) {
  test(`a client refuses ${members} members that have lost one revision, and writes nothing there`, async (context) => {
    const { client, harness, network, restart } = await rollBack(context, members, 1);
    const writing = client.put('k', 'stale', { timeoutMs: 10_000 });
    await restart();
    await assert.rejects(writing, /the cluster has lost data/);
    await assert.rejects(fenceOf(client), /the cluster has lost data/);
    assert.match(String(network.errors[0]), /at revision \d+ after this client had seen revision \d+/);
    assert.equal((await (await harness.client()).client.get('k'))?.text(), 'old');
  });
}

test('a client that only watches reports the loss, and stays away after the revision has caught up', async (context) => {
  const { client, harness, network, restart } = await rollBack(context, 1, 5);
  const mirror = client.mirror('k', { timeoutMs: 60_000 });
  await restart();
  await until(() => /has lost data/.test(network.errors.join()));
  const { client: fresh } = await harness.client();
  for (let i = 0; i < 20; i++) await fresh.put('k', 'other');
  await assert.rejects(mirror, /the cluster has lost data/);
  assert.equal(client.state, 'reconnecting');
});

test('a client that has refused a cluster accepts its restore', async (context) => {
  const { client, network, restart } = await rollBack(context, 1, 5);
  await restart();
  await until(() => /has lost data/.test(network.errors.join()));
  network.incarnations.set(1, 2);
  await client.put('k', 'restored');
  assert.equal((await client.get('k'))?.text(), 'restored');
});

test('a client that may only hold locks stays with a member that lags, and asks once', async (context) => {
  const { admin, harness } = await startSecured(context);
  await setRole(admin, 'holder', ['locks hold orders']);
  const { token } = await createToken(admin, 'worker', { roles: ['holder'] });
  const { client, network } = await harness.client({ credentials: token });
  const before = await fenceOf(client);
  network.filters.replace = (message) => (message.type === 'welcome' ? { ...message, revision: 1 } : message);
  const sentBefore = network.framesSent.length;
  for (const connection of network.connections) connection.cut();
  assert.ok((await fenceOf(client)) > before, 'the fence did not rise');
  const queries = network.framesSent.slice(sentBefore).flatMap((frame) => frame.filter(({ type }) => type === 'query'));
  assert.equal(queries.length, 1);
  assert.deepEqual(network.errors, []);
});
