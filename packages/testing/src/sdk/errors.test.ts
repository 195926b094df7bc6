// Every API call fails with a ConclaveError that has the code and details listed in docs/reference/errors.md.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client, StandardSchema } from '@conclave/client';
import { compact, listLeases, listMembers, saveSnapshot } from '@conclave/client/admin';
import { listKeyHistory } from '@conclave/client/history';
import { once } from '@conclave/client/jobs';
import { diffConfig, rollbackConfig } from '@conclave/config';
import { createTestCluster, type TestCluster } from '../index.ts';

const anything: StandardSchema = { '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) } };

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
    watch: async () => drain(client.watch({ all: true }, { from: 1 })),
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

const calls: Readonly<Record<string, (caller: Client, signal?: AbortSignal) => Promise<unknown>>> = {
  get: async (caller, signal) => caller.get('k', withSignal(signal)),
  txn: async (caller, signal) => caller.txn({ then: [{ put: 'k', value: '' }] }, withSignal(signal)),
  lock: async (caller, signal) => caller.lock('k', withSignal(signal)),
  campaign: async (caller, signal) => caller.election('k').campaign('', withSignal(signal)),
  observe: async (caller, signal) => drain(caller.election('k').observe(withSignal(signal))),
  watch: async (caller, signal) => drain(caller.watch('k', withSignal(signal))),
  mirror: async (caller, signal) => caller.mirror('k', withSignal(signal)),
  config: async (caller, signal) => caller.config('d', anything, withSignal(signal)),
  backup: async (caller, signal) => drain(saveSnapshot(caller, withSignal(signal))),
  once: async (caller, signal) => once(caller, 'k', async () => {}, withSignal(signal)),
  history: async (caller, signal) => listKeyHistory(caller, 'k', withSignal(signal)),
  members: async (caller, signal) => listMembers(caller, withSignal(signal)),
  leases: async (caller, signal) => drain(listLeases(caller, withSignal(signal))),
};

function withSignal(signal: AbortSignal | undefined): { readonly signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}

test('every aborted call fails with CANCELLED and the abort reason as its cause', async () => {
  const reason = new Error('the request was closed');
  for (const [name, call] of Object.entries(calls)) {
    const cancelled = { name: 'ConclaveError', code: 'CANCELLED', cause: reason };
    await assert.rejects(call(client, AbortSignal.abort(reason)), cancelled, name);
  }
});

test('every call on a closed client fails with CLIENT_CLOSED', async () => {
  const closed = await cluster.connect();
  await closed.close();
  for (const [name, call] of Object.entries(calls)) {
    await assert.rejects(call(closed), { name: 'ConclaveError', code: 'CLIENT_CLOSED' }, name);
  }
});
