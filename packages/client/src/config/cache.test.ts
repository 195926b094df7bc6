import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { limitsSchema, MemoryCache, numberSchema } from '../../testing/documents.ts';
import { Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { createClient } from '../connect.ts';
import { encodeCache } from './cache.ts';

/** Returns a cache of `limits` from the harness's cluster. */
function saved({ cluster }: Harness, text: string | null, revision = 1): string {
  const origin = { clusterId: 'test', foundedAtMs: null, incarnation: 1, endpoints: cluster.endpoints };
  const documents = [text === null ? null : { text, revision, value: null }];
  return encodeCache({ savedMs: 0, origin, documents }, ['config/limits']);
}

test('an application starts from the cache, and switches to the cluster once it is reachable', async (context) => {
  const harness = await Harness.start(context);
  const cache = new MemoryCache();
  const { client: writer } = await harness.client();
  await writer.put('config/limits', '{"perSecond":5}');
  await harness.settled();
  {
    const { client } = await harness.client();
    await using _limits = await client.config('limits', limitsSchema, { cache });
  }
  assert.equal(cache.saves, 1);
  const network = new TestNetwork(harness.cluster);
  for (const id of harness.cluster.ids) network.down.add(id);
  const client = await createClient(network.environment, { endpoints: harness.cluster.endpoints, waitForReady: false });
  context.after(async () => client.close());
  assert.equal(client.state, 'connecting');
  network.wallSkippedMs = 60_000;
  await using limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 1 });
  assert.deepEqual([limits.value.perSecond, limits.fromCache], [5, true]);
  assert.ok(limits.stalenessMs >= 60_000);
  assert.match(network.warnings.join(), /^config limits: timed out.*Starting from the cache: revision \d+, saved at /);
  const previous: number[] = [];
  limits.on('change', (change) => previous.push(change.previous.perSecond, change.value.perSecond));
  await writer.put('config/limits', '{"perSecond":6}');
  await harness.settled();
  network.down.clear();
  await until(() => !limits.fromCache);
  assert.deepEqual([limits.value.perSecond, previous], [6, [5, 6]]);
  assert.ok(limits.stalenessMs < 60_000);
  await until(() => cache.text?.includes('6') === true);
});

test('the value stays the same object if the cluster confirms the cached version', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { revision } = await client.put('config/limits', '{"perSecond":5}');
  network.cutOff();
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}', revision);
  await using limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 1 });
  const { value } = limits;
  assert.ok(limits.fromCache);
  network.down.clear();
  network.current?.cut();
  await until(() => !limits.fromCache);
  assert.equal(limits.value, value);
});

test('members that restart do not replace the cached value with an older one', async (context) => {
  const harness = await Harness.start(context);
  const { client: writer } = await harness.client();
  await writer.put('config/limits', '{"perSecond":4}');
  const { revision } = await writer.put('config/limits', '{"perSecond":5}');
  // The members do not know that the last write is committed until they have elected a leader again.
  for (const id of harness.cluster.ids) await harness.cluster.kill(id);
  const { client } = await harness.client({ waitForReady: false });
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}', revision);
  await using limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 1 });
  const seen: unknown[] = [];
  limits.on('change', ({ value }) => seen.push(value));
  limits.on('invalid', (issues) => seen.push(issues));
  for (const id of harness.cluster.ids) await harness.cluster.restart(id);
  await until(() => !limits.fromCache);
  assert.deepEqual([limits.value.perSecond, seen], [5, []]);
});

test('a member without a quorum that responds first does not replace a newer cached value', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { revision } = await client.put('config/limits', '{"perSecond":4}');
  await harness.settled();
  for (const id of [2, 3]) await harness.cluster.kill(id);
  await using _connected = await client.mirror({ key: 'config/limits' });
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}', revision + 1);
  const limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 200 });
  await limits.close();
  assert.deepEqual([limits.value.perSecond, limits.fromCache, cache.saves], [5, true, 0]);
});

