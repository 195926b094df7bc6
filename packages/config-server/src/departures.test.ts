// Rollouts while instances exit cleanly, or are unhealthy to begin with.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { inspectRelease, instance, listInstances, setConfigs } from '@conclave/config';
import type { Progress } from '@conclave/config/internal';
import { type App, anything, ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';

const bakeMs = 5_000;

interface Fixture extends AsyncDisposable {
  readonly cluster: ConfigCluster;
  readonly client: Client;
  /** Starts instances, and returns them in the order in which steps select them. */
  readonly fleet: (count: number) => Promise<App[]>;
  /** Proposes the value 2, and waits until the application has it. */
  readonly propose: (app?: Pick<App, 'config'>) => Promise<void>;
  readonly progress: () => Promise<Progress>;
  /** Waits for the release to end. Returns why it was rolled back, or `completed`. */
  readonly outcome: () => Promise<string>;
}

async function setUp(steps: readonly string[] = ['5%', '25%', '100%']): Promise<Fixture> {
  const cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  await manage(client, 'limits', { rollout: { steps, bakeMs, maxFailedPercent: 0 } });
  return {
    cluster,
    client,
    fleet: async (count) => {
      const apps = new Map<string, App>();
      for (let i = 0; i < count; i++) apps.set(`web-${i}`, await cluster.app({ id: `web-${i}`, ttlMs: 60_000 }));
      const live = await listInstances(client, 'limits');
      return live.toSorted((a, b) => a.bucket - b.bucket).map(({ id }) => apps.get(id) as App);
    },
    propose: async (app) => {
      await setConfigs(client, [{ name: 'limits', text: '2' }]);
      await cluster.until(() => app === undefined || app.config.value === 2);
    },
    progress: async () => (await inspectRelease(client, 'limits'))?.documents[0]?.progress ?? assert.fail('no step'),
    outcome: async () => (await cluster.ended(client)).release.outcome ?? 'completed',
    [Symbol.asyncDispose]: async () => cluster[Symbol.asyncDispose](),
  };
}

type Deploy = (stop: (app: App) => Promise<void>, start: (app: App) => Promise<void>, apps: App[]) => Promise<void>;

/** Each goes through the instances in the worst order, in which the next canary is always the next to stop. */
const deployments: Readonly<Record<string, Deploy>> = {
  'starts each new process first': async (stop, start, apps) => {
    for (const app of apps) await start(app).then(async () => stop(app));
  },
  'stops each old process first': async (stop, start, apps) => {
    for (const app of apps) await stop(app).then(async () => start(app));
  },
  'stops all processes first': async (stop, start, apps) => {
    for (const app of apps) await stop(app);
    for (const app of apps) await start(app);
  },
};

for (const [name, deploy] of Object.entries(deployments)) {
  test(`a good release completes during a deployment that ${name}`, async () => {
    for (const [index, suffix] of [
      [0, '-new'],
      [1, '-new'],
      [2, '-new'],
      [0, ''],
    ] as const) {
      // Two processes cannot share an ID.
      if (suffix === '' && name.startsWith('starts')) continue;
      await using fixture = await setUp();
      const { client, cluster, fleet, outcome, progress, propose } = fixture;
      const apps = await fleet(6);
      await propose();
      await cluster.until(async () => (await inspectRelease(client, 'limits'))?.release.step?.index === index);
      const successors: App[] = [];
      const stop = async (app: App): Promise<void> => cluster.sleep(500).then(async () => app.client.close());
      const start = async ({ id }: App): Promise<void> => {
        await cluster.sleep(500);
        successors.push(await cluster.app({ id: id + suffix, ttlMs: 60_000 }));
      };
      await deploy(stop, start, apps);
      assert.equal(await outcome(), 'completed', `from step ${index}`);
      const { departures, passed } = await progress();
      assert.ok(departures > 0, 'no selected instance has left');
      assert.equal(passed, 6);
      for (const { errors, seen } of successors) assert.deepEqual([seen, errors], [[2], []]);
    }
  });
}

test('a value that makes instances exit rolls back after three exits, with or without a supervisor', async () => {
  for (const restart of ['same ID', 'new ID', 'never'] as const) {
    await using fixture = await setUp();
    const { cluster, fleet, outcome, propose } = fixture;
    const exited: string[] = [];
    const supervise = ({ client, config, id }: App): void =>
      void config.on('change', async ({ value }) => {
        if (value !== 2) return;
        exited.push(id);
        await client.close();
        await cluster.sleep(1_000);
        if (restart !== 'never') supervise(await cluster.app({ id: restart === 'new ID' ? `${id}+` : id }));
      });
    const apps = await fleet(5);
    for (const app of apps) supervise(app);
    await propose();
    assert.match(await outcome(), /^instances of config\/limits exited 3 times .*, the limit is 2$/);
    const [first, second, third] = apps.map(({ id }) => id);
    const expected = {
      'same ID': [first, first, first],
      'new ID': [first, `${first}+`, `${first}++`],
      never: [first, second, third],
    };
    assert.deepEqual(exited, expected[restart]);
    await cluster.sleep(5_000);
  }
});

test('a value that keeps restarting one instance does not complete between two of its processes', async () => {
  await using fixture = await setUp(['100%']);
  const { cluster, outcome, propose } = fixture;
  await cluster.app({ id: 'idle' });
  const supervise = async (): Promise<void> => {
    const { client, config } = await cluster.app({ id: 'busy' });
    config.on('change', ({ value }) => {
      if (value === 2) void restart(client);
    });
  };
  const restart = async (client: Client): Promise<void> => {
    await cluster.sleep(1_000);
    await client.close();
    await cluster.sleep(2_000);
    await supervise();
  };
  await supervise();
  await propose();
  assert.match(await outcome(), /exited 5 times .*, the limit is 4$/);
  await cluster.sleep(5_000);
});

test('a departure voids a pass, and the next process with that ID bakes in full', async () => {
  await using fixture = await setUp(['tier=canary', '100%']);
  const { cluster, outcome, progress, propose } = fixture;
  const start = async (): Promise<App> => cluster.app({ id: 'canary', labels: { tier: 'canary' } });
  const [canary] = [await start(), await cluster.app({ id: 'web' })];
  await propose(canary);
  await cluster.until(async () => (await progress()).selected === 2);
  await canary.client.close();
  const { config } = await start();
  await cluster.until(() => config.value === 2);
  const { departures, passed } = await progress();
  assert.deepEqual([departures, passed], [1, 0]);
  const startedMs = cluster.nowMs;
  assert.equal(await outcome(), 'completed');
  assert.ok(cluster.nowMs - startedMs >= bakeMs, 'the bake time was cut short');
});

test('after a scale-down, a release says what it waits for and then takes another canary', async () => {
  await using fixture = await setUp();
  const { client, cluster, fleet, outcome, propose } = fixture;
  const [canary, ...others] = (await fleet(3)) as [App, ...App[]];
  await propose(canary);
  await canary.client.close();
  await cluster.sleep(bakeMs / 2);
  const { waitingFor } = (await inspectRelease(client, 'limits')) ?? {};
  assert.equal(waitingFor, 'replacements for the instances of config/limits that left');
  assert.deepEqual(
    others.flatMap(({ seen }) => seen),
    [],
  );
  assert.equal(await outcome(), 'completed');
});

test('a crash fails a release even if that ID has left before', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const first = await cluster.app({ id: 'web' });
  await propose(first);
  await first.client.close();
  const second = await cluster.app({ id: 'web' });
  await cluster.until(() => second.config.value === 2);
  second.process.kill();
  assert.match(await outcome(), /crashed/);
});

