import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { listAuditEntries, listQuotas, setQuota } from '../admin.ts';
import type { Client } from '../client.ts';
import { perform } from '../internal.ts';

const urls = ['wss://m1:1'];

async function usedByApp(admin: Client, resource: string): Promise<number | undefined> {
  const { principals } = await listQuotas(admin, { principal: 'app' });
  return principals.find((usage) => usage.resource === resource)?.used;
}

test('setQuota waits until all keys are counted, and is audited once', async (context) => {
  const { admin } = await startSecured(context, urls);
  const put = { type: 'put', value: new Uint8Array(0), lease: null, returnPrevious: false } as const;
  for (let batch = 0; batch < 11; batch++) {
    const then = Array.from({ length: 1_000 }, (_, i) => ({ ...put, key: Buffer.from(`a/${batch}/${i}`) }));
    await perform(admin, { type: 'txn', compares: [], then, else: [] });
  }
  await setQuota(admin, { prefix: 'a/', keys: 11_000 });
  await assert.rejects(admin.put('a/more', ''), {
    code: 'LIMIT_EXCEEDED',
    outcome: 'not-applied',
    details: { resource: 'keys', limit: 11_000 },
  });
  const trail = await listAuditEntries(admin, { subject: 'settings' });
  assert.deepEqual(
    trail.map(({ details }) => details),
    [['set the keys quota of prefix "a/" to 11000']],
  );
  await assert.rejects(setQuota(admin, { prefix: 'a/', keys: -1 }), { message: /quota\.keys must be .* got -1/ });
});

test('a connection beyond the quota waits for a free slot or a higher limit', async (context) => {
  const { admin, harness, issue } = await startSecured(context, urls);
  const { token: credentials } = await issue();
  await setQuota(admin, { principal: '*', connections: 1 });
  const { client: first } = await harness.client({ credentials });
  await assert.rejects(harness.client({ credentials, timeoutMs: 500 }), {
    message: /app would have 2 connections to this member; the quota is 1/,
  });
  assert.equal(await usedByApp(admin, 'connections'), 1);
  await Promise.all([harness.client({ credentials }), first.close()]);
  await Promise.all([harness.client({ credentials }), setQuota(admin, { principal: 'app', connections: 2 })]);
  assert.equal(await usedByApp(admin, 'connections'), 2);
});

test('a new watch beyond the quota fails, but an established one resumes when there is room', async (context) => {
  const { admin, harness, issue } = await startSecured(context, urls);
  const { token: credentials } = await issue();
  await setQuota(admin, { principal: 'app', watches: 1 });
  const [{ client, network }, { client: other }] = [
    await harness.client({ credentials }),
    await harness.client({ credentials }),
  ];
  const mirror = await client.mirror('a');
  await assert.rejects(other.mirror('b'), {
    code: 'LIMIT_EXCEEDED',
    message: /2 watches on this member; the quota is 1/,
  });

  await setQuota(admin, { principal: 'app', watches: 0 });
  network.current?.cut();
  await client.put('a', '1');
  await until(async () => (await usedByApp(admin, 'watches')) === 0);
  await until(() => network.errors.length > 0);
  assert.match(String(network.errors[0]), /the quota is 0/);
  await setQuota(admin, { principal: 'app', watches: 1 });
  await until(() => mirror.get('a') !== null);
  await mirror[Symbol.asyncDispose]();
  await until(async () => (await usedByApp(admin, 'watches')) === 0);
});

test('a member counts quota rejections, and reports prefixes and the principals near a limit', async (context) => {
  const { admin, harness, issue } = await startSecured(context, urls);
  await setQuota(admin, { prefix: 'a/', keys: 1 });
  const { client } = await harness.client({ credentials: (await issue()).token });
  await setQuota(admin, { principal: 'app', connections: 2, sessions: 0, watches: 0 });
  await admin.put('a/1', '');
  const overQuota = { code: 'LIMIT_EXCEEDED' };
  await assert.rejects(admin.put('a/2', ''), overQuota);
  await assert.rejects(client.mirror('a'), overQuota);
  await assert.rejects(client.lock('a'), overQuota);
  const { meters, quotas } = harness.cluster.member(1)?.stats ?? assert.fail('member 1 is not running');
  assert.deepEqual(meters.quotaRejections, { keys: 1, bytes: 0, connections: 0, watches: 1, sessions: 1, waiters: 0 });
  assert.deepEqual(
    quotas.filter(({ resource }) => resource !== 'memory'),
    [
      { resource: 'keys', name: 'a/', used: 1, limit: 1 },
      { resource: 'connections', name: 'app', used: 1, limit: 2 },
    ],
  );
});

test('a raised quota allows a transaction with more steps and conditions', async (context) => {
  const { admin } = await startSecured(context, urls);
  const keys = Array.from({ length: 1_025 }, (_, i) => `a/${i}`);
  const request = {
    if: keys.map((key) => ({ key, target: 'version', op: '=', value: 0 }) as const),
    then: keys.map((key) => ({ put: key, value: '' })),
  };
  await assert.rejects(admin.txn(request), /1025 operations; the limit is 1024.*--txn-ops/);
  await setQuota(admin, { cluster: true, txnOps: 513 });
  assert.equal((await admin.txn(request)).branch, 'then');
});
