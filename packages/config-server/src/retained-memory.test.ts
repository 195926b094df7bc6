// JSON whose shape a client chooses must not stay in the leader's memory as objects.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { grantLease } from '@conclave/client/admin';
import { livePrefix, readFleet } from '@conclave/config/internal';
import { ConfigCluster } from '../testing/cluster.ts';
import { parsePolicyLazily } from './record-shapes.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

test('the policies of a waiting review take less memory than their text', () => {
  const schema = { enum: Array.from({ length: 4_900 }, () => ({ 34: 0 })) };
  const bytes = new TextEncoder().encode(JSON.stringify({ schema }));
  parsePolicyLazily('config/a', bytes);
  const before = heapBytes();
  const policies = Array.from({ length: 32 }, () => parsePolicyLazily('config/a', bytes));
  const retained = heapBytes() - before;
  assert.ok(retained < policies.length * bytes.length, `the policies take ${retained} bytes`);
  assert.deepEqual(policies[0]?.schema, schema);
});

test('a rollout keeps only the labels that its steps name', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const lease = await grantLease(client, { ttlMs: 60_000 });
  const labels = { tier: 'canary', zone: 'a', junk: 'x' };
  await client.put(`${livePrefix('config/a')}one`, JSON.stringify({ bucket: 0, labels }), { lease });
  const { live } = await readFleet(client, 'config/a', 0, {}, ['tier=canary', 'zone=b', '100%']);
  assert.deepEqual(live.get('one')?.labels, { tier: 'canary' });
});