test('an instance that is stopped because it is unhealthy fails, but one with a slow check leaves', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, progress, propose } = fixture;
  const stopWith = async (lastCheck: () => unknown): Promise<void> => {
    let check = (): unknown => true;
    const app = await cluster.app({ id: 'web', health: () => check() });
    await cluster.until(() => app.config.value === 2);
    await cluster.sleep(100);
    check = lastCheck;
    await app.client.close();
  };
  await propose();
  await stopWith(async () => cluster.sleep(5_000));
  assert.equal((await progress()).departures, 1);
  await stopWith(() => false);
  assert.match(await outcome(), /the health check failed: it returned false$/);
});

test('closing each Config before the client is a clean exit too', async () => {
  await using fixture = await setUp(['100%']);
  const { cluster, progress, propose } = fixture;
  await propose();
  for (const [index, names] of [
    ['limits', 'other'],
    ['other', 'limits'],
  ].entries()) {
    const [app, options] = [await cluster.connect(), { rollout: instance({ id: 'web' }), default: 0 }];
    const configs = await Promise.all(names.map(async (name) => app.config(name, anything, options)));
    await cluster.until(() => configs.some(({ value }) => value === 2));
    for (const config of configs) {
      await config.close();
      await cluster.sleep(500 * index);
    }
    await app.close();
    const { departures, failed } = await progress();
    assert.deepEqual([departures, failed], [index + 1, []]);
  }
});

