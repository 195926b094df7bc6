import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { setNamespace } from '@conclave/client/internal';
import { cron, deleteCron, deleteOnce, once } from '@conclave/client/jobs';
import { ConfigCluster } from '@conclave/config-server/testing/cluster.ts';
import { censusLimits, JobCensus } from './job-census.ts';

const none = { failed: 0, overdue: 0, unchecked: 0, failingElections: 0 };
const fail = (): never => assert.fail('the job fails');

async function open(cluster: ConfigCluster, name: string): Promise<Client> {
  const client = await cluster.connect({ onError: () => {} });
  await setNamespace(client, `${name}/`, name);
  return client.namespace(`${name}/`);
}

const memberOf = (cluster: ConfigCluster, id = 1) => cluster.hosts.member(id) ?? assert.fail('there is no member');

test('every member counts failed, hung and abandoned jobs by namespace, unless it has no leader', async () => {
  await using cluster = await ConfigCluster.start({ members: 3 });
  cron(await open(cluster, 'healthy'), 'job', '* * * * * *', () => {});
  const failing = await open(cluster, 'failing');
  cron(failing, 'job', '* * * * * *', fail);
  await assert.rejects(once(failing, 'import', fail));
  const hung = await open(cluster, 'hung');
  const last = new Date(memberOf(cluster).clock.wallMs() - 5 * 3_600_000);
  await hung.put('jobs/cron/job', JSON.stringify({ schedule: '@hourly', timezone: 'UTC', last, running: null }));
  cron(hung, 'job', '@hourly', async () => new Promise(() => {}), { catchUp: 'all' });
  const abandoned = await open(cluster, 'abandoned');
  const stopped = ['job', 'retired'].map((name) => cron(abandoned, name, '* * * * * *', () => {}));
  await cluster.sleep(2_000);
  await Promise.all(stopped.map(async (job) => job.close()));
  await deleteCron(abandoned, 'retired');
  await cluster.sleep(65_000);
  for (const id of [1, 2, 3]) {
    assert.deepEqual(Object.fromEntries(await new JobCensus(memberOf(cluster, id)).count()), {
      '': none,
      'healthy/': none,
      'failing/': { ...none, failed: 2 },
      'hung/': { ...none, overdue: 1 },
      'abandoned/': { ...none, overdue: 1 },
    });
  }
  for (const id of [2, 3]) await memberOf(cluster, id).stop();
  await cluster.sleep(10_000);
  assert.equal((await new JobCensus(memberOf(cluster)).count()).size, 0);
});

test('the jobs of a namespace that nobody created count too, and a flood of namespaces raises an alert', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect({ onError: () => {} });
  await assert.rejects(once(client.namespace('prod/shop/'), 'import', fail));
  const count = async () => Object.fromEntries(await new JobCensus(memberOf(cluster)).count());
  assert.deepEqual(await count(), { '': none, 'prod/shop/': { ...none, failed: 1 } });

  const steps = Array.from({ length: censusLimits.namespaces }, (_, i) => ({ put: `t/${i}/jobs/once/%`, value: '' }));
  while (steps.length > 0) await client.txn({ then: steps.splice(0, 1_000) });
  assert.deepEqual((await count())[''], { ...none, unchecked: 1 });
});

test('counts are cached', async () => {
  await using cluster = await ConfigCluster.start();
  const shop = await open(cluster, 'shop');
  const census = new JobCensus(memberOf(cluster));
  const countFailed = async (): Promise<unknown> => (await census.count()).get('shop/')?.failed;
  await assert.rejects(once(shop, 'import', fail));
  assert.equal(await countFailed(), 1);
  await deleteOnce(shop, 'import');
  assert.equal(await countFailed(), 1);
  await cluster.sleep(censusLimits.minCacheMs);
  assert.equal(await countFailed(), 0);
});

test("invalid, huge or countless records hide no other namespace's jobs", async () => {
  await using cluster = await ConfigCluster.start();
  const { bytesPerNamespace, jobsPerNamespace } = censusLimits;
  const many = await open(cluster, 'many');
  const junk = ['null', '{', '{"running":7}', '['.repeat(500)];
  const steps = Array.from({ length: jobsPerNamespace + 4 }, (_, i) => ({
    put: `jobs/cron/${i}`,
    value: junk[i % 4]!,
  }));
  while (steps.length > 0) await many.txn({ then: steps.splice(0, 1_000) });
  await many.put(Buffer.concat([Buffer.from('jobs/cron/!'), Buffer.alloc(4_000, 0xff)]), Uint8Array.of(0xff));
  const huge = await open(cluster, 'huge');
  for (let i = 0; i < 16; i++) await huge.put(`jobs/once/${i}`, '['.repeat(bytesPerNamespace / 16));
  await assert.rejects(once(huge, 'last', fail));
  await assert.rejects(once(await open(cluster, 'shop'), 'import', fail));
  assert.deepEqual(Object.fromEntries(await new JobCensus(memberOf(cluster)).count()), {
    '': none,
    'many/': { ...none, failed: jobsPerNamespace - 1, unchecked: 5 },
    'huge/': { ...none, unchecked: 17 },
    'shop/': { ...none, failed: 1 },
  });
});

test('a count does not read a one-time job again that has succeeded, but notices every change', async (t) => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect({ onError: () => {} });
  await Promise.all(Array.from({ length: 300 }, async (_, i) => once(client, `job-${i}`, () => i)));
  await assert.rejects(once(client, 'job-15-b', fail));
  const census = new JobCensus(memberOf(cluster));
  const countLater = async (): Promise<unknown> => {
    await cluster.sleep(censusLimits.minCacheMs);
    return (await census.count()).get('');
  };
  assert.deepEqual(await countLater(), { ...none, failed: 1 });
  const queries = t.mock.method(memberOf(cluster), 'queryLocally');
  assert.deepEqual(await countLater(), { ...none, failed: 1 });
  assert.ok(queries.mock.callCount() < 20, `${queries.mock.callCount()} queries`);

  await client.put('jobs/once/job-200', 'damaged');
  for (let i = 0; i < 2; i++) assert.deepEqual(await countLater(), { ...none, failed: 2 });
  await once(client, 'job-15-b', () => 1);
  assert.deepEqual(await countLater(), { ...none, failed: 1 });
});
