import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualCluster } from '@conclave/member/testing/cluster.ts';
import { Harness } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';

/** Stops all members, and gives them the disks of founders that have never run. */
async function wipe({ cluster }: Harness, network?: TestNetwork): Promise<void> {
  const unused = new VirtualCluster(cluster.endpoints);
  await unused.stop();
  for (const id of cluster.ids) {
    await (network ?? cluster).kill(id);
    cluster.replaceDisk(id, unused.disk(id));
  }
}

for (const when of ['before', 'after']) {
  test(`a client that connected ${when} the first election refuses a refounded cluster`, async (context) => {
    const harness = await Harness.start(context);
    await wipe(harness);
    await harness.cluster.restart(1);
    const early = when === 'before' ? await harness.client() : null;
    for (const id of [2, 3]) await harness.cluster.restart(id);
    await harness.sleep(3_000);
    const { client, network } = early ?? (await harness.client());
    await client.put('k', 'old');

    await wipe(harness, network);
    await harness.cluster.start();
    const { client: fresh } = await harness.client();
    for (let i = 0; i < 5; i++) await fresh.put('k', 'new');
    network.down.clear();
    await assert.rejects(client.put('k', 'old', { timeoutMs: 10_000 }), /another cluster/);
    assert.match(network.errors.join(), /another cluster with the same ID/);
    assert.equal((await fresh.get('k'))?.text(), 'new');
  });
}

test('a client uses a leaderless member of its own cluster, but not a wiped one', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ identity: 'idempotency-key' });
  await client.put('k', 'old');
  await harness.sleep(1_000);
  for (const id of harness.cluster.ids) await network.kill(id);
  await network.restart(1);
  assert.equal((await client.status()).leader, null);
  await client.get('k', { consistency: 'local' });

  await wipe(harness, network);
  await network.restart(1);
  await assert.rejects(client.status({ timeoutMs: 5_000 }), { code: 'DEADLINE_EXCEEDED' });
});
