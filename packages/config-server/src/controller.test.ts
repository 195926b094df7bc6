import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client, Entry } from '@conclave/client';
import { setQuota, transferLeadership } from '@conclave/client/admin';
import {
  approveRelease,
  deleteConfig,
  inspectConfig,
  inspectRelease,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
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
  setConfigs(client, [{ name: 'limits', text }], { reason: 'sale' });

const hasPassed = (report: Entry): boolean => report.text().includes('"passed"');

test('a healthy release reaches 1, 5 and 20 instances, and each gets one event', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const apps = await fleet(cluster, 20);
  await propose(client, '2');
  const counts: number[] = [];
  for (const index of [0, 1, 2]) {
    await cluster.until(async () => (await inspectRelease(client, 'limits'))?.release.step?.index === index);
    await cluster.sleep(500);
    counts.push(apps.filter(({ config }) => config.value === 2).length);
    assert.equal((await client.get('config/limits'))?.text(), '1');
  }
  assert.deepEqual(counts, [1, 5, 20]);
  assert.equal((await cluster.ended(client)).release.state, 'completed');
  assert.equal((await client.get('config/limits'))?.text(), '2');
  for (const { errors, seen } of apps) assert.deepEqual([seen, errors], [[2], []]);

  await rollbackConfig(client, 'limits');
  await cluster.until(() => apps.every(({ config }) => config.value === 1));
  assert.deepEqual(cluster.hosts.logs, []);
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
  await using cluster = await ConfigCluster.start({ members: 3 });
  const client = await manage(cluster);
  const apps = [await cluster.app({ id: 'web', ttlMs: 15_000 })];
  await propose(client, '2');
  await cluster.until(() => apps.some(({ seen }) => seen.length > 0));
  await cluster.hosts.kill(cluster.hosts.leader as number);
  assert.equal((await cluster.ended(client)).release.state, 'completed');
  await cluster.sleep(5_000);
  const authors = cluster.hosts.member(cluster.hosts.leader as number)?.service.clients.map(({ author }) => author);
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
  await cluster.sleep(10_000);
  assert.equal(
    (await inspectRelease(client, 'limits'))?.waitingFor,
    'an instance that follows config/limits and matches tier=canary',
  );
  assert.deepEqual(other?.seen, []);
  await cluster.app({ id: 'canary', labels: { tier: 'canary' } });
  assert.equal((await cluster.ended(client)).release.state, 'completed');
});

test('instances that join during a step do not widen its share', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const apps = [await cluster.app({ id: 'billing-1' })];
  await propose(client, '2');
  await cluster.until(() => apps[0]?.config.value === 2);
  apps.push(...(await fleet(cluster, 10)));
  await cluster.sleep(500);
  assert.equal(apps.filter(({ config }) => config.value === 2).length, 1);
  assert.equal((await cluster.ended(client)).release.state, 'completed');
});

test('a release that waits for approval keeps the controller neither connected nor busy', async () => {
  await using cluster = await ConfigCluster.start();
  const ana = await (await cluster.secure())('ana', 'editor', ['keys read,write con*']);
  await updatePolicy(ana, 'limits', () => ({ approval: 'admin' }), { initialText: '1' });
  await propose(ana, '2');
  await cluster.sleep(2_000);
  const { clients = [] } = cluster.hosts.member(cluster.hosts.leader as number)?.service ?? {};
  assert.deepEqual(
    clients.filter(({ author }) => author?.startsWith('host/')),
    [],
  );
  await approveRelease(cluster.admin, 'limits', { ifRevision: (await inspectRelease(ana, 'limits'))?.revision ?? 0 });
  assert.equal((await cluster.ended(ana)).release.state, 'completed');
});

test('old reports are deleted whatever their keys, and garbage among the instances is ignored', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  const instances = client.namespace('conclave/instances/config/limits@');
  for (let batch = 0; batch < 2; batch++) {
    const keys = Array.from({ length: 250 }, (_, i) => `1/${batch}-${i}-`.padEnd(4_000, 'x'));
    await instances.txn({ then: keys.map((put) => ({ put, value: '' })) });
  }
  const session = await client.session();
  const garbage = ['', 'null', '{"bucket":-1,"labels":{}}', '{"bucket":0,"labels":{"a":1}}', '{"bucket":0}'];
  for (const [i, value] of garbage.entries()) await instances.put(`live/garbage-${i}`, value, { session });
  await instances.put('live/unleased', '{"bucket":0,"labels":{}}');
  await fleet(cluster, 1);
  await propose(client, '2');
  assert.equal((await cluster.ended(client)).release.state, 'completed');
  assert.equal((await instances.list('1/')).count, 0);
});

test('a completion that a quota refuses rolls back with that error', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster, ['100%']);
  const [app] = await fleet(cluster, 1);
  await setQuota(client, { prefix: 'config/', bytes: 1_000 });
  await propose(client, JSON.stringify('x'.repeat(2_000)));
  assert.match((await cluster.ended(client)).release.outcome ?? '', /config\/.*1000/);
  assert.equal(app?.config.value, 1);
});

test('in a release of several documents, a step selects its share of the instances of each', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  await updatePolicy(client, 'billing', () => ({ rollout }), { initialText: '1' });
  const apps = await fleet(cluster, 10);
  // The bucket of this ID is above those of four others.
  const billing = await cluster.app({ id: 'billing-1', name: 'billing' });
  await setConfigs(
    client,
    ['limits', 'billing'].map((name) => ({ name, text: '2' })),
  );
  await cluster.sleep(1_000);
  assert.deepEqual([apps.flatMap(({ seen }) => seen), billing.seen], [[2], [2]]);
  assert.equal((await cluster.ended(client)).release.state, 'completed');
});