test('a cluster that was restored to a revision before the cache still overrides it', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('config/limits', '{"perSecond":4}');
  network.cutOff();
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}', 1_000);
  await using limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 1 });
  assert.ok(limits.fromCache);
  network.down.clear();
  network.current?.cut();
  await until(() => !limits.fromCache);
  assert.equal(limits.value.perSecond, 4);
});

test('a valid document in the cluster overrides the cache, and an invalid one does not', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}');
  await client.put('config/limits', '{"perSecond":6}');
  {
    await using limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 30_000 });
    assert.deepEqual([limits.value.perSecond, limits.fromCache], [6, false]);
  }
  await client.put('config/limits', 'broken');
  await using limits = await client.config('limits', limitsSchema, { cache, cacheAfterMs: 30_000 });
  const invalid: string[] = [];
  limits.on('invalid', (_issues, _revision, name) => invalid.push(name));
  assert.deepEqual([limits.value.perSecond, limits.fromCache], [6, true]);
  await until(() => invalid.length === 1);
  await client.put('config/limits', '{"perSecond":7}');
  await until(() => limits.value.perSecond === 7);
  assert.equal(limits.fromCache, false);
});

test('the default takes precedence over the cache if the document is missing, but not if invalid', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const options = { cache: new MemoryCache(), cacheAfterMs: 30_000, default: { perSecond: 1 } };
  const start = async (): Promise<unknown> => {
    await using limits = await client.config('limits', limitsSchema, options);
    return [limits.value.perSecond, limits.fromCache];
  };
  await client.put('config/limits', '{"perSecond":5}');
  assert.deepEqual(await start(), [5, false]);
  for (const text of ['broken', '{}']) await client.put('config/limits', text);
  assert.deepEqual(await start(), [5, true]);
  await client.delete('config/limits');
  assert.deepEqual(await start(), [1, false]);
});

test('after an invalid write, an instance refuses a cache that has missed the last valid value', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}', (await client.put('config/limits', '{"perSecond":5}')).revision);
  for (const text of ['{"perSecond":6}', 'broken', '{}']) await client.put('config/limits', text);
  const opening = client.config('limits', limitsSchema, { cache, cacheAfterMs: 30_000 });
  await assert.rejects(opening, { code: 'INVALID_ARGUMENT' });
});

test('after a deletion, an instance starts from its cache only if that has the last value', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const [stale, latest] = [new MemoryCache(), new MemoryCache()];
  for (const [cache, text] of [
    [stale, '{"perSecond":5}'],
    [latest, '{"perSecond":6}'],
  ] as const)
    cache.text = saved(harness, text, (await client.put('config/limits', text)).revision);
  await client.delete('config/limits');
  await assert.rejects(client.config('limits', limitsSchema, { cache: stale, cacheAfterMs: 30_000 }), {
    code: 'NOT_FOUND',
  });
  await using limits = await client.config('limits', limitsSchema, { cache: latest, cacheAfterMs: 30_000 });
  limits.on('invalid', () => {});
  assert.equal(limits.value.perSecond, 6);
});

for (const [problem, create] of Object.entries<(harness: Harness) => string>({
  truncated: (harness) => saved(harness, '{"perSecond":5}').slice(0, -3),
  'from a release that recorded no origin': () =>
    '{"format":1,"savedMs":0,"documents":{"limits":{"text":"{\\"perSecond\\":5}","revision":1}}}',
  'invalid under the current schema': (harness) => saved(harness, '{"perSecond":"5"}'),
  'missing the document': (harness) => saved(harness, null),
  'from another namespace': (harness) => saved(harness, '{"perSecond":5}').replace('config/', 'staging/config/'),
  'from another cluster': (harness) => saved(harness, '{"perSecond":5}').replace('"test"', '"other"'),
})) {
  test(`a cache that is ${problem} is ignored and reported`, async (context) => {
    const harness = await Harness.start(context, 1);
    const { client, network } = await harness.client();
    const [cache, text] = [new MemoryCache(), create(harness)];
    cache.text = text;
    await client.put('config/limits', '{"perSecond":6}');
    await using limits = await client.config('limits', limitsSchema, { cache });
    const failures: unknown[] = [];
    limits.on('cacheFailed', (error) => failures.push(error));
    assert.equal(limits.value.perSecond, 6);
    await until(() => failures.length === 1);
    await until(() => cache.text?.includes('6') === true);
    // If the cluster is unreachable too, the error mentions the cache.
    cache.text = text;
    network.cutOff();
    await assert.rejects(
      client.config('limits', limitsSchema, { cache, timeoutMs: 20 }),
      (error) =>
        ConclaveError.is(error, 'DEADLINE_EXCEEDED') && error.cause !== undefined && /cache/.test(error.message),
    );
    // Reconnect, so that the session closes cleanly.
    network.current?.cut();
    network.down.clear();
  });
}

