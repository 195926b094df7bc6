// Readers refuse documents that they cannot use, and report that to operators.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StandardSchema } from '@conclave/client';
import { setConfigs, updateConfig } from '@conclave/config';
import { encryptSecret, findRefusal, listRefused, replaceDocument } from '@conclave/config/internal';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import * as z from 'zod';
import { anything, ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';

const Limits = z.object({ n: z.number() });
const key = 'config/limits';
const recipient = await identityToRecipient(await generateIdentity());
const ciphertext = await encryptSecret({ key: 'config/db', path: '/password' }, 'hunter2', [recipient]);

test('a reader that does not decrypt keeps its last value, unless it leaves the secret out', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect({ onWarning: () => {} });
  await client.put('config/db', '{"host":"a","password":"old"}');
  const readers: StandardSchema<unknown, unknown>[] = [
    z.object({ password: z.string() }),
    z.object({ password: z.string().transform((password) => btoa(password)) }),
    z.object({ password: z.string().min(1).catch('fallback') }),
    z.looseObject({ host: z.string() }),
    anything,
  ];
  const configs = await Promise.all(readers.map(async (schema) => client.config('db', schema)));
  const before = configs.map(({ value }) => value);
  const hosts = await client.config('db', z.object({ host: z.string() }));
  await client.put('config/db', `{"host":"b","password":"${ciphertext.replace('a', '\\u0061')}"}`);
  await cluster.sleep(100);
  assert.deepEqual([configs.map(({ value }) => value), hosts.value], [before, { host: 'b' }]);
  for (const schema of readers) await assert.rejects(client.config('db', schema), /password: is an encrypted secret/);
  await client.put('config/db', JSON.stringify(ciphertext));
  await assert.rejects(client.config('db', z.string()), /is an encrypted secret/);
});

test('a reader that cannot start names the revision, and leaves a record that ends with its cause', async () => {
  await using cluster = await ConfigCluster.start();
  const operator = await cluster.connect();
  const { revision } = await operator.put(key, '{"n":"1"}');
  const fail = async (): Promise<void> => {
    await using client = await cluster.connect();
    await assert.rejects(client.config('limits', Limits), {
      message: new RegExp(`^config limits at revision ${revision}: n: `),
    });
  };
  await fail();
  assert.deepEqual(await Array.fromAsync(listRefused(operator, '', {})), [key]);
  const refusal = await findRefusal(operator, key, {});
  assert.deepEqual([refusal?.revision, refusal?.reason.startsWith('n: ')], [revision, true]);
  await cluster.sleep(301_000);
  assert.equal(await findRefusal(operator, key, {}), null);
  await fail();
  assert.notEqual(await findRefusal(operator, key, {}), null);
  await operator.put(key, '{"n":1}');
  assert.equal(await findRefusal(operator, key, {}), null);
});

test('running readers keep one record current, and one that may not write it stays silent', async () => {
  await using cluster = await ConfigCluster.start();
  const connectAs = await cluster.secure();
  await cluster.admin.put(key, '{"n":1}');
  const reader = await connectAs('reader', 'reader', [`keys read ${key}`]);
  await reader.config('limits', Limits);
  await cluster.admin.put(key, '{}');
  await cluster.sleep(1_000);
  assert.equal(await findRefusal(cluster.admin, key, {}), null);

  await cluster.admin.put(key, '{"n":2}');
  const app = await connectAs('app', 'app', [`keys read ${key}`, `keys read,write conclave/instances/${key}@*`]);
  await Promise.all(Array.from({ length: 100 }, async () => app.config('limits', Limits)));
  const { revision } = await cluster.admin.put(key, '{}');
  await cluster.sleep(400_000);
  assert.equal((await findRefusal(cluster.admin, key, {}))?.revision, revision);
  const { version = 0 } = (await cluster.admin.get(`conclave/instances/${key}@refused`)) ?? {};
  assert.ok(version < 10, `the readers wrote the record ${version} times`);
});

test('a refusal is found behind the keys of a large fleet', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const keys = [...Array.from({ length: 12_000 }, (_, i) => `a@live/${i}`), 'a@refused', 'b@7/x', 'c@refused'];
  for (let start = 0; start < keys.length; start += 1_000)
    await client.txn({
      then: keys.slice(start, start + 1_000).map((end) => ({ put: `conclave/instances/config/${end}`, value: '' })),
    });
  assert.deepEqual(await Array.fromAsync(listRefused(client, 'config/', {})), ['config/a', 'config/c']);
});

test('all instances report one revision for a candidate, for the stable value, and after a rollback', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  await manage(client, 'limits', { rollout: { steps: ['100%'], bakeMs: 5_000, maxFailedPercent: 0 } });
  let isHealthy = true;
  const apps = [await cluster.app({ id: 'a', health: () => isHealthy }), await cluster.app({ id: 'b' })];
  const revisions = (): number[] => [...new Set(apps.map(({ config }) => config.revision))];
  for (const text of ['2', '3']) {
    await setConfigs(client, [{ name: 'limits', text }]);
    await cluster.sleep(2_000);
    assert.deepEqual([apps.map(({ config }) => config.value), revisions().length], [[Number(text), Number(text)], 1]);
    isHealthy = text === '2';
    await cluster.ended(client);
    assert.deepEqual(revisions(), [(await client.get(key))?.modRevision]);
  }
  assert.deepEqual(apps[0]?.seen, [2, 3, 2]);
});

test('no function writes a document that applications cannot load, although it has no policy', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const many = Array.from({ length: 60_000 }, () => ({}));
  await client.put(key, '{}');
  for (const [text, message] of [
    [JSON.stringify(many), /50000 objects/],
    ['{', /not valid JSON/],
  ] as const) {
    await refused(setConfigs(client, [{ name: 'limits', text }]), 'json', message);
    await refused(replaceDocument(client, 'limits', await client.get(key), Buffer.from(text), {}), 'json', message);
  }
  await refused(
    updateConfig(client, 'limits', (document) => void Object.assign(document, { many })),
    'json',
  );
  assert.equal((await client.get(key))?.text(), '{}');
});
