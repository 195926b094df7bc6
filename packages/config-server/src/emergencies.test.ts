// Each way back from a bad value is tried while the trouble lasts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { setQuota } from '@conclave/client/admin';
import { inspectConfig, rollbackConfig, setConfigs } from '@conclave/config';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';

const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
/** Longer than the bad value, so that restoring it adds data. */
const good = '"a good value"';

async function lowerDisks(cluster: ConfigCluster): Promise<void> {
  for (const id of cluster.hosts.ids) cluster.hosts.setDiskLow(id, true);
  await cluster.sleep(3_000);
}

const troubles: Readonly<Record<string, (cluster: ConfigCluster, admin: Client) => Promise<unknown>>> = {
  'low disks': lowerDisks,
  'quotas far below the usage': async (_cluster, admin) => {
    for (let i = 0; i < 5; i++) await admin.put(`ballast/${i}`, new Uint8Array(1_048_576));
    for (const prefix of ['', 'config/']) await setQuota(admin, { prefix, keys: 1, bytes: 1 });
    await setQuota(admin, { principal: '*', sessions: 0 });
  },
};

for (const [name, begin] of Object.entries(troubles)) {
  test(`every kind of rollback reaches the instances under ${name}`, async () => {
    await using cluster = await ConfigCluster.start();
    const connect = await cluster.secure();
    const { admin } = cluster;
    const grants = ['keys read,write con*'];
    const web = await connect('web', 'web', grants);
    let isHealthy = true;
    const names = ['baked', 'completed', 'failing', 'forced', 'open', 'older'];
    const configs = [];
    const { revision: to } = await admin.txn({
      then: [...names, 'plain'].map((item) => ({ put: `config/${item}`, value: good })),
    });
    for (const item of names) {
      const bakeMs = { baked: 12_000, failing: 600_000, open: 600_000 }[item] ?? 0;
      await manage(admin, item, { rollout: { ...rollout, bakeMs } });
      configs.push(
        await cluster.follow(web, { id: item, health: () => !['baked', 'failing'].includes(item) || isHealthy }, item),
      );
      await setConfigs(admin, [{ name: item, text: item === 'baked' ? '"a bad value that is longer"' : '0' }]);
    }
    await admin.put('config/plain', '0');
    await cluster.sleep(2_000);
    await begin(cluster, admin);
    // The bake time of `baked` ends now, and its pass or its completion is refused.
    await cluster.sleep(12_000);
    // This client has no session yet, and cannot open one.
    const ana = await connect('ana', 'editor', grants);
    await assert.rejects(ana.put('config/plain', good, { timeoutMs: 15_000 }), { code: /NO_SPACE|LIMIT_EXCEEDED/ });

    for (const item of ['open', 'completed']) await rollbackConfig(ana, item);
    await rollbackConfig(ana, 'plain', { to });
    await setConfigs(ana, [{ name: 'forced', text: good }], { force: true });
    await setConfigs(ana, [{ name: 'older', text: good }], { emergency: 'rollback' });
    isHealthy = false;
    await cluster.sleep(3_000);
    assert.equal((await ana.get('config/plain'))?.text(), good);
    assert.equal((await inspectConfig(ana, 'older')).text, good);
    assert.match((await inspectConfig(ana, 'failing')).release?.outcome ?? '', /returned false$/);
    for (const { value } of configs) assert.equal(JSON.stringify(value), good);
    for (const item of ['older', 'completed']) await assert.rejects(rollbackConfig(ana, item), { code: 'NOT_FOUND' });
  });

  test(`a client that calls every write a rollback gets only a reserve under ${name}`, async () => {
    await using cluster = await ConfigCluster.start();
    const connect = await cluster.secure();
    const [ana, eve] = [
      await connect('ana', 'a', ['keys read,write con*']),
      await connect('eve', 'e', ['keys write *']),
    ];
    await manage(cluster.admin, 'limits', { rollout }, good);
    await setConfigs(cluster.admin, [{ name: 'limits', text: '0' }]);
    await cluster.sleep(1_000);
    await begin(cluster, cluster.admin);
    const write = async (key: string): Promise<unknown> =>
      eve.put(key, new Uint8Array(262_144), { emergency: 'rollback', timeoutMs: 1_000 });
    const full = { code: /NO_SPACE|LIMIT_EXCEEDED/ };
    await assert.rejects(write('elsewhere'), full);
    await assert.rejects(async () => {
      for (let i = 0; i < 17; i++) await write(`config/${i}`);
    }, full);
    assert.equal((await rollbackConfig(ana, 'limits')).ok, true);
  });
}

test('a writer that takes every byte of its overdraft cannot block the rollback of a release', async () => {
  await using cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  const ana = await connect('ana', 'a', ['keys read,write con*']);
  const eve = await connect('eve', 'e', ['keys write config/*']);
  await manage(cluster.admin, 'limits', { rollout }, good);
  await cluster.follow(ana, { id: 'web' });
  await setConfigs(ana, [{ name: 'limits', text: '0' }]);
  await cluster.sleep(2_000);
  await setQuota(cluster.admin, { prefix: 'config/', bytes: 1 });
  const write = async (key: string, bytes: number): Promise<unknown> =>
    eve.put(key, new Uint8Array(bytes), { emergency: 'rollback' });
  for (const key of ['config/a', 'config/b', 'config/c', 'config/d']) await write(key, 1_048_576 - key.length);
  await assert.rejects(write('config/e', 0), { code: 'LIMIT_EXCEEDED' });
  await rollbackConfig(ana, 'limits');
  assert.equal((await inspectConfig(ana, 'limits')).text, good);
});
