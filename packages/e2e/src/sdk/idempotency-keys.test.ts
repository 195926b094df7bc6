// An idempotency key is bound to its first request, because any client could guess or reuse another client's key.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

let cluster: ProcessCluster;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
});
after(async () => cluster?.[Symbol.asyncDispose]());

interface Reply {
  readonly status: number;
  readonly revision?: number;
  readonly message?: string;
}

async function send(method: 'PUT' | 'DELETE', key: string, idempotencyKey: string, body?: object): Promise<Reply> {
  const response = await fetch(`${cluster.endpoint(1).replace('ws:', 'http:')}/v1/keys/${key}`, {
    method,
    headers: { 'content-type': 'application/json', 'idempotency-key': idempotencyKey },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status: response.status, ...((await response.json()) as object) };
}

test('a duplicate request gets the original response, even if its JSON is encoded differently', async () => {
  const first = await send('PUT', 'paid', 'order-1', { value: 'yes' });
  assert.equal(first.status, 200);
  assert.deepEqual(await send('PUT', 'paid', 'order-1', { value: 'yes' }), first);
  assert.deepEqual(await send('PUT', 'paid', 'order-1', { encoding: 'base64', value: 'eWVz' }), first);
});

for (const [difference, method, key, body] of [
  ['value', 'PUT', 'a', { value: '2' }],
  ['key', 'PUT', 'b', { value: '1' }],
  ['condition', 'PUT', 'a', { value: '1', ifRevision: 0 }],
  ['method', 'DELETE', 'a', undefined],
] as const) {
  test(`a request with a used idempotency key and a different ${difference} is rejected`, async () => {
    const name = `for-${difference}`;
    const { revision } = await send('PUT', 'a', name, { value: '1' });
    const rejected = await send(method, key, name, body);
    assert.equal(rejected.status, 400);
    assert.match(rejected.message ?? '', /idempotency key was used before/);
    await using client = await cluster.connect();
    assert.equal((await client.list({ all: true })).revision, revision);
  });
}

test('an overlong idempotency key is rejected without harming the member', async () => {
  const rejected = await send('PUT', 'a', 'x'.repeat(5_000), { value: '1' });
  assert.equal(rejected.status, 400);
  assert.match(String(rejected.message), /^Idempotency-Key must be a string of 1 to 128 bytes/);
  assert.equal((await send('PUT', 'a', 'short', { value: '1' })).status, 200);
});