test('an instance that closes at any moment of its trial has not failed', async () => {
  await using fixture = await setUp(['100%']);
  const { cluster, fleet, progress, propose } = fixture;
  const apps = await fleet(20);
  await propose();
  await Promise.all(apps.map(async ({ client }, i) => cluster.sleep(4 * i).then(async () => client.close())));
  const { departures, failed } = await progress();
  assert.deepEqual(failed, []);
  assert.ok(departures > 0 && departures < 20, `${departures} have left, so the exits missed the start`);
});

test('an instance that leaves during a slow schema shows the other candidates to no schema', async () => {
  await using fixture = await setUp(['100%']);
  const { client, cluster, progress } = fixture;
  await manage(client, 'other', { rollout: { steps: ['100%'], bakeMs, maxFailedPercent: 0 } });
  const candidates: unknown[] = [];
  const validate = async (value: unknown): Promise<{ value: unknown }> => {
    if (typeof value !== 'string') return { value };
    candidates.push(value);
    await cluster.sleep(1_000);
    return { value };
  };
  const schema = { '~standard': { ...anything['~standard'], validate } };
  const app = await cluster.connect();
  const documents = { limits: { name: 'limits', schema }, other: { name: 'other', schema } };
  await app.config(documents, { rollout: instance({ id: 'web' }) });
  await setConfigs(client, [
    { name: 'limits', text: '"first"' },
    { name: 'other', text: '"second"' },
  ]);
  await cluster.until(() => candidates.length > 0);
  await app.close();
  await cluster.sleep(2_000);
  assert.deepEqual([candidates, (await progress()).departures], [['first'], 1]);
});

test('without the cluster, closing still ends', async () => {
  await using fixture = await setUp();
  const { cluster, outcome, propose } = fixture;
  const app = await cluster.app({ id: 'web', ttlMs: 10_000 });
  await propose(app);
  cluster.partition([app.process]);
  const startedMs = cluster.nowMs;
  await app.client.close();
  assert.ok(cluster.nowMs - startedMs < 4_100, 'closing took more than twice two seconds');
  assert.deepEqual([app.process.virtual.timersRunning, app.errors], [0, []]);
  assert.match(await outcome(), /lost its connection/);
});

test('only an instance that already fails gets a bake time to recover (argo-rollouts#1416)', async () => {
  const cases = [
    ['a repair', true, (ms: number) => ms >= 4_000, /^completed$/, 4_000 + bakeMs],
    ['no repair', true, () => false, /failed, as it did before the release: it returned false$/, bakeMs],
    ['a relapse', true, (ms: number) => ms >= 1_000 && ms < 3_000, /check failed: it returned false$/, 3_000],
    ['new harm', false, (ms: number) => ms >= 4_000, /check failed: it returned false$/, 0],
  ] as const;
  for (const [name, wasFailing, isHealthyAfter, expected, durationMs] of cases) {
    await using fixture = await setUp(['100%']);
    const { cluster, outcome, propose } = fixture;
    let changedMs: number | null = null;
    const health = (): boolean => (changedMs === null ? !wasFailing : isHealthyAfter(cluster.nowMs - changedMs));
    const app = await cluster.app({ id: 'web', health });
    app.config.on('change', () => void (changedMs ??= cluster.nowMs));
    await propose();
    assert.match(await outcome(), expected, name);
    const lateMs = cluster.nowMs - (changedMs ?? 0) - durationMs;
    assert.ok(lateMs >= 0 && lateMs < 2_000, `${name} ended ${lateMs} virtual ms late`);
  }
});
