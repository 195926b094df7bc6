// Operators can run, pause, resume and delete a scheduled job.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { type CronContext, cron, deleteCron, inspectCron, listCronRuns } from '../jobs.ts';
import { controlCron, type JobCheck } from './cron-state.ts';
import { stopAndDeleteCron, stopJob } from './stop-job.ts';

const everyMinute = '* * * * *';

/** Starts two instances of a job that takes `runMs`, and waits until its first firing has started. */
async function start(context: TestContext, runMs = 0) {
  const harness = await Harness.start(context, 1);
  const started: CronContext[] = [];
  let running = 0;
  const work = async (run: CronContext): Promise<void> => {
    started.push(run);
    try {
      assert.equal(++running, 1, 'two runs overlap');
      await harness.sleep(runMs);
    } finally {
      running--;
    }
  };
  const instances = [await harness.client(), await harness.client()];
  const handles = instances.map(({ client }) => cron(client, 'job', everyMinute, work, { catchUp: 'all' }));
  const { client: onCall } = await harness.client();
  await until(() => started.length === 1);
  return { harness, onCall, started, handles, instances };
}

/** Describes the history, oldest first. */
async function history(client: Client): Promise<string[]> {
  const runs = (await listCronRuns(client, 'job')).toReversed();
  return runs.map((run) => (run.state === 'skipped' ? run.cause : `${run.isManual ? 'manual ' : ''}${run.state}`));
}

test('a manual run waits for the scheduled one, and the next firing waits for it', async (context) => {
  const { harness, onCall } = await start(context, 40_000);
  assert.deepEqual([await controlCron(onCall, 'job', 'run'), await controlCron(onCall, 'job', 'run')], [true, false]);
  await harness.sleep(125_000);
  assert.deepEqual(await history(onCall), ['done', 'manual done', 'done']);
});

test('a paused job fires no more, can run by hand, and does not catch up when it resumes', async (context) => {
  const { harness, instances, onCall, started } = await start(context, 10_000);
  assert.deepEqual(
    [await controlCron(onCall, 'job', 'pause'), await controlCron(onCall, 'job', 'pause')],
    [true, false],
  );
  await harness.sleep(90_000);
  await controlCron(onCall, 'job', 'run');
  await harness.sleep(100_000);
  assert.deepEqual(await history(onCall), ['done', 'manual done']);
  await controlCron(onCall, 'job', 'resume');
  await harness.sleep(70_000);
  assert.deepEqual(await history(onCall), ['done', 'manual done', 'paused', 'done']);
  assert.equal(started[2]!.firing.getTime() - started[0]!.firing.getTime(), 240_000);
  assert.deepEqual(
    instances.flatMap(({ network }) => [...network.warnings, ...network.errors]),
    [],
  );
});

test('a pause and a request for a run outlast a deployment', async (context) => {
  const { handles, harness, onCall } = await start(context);
  await Promise.all(handles.map(async (handle) => handle.close()));
  for (const action of ['pause', 'run'] as const) await controlCron(onCall, 'job', action);
  await using _job = cron(onCall, 'job', '*/2 * * * *', () => {});
  await harness.sleep(300_000);
  assert.deepEqual(await history(onCall), ['done', 'manual done']);
});

test('deleting a job takes its history along, and only a live instance brings it back', async (context) => {
  const { handles, harness, onCall } = await start(context, 10_000);
  await harness.sleep(65_000);
  assert.equal(await deleteCron(onCall, 'job'), true);
  await harness.sleep(10_000);
  assert.deepEqual([await history(onCall), (await inspectCron(onCall, 'job'))?.running], [[], null]);
  await harness.sleep(60_000);
  assert.deepEqual(await history(onCall), ['done']);
  await Promise.all(handles.map(async (handle) => handle.close()));
  await deleteCron(onCall, 'job');
  assert.deepEqual((await onCall.list('jobs/')).entries, []);
  await assert.rejects(controlCron(onCall, 'job', 'pause'), { code: 'NOT_FOUND' });
});

test('an instance that may not watch all jobs says so, and still finds a request', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { token } = await issue();
  await setRole(admin, 'app', ['keys read,write jobs/cron/job', 'keys read,write jobs/runs/job/', 'locks hold *']);
  const { client, network } = await harness.client({ credentials: token });
  await using _job = cron(client, 'job', '0 0 29 2 *', () => {});
  await harness.sleep(1_000);
  await controlCron(admin, 'job', 'run');
  await harness.sleep(130_000);
  assert.deepEqual(await history(admin), ['manual done']);
  assert.match(network.warnings.join('\n'), /^cron: manual runs can start a minute late.*$/);
});

test('a schedule that was deployed during a pause does not catch up on it', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const before = cron(client, 'job', '0 12 * * *', () => {});
  await harness.sleep(1_000);
  await controlCron(client, 'job', 'pause');
  await before.close();
  await using _after = cron(client, 'job', everyMinute, () => {}, { catchUp: 'all' });
  await harness.sleep(200_000);
  await controlCron(client, 'job', 'resume');
  await harness.sleep(60_000);
  assert.deepEqual(await history(client), ['done']);
});

test('a pause keeps its reason across a manual run, until the job resumes', async (context) => {
  const { harness, onCall } = await start(context);
  await controlCron(onCall, 'job', 'pause', { reason: 'the bank is down' });
  await controlCron(onCall, 'job', 'run', { reason: 'a test' });
  await harness.sleep(5_000);
  assert.equal((await inspectCron(onCall, 'job'))?.pauseReason, 'the bank is down');
  await controlCron(onCall, 'job', 'resume');
  assert.equal((await inspectCron(onCall, 'job'))?.pauseReason, undefined);
});

test('an action writes nothing if its check refuses a change that came just before the write', async (context) => {
  const { handles, instances, onCall } = await start(context);
  for (const handle of handles) await handle.close();
  const other = instances[0]!.client;
  const key = 'jobs/cron/job';
  const original = (await other.get(key))!.text();
  const changed = original.replace(everyMinute, '0 * * * *');
  // Deleting checks twice, because it first stops the job.
  for (const [action, racedCheck] of [
    ['pause', 1],
    ['run', 1],
    ['delete', 2],
  ] as const) {
    await other.put(key, original);
    let checks = 0;
    const check: JobCheck = (job) => {
      if (++checks === racedCheck) void onCall.put(key, changed);
      if (job?.cron?.schedule !== everyMinute) throw new Error('refused');
    };
    const acting =
      action === 'delete' ? stopAndDeleteCron(onCall, 'job', {}, check) : controlCron(onCall, 'job', action, {}, check);
    await assert.rejects(acting, /refused/, action);
    assert.equal((await other.get(key))?.text(), changed, action);
  }
});

test('a stop whose check refuses the current run leaves it running', async (context) => {
  const { onCall, started } = await start(context, 40_000);
  const refuse: JobCheck = (job) => assert.equal(job?.running, null, 'refused');
  await assert.rejects(stopJob(onCall, { kind: 'cron', name: 'job' }, {}, refuse), /refused/);
  assert.equal((await inspectCron(onCall, 'job'))?.running?.fence, started[0]?.fence);
});
