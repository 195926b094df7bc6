// What the command line and the dashboard conclude from waiting, in virtual time.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { controlJob, deleteJob, readTimeline, requestRun, stopRun } from '@conclave/admin-tasks';
import { checkLocks } from '@conclave/cli/src/commands/check-findings.ts';
import { controlCron } from '@conclave/client/internal';
import { cron, inspectCron } from '@conclave/client/jobs';
import { createTestCluster } from '@conclave/testing';

async function start(context: TestContext) {
  const cluster = await createTestCluster({ members: 1 });
  context.after(() => cluster.close());
  const process = cluster.process();
  return { cluster, process, app: await process.connect({ onError: () => {} }), onCall: await cluster.connect() };
}

test('the timeline has the last hundred actions, and does not take them for runs that it has lost', async (context) => {
  const { app, cluster, onCall } = await start(context);
  cron(app, 'job', '@yearly', () => assert.fail('no disk'), { maxAttempts: 1, onError: () => {} });
  await cluster.sleep(1_000);
  const readTitles = async (): Promise<string[]> =>
    (await readTimeline(onCall, { since: new Date(0) })).entries.map(({ title }) => title);
  const pauseAndResume = async (times: number): Promise<void> => {
    for (let i = 0; i < 2 * times; i++) {
      await controlJob(onCall, 'job', i % 2 === 0 ? 'pause' : 'resume');
      await cluster.sleep(1_000);
    }
  };
  for (let i = 0; i < 2; i++) {
    await requestRun(onCall, 'job');
    await pauseAndResume(2);
  }
  assert.ok((await readTitles()).includes('The job job failed 2 times'));
  await pauseAndResume(60);
  assert.equal((await readTitles()).filter((title) => /job was (?:paused|resumed)/.test(title)).length, 100);
});

test('a manual run succeeds if it starts or a live run precedes it, and fails once the instance is dead', async (context) => {
  const { app, cluster, onCall, process } = await start(context);
  cron(app, 'job', '@yearly', async () => process.sleep(600_000));
  await cluster.sleep(1_000);
  assert.deepEqual(await requestRun(onCall, 'job'), { changed: true, ok: true, message: 'job has started.' });
  assert.match((await requestRun(onCall, 'job')).message, /after the current run/);
  process.kill();
  await cluster.sleep(30_000);
  assert.equal((await requestRun(onCall, 'job')).ok, false);
});

test('a stop also withdraws a request for a run, and can be repeated', async (context) => {
  const { app, cluster, onCall, process } = await start(context);
  let runs = 0;
  cron(app, 'job', '@yearly', async () => process.sleep(++runs * 5_000));
  await cluster.sleep(1_000);
  for (let i = 0; i < 2; i++) await requestRun(onCall, 'job');
  for (const changed of [true, false]) {
    const result = await stopRun(onCall, { kind: 'cron', name: 'job' });
    assert.deepEqual([result.ok, result.changed], [true, changed]);
  }
  await cluster.sleep(120_000);
  assert.equal(runs, 1);
});

test('deleting a job that an instance still has fails, and a paused one stays paused', async (context) => {
  const { app, cluster, onCall } = await start(context);
  let runs = 0;
  const job = cron(app, 'job', '0 * * * *', () => void runs++);
  await cluster.sleep(1_000);
  await controlCron(onCall, 'job', 'pause');
  assert.equal((await deleteJob(onCall, 'job')).ok, false);
  await cluster.sleep(3_600_000 / 2);
  assert.deepEqual([(await inspectCron(onCall, 'job'))?.isPaused, runs], [true, 0]);
  await job.close();
  assert.equal((await deleteJob(onCall, 'job')).ok, true);
});

for (const timeoutMs of [2_000, Number.POSITIVE_INFINITY]) {
  test(`a lock is a problem for check once it is held for a minute, while others wait ${timeoutMs} ms`, async (context) => {
    const { app, cluster, onCall } = await start(context);
    const severities = async (isWaiting = false): Promise<string[]> =>
      (await checkLocks({ client: onCall, call: { timeoutMs: 10_000 } }, isWaiting)).map(({ severity }) => severity);
    const forgotten = await app.lock('orders/1');
    await app.election('standby').campaign('a');
    void onCall
      .election('standby')
      .campaign('b')
      .catch(() => {});
    const contend = async (): Promise<void> => {
      void onCall.withLock('orders/1', async () => {}, { timeoutMs }).catch(() => {});
      await cluster.sleep(15_000);
    };
    assert.deepEqual(await severities(), []);
    await contend();
    assert.deepEqual(await severities(), ['note']);
    for (let i = 0; i < 5; i++) await contend();
    assert.deepEqual([await severities(), await severities(true)], [['problem'], ['note']]);
    await forgotten.release();
    await cluster.sleep(1_000);
    assert.deepEqual(await severities(), []);
  });
}
