// Arguments from untyped JavaScript are never coerced. An invalid one fails with an error that names it.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import type { Client } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/admin';
import { once } from '@conclave/client/jobs';
import { createTestCluster, type TestCluster } from '../index.ts';

let cluster: TestCluster;
let client: Client;

before(async () => {
  cluster = await createTestCluster({ members: 1 });
  client = await cluster.connect();
});
after(async () => cluster?.close());

/** Hides a value from the compiler. */
function untyped(value: unknown): never {
  return value as never;
}

function detachedBytes(): Uint8Array {
  const bytes = Uint8Array.of(1, 2, 3);
  structuredClone(bytes.buffer, { transfer: [bytes.buffer] });
  return bytes;
}

test('put rejects a value that is not a string or a Uint8Array', async () => {
  await client.put('k', 'kept');
  const bytes = new ArrayBuffer(2);
  // A promise is what a forgotten `await` passes. The last one is a Buffer that went through JSON.
  const values = [Promise.resolve('x'), new Date(0), bytes, new DataView(bytes), Uint16Array.of(1), [1], 5n, true];
  for (const value of [...values, Buffer.from('x').toJSON()]) {
    await assert.rejects(client.put('k', untyped(value)), { message: /^value must be a string or a Uint8Array, got / });
  }
  assert.equal((await client.get('k'))?.text(), 'kept');
});

test('a Uint8Array from another realm is accepted', async () => {
  await client.put('realm', untyped(runInNewContext('Uint8Array.of(1, 2, 3)')));
  assert.deepEqual((await client.get('realm'))?.value, Uint8Array.of(1, 2, 3));
});

for (const [call, message] of [
  [async () => client.get('k', { timeoutMs: untyped('5000') }), 'timeoutMs must be a number of at least 0, got "5000"'],
  [async () => client.lock('k', { ttlMs: Number('15s') }), 'ttlMs must be an integer from 1000 to 300000, got NaN'],
  [async () => client.list({ all: true }, { limit: 0 }), 'limit must be an integer of at least 1, got 0'],
  [
    async () => client.get('k', { signal: untyped(new AbortController()) }),
    'signal must be an AbortSignal, got an object',
  ],
  [async () => client.lock('k', { owner: untyped('me') }), 'owner must be an object, got "me"'],
  [async () => client.put('k', '', untyped({ ifrevision: 1 })), 'unknown option ifrevision: did you mean ifRevision?'],
  [
    async () => client.txn(untyped({ conditions: [], then: [] })),
    'request must have only the properties if, then, else, got conditions',
  ],
  [
    async () => client.election('e').campaign(untyped(5)),
    'value must be a string or a Uint8Array, got 5. Convert it with String()',
  ],
  [async () => once(client, 'job', untyped(undefined)), 'run must be a function, got undefined'],
  [
    async () => client.put('k', '', untyped({ ttlMs: 5_000 })),
    'ttlMs must be omitted (to let a key expire, pass a session or a lease), got 5000',
  ],
  [async () => client.put('k', detachedBytes()), 'value must not have a detached buffer'],
  [async () => listKeyHistory(untyped({}), 'k'), 'client must be a client created by connect(), got an object'],
] as const) {
  test(message, async () => assert.rejects(call, { code: 'INVALID_ARGUMENT', message }));
}
