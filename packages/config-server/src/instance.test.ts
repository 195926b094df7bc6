// `instance` of @conclave/config is tested here, because it needs members that review and advance releases.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client, Config, ConfigCache, StandardSchema } from '@conclave/client';
import { listLeases, setRole } from '@conclave/client/admin';
import { inspectRelease, instance, listInstances, rollbackConfig, setConfigs } from '@conclave/config';
import { anything, ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';

const rollout = { steps: ['100%'], bakeMs: 5_000, maxFailedPercent: 0 };

interface Fixture extends AsyncDisposable {
  readonly cluster: ConfigCluster;
  readonly client: Client;
  /** Proposes one text for the documents, or for `limits`. */
  readonly propose: (text: string, ...names: readonly string[]) => Promise<unknown>;
  /** Waits for the release of `limits` to end. Returns why it was rolled back, or `completed`. */
  readonly outcome: () => Promise<string>;
}

/** Starts a cluster in which `limits` and `other` are 1. */
async function setUp(): Promise<Fixture> {
  const cluster = await ConfigCluster.start();
  const client = await cluster.connect({ author: 'ana' });
  for (const name of ['limits', 'other']) await manage(client, name, { rollout });
  return {
    cluster,
    client,
    propose: async (text, ...names) =>
      setConfigs(
        client,
        (names.length > 0 ? names : ['limits']).map((name) => ({ name, text })),
        { reason: 'sale' },
      ),
    outcome: async () => (await cluster.ended(client)).release.outcome ?? 'completed',
    [Symbol.asyncDispose]: async () => cluster[Symbol.asyncDispose](),
  };
}

/** Returns an asynchronous schema that has an issue if `check` returns one. */
function schemaOf(check: (value: unknown) => unknown): StandardSchema<unknown, unknown> {
  const validate = async (value: unknown): Promise<{ value: unknown } | { issues: { message: string }[] }> => {
    const message = await check(value);
    return typeof message === 'string' ? { issues: [{ message }] } : { value };
  };
  return { '~standard': { version: 1, vendor: 'test', validate } };
}

function record(config: Config<unknown>): unknown[] {
  const seen: unknown[] = [];
  config.on('change', ({ value }) => void seen.push(value));
  return seen;
}

const never = async (): Promise<never> => new Promise(() => {});
const boom = (): never => assert.fail('boom');

test('each way in which an application can refuse a candidate rolls back, and the next release is tried', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const cases = [
    ['schema', () => 'too high', /the schema failed: limits is invalid: too high$/],
    ['schema', boom, /the schema failed: .*boom$/],
    ['schema', never, /the schema failed: .*20000 ms/],
    ['listener', boom, /a listener failed: boom$/],
    ['listener', async () => cluster.sleep(2_000).then(boom), /a listener failed: boom$/],
    ['listener', never, /a listener failed: .*20000 ms/],
    ['health', () => false, /the health check failed: it returned false$/],
    ['health', async () => Promise.reject(new Error('\ud800'.repeat(9_000))), /the health check failed: \ufffd+$/],
    ['health', never, /the health check failed: .*20000 ms/],
  ] as const;
  const run = (part: string, value: unknown): unknown => {
    const [where, fail] = cases[(value as number) - 10] ?? [];
    return where === part ? fail?.() : undefined;
  };
  const schema = schemaOf((value) => run('schema', value));
  const health = (): unknown => run('health', app.config.value);
  const app = await cluster.app({ id: 'web', schema, health, workTimeoutMs: 20_000 });
  app.config.on('change', ({ value }) => run('listener', value) as undefined);
  for (const [index, [where, , reason]] of cases.entries()) {
    await propose(`${10 + index}`);
    assert.match(await outcome(), reason);
    assert.deepEqual(app.seen.splice(0), where === 'schema' ? [] : [10 + index, 1]);
  }
  await propose('2');
  assert.deepEqual([await outcome(), app.seen], ['completed', [2]]);
});

