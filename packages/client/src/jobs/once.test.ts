import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { ConclaveError } from '../call/error.ts';
import { deleteOnce, inspectOnce, type JobContext, JobNotStartedError, once } from '../jobs.ts';

const ttlMs = 1_000;

test('one of many concurrent callers runs the job, and all receive its outcome', async (context) => {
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
  assert.equal(outcomes.filter(({ ran }) => ran).length, 1);
  const [first] = outcomes;
  for (const outcome of outcomes) assert.deepEqual({ ...outcome, ran: true }, { ...first, ran: true });
  assert.ok(first?.state === 'done' && first.fence > 0 && first.endedAt >= first.startedAt);
  assert.deepEqual(first.result, { attempt: 1, rows: 42 });
  const winner = outcomes.findIndex(({ ran }) => ran);
  assert.equal(first.by, `caller ${winner}`);
  assert.equal((await clients[0]?.get('migrated'))?.text(), `${first.fence}`);
});

test('every caller sees a failure until deleteOnce is called', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const error = new Error('no such table');
  const failed = await once(client, 'job', () => {
    throw error;
  });
  assert.deepEqual(
    [failed.state, failed.state === 'failed' && failed.error, failed.ran, failed.cause],
    ['failed', 'no such table', true, error],
  );
  const seen = await once(other, 'job', () => assert.fail('the job ran again'));
  assert.deepEqual([seen.state, seen.state === 'failed' && seen.error, seen.ran], ['failed', 'no such table', false]);
  assert.equal(await deleteOnce(other, 'job'), true);
  assert.equal(await deleteOnce(other, 'job'), false);
  const again = await once(other, 'job', () => undefined);
  assert.deepEqual([again.state, again.state === 'done' && again.result, again.ran], ['done', null, true]);
});

test('a result that cannot be recorded fails the job, and a corrupt record is rejected', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const large = await once(client, 'large', () => 'x'.repeat(70_000));
  assert.match(large.state === 'failed' ? large.error : '', /at most 65536 bytes, got 70002/);
  const odd = await once(client, 'odd', () => () => 1);
  assert.match(odd.state === 'failed' ? odd.error : '', /not JSON/);
  const late = await once(client, 'late', () => 1n);
  assert.match(late.state === 'failed' ? late.error : '', /succeeded, but its result cannot be recorded/);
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
  assert.deepEqual(
    [outcome.state, outcome.state === 'done' && outcome.result],
    ['done', { attempt: 2, isLarger: true }],
  );
  assert.throws(() => first.context.assertHeld(), { code: 'LOCK_LOST' });
  first.resume();
  await assert.rejects(first.outcome, { code: 'LOCK_LOST' });
  assert.deepEqual({ ...(await inspectOnce(client, 'job')), ran: true, cause: null }, outcome);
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
  const outcome = await once(other, 'job', ({ attempt }) => attempt);
  assert.deepEqual([outcome.state === 'done' && outcome.result, outcome.ran], [2, true]);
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

test('JobNotStartedError leaves the record unchanged and does not count as an attempt', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const decline = (): never => {
    throw new JobNotStartedError('no such command');
  };
  await assert.rejects(once(client, 'job', decline), { name: 'JobNotStartedError' });
  assert.equal(await client.get('jobs/once/job'), null);
  const running = { state: 'running', by: 'crashed', fence: 7, attempt: 3, startedAt: new Date(0).toISOString() };
  await client.put('jobs/once/job', JSON.stringify(running));
  await assert.rejects(once(client, 'job', decline), { name: 'JobNotStartedError' });
  assert.deepEqual((await client.get('jobs/once/job'))?.json(), running);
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
  const outcome = await once(client, 'job', ({ name }) => `ran ${name}`);
  assert.equal(outcome.state === 'done' && outcome.result, 'ran job');
  assert.equal(await client.withLock('l', async () => 7), 7);
  await assert.rejects(
    client.withLock('m', () => Promise.reject(new Error('work failed'))),
    /work failed/,
  );
});

test('maxAttempts must be positive, and a job may throw any value', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await assert.rejects(
    once(client, 'job', () => 1, { maxAttempts: 0 }),
    { code: 'INVALID_ARGUMENT' },
  );
  const outcome = await once(client, 'job', () => {
    throw Object.create(null);
  });
  assert.deepEqual(
    [outcome.state, (await inspectOnce(client, 'job'))?.state],
    ['failed', 'failed'],
    'recorded for the others, too',
  );
});

test('a job that was interrupted maxAttempts times is recorded as failed', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const running = { state: 'running', by: 'crashed', fence: 7, attempt: 3, startedAt: new Date(0).toISOString() };
  await client.put('jobs/once/job', JSON.stringify(running));
  const outcome = await once(client, 'job', () => assert.fail('the job ran again'), { maxAttempts: 3 });
  assert.deepEqual(
    [outcome.state === 'failed' && outcome.error, outcome.by, outcome.ran],
    ['the job was interrupted 3 times', 'crashed', false],
  );
  assert.deepEqual((await inspectOnce(client, 'job'))?.state, 'failed');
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
  await once(client, 'job', () => 'x'.repeat(65_534), { by: '"'.repeat(1_024) });
  assert.equal((await inspectOnce(client, 'job'))?.state, 'done');
  await client.put('jobs/once/job', '['.repeat(81_921));
  await assert.rejects(inspectOnce(client, 'job'), /it has 81921 bytes, the limit is 81920/);
});
