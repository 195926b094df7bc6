// Every API call fails with a ConclaveError that has the code and details listed in docs/reference/errors.md.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { compact } from '@conclave/client/admin';
import { diffConfig, rollbackConfig } from '@conclave/config';
import { createTestCluster, type TestCluster } from '../index.ts';

let cluster: TestCluster;
let client: Client;

before(async () => {
  cluster = await createTestCluster({ members: 1 });
  client = await cluster.connect();
});
after(async () => cluster?.close());

async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}

test('every read of a compacted revision reports the oldest readable revision', async () => {
  for (const value of ['1', '2', '3']) await client.put('config/d', value);
  const { revision: oldest } = await client.put('config/d', '4');
  await compact(client, oldest);
  const reads = {
    get: async () => client.get('config/d', { revision: 1 }),
    list: async () => client.list({ all: true }, { revision: 1 }),
    pages: async () => drain(client.list({ all: true }, { revision: 1 })),
    watch: async () => drain(await client.watch({ all: true }, { from: 1 })),
    diff: async () => diffConfig(client, 'd', { from: 1 }),
    rollback: async () => rollbackConfig(client, 'd', { to: 1 }),
  };
  for (const [name, read] of Object.entries(reads)) {
    await assert.rejects(read, { name: 'ConclaveError', code: 'COMPACTED', details: { oldest, revision: 1 } }, name);
  }
});

test('size errors include the limit in their details', async () => {
  const large = 'x'.repeat(1_100_000);
  await assert.rejects(client.put('k', large + large), { code: 'TOO_LARGE', details: { limit: 1_572_864 } });
  await assert.rejects(client.put(large, ''), { code: 'TOO_LARGE', details: { limit: 4_096 } });
  const then = [0, 1].map((at) => ({ put: `${at}`, value: large }));
  await assert.rejects(client.txn({ then }), { code: 'TOO_LARGE', details: { limit: 2_031_616 } });
  await client.put('k', 'v');
  await assert.rejects(client.mirror('k', { maxBytes: 1 }), { code: 'LIMIT_EXCEEDED', details: { limit: 1 } });
});
