import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { releaseStatus, rollBackRelease, setDocuments, updatePolicy } from '@conclave/config';
import { type App, ConfigCluster } from '../testing/cluster.ts';

const rollout = { steps: ['5%', '25%', '100%'], bakeMs: 2_000, maxFailedPercent: 5 };

async function manage(cluster: ConfigCluster, steps: readonly string[] = rollout.steps): Promise<Client> {
  const client = await cluster.connect({ author: 'ana' });
  await updatePolicy(client, 'limits', () => ({ rollout: { ...rollout, steps } }), { initialText: '1' });
  return client;
}

async function fleet(cluster: ConfigCluster, count: number, health?: (app: App) => unknown): Promise<App[]> {
  const apps: App[] = [];
  for (let i = 0; i < count; i++)
    apps.push(await cluster.app({ id: `web-${i}`, health: () => health?.(apps[i] as App) }));
  return apps;
}

const propose = async (client: Client, text: string): Promise<unknown> =>
  setDocuments(client, [{ name: 'limits', text }], { reason: 'sale' });

test('a healthy release reaches 1, 5 and 20 instances, and each gets one event', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const apps = await fleet(cluster, 20);
  await propose(client, '2');
  const counts: number[] = [];
  for (const index of [0, 1, 2]) {
    await cluster.until(async () => (await releaseStatus(client, 'limits'))?.release.step?.index === index);
    await cluster.timeline.sleep(500);
    counts.push(apps.filter(({ config }) => config.value === 2).length);
    assert.equal((await client.get('config/limits'))?.text(), '1');
  }
  assert.deepEqual(counts, [1, 5, 20]);
  assert.equal((await cluster.ended(client)).release.state, 'completed');
  assert.equal((await client.get('config/limits'))?.text(), '2');
  for (const { errors, seen } of apps) assert.deepEqual([seen, errors], [[2], []]);

  await rollBackRelease(client, 'limits');
  await cluster.until(() => apps.every(({ config }) => config.value === 1));
  assert.deepEqual(cluster.members.logs, []);
});

test('a failed health check rolls back with its reason, and the other instances see nothing', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const apps = await fleet(cluster, 5, ({ config }) => assert.ok(config.value !== 2, 'too many errors'));
  await propose(client, '2');
  const { release } = await cluster.ended(client);
  assert.match(
    release.outcome ?? '',
    /^1 of 1 instances of config\/limits failed, such as web-\d: the health check failed: too many errors$/,
  );
  assert.deepEqual(
    apps.flatMap(({ seen }) => seen),
    [2, 1],
  );
});

test('a crash rolls back, and the restarted canary does not try the candidate again', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const apps = await fleet(cluster, 3);
  await propose(client, '2');
  await cluster.until(() => apps.some(({ seen }) => seen.length > 0));
  const canary = apps.find(({ seen }) => seen.length > 0) as App;
  canary.process.kill();
  const restarted = await cluster.app({ id: canary.id });
  assert.match((await cluster.ended(client)).release.outcome ?? '', /crashed/);
  assert.deepEqual(restarted.seen, []);
});

test('a rollout continues under a new leader, and the controller leaves when it ends', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const apps = [await cluster.app({ id: 'web', ttlMs: 15_000 })];
  await propose(client, '2');
  await cluster.until(() => apps.some(({ seen }) => seen.length > 0));
  await cluster.members.kill(cluster.members.leader as number);
  assert.equal((await cluster.ended(client)).release.state, 'completed');
  await cluster.timeline.sleep(5_000);
  const authors = cluster.members.member(cluster.members.leader as number)?.service.clients.map(({ author }) => author);
  assert.deepEqual(
    authors?.filter((author) => author?.startsWith('host/')),
    [],
  );
});

test('a step that selects no instance waits, and says why', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster, ['tier=canary', '100%']);
  const [other] = await fleet(cluster, 1);
  await propose(client, '2');
  await cluster.timeline.sleep(10_000);
  assert.equal(
    (await releaseStatus(client, 'limits'))?.waitingFor,
    'an instance that follows config/limits and matches tier=canary',
  );
  assert.deepEqual(other?.seen, []);
  await cluster.app({ id: 'canary', labels: { tier: 'canary' } });
  assert.equal((await cluster.ended(client)).release.state, 'completed');
});
