// A missing value, such as an unset variable or a misspelled field, never means "all keys" or "no condition".
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client, Selector } from '@conclave/client';
import { createTestCluster, type TestCluster } from '../index.ts';

let cluster: TestCluster;
let client: Client;

before(async () => {
  cluster = await createTestCluster({ members: 1 });
  client = await cluster.connect();
  await client.txn({ then: ['a', 'b', 'c'].map((put) => ({ put, value: 'kept' })) });
});
after(async () => cluster?.close());

/** An `undefined` that the compiler cannot see. */
const { missing } = JSON.parse('{}');
const rejected = { code: 'INVALID_ARGUMENT' };

async function values(): Promise<string[]> {
  return (await client.list({ all: true })).entries.map((entry) => entry.text());
}

test('a delete with an incomplete selector is rejected, alone or in a transaction', async () => {
  const selectors: readonly unknown[] = [
    missing,
    null,
    '',
    {},
    [],
    { prefix: null },
    { prefix: '' },
    { prefix: new Uint8Array(0) },
    { from: '' },
    { from: 'a', to: missing },
    { to: 'z' },
    { all: missing },
    { all: 'false' },
    { prefix: 'a', all: true },
  ];
  for (const selector of selectors as readonly Selector[]) {
    await assert.rejects(client.delete(selector), rejected);
    await assert.rejects(client.txn({ then: [{ delete: selector }] }), rejected);
  }
  assert.deepEqual(await values(), ['kept', 'kept', 'kept']);
});

test('a write with an undefined condition is rejected', async () => {
  const writes = [
    async () => client.put('a', 'lost', { ifRevision: missing }),
    async () => client.delete('a', { ifRevision: missing }),
    async () => client.txn({ if: missing, then: [{ put: 'a', value: 'lost' }] }),
    async () => client.txn({ if: [missing], then: [{ put: 'a', value: 'lost' }] }),
    async () =>
      client.txn({ if: [{ key: 'a', target: 'mod', op: '=', value: missing }], then: [{ put: 'a', value: 'lost' }] }),
  ];
  for (const write of writes) await assert.rejects(write(), rejected);
  assert.deepEqual(await values(), ['kept', 'kept', 'kept']);
});

test('a put with an undefined session or lease is rejected', async () => {
  await assert.rejects(client.put('a', 'permanent', { session: missing }), rejected);
  await assert.rejects(client.put('a', 'permanent', { lease: missing }), rejected);
  await assert.rejects(client.txn({ then: [{ put: 'a', value: 'permanent', session: missing }] }), rejected);
  assert.deepEqual(await values(), ['kept', 'kept', 'kept']);
});

test('an undefined namespace is rejected', async () => {
  assert.throws(() => client.namespace(missing), rejected);
  await assert.rejects(cluster.connect({ namespace: missing }), rejected);
});

test('{ all: true } deletes only the keys of its namespace, even for the prefix 0xff', async () => {
  const last = client.namespace(Uint8Array.of(0xff));
  await last.put('x', '');
  assert.equal((await last.delete({ all: true })).deleted, 1);
  assert.deepEqual(await values(), ['kept', 'kept', 'kept']);
});