test('a schema and a listener may take minutes, and a health check as long as workTimeoutMs allows', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const schema = schemaOf(async (value) => value === 2 && cluster.sleep(30_000));
  const { config } = await cluster.app({ id: 'slow-start', schema });
  config.on('change', async () => cluster.sleep(120_000));
  await cluster.app({ id: 'slow-check', health: async () => cluster.sleep(15_000), workTimeoutMs: Infinity });
  await propose('2');
  assert.equal(await outcome(), 'completed');
});

test('the bake time and the health checks start once the application has applied the candidate', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  let applied: unknown = 1;
  const checked: unknown[] = [];
  const { config } = await cluster.app({ id: 'web', health: () => void checked.push(applied) });
  const reload = async ({ value }: { readonly value: unknown }): Promise<void> => {
    await cluster.sleep(20_000);
    applied = value;
  };
  const stopListening = config.on('change', reload);
  await propose('2');
  assert.equal(await outcome(), 'completed');
  stopListening();
  const loop = (async () => {
    for await (const change of config.changes()) {
      await reload(change);
      break;
    }
  })();
  await propose('3');
  assert.equal(await outcome(), 'completed');
  await loop;
  assert.match(checked.join(''), /^12{7,}3{6,}$/);
});

test('the bake time waits for a loop that is still busy with an earlier change', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  let applied: unknown = 1;
  const checked: unknown[] = [];
  const { config } = await cluster.app({ id: 'web', health: () => void checked.push(applied) });
  const loop = (async () => {
    for await (const { value } of config.changes()) {
      await cluster.sleep(20_000);
      applied = value;
      if (value === 3) break;
    }
  })();
  await setConfigs(fixture.client, [{ name: 'limits', text: '2' }], { force: true });
  await propose('3');
  assert.equal(await outcome(), 'completed');
  assert.match(checked.join(''), /^13{6,}$/);
  await loop;
});

test('the time for which a process is paused does not count as bake time', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  let checks = 0;
  const app = await cluster.app({ id: 'web', ttlMs: 60_000, health: () => ++checks < 6 });
  await propose('2');
  await cluster.until(() => checks > 1);
  app.process.pause();
  await cluster.sleep(8_000);
  app.process.resume();
  assert.match(await outcome(), /returned false$/);
});

test('application code sees a candidate only after its report is committed', async () => {
  await using fixture = await setUp();
  const { client, cluster, outcome, propose } = fixture;
  let reports = 0;
  const schema = schemaOf(async (value) => {
    const range = { from: 'conclave/instances/config/limits@0', to: 'conclave/instances/config/limits@:' };
    if (value === 2 && reports === 0) reports = (await client.list(range)).count || -1;
  });
  await cluster.app({ id: 'web', schema });
  await propose('2');
  assert.deepEqual([await outcome(), reports], ['completed', 1]);
});

test('an instance that hangs fails, and one that is cut off returns to the stable value by itself', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const app = await cluster.app({ id: 'web' });
  await propose('2');
  await cluster.until(() => app.config.value === 2);
  app.process.pause();
  assert.match(await outcome(), /hung/);
  app.process.resume();

  await propose('3');
  await cluster.until(() => app.config.value === 3);
  cluster.partition([app.process]);
  await cluster.until(() => app.config.value === 1);
  assert.match(await outcome(), /lost its connection/);
  assert.deepEqual([app.seen, app.errors], [[2, 1, 3, 1], []]);
});

test('a completion never shows the old value again, even if the stable value arrives late (nacos#5437)', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const app = await cluster.app({ id: 'web', schema: schemaOf(async () => cluster.sleep(3_000)) });
  for (const text of ['2', '3']) {
    await propose(text);
    assert.equal(await outcome(), 'completed');
  }
  await cluster.sleep(15_000);
  assert.deepEqual(app.seen, [2, 3]);
});

