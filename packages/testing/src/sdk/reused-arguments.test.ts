// Callers may reuse buffers and arrays as soon as a call returns its promise, so the client must copy them first.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { createTestCluster, type TestCluster } from '../index.ts';

let cluster: TestCluster;
let client: Client;

before(async () => {
  cluster = await createTestCluster({ members: 1 });
  client = await cluster.connect();
});
after(async () => cluster?.close());

test('txn is unaffected when the caller clears its array after the call', async () => {
  const batch = [1, 2, 3].map((at) => ({ put: `batch/${at}`, value: 'x' }));
  const flushed = client.txn({ then: batch });
  batch.length = 0;
  assert.equal((await flushed).results.length, 3);
  assert.equal((await client.list({ prefix: 'batch/' }, { countOnly: true })).count, 3);
});

test('put, txn and campaign are unaffected when the caller reuses its buffer', async () => {
  const buffer = Buffer.alloc(6);
  const reused = async <T>(call: (bytes: Uint8Array) => Promise<T>): Promise<T> => {
    buffer.write('before');
    const done = call(buffer);
    buffer.write('later!');
    return done;
  };
  await reused(async (value) => client.put('put', value));
  await reused(async (value) => client.txn({ then: [{ put: 'txn', value }] }));
  const leadership = await reused(async (value) => client.election('leader').campaign(value));
  const leader = await client.election('leader').leader();
  await leadership.resign();
  const written = [await client.get('put'), await client.get('txn'), leader].map((entry) => entry?.text());
  assert.deepEqual(written, ['before', 'before', 'before']);
});

test('lock and lockAll are unaffected when the caller changes the names after the call', async () => {
  const name = Buffer.from('one');
  const single = client.lock(name);
  name.write('two');
  const names = ['three', 'four'];
  const several = client.lockAll(names);
  names[0] = 'five';
  await using rival = await cluster.connect();
  const [first, second] = [await single, await several];
  assert.equal(await rival.tryLock('one'), null);
  assert.equal(await rival.tryLock('three'), null);
  assert.notEqual(await rival.tryLockAll(['two', 'five']), null);
  await first.release();
  await second.release();
});