test('a client that has reached no cluster uses only a cache that was saved for one of its endpoints', async (context) => {
  const harness = await Harness.start(context, 1);
  const cache = new MemoryCache();
  cache.text = saved(harness, '{"perSecond":5}');
  const network = new TestNetwork(harness.cluster);
  network.down.add(1);
  const start = async (endpoints: readonly string[], name = 'limits'): Promise<unknown> => {
    await using client = await createClient(network.environment, { endpoints, waitForReady: false });
    await using limits = await client.config(name, limitsSchema, { cache, default: { perSecond: 1 } });
    limits.on('cacheFailed', () => {});
    return [limits.value.perSecond, limits.fromCache];
  };
  assert.deepEqual(await start(['ws://m1:1/staging']), [1, false]);
  assert.deepEqual(await start(['ws://m1:1/new', ...harness.cluster.endpoints]), [5, true]);
  assert.deepEqual(await start(harness.cluster.endpoints, 'other'), [1, false]);
  cache.text = saved(harness, null);
  assert.deepEqual(await start(harness.cluster.endpoints), [1, false]);
});

test('a failed cache write does not stop updates', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const cache = new MemoryCache();
  await client.put('config/limits', '{"perSecond":6}');
  await using limits = await client.config('limits', limitsSchema, { cache });
  const failures: unknown[] = [];
  limits.on('cacheFailed', (error) => failures.push(error));
  cache.broken = new Error('no room');
  await client.put('config/limits', '{"perSecond":7}');
  await until(() => failures.length === 1);
  assert.deepEqual([failures[0], limits.value.perSecond], [cache.broken, 7]);
});

test('the cache provides a consistent set of documents until all are valid in the cluster', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const cache = new MemoryCache();
  const documents = {
    limits: { name: 'limits', schema: limitsSchema },
    rollout: { name: 'rollout', schema: numberSchema('percent') },
  };
  const write = async (limits: string, percent: string): Promise<void> => {
    await client.txn({
      then: [
        { put: 'config/limits', value: limits },
        { put: 'config/rollout', value: percent },
      ],
    });
  };
  await write('{"perSecond":1}', '{"percent":1}');
  {
    await using _config = await client.config(documents, { cache });
  }
  await write('{"perSecond":2}', 'broken');
  await using config = await client.config(documents, { cache });
  assert.deepEqual([config.value, config.fromCache], [{ limits: { perSecond: 1 }, rollout: { percent: 1 } }, true]);
  await client.put('config/rollout', '{"percent":1}');
  await until(() => !config.fromCache);
  assert.deepEqual(config.value, { limits: { perSecond: 2 }, rollout: { percent: 1 } });
});

test('a cache that hangs does not keep the call beyond its timeoutMs', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  network.cutOff();
  const cache = { load: (): Promise<never> => new Promise(() => {}), save: async (): Promise<void> => {} };
  const call = client.config('limits', limitsSchema, { cache, timeoutMs: 200 });
  await assert.rejects(Promise.race([call, harness.sleep(1_200)]), { code: 'DEADLINE_EXCEEDED' });
});
