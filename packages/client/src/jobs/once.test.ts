import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { Harness } from '../../testing/harness.ts';
import { deleteOnce, inspectOnce, type JobContext, once } from '../jobs.ts';

const ttlMs = 1_000;

test('one of many concurrent callers runs the job, and all receive its result', async (context) => {
  const harness = await Harness.start(context);
  const clients = await Promise.all([1, 2, 3].map(async () => (await harness.client()).client));
  let runs = 0;
  const outcomes = await Promise.all(
    [...clients, ...clients, ...clients].map(async (client, n) =>
      once(
        client,
        'migrate/17',
        async ({ attempt, fence }) => {
          runs++;
          await client.put('migrated', `${fence}`);
          return { attempt, rows: 42 };
        },
        { by: `caller ${n}` },
      ),
    ),
  );
  assert.equal(runs, 1);
  for (const result of outcomes) assert.deepEqual(result, { attempt: 1, rows: 42 });
  const record = await inspectOnce(clients[0]!, 'migrate/17');
  assert.ok(record?.state === 'done' && /^caller \d$/.test(record.by) && record.endedAt >= record.startedAt);
  assert.equal((await clients[0]?.get('migrated'))?.text(), `${record.fence}`);
});

test('only success is final: a failure rejects, stays on record, and the next caller runs the job', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const error = new Error('no such table');
  const migrate = async ({ attempt }: JobContext): Promise<number> => (attempt < 3 ? Promise.reject(error) : attempt);
  await assert.rejects(once(client, 'job', migrate), (thrown) => thrown === error);
  assert.deepEqual([(await inspectOnce(other, 'job'))?.state, network.errors], ['failed', []]);

  // The caller that waits does not inherit the failure.
  const settled = await Promise.all([client, other].map(async (each) => once(each, 'job', migrate).catch(String)));
  assert.deepEqual(new Set(settled), new Set(['Error: no such table', 3]));
  assert.equal(await once(other, 'job', () => assert.fail('the job ran again')), 3);
  const record = await inspectOnce(other, 'job');
  assert.ok(record?.state === 'done');
  assert.deepEqual([record.lastFailure?.attempt, record.lastFailure?.error], [2, 'no such table']);

  assert.deepEqual([await deleteOnce(other, 'job'), await deleteOnce(other, 'job')], [true, false]);
  assert.equal(await once(other, 'job', () => 'again'), 'again');
});

test('a job whose result cannot be stored is still done, and a corrupt record is rejected', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const circular: Record<string, unknown> = {};
  circular['self'] = circular;
  const deep: unknown = JSON.parse('['.repeat(1_000) + ']'.repeat(1_000));
  for (const [name, result] of Object.entries({ large: 'x'.repeat(70_000), bigint: 1n, circular, deep })) {
    assert.equal(await once(client, name, () => result), result);
    assert.equal(await once(client, name, () => assert.fail('the job ran again')), undefined);
    assert.match(network.warnings.pop() ?? '', /later callers get undefined, because the result cannot be stored/);
  }
  await client.put('jobs/once/damaged', '"running"');
  await assert.rejects(
    once(client, 'damaged', () => 1),
    { code: 'INVALID_ARGUMENT', message: /not an object/ },
  );
});

/** Starts the job on an instance where it blocks until `resume` is called. */
async function startBlockedJob(harness: Harness): Promise<{
  readonly context: JobContext;
  readonly resume: () => void;
  readonly outcome: Promise<unknown>;
  readonly network: Awaited<ReturnType<Harness['client']>>['network'];
}> {
  const { client, network } = await harness.client();
  let resume = (): void => {};
  const hangs = new Promise<void>((resolve) => {
    resume = resolve;
  });
  return new Promise((resolve) => {
    const outcome = once(
      client,
      'job',
      async (context) => {
        resolve({ context, resume, outcome, network });
        await hangs;
        return 'late';
      },
      { ttlMs, by: 'the first' },
    );
    outcome.catch(() => {});
  });
}

test('another instance retries an interrupted job with a larger fence, and the late result is discarded', async (context) => {
  const harness = await Harness.start(context);
  const first = await startBlockedJob(harness);
  const { client } = await harness.client();
  assert.equal((await inspectOnce(client, 'job'))?.state, 'running');
  first.network.cutOff();
  const outcome = await once(client, 'job', ({ attempt, fence }) => {
    assert.ok(first.context.signal.aborted, 'the first run must abort before the retry starts');
    return { attempt, isLarger: fence > first.context.fence };
  });
  assert.deepEqual(outcome, { attempt: 2, isLarger: true });
  assert.throws(() => first.context.assertHeld(), { code: 'LOCK_LOST' });
  first.resume();
  await assert.rejects(first.outcome, { code: 'LOCK_LOST' });
  assert.deepEqual(await once(client, 'job', () => 'again'), outcome);
});

test('another instance retries a canceled job', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const controller = new AbortController();
  const canceled = once(
    client,
    'job',
    async ({ signal }) => {
      controller.abort(new Error('shutting down'));
      signal.throwIfAborted();
    },
    { signal: controller.signal },
  );
  await assert.rejects(canceled, (error) => ConclaveError.is(error, 'CANCELLED'));
  assert.equal(await once(other, 'job', ({ attempt }) => attempt), 2);
});

test('a job that is canceled while its start is recorded does not run', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const controller = new AbortController();
  network.filters.toMember = (message) => {
    if (message.type === 'mutate' && Buffer.from(message.operation).includes('running')) controller.abort();
    return true;
  };
  await assert.rejects(
    once(client, 'job', () => 1, { signal: controller.signal }),
    { code: 'CANCELLED' },
  );
  assert.equal(await inspectOnce(client, 'job'), null);
});

test('a release that times out does not hide the result of once or withLock', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const lock = client.lock.bind(client);
  client.lock = async (...call) => {
    const held = await lock(...call);
    held.release = () => Promise.reject(new ConclaveError('DEADLINE_EXCEEDED', 'release', { outcome: 'unknown' }));
    return held;
  };
  assert.equal(await once(client, 'job', ({ name }) => `ran ${name}`), 'ran job');
  assert.equal(await client.withLock('l', async () => 7), 7);
  await assert.rejects(
    client.withLock('m', () => Promise.reject(new Error('work failed'))),
    /work failed/,
  );
});

test('a job may throw any value', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const thrown: unknown = Object.create(null);
  assert.equal(await once(client, 'job', async () => Promise.reject(thrown)).catch((error: unknown) => error), thrown);
  assert.equal((await inspectOnce(client, 'job'))?.state, 'failed');
});

test('inspectOnce shows a job before, during and after its run', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  assert.equal(await inspectOnce(client, 'a/b'), null);
  await once(client, 'a/b', async () => (await inspectOnce(client, 'a/b'))?.state);
  const job = await inspectOnce(client, 'a/b');
  assert.equal(job?.state === 'done' && job.result, 'running');
});

test('the largest record that a job writes is valid, and a much larger one is not parsed', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  await once(client, 'job', () => 'x'.repeat(65_523), { by: '"'.repeat(1_024) });
  assert.equal((await inspectOnce(client, 'job'))?.state, 'done');
  await client.put('jobs/once/job', '['.repeat(90_113));
  await assert.rejects(inspectOnce(client, 'job'), /it has 90113 bytes, the limit is 90112/);
});
