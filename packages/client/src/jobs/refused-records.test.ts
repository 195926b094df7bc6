// A job that has finished must not run again because the cluster refuses to record its outcome.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { listQuotas, setQuota, setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { cron, inspectOnce, once } from '../jobs.ts';

async function fillByteQuota(client: Client): Promise<void> {
  await setQuota(client, { prefix: 'jobs/', bytes: 1_000_000 });
  const used = (await listQuotas(client)).prefixes.find(({ resource }) => resource === 'bytes')?.used ?? 0;
  await setQuota(client, { prefix: 'jobs/', bytes: used });
}

/** Runs a job every second, with `refuse` as its first run. Asserts that no firing repeats, and returns the errors. */
async function runThreeFirings(client: Client, refuse: () => Promise<unknown>): Promise<string> {
  const attempts: number[] = [];
  const errors: unknown[] = [];
  const handle = cron(
    client,
    'job',
    '* * * * * *',
    async ({ attempt }) => {
      if (attempts.push(attempt) === 1) await refuse();
    },
    { onError: (error) => errors.push(error) },
  );
  await until(() => attempts.length === 3);
  await handle.close();
  assert.deepEqual(attempts, [1, 1, 1]);
  return errors.join();
}

test('a scheduled job continues without its history at a key quota', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const errors = await runThreeFirings(client, () => setQuota(client, { prefix: 'jobs/', keys: 1 }));
  assert.match(errors, /missing from the history: .* quota of 1 keys/);
});

test('a scheduled job starts and continues at a full byte quota', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const idle = cron(client, 'job', '* * * * * *', () => {});
  await until(async () => (await client.get('jobs/cron/job')) !== null);
  await idle.close();
  await fillByteQuota(client);
  assert.match(await runThreeFirings(client, async () => {}), /missing from the history: .* bytes/);
});

test('a scheduled job continues without the permission to write its history', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { client } = await harness.client({ credentials: (await issue()).token });
  const errors = await runThreeFirings(client, () =>
    setRole(admin, 'app', ['keys read,write jobs/cron/', 'locks hold *']),
  );
  assert.match(errors, /missing from the history: .*keys write/);
});

test('at a full byte quota, once records its outcome without a long result or error', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const long = 'x'.repeat(1_000);
  for (const [name, end, expected] of [
    ['short', () => 42, 'done 42'],
    ['result', () => long, 'done undefined'],
    ['error', () => Promise.reject(new Error(long)), 'a quota left no room for the error'],
  ] as const) {
    await setQuota(client, { prefix: 'jobs/', bytes: null });
    const settled = await once(client, name, async () => fillByteQuota(client).then<unknown>(end)).catch(String);
    assert.equal(settled, await Promise.resolve<unknown>(end()).catch(String));
    const record = await inspectOnce(client, name);
    assert.equal(
      record?.state === 'done' ? `done ${String(record.result)}` : record?.state === 'failed' && record.error,
      expected,
    );
  }
  assert.match(network.warnings.join(), /^once result: later callers get undefined, .* a quota left no room for it$/);
  await assert.rejects(
    once(client, 'new', () => assert.fail('the job started without room for its outcome')),
    { code: 'LIMIT_EXCEEDED' },
  );
});

test('once keeps its lock and its outcome while disk space is low', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const outcome = once(client, 'job', async () => {
    harness.cluster.setDiskLow(1, true);
    const isRefused = async (): Promise<boolean> =>
      client.put('probe', '', { timeoutMs: 400 }).then(
        () => false,
        () => true,
      );
    await until(isRefused);
    return 7;
  });
  await Promise.race([outcome, until(() => network.errors.length > 0)]);
  assert.match(network.errors.join(), /waiting to record its outcome: disk space is low/);
  harness.cluster.setDiskLow(1, false);
  assert.deepEqual([await outcome, (await inspectOnce(client, 'job'))?.attempt], [7, 1]);
});

test('once waits for a lost permission, until its caller cancels or ten minutes pass', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { client, network } = await harness.client({ credentials: (await issue()).token });
  const allow = (keys: string): Promise<void> => setRole(admin, 'app', [`keys ${keys} *`, 'locks hold *']);
  const controller = new AbortController();
  const start = async (name: string): Promise<{ outcome: Promise<unknown> }> => {
    await allow('read,write');
    network.errors.length = 0;
    const outcome = once(client, name, () => allow('read'), name === 'canceled' ? { signal: controller.signal } : {});
    await Promise.race([outcome, until(() => network.errors.length > 0)]);
    return { outcome };
  };
  const restored = await start('restored');
  await allow('read,write');
  await restored.outcome;
  assert.equal((await inspectOnce(client, 'restored'))?.state, 'done');

  const canceled = await start('canceled');
  controller.abort();
  await assert.rejects(canceled.outcome, { code: 'CANCELLED' });

  await assert.rejects((await start('denied')).outcome, { code: 'PERMISSION_DENIED' });
  assert.equal(network.errors.length, 1);
});
