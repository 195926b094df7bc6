// The leader must keep neither JSON whose shape a client chooses as objects, nor a copy of every record's key.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Client, grantLease } from '@conclave/client';
import { livePrefix, policyKey, readFleet, releaseKey } from '@conclave/config/internal';
import { Random } from '@conclave/member/in-memory';
import { ConfigCluster } from '../testing/cluster.ts';
import { Controller } from './controller.ts';
import { parsePolicyLazily } from './record-shapes.ts';
import { ReleaseCensus } from './release-census.ts';
import { readBacklog } from './webhooks/backlog.ts';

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

test('a rollout keeps no labels, but only which of its steps an instance matches', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const lease = await grantLease(client, { ttlMs: 60_000 });
  const presence = JSON.stringify({ bucket: 0, labels: { zone: 'a', tier: 'canary', junk: 'x' } });
  const { revision } = await client.put(`${livePrefix('config/a')}one`, presence, { lease });
  const { live } = await readFleet(client, 'config/a', 0, ['zone=b', 'tier=canary', 'zone=a', '100%'], {});
  assert.deepEqual(live.get('one'), { id: 'one', session: lease, revision, bucket: 0, labelBits: 0b0110 });
});

/** One character beyond Latin-1 doubles the memory of such a key as a string. */
const longKey = (index: number): string => `config/${index}€`.padEnd(3_800, 'x');
const longKeys = (count: number): string[] => Array.from({ length: count }, (_, index) => longKey(index));
const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };

async function putAll(client: Client, keys: readonly string[], put: (key: string) => [string, unknown]): Promise<void> {
  for (let i = 0; i < keys.length; i += 32) {
    const puts = keys.slice(i, i + 32).map(put);
    await client.txn({ then: puts.map(([key, value]) => ({ put: key, value: JSON.stringify(value) })) });
  }
}

function proposal(key: string, documents = [key]): [string, unknown] {
  return [releaseKey(key), { state: 'proposed', documents, text: '1', author: null, reason: null }];
}

test('the controller and its census keep no keys of waiting or rolling releases', async () => {
  await using cluster = await ConfigCluster.start({ isReviewing: () => false });
  const client = await cluster.connect();
  const member = cluster.hosts.member(1) ?? assert.fail('there is no member');
  const keys = longKeys(64);
  await putAll(client, keys, (key) => [policyKey(key), key < 'config/2' ? { approval: 'reviewer' } : { rollout }]);
  await putAll(client, keys, (key) => proposal(key));
  await cluster.sleep(500);
  const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  const { clock, stats, timers } = member;
  const createCensus = () => new ReleaseCensus(stats);
  const random = new Random(1).source();
  const controllers = [0, 1].map(
    () => new Controller({ clock, timers, random, log, member: () => member, createCensus }),
  );
  const sizes: number[] = [];
  // The first one pays for compiled code and caches.
  for (const controller of controllers) {
    stats.meters.openReleases = [];
    controller.wake();
    await cluster.until(() => stats.meters.openReleases.length === keys.length);
    sizes.push(heapBytes());
  }
  for (const controller of controllers) controller.stop();
  const retained = sizes[1]! - sizes[0]!;
  assert.ok(retained < keys.length * 7_600, `the controller takes ${retained} bytes`);
});

const { signal } = new AbortController();

test('a webhook holds only a page of keys while it looks for events', async () => {
  await using cluster = await ConfigCluster.start({ isReviewing: () => false });
  const client = await cluster.connect();
  const keys = longKeys(320);
  await putAll(client, keys, (key) => [policyKey(key), {}]);
  const before = heapBytes();
  let reads = 0;
  const options = {
    signal,
    get timeoutMs(): number {
      if (++reads < 20) return 10_000;
      throw new Error(`${heapBytes() - before}`);
    },
  };
  const source = { client, member: cluster.hosts.member(1)! };
  const subscription = { events: ['policy.changed'], prefix: '' } as const;
  await assert.rejects(
    readBacklog(source, subscription, { revision: 1, key: '' }, 0, options),
    ({ message }: Error) => {
      assert.ok(Number(message) < keys.length * 3_800, `the search takes ${message} bytes`);
      return true;
    },
  );
});

test('a webhook keeps fewer events if they are large, and skips none', async () => {
  await using cluster = await ConfigCluster.start({ isReviewing: () => false });
  const client = await cluster.connect();
  const keys = longKeys(16);
  await putAll(client, [longKey(0), 'config/small'], (key) => [policyKey(key), { approval: 'reviewer' }]);
  for (let i = 0; i < 8; i++) await putAll(client, [longKey(0)], (key) => proposal(key, keys));
  await putAll(client, ['config/small'], (key) => proposal(key));
  const source = { client, member: cluster.hosts.member(1)! };
  const subscription = { events: ['release.proposed'], prefix: '' } as const;
  const first = await readBacklog(source, subscription, { revision: 1, key: '' }, 0, { signal });
  assert.deepEqual([first.pending.length, first.end], [4, null]);
  const second = await readBacklog(source, subscription, first.pending[3]!.position, 0, { signal });
  assert.equal(second.pending.length, 5);
  assert.notEqual(second.end, null);
});
