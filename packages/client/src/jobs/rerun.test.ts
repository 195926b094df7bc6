import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { type CronContext, cron, JobNotStartedError, listCronRuns, once } from '../jobs.ts';
import { readJobInstances, readJobRecord } from './job-record.ts';
import { describeRerun, rerunJob } from './rerun.ts';
import { now } from './run.ts';

const job = { kind: 'cron', name: 'job' } as const;
const everyMinute = '* * * * *';

function fail(): never {
  throw new Error('fetch failed', { cause: new Error('no route') });
}

/** Starts a cluster in which a firing has just failed, and no instance is left. */
async function startFailed(context: TestContext) {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await using _failing = cron(client, 'job', everyMinute, fail);
  await until(() => network.errors.length > 0);
  return { harness, client, network };
}

/** Waits for as many runs as expected. Each is described by its minute, attempt and state, oldest first. */
async function expectRuns(client: Client, expected: readonly string[]): Promise<void> {
  await until(async () => (await listCronRuns(client, 'job')).length >= expected.length);
  const runs = (await listCronRuns(client, 'job')).toReversed();
  const firstMs = runs[0]?.firing.getTime() ?? 0;
  assert.deepEqual(
    runs.map(({ attempt, firing, state }) => `${(firing.getTime() - firstMs) / 60_000} #${attempt} ${state}`),
    expected,
  );
}

test('each failure runs again once, on one instance, and stays on record with its cause', async (context) => {
  const { client, harness } = await startFailed(context);
  const attempts: number[] = [];
  const work = ({ attempt }: CronContext): unknown => attempts.push(attempt) === 1 && fail();
  await using _first = cron((await harness.client()).client, 'job', everyMinute, work);
  await using _second = cron((await harness.client()).client, 'job', everyMinute, work);
  await until(() => now(client).getUTCSeconds() >= 2);
  const before = await readJobRecord(client, job, 9, {});
  await Promise.all([rerunJob(client, job), rerunJob(client, job)]);
  await expectRuns(client, ['0 #1 failed', '0 #2 failed']);
  const { runs = [] } = (await readJobRecord(client, job, 9, {}, before)) ?? {};
  assert.deepEqual(
    runs.map((run) => run.state === 'failed' && run.error),
    Array(2).fill('fetch failed: no route'),
  );
  await rerunJob(client, job);
  await until(() => attempts.length === 3);
  await expectRuns(client, ['0 #1 failed', '0 #2 failed', '0 #3 done', '1 #1 done']);
  assert.deepEqual(attempts, [2, 3, 1]);
  await assert.rejects(rerunJob(client, job), /the last run of job succeeded/);
  await assert.rejects(rerunJob(client, { ...job, name: 'other' }), /there is no job other/);
});

test('a request waits for an instance that accepts it, and a due firing goes first', async (context) => {
  const { client, network } = await startFailed(context);
  await rerunJob(client, job);
  const record = (await readJobRecord(client, job, 1, {})) ?? assert.fail('there is no record');
  assert.match(describeRerun({ ...record, instances: await readJobInstances(client, job, {}) }), /^No instance/);
  network.wallSkippedMs += 60_000;
  const attempts: number[] = [];
  await using _job = cron(client, 'job', everyMinute, ({ attempt }) => {
    if (attempts.push(attempt) === 2) throw new JobNotStartedError('not ready');
  });
  await until(() => attempts.length === 4);
  await expectRuns(client, ['0 #1 failed', '0 #2 done', '1 #1 done', '2 #1 done']);
  assert.deepEqual(attempts, [1, 2, 2, 1]);
});

test('another instance takes over a rerun, which has attempts of its own', async (context) => {
  const { client, harness } = await startFailed(context);
  const lost = await harness.client();
  const options = { ttlMs: 1_000, maxAttempts: 2 };
  let hasStarted = false;
  const cutOff = (): void => {
    lost.network.cutOff();
    hasStarted = true;
  };
  await using _lost = cron(lost.client, 'job', everyMinute, cutOff, options);
  await rerunJob(client, job);
  await until(() => hasStarted);
  await using _next = cron(client, 'job', everyMinute, () => {}, options);
  await expectRuns(client, ['0 #1 failed', '0 #3 done']);
});

test('a firing that a rerun holds up beyond graceMs still runs', async (context) => {
  const { client } = await startFailed(context);
  const work = async ({ attempt, firing }: CronContext): Promise<void> =>
    until(() => attempt === 1 || now(client).getTime() > firing.getTime() + 70_000);
  await using _job = cron(client, 'job', everyMinute, work, { catchUp: 'none', graceMs: 2_000 });
  await rerunJob(client, job);
  await expectRuns(client, ['0 #1 failed', '0 #2 done', '1 #1 done']);
});

test('a repeated or forged request runs nothing', async (context) => {
  const { client, network } = await startFailed(context);
  await rerunJob(client, job);
  const { key } = (await client.list('jobs/reruns/')).entries[0] ?? assert.fail('there is no request');
  let calls = 0;
  await using _job = cron(client, 'job', everyMinute, () => calls++);
  await until(() => calls === 1);
  for (const forged of [key, key.replace(/1$/, '2'), 'jobs/reruns/cron/job/']) await client.put(forged, '');
  await until(() => network.warnings.length === 3);
  assert.deepEqual([calls, (await client.list('jobs/reruns/')).count], [1, 0]);
});

test('after a request, the next callers of once share one more run', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  await once(client, 'job', fail);
  await rerunJob(client, { ...job, kind: 'once' });
  const outcomes = await Promise.all([once(client, 'job', fail), once(client, 'job', fail)]);
  outcomes.push(await once(client, 'job', fail));
  assert.deepEqual(
    outcomes.map(({ attempt, ran }) => `${attempt} ${ran}`),
    ['2 true', '2 false', '2 false'],
  );
});

test('jobs work without the permission to read requests', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { client, network } = await harness.client({ credentials: (await issue()).token });
  await setRole(admin, 'app', [
    'locks hold *',
    ...['cron', 'once', 'runs'].map((folder) => `keys read,write jobs/${folder}/`),
  ]);
  await once(client, 'job', fail);
  assert.equal((await once(client, 'job', fail)).ran, false);
  let calls = 0;
  await using _job = cron(client, 'job', '* * * * * *', () => calls++);
  await until(() => calls === 2);
  assert.match(network.warnings.join(), /cannot see requests to run it again: .*keys read/);
});

test('successful runs do not push a failure out of the history', async (context) => {
  const { client } = await startFailed(context);
  let runs = 0;
  await using _recovered = cron(client, 'job', '* * * * * *', () => void runs++, { keep: 2 });
  await until(() => runs >= 6);
  const states = (await listCronRuns(client, 'job')).map(({ state }) => state);
  assert.match(states.join(), /^(?:done,){2,3}failed$/);
});