test('after a rollback, an instance follows the stable value again, with rising revisions (nacos#13057)', async () => {
  await using fixture = await setUp();
  const { client, cluster, propose } = fixture;
  const { config, seen } = await cluster.app({ id: 'web' });
  const changes: { revision: number; author: string | null; reason: string | null }[] = [];
  config.on('change', (change) => void changes.push(change));
  for (const end of [
    async () => rollbackConfig(client, 'limits'),
    async () => setConfigs(client, [{ name: 'limits', text: '3' }], { force: true }),
  ]) {
    await propose('2');
    await cluster.until(() => config.value === 2);
    await end();
    await cluster.sleep(100);
  }
  assert.deepEqual(seen, [2, 1, 2, 3]);
  assert.deepEqual([changes[0]?.author, changes[0]?.reason], ['ana', 'sale']);
  const revisions = changes.map(({ revision }) => revision);
  assert.deepEqual(
    revisions,
    [...new Set(revisions)].toSorted((a, b) => a - b),
  );
});

test('the cache holds only stable values', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  let saved = '';
  const cache: ConfigCache = { load: async () => null, save: async (text) => void (saved = text) };
  const documents = {
    limits: { name: 'limits', schema: anything },
    plain: { name: 'plain', schema: anything, default: 0 },
  };
  const config = await (await cluster.connect()).config(documents, { cache, rollout: instance({ id: 'web' }) });
  await propose('"candidate"');
  await cluster.until(() => config.value.limits === 'candidate');
  await fixture.client.put('config/plain', '"meanwhile"');
  await cluster.until(() => saved.includes('meanwhile'));
  assert.deepEqual(config.value, { limits: 'candidate', plain: 'meanwhile' });
  assert.doesNotMatch(saved, /candidate/);
  assert.equal(await outcome(), 'completed');
  assert.match(saved, /candidate/);
});

test('an instance adopts all candidates of a release or none', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const [client, options] = [await cluster.connect(), { rollout: instance({ id: 'web' }) }];
  const [limits, other] = [
    { name: 'limits', schema: anything },
    { name: 'other', schema: anything },
  ];
  const both = record(await client.config({ limits, other }, options));
  const picky = record(
    await client.config(
      'other',
      schemaOf((value) => value === 2 && 'no'),
      options,
    ),
  );
  await propose('2', 'limits', 'other');
  assert.match(await outcome(), /other is invalid: no$/);
  await propose('3', 'limits', 'other');
  assert.equal(await outcome(), 'completed');
  assert.deepEqual([both, picky], [[{ limits: 3, other: 3 }], [3]]);
});

test('forcing one document of a release withdraws all its candidates in one event', async () => {
  await using fixture = await setUp();
  const { client, cluster, propose } = fixture;
  const documents = { limits: { name: 'limits', schema: anything }, other: { name: 'other', schema: anything } };
  const config = await (await cluster.connect()).config(documents, { rollout: instance({ id: 'web' }) });
  await propose('2', 'limits', 'other');
  await cluster.until(() => config.value.other === 2);
  const seen = record(config);
  await setConfigs(client, [{ name: 'limits', text: '3' }], { force: true });
  await cluster.ended(client);
  assert.deepEqual(seen, [{ limits: 3, other: 1 }]);
});

test('releases of different documents are tried side by side', async () => {
  await using fixture = await setUp();
  const { client, cluster, outcome, propose } = fixture;
  const documents = { limits: { name: 'limits', schema: anything }, other: { name: 'other', schema: anything } };
  const config = await (await cluster.connect()).config(documents, { rollout: instance({ id: 'web' }) });
  await propose('2');
  await propose('3', 'other');
  await cluster.until(() => config.value.limits === 2 && config.value.other === 3);
  const seen = record(config);
  await rollbackConfig(client, 'other');
  assert.deepEqual([await outcome(), seen], ['completed', [{ limits: 2, other: 1 }]]);
});

test('a failed health check counts against every release that the instance is trying', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const documents = { limits: { name: 'limits', schema: anything }, other: { name: 'other', schema: anything } };
  // Only the second trial's check sees the two candidates together, because it withdraws its own at once.
  const health = (): boolean => config.value.limits === 1 || config.value.other === 1;
  const config = await (await cluster.connect()).config(documents, { rollout: instance({ id: 'web', health }) });
  await propose('2');
  await cluster.until(() => config.value.limits === 2);
  await propose('3', 'other');
  assert.match(await outcome(), /the health check failed: it returned false$/);
  assert.deepEqual(config.value, { limits: 1, other: 1 });
});

