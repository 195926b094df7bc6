import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { decodeResult } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { inspectLease } from '../admin.ts';
import { revokeLease } from '../leases.ts';

async function start(context: TestContext) {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ namespace: 'services/' });
  const { client: other } = await harness.client({ namespace: 'services/' });
  const announcement = await client.announce('api', 'first', { ttlMs: 1_000 });
  const read = async (): Promise<string | undefined> => (await other.get('api'))?.text();
  const becomes = (value: string | undefined): Promise<void> => until(async () => (await read()) === value);
  return { announcement, becomes, client, harness, network, other, read };
}

test('an announced key has a labeled session, survives a reconnect untouched, and ends with close', async (context) => {
  const { announcement, client, network, other, read } = await start(context);
  const entry = await other.get('api');
  assert.deepEqual((await inspectLease(other, entry?.lease ?? 0))?.metadata, { purpose: 'announce' });
  network.current?.cut();
  assert.deepEqual(await client.get('api'), entry);
  await Promise.all([announcement.update('second'), announcement.update('third')]);
  assert.equal(await read(), 'third');
  await announcement.close();
  assert.equal(await read(), undefined);
  await assert.rejects(announcement.update('late'), { code: 'CANCELLED' });
  await client.close();
  assert.deepEqual([network.timersRunning, network.errors, network.warnings], [0, [], []]);
});

test('the key returns with its latest value after each outage longer than the TTL', async (context) => {
  const { announcement, becomes, network } = await start(context);
  for (const value of ['second', 'third']) {
    network.cutOff();
    await assert.rejects(announcement.update(value, { timeoutMs: 10 }), { outcome: 'unknown' });
    await becomes(undefined);
    network.down.clear();
    await becomes(value);
  }
  assert.deepEqual([network.errors, network.warnings], [[], []]);
});

test('the key returns after it is deleted or overwritten, or its session is revoked', async (context) => {
  const { becomes, other } = await start(context);
  await other.delete('api');
  await becomes('first');
  await other.put('api', 'permanent');
  await becomes('first');
  await revokeLease(other, (await other.get('api'))?.lease ?? 0);
  await becomes('first');
});

test('the key returns after a restore, which ends all sessions', async (context) => {
  const { announcement, becomes, harness, network, other } = await start(context);
  await announcement.update('second');
  network.cutOff();
  await revokeLease(other, (await other.get('api'))?.lease ?? 0);
  for (const id of harness.cluster.ids) network.incarnations.set(id, 2);
  network.down.clear();
  await becomes('second');
  await other.delete('api');
  await becomes('second');
  assert.deepEqual(network.errors, []);
});

test('the newer of two announcements owns the key, and the older one stands by', async (context) => {
  const { announcement, becomes, network, other, read } = await start(context);
  const newer = await other.announce('api', 'newer');
  await until(() => network.warnings.length > 0);
  assert.match(network.warnings.join(), /^announce services\/api: session \d+ took over the key/);
  await announcement.update('standby');
  assert.equal(await read(), 'newer');
  await newer.close();
  await becomes('standby');
  await other.announce('api', 'newest');
  await announcement.close();
  assert.equal((await other.get('api'))?.version, 2);
});

test('an announcement that is closed or fails during an outage does not come back', async (context) => {
  const { announcement, becomes, client, network } = await start(context);
  network.cutOff();
  await becomes(undefined);
  await announcement.close();
  await assert.rejects(client.announce('late', '', { timeoutMs: 100 }), { code: 'DEADLINE_EXCEEDED' });
  network.down.clear();
  await client.put('marker', '');
  assert.deepEqual(
    (await client.list('')).entries.map(({ key }) => key),
    ['marker'],
  );
});

test('a repair that keeps failing is reported once and retried', async (context) => {
  const { becomes, network, other } = await start(context);
  let failures = 0;
  const error = { code: 'LIMIT_EXCEEDED', message: 'full', outcome: 'not-applied', details: {} } as const;
  network.filters.reject = ({ type }) => (type === 'mutate' && failures++ < 4 ? error : null);
  await other.delete('api');
  await becomes('first');
  assert.deepEqual(network.errors.map(String), ['ConclaveError: full']);
});

test('updates still reach the key after a repair that was applied but reported as unknown', async (context) => {
  const { announcement, becomes, network, other, read } = await start(context);
  const error = { code: 'OUTCOME_UNKNOWN', message: 'lost', outcome: 'unknown', details: {} } as const;
  network.filters.replace = (message) => {
    if (message.type !== 'result') return message;
    const result = decodeResult(message.result);
    if (result.type !== 'txn' || !result.succeeded) return message;
    network.filters = {};
    return { type: 'error', id: message.id, error };
  };
  await revokeLease(other, (await other.get('api'))?.lease ?? 0);
  await becomes('first');
  await announcement.update('second');
  assert.equal(await read(), 'second');
});

test('an update that times out names the error that keeps it from being written', async (context) => {
  const { announcement, network } = await start(context);
  const error = { code: 'PERMISSION_DENIED', message: 'no keys write', outcome: 'not-applied', details: {} } as const;
  network.filters.reject = ({ type }) => (type === 'mutate' ? error : null);
  const expected = { code: 'DEADLINE_EXCEEDED', outcome: 'unknown', message: /no keys write/ };
  await assert.rejects(announcement.update('second', { timeoutMs: 200 }), expected);
  network.filters = {};
});
