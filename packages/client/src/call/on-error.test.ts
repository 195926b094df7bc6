// Every exception of the application's code, and every lasting failure in the background, must reach somebody.
import assert from 'node:assert/strict';
import { once as onceEvent } from 'node:events';
import { type TestContext, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { limitsSchema, MemoryCache } from '../../testing/documents.ts';
import { type Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { type ConnectOptions, createClient } from '../connect.ts';
import { cron, once, runAsLeader } from '../jobs.ts';

const bug = new TypeError('a bug in the application');
const everySecond = '* * * * * *';
const maxWaitMs = 20_000;

interface Scene {
  readonly harness: Harness;
  readonly admin: Client;
  readonly client: Client;
  readonly network: TestNetwork;
  /** Waits until the client has reported an error that passes the test, or one that it has caused. */
  readonly reported: (matches?: (error: unknown) => boolean) => Promise<void>;
}

async function start(context: TestContext, options: ConnectOptions = {}, isDown = false): Promise<Scene> {
  // Hooks run in order, and the client must close before the cluster stops.
  context.after(async () => client.close());
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const network = new TestNetwork(harness.cluster);
  if (isDown) network.down.add(1);
  const defaults = { endpoints: harness.cluster.endpoints, credentials: (await issue()).token, namespace: 'shop/' };
  await setRole(admin, 'app', ['keys read,write shop/', 'locks hold shop/', 'elections read,hold shop/']);
  const client = await createClient(network.environment, { ...defaults, ...options });
  const reported: Scene['reported'] = async (matches = (error) => error === bug) => {
    const { clock } = network.environment;
    const deadlineMs = clock.nowMs() + maxWaitMs;
    const isReported = (): boolean => network.errors.flatMap(causesOf).some(matches);
    await until(() => isReported() || clock.nowMs() > deadlineMs);
    assert.ok(isReported(), `reported only: ${network.errors.join()}`);
  };
  return { harness, admin, client, network, reported };
}

function causesOf(error: unknown): unknown[] {
  return error === undefined ? [] : [error, ...causesOf((error as Error).cause)];
}

const failures: Readonly<Record<string, () => never>> = {
  throws: () => {
    throw bug;
  },
  rejects: () => Promise.reject(bug) as never,
  'rejects in another realm': () => runInNewContext('Promise.reject(bug)', { bug }) as never,
};

for (const [how, fail] of Object.entries(failures)) {
  test(`a callback that ${how} is reported`, async (context) => {
    const { client, network, reported } = await start(context, { onWarning: fail });
    const other = (): never => assert.fail('another error');
    const stop = new AbortController();
    const { signal } = stop;
    const check = async (): Promise<void> => {
      await reported();
      network.errors.length = 0;
    };
    (await client.mirror('key')).on('change', fail);
    await client.put('key', '1');
    await check();

    await client.config('limits', limitsSchema, { default: { perSecond: 1 } });
    await client.put('config/limits', '"invalid"');
    await check();

    for (const [run, options] of [
      [fail, {}],
      [() => {}, { onRun: fail }],
      [other, { onError: fail }],
    ] as const) {
      const job = cron(client, 'report', everySecond, run, options);
      await reported();
      await job.close();
      await check();
    }

    const leading = runAsLeader(client, 'billing', other, { signal, onError: fail });
    await check();
    stop.abort();
    await leading;
  });

  test(`if onError ${how}, both errors go to the console and the client carries on`, async (context) => {
    const { client, reported } = await start(context, { onError: fail });
    const failure = new Error('no database');
    await using _job = cron(client, 'report', '* * * * * *', async () => Promise.reject(failure));
    await reported();
    await reported((error) => error === failure);
  });

  test(`a schema that ${how} is reported`, async (context) => {
    const { client, reported } = await start(context);
    const schema = { '~standard': { version: 1, vendor: 'test', validate: fail } } as const;
    const limits = await client.config('limits', schema, { default: null as never });
    limits.on('invalid', () => {});
    await client.put('config/limits', '1');
    await reported();
  });

  test(`a credentials function that ${how} is reported if no call waits for it`, async (context) => {
    const { reported } = await start(context, { credentials: fail, waitForReady: false });
    await reported();
  });
}

test("an error is not lost if a job's own onError fails", async (context) => {
  const { client, reported } = await start(context);
  const onError = (): never => assert.fail('the logger is closed');
  await using _job = cron(client, 'report', everySecond, async () => Promise.reject(bug), { onError });
  await reported();
});

test('a cache that fails is reported, unless the application listens', async (context) => {
  const { client, harness, network, reported } = await start(context);
  const options = { cache: Object.assign(new MemoryCache(), { broken: bug }), default: { perSecond: 1 } };
  (await client.config('limits', limitsSchema, options)).on('cacheFailed', () => {});
  await harness.sleep(100);
  assert.deepEqual(network.errors, []);
  await client.config('limits', limitsSchema, options);
  await reported();
});

test('a config that has started from its default reports that it may not read its document', async (context) => {
  const { admin, client, network, reported } = await start(context, { waitForReady: false }, true);
  await setRole(admin, 'app', ['keys read other/']);
  await client.config('limits', limitsSchema, { default: { perSecond: 1 } });
  network.down.clear();
  await reported((error) => (error as { readonly code?: string }).code === 'PERMISSION_DENIED');
});

for (const kind of ['cron', 'once', 'leader'] as const) {
  test(`a ${kind} function that fails while it stops is reported, but its abort is not`, async (context) => {
    const { client, network, reported } = await start(context);
    for (const isBuggy of [false, true]) {
      const stop = new AbortController();
      const options = { signal: stop.signal };
      const run = async ({ signal }: { readonly signal: AbortSignal }): Promise<never> => {
        const aborted = onceEvent(signal, 'abort');
        if (kind === 'leader' && isBuggy) void client.close();
        else stop.abort();
        await aborted;
        throw isBuggy ? bug : signal.reason;
      };
      if (kind === 'once') await assert.rejects(once(client, 'job', run, options), { code: 'CANCELLED' });
      else if (kind === 'leader') await runAsLeader(client, 'job', run, options);
      else {
        await using _job = cron(client, 'job', everySecond, run, options);
        await until(() => stop.signal.aborted);
      }
      if (isBuggy) await reported();
      else assert.deepEqual(network.errors, []);
    }
  });
}