test('releases that one transaction has proposed are tried separately, although they share an ID', async () => {
  await using fixture = await setUp();
  const { client, cluster, outcome, propose } = fixture;
  await manage(client, 'other', { rollout: { ...rollout, bakeMs: 60_000 } });
  const documents = { limits: { name: 'limits', schema: anything }, other: { name: 'other', schema: anything } };
  const config = await (await cluster.connect()).config(documents, { rollout: instance({ id: 'web' }) });
  await propose('2', 'limits', 'other');
  await cluster.until(() => config.value.limits === 2 && config.value.other === 2);
  await rollbackConfig(client, 'other');
  assert.deepEqual([await outcome(), config.value], ['completed', { limits: 2, other: 1 }]);
});

test('a Config that opens during a trial starts on the stable value and joins it', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const [client, options] = [await cluster.connect(), { rollout: instance({ id: 'web' }) }];
  const first = await client.config('limits', anything, options);
  await propose('2', 'limits', 'other');
  await cluster.until(() => first.value === 2);
  const late = [await client.config('limits', anything, options), await client.config('other', anything, options)];
  assert.deepEqual(
    late.map(({ value }) => value),
    [1, 1],
  );
  const seen = late.map(record);
  assert.deepEqual([await outcome(), seen], ['completed', [[2], [2]]]);
});

test('Configs that come and go neither fail a trial nor keep it from passing', async () => {
  await using fixture = await setUp();
  const { client, cluster, propose } = fixture;
  const [app, options] = [await cluster.connect(), { rollout: instance({ id: 'web' }) }];
  const seen = record(await app.config('limits', anything, options));
  await propose('2');
  const slow = schemaOf(async () => cluster.sleep(1_500));
  for (let opened = 0; (await inspectRelease(client, 'limits'))?.waitingFor !== null; opened++) {
    assert.ok(opened < 10, 'the release has not ended');
    const config = await app.config('limits', slow, options);
    await cluster.sleep(1_100);
    await config.close();
  }
  await cluster.sleep(3_000);
  assert.deepEqual(seen, [2]);
});

test('of two processes with one ID, the later takes part and the earlier warns', async () => {
  await using fixture = await setUp();
  const { client, cluster, outcome, propose } = fixture;
  const [earlier, later] = [await cluster.app({ id: 'web' }), await cluster.app({ id: 'web' })];
  await propose('2');
  await cluster.sleep(3_000);
  assert.deepEqual([earlier.seen, later.seen], [[], [2]]);
  assert.equal(await outcome(), 'completed');
  assert.match(earlier.errors.join('\n'), /^another process uses the instance ID web[^\n]*$/);
  await later.client.close();
  await cluster.sleep(100);
  assert.equal((await listInstances(client, 'limits')).length, 1);
});

test('an instance shows that it rejects the stable value, and a release can repair it (argo-rollouts#1774)', async () => {
  await using fixture = await setUp();
  const { client, cluster, outcome, propose } = fixture;
  const app = await cluster.app({ id: 'web', schema: schemaOf((value) => value === 2 && 'no twos') });
  await setConfigs(client, [{ name: 'limits', text: '2' }], { force: true });
  await cluster.until(async () => (await listInstances(client, 'limits'))[0]?.error === 'no twos');
  await propose('3');
  assert.deepEqual([await outcome(), app.seen], ['completed', [3]]);
  assert.equal((await listInstances(client, 'limits'))[0]?.error, undefined);
});

test('without its permissions, an instance serves the stable value, says so once, and joins when it gets them', async () => {
  await using cluster = await ConfigCluster.start();
  const errors: unknown[] = [];
  const connect = await cluster.secure();
  await cluster.admin.put('config/limits', '1');
  const client = await connect('web', 'web', ['keys read config/limits'], {
    onError: (error) => void errors.push(error),
  });
  const config = await cluster.follow(client, { id: 'web' });
  await cluster.sleep(30_000);
  assert.equal(config.value, 1);
  assert.match(errors.join('\n'), /^.*web lacks the permission to write any key[^\n]*$/);
  await setRole(cluster.admin, 'web', ['keys read,write con*']);
  await cluster.until(async () => (await listInstances(cluster.admin, 'limits')).length === 1);
});