test('instance keys beyond the limit roll a release back', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  for (let i = 0; i < 33; i++)
    await client.put(`conclave/instances/config/limits@live/${i}`, new Uint8Array(1_048_576));
  await propose(client, '2');
  assert.match((await cluster.ended(client)).release.outcome ?? '', /more than 50000 keys or 33554432 bytes$/);
});

test('the instances of all documents of a release share one limit, because the leader holds them at once', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  await updatePolicy(client, 'billing', () => ({ rollout }), { initialText: '1' });
  const names = ['limits', 'billing'];
  for (const name of names)
    for (let i = 0; i < 17; i++)
      await client.put(`conclave/instances/config/${name}@live/${i}`, new Uint8Array(1_048_576));
  await setConfigs(
    client,
    names.map((name) => ({ name, text: '2' })),
  );
  assert.match((await cluster.ended(client)).release.outcome ?? '', /all documents .* more than 67108864 bytes/);
});

test('a delete that has taken effect succeeds, even if deleting the reports is cut short', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster);
  await propose(client, '2');
  await rollbackConfig(client, 'limits');
  const reports = client.namespace('conclave/instances/config/limits@1/');
  await reports.txn({ then: Array.from({ length: 600 }, (_, i) => ({ put: `web-${i}`, value: '' })) });
  const interrupted = new AbortController();
  await using mirror = await reports.mirror({ prefix: 'web-' });
  mirror.on('change', () => interrupted.abort());
  assert.equal((await deleteConfig(client, 'limits', { signal: interrupted.signal })).deleted, true);
});

test('a canary that dies just after it has passed stops the release, even within its TTL', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster, ['tier=canary', '100%']);
  const canary = await cluster.app({ id: 'canary', labels: { tier: 'canary' }, ttlMs: 60_000 });
  const others = await fleet(cluster, 99);
  await propose(client, '2');
  await cluster.until(async () => (await client.list('conclave/instances/')).entries.some(hasPassed));
  canary.process.kill();
  assert.match((await cluster.ended(client)).release.outcome ?? '', /such as canary: it crashed/);
  assert.deepEqual(
    others.flatMap(({ seen }) => seen),
    [],
  );
});

test('a new leader does not take the TTL that it has granted for a sign of life', async () => {
  await using cluster = await ConfigCluster.start({ members: 3 });
  const client = await manage(cluster, ['100%']);
  const app = await cluster.app({ id: 'web', ttlMs: 60_000 });
  await propose(client, '2');
  await cluster.until(async () => (await client.list('conclave/instances/')).entries.some(hasPassed));
  app.process.kill();
  await cluster.hosts.kill(cluster.hosts.leader as number);
  assert.match((await cluster.ended(client)).release.outcome ?? '', /crashed/);
});

test('a hundred instances that stay alive complete a release, although one has crashed', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await manage(cluster, ['100%']);
  const crashing = await cluster.app({ id: 'unlucky', ttlMs: 15_000 });
  await fleet(cluster, 100);
  await propose(client, '2');
  const passed = async (): Promise<number> =>
    (await client.list('conclave/instances/')).entries.filter(hasPassed).length;
  await cluster.until(async () => (await passed()) === 101);
  crashing.process.kill();
  const { documents, release } = await cluster.ended(client);
  const { failed, passed: count } = documents[0]?.progress ?? {};
  assert.deepEqual([release.state, count, failed?.length], ['completed', 100, 1]);
});

test('releases that wait for their instances cost no reads, and a change rereads only its own release', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const names = ['mail', ...Array.from({ length: 30 }, (_, i) => `unused-${i}`)];
  for (const name of names) {
    await updatePolicy(client, name, () => ({ rollout: { ...rollout, steps: ['100%'] } }), { initialText: '1' });
    await setConfigs(client, [{ name, text: '2' }]);
  }
  await cluster.sleep(2_000);
  const { reads } = (cluster.hosts.member(1) ?? assert.fail('there is no member')).stats.meters;
  const before = reads.count;
  await cluster.sleep(10_000);
  assert.equal(reads.count - before, 0);

  await cluster.app({ id: 'web@1', name: 'mail' });
  await cluster.sleep(10_000);
  assert.ok(reads.count - before < 5 * names.length, `${reads.count - before} reads`);
  assert.equal((await inspectRelease(client, 'mail'))?.release.state, 'completed');
});

test('a new leader does not read the ended releases one by one before it starts another', async () => {
  await using cluster = await ConfigCluster.start({ members: 3 });
  const client = await manage(cluster);
  await Promise.all(
    Array.from({ length: 40 }, async (_, i) => {
      await updatePolicy(client, `ended-${i}`, () => ({ rollout }), { initialText: '1' });
      await setConfigs(client, [{ name: `ended-${i}`, text: '2' }]);
      await rollbackConfig(client, `ended-${i}`);
    }),
  );
  const successor = ((cluster.hosts.leader as number) % 3) + 1;
  const { meters } = (cluster.hosts.member(successor) ?? assert.fail('there is no member')).stats;
  const before = meters.reads.count;
  await transferLeadership(client, successor);
  await propose(client, '2');
  await cluster.sleep(2_000);
  assert.equal((await inspectConfig(client, 'limits')).release?.state, 'rolling');
  assert.ok(meters.reads.count - before < 40, `${meters.reads.count - before} reads`);
});