test('a Config that loses its permission during a trial ends on the stable value once it is back', async () => {
  await using cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  await manage(cluster.admin, 'limits', { rollout });
  const config = await cluster.follow(await connect('web', 'web', ['keys read,write con*']), { id: 'web' });
  await setConfigs(cluster.admin, [{ name: 'limits', text: '2' }]);
  await cluster.until(() => config.value === 2);
  await setRole(cluster.admin, 'web', ['keys read,write conclave/*']);
  await cluster.ended(cluster.admin);
  await setConfigs(cluster.admin, [{ name: 'limits', text: '3' }], { force: true });
  await cluster.until(() => config.value === 1);
  await setRole(cluster.admin, 'web', ['keys read,write con*']);
  await cluster.until(() => config.value === 3);
});

test('closing the last Config or the client during a trial leaves no key, session or timer', async () => {
  await using fixture = await setUp();
  const { client, cluster, outcome, propose } = fixture;
  for (const closed of ['config', 'client'] as const) {
    const health = (): unknown => app.config.value === 1 || never();
    const app = await cluster.app({ id: 'web', health, connect: { identity: 'idempotency-key' } });
    await propose('2');
    await cluster.until(() => app.config.value === 2);
    await app[closed].close();
    await cluster.sleep(2_500);
    await rollbackConfig(client, 'limits');
    assert.equal(await outcome(), 'rolled back by ana');
    for await (const { metadata } of listLeases(client)) assert.notEqual(metadata?.['purpose'], 'rollout');
    assert.deepEqual(await listInstances(client, 'limits'), []);
    await app.client.close();
    await cluster.sleep(10);
    assert.deepEqual([app.process.virtual.timersRunning, app.errors], [0, []]);
    if (closed === 'config') assert.deepEqual(app.seen, [2]);
  }
});

test('a Config that opens from its cache while the client closes reports no error', async () => {
  await using fixture = await setUp();
  const { cluster } = fixture;
  const errors: unknown[] = [];
  const client = await cluster.connect({ onError: (error) => void errors.push(error) });
  let saved: string | null = null;
  const cache: ConfigCache = { load: async () => saved, save: async (text) => void (saved = text) };
  await (await client.config('limits', anything, { cache })).close();
  // Closing waits for this session.
  await client.session();
  let closing: Promise<void> | undefined;
  // The first call validates the cached value, and the second the stored one.
  let calls = 0;
  const slow = schemaOf(async () => {
    await cluster.sleep(100 * ++calls);
    closing ??= client.close();
  });
  await client.config('limits', slow, { cache, cacheAfterMs: 0, rollout: instance({ id: 'web' }) });
  await closing;
  assert.deepEqual(errors, []);
});

test('an instance refuses options and documents beyond its limits', async () => {
  const invalid = [{}, { id: '' }, { id: 'x'.repeat(129) }, { id: 'a', ttlMs: 1 }, { id: 'a', helth: never }];
  const labels = [{ a: 1 }, { a: 'x'.repeat(512) }, ['a']].map((value) => ({ id: 'a', labels: value }));
  for (const options of [...invalid, ...labels])
    assert.throws(() => instance(options as never), { code: 'INVALID_ARGUMENT' }, JSON.stringify(options));
  await using cluster = await ConfigCluster.start();
  const [client, options] = [await cluster.connect(), { rollout: instance({ id: 'web' }), default: 0 }];
  for (let i = 0; i < 32; i++) await client.config(`d${i}`, anything, options);
  await assert.rejects(client.config('d32', anything, options), { code: 'LIMIT_EXCEEDED', message: /33 .* 32/ });
  await cluster.until(async () => (await listInstances(client, 'd31')).length === 1);
});
