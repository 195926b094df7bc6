// An operator ends a run.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { decodeOperation } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { createToken, listQuotas, setQuota, setRole } from '../admin.ts';
import { setNamespace } from '../internal.ts';
import {
  type CronContext,
  cron,
  deleteOnce,
  inspectCron,
  inspectOnce,
  type JobContext,
  listCronRuns,
  once,
} from '../jobs.ts';
import { controlCron } from './cron-state.ts';
import { stopAndDeleteCron, stopJob } from './stop-job.ts';

const job = { kind: 'cron', name: 'job' } as const;
const everyMinute = '* * * * *';

async function untilAborted({ signal }: JobContext): Promise<void> {
  await new Promise((resolve) => signal.addEventListener('abort', resolve));
}

/** Starts an instance whose first run is `work`, and waits until that has started. */
async function start(context: TestContext, work: (run: JobContext) => Promise<void> = untilAborted) {
  const harness = await Harness.start(context, 1);
  const [instance, operator] = [await harness.client(), await harness.client({ author: 'ana' })];
  const started: CronContext[] = [];
  cron(instance.client, 'job', everyMinute, async (run) => started.push(run) === 1 && work(run));
  await until(() => started.length === 1);
  return { harness, instance, operator, started };
}

test("a namespace's on-call role ends a manual run, and none of 100 instances starts it again", async (context) => {
  const { admin, harness } = await startSecured(context, ['wss://m1:1']);
  await setNamespace(admin, 'shop/', 'shop');
  const app = await createToken(admin, 'web', { roles: ['shop-app'] });
  const { token } = await createToken(admin, 'bo', { roles: ['shop-oncall'] });
  const onCall = (await harness.client({ credentials: token })).client.namespace('shop/');
  const started: CronContext[] = [];
  for (let i = 0; i < 100; i++) {
    const { client } = await harness.client({ credentials: app.token });
    cron(client.namespace('shop/'), 'job', '0 0 29 2 *', async (run) => started.push(run) && untilAborted(run));
  }
  await harness.sleep(1_000);
  assert.equal(await stopJob(onCall, job), false);
  await controlCron(onCall, 'job', 'run');
  await until(() => started.length === 1);
  assert.deepEqual([await stopJob(onCall, job, { reason: 'wrong prices' }), await stopJob(onCall, job)], [true, false]);
  await harness.sleep(40_000);
  assert.equal(started.length, 1);
  assert.match(String(started[0]?.signal.reason), /revoked by bo: wrong prices/);
  const runs = await listCronRuns(onCall, 'job');
  assert.deepEqual(
    runs.map((run) => run.state === 'failed' && [run.stoppedBy, run.error, run.isManual]),
    [['bo', 'stopped by bo: wrong prices', true]],
  );
});

test('the only instance goes on with the next firing, even if the stopped run hangs', async (context) => {
  const { harness, operator, started } = await start(context, async () => new Promise(() => {}));
  await stopJob(operator.client, job);
  await harness.sleep(70_000);
  assert.deepEqual(
    (await listCronRuns(operator.client, 'job')).map(({ attempt, state }) => `${state} ${attempt}`),
    ['done 1', 'failed 1'],
  );
  assert.equal(started.length, 2);
});

test('an interrupted run can be stopped before an instance takes it over', async (context) => {
  const { harness, instance, operator } = await start(context);
  await instance.client.close();
  assert.equal(await stopJob(operator.client, job), true);
  await using _job = cron(operator.client, 'job', everyMinute, () => assert.fail('the run started again'));
  await harness.sleep(30_000);
  assert.deepEqual(
    (await listCronRuns(operator.client, 'job')).map((run) => run.state === 'failed' && run.error),
    ['the job was interrupted once, and then stopped by ana'],
  );
});

test('repeating a stop that failed halfway aborts the run', async (context) => {
  const { operator, started } = await start(context);
  operator.network.filters.reject = (message) =>
    message.type === 'mutate' && decodeOperation(message.operation).type === 'lockRevoke'
      ? { code: 'INTERNAL', message: 'broken', outcome: 'not-applied', details: {} }
      : null;
  await assert.rejects(stopJob(operator.client, job), { code: 'INTERNAL' });
  operator.network.filters = {};
  assert.equal(await stopJob(operator.client, job), true);
  await until(() => started[0]!.signal.aborted);
});

test('a full quota does not prevent a stop', async (context) => {
  const { operator, started } = await start(context);
  await setQuota(operator.client, { prefix: 'jobs/', bytes: 1_000_000 });
  const used = (await listQuotas(operator.client)).prefixes.find(({ resource }) => resource === 'bytes')?.used ?? 0;
  await setQuota(operator.client, { prefix: 'jobs/', bytes: used });
  assert.equal(await stopJob(operator.client, job), true);
  await until(() => started[0]!.signal.aborted);
});

test('deleting a job ends its run', async (context) => {
  const { operator, started } = await start(context);
  assert.equal(await stopAndDeleteCron(operator.client, 'job'), true);
  await until(() => started[0]!.signal.aborted);
  assert.deepEqual(await listCronRuns(operator.client, 'job'), []);
});

test('an operator who may not revoke the lock changes nothing', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  await setRole(admin, 'app', ['keys read,write jobs/']);
  const { client } = await harness.client({ credentials: (await issue()).token });
  cron(admin, 'job', everyMinute, untilAborted);
  await until(async () => Boolean((await inspectCron(admin, 'job'))?.running));
  const refusal = { code: 'PERMISSION_DENIED', message: /needs locks revoke on jobs\/cron\/job/ };
  await assert.rejects(stopJob(client, job), refusal);
  await assert.rejects(stopAndDeleteCron(client, 'job'), refusal);
  assert.notEqual((await inspectCron(admin, 'job'))?.running, null);
});

test('a stopped one-time job refuses its waiters and later callers until it is deleted', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client: operator } = await harness.client({ author: 'ana' });
  let starts = 0;
  const calls = [await harness.client(), await harness.client()].map(async ({ client }) =>
    once(client, 'job', async (run) => ++starts && untilAborted(run)).catch(({ code }) => code),
  );
  await until(() => starts === 1);
  assert.equal(await stopJob(operator, { kind: 'once', name: 'job' }), true);
  assert.deepEqual(new Set(await Promise.all(calls)), new Set(['CANCELLED', 'LOCK_LOST']));
  await assert.rejects(
    once(operator, 'job', () => ++starts),
    { code: 'CANCELLED', message: /stopped by ana.*deleteOnce/ },
  );
  const info = await inspectOnce(operator, 'job');
  assert.equal(info?.state === 'failed' && info.stoppedBy, 'ana');
  await deleteOnce(operator, 'job');
  assert.equal(await once(operator, 'job', () => ++starts), 2);
});

test('a one-time job that fails before its lock is revoked does not overwrite the stop', async (context) => {
  const harness = await Harness.start(context, 1);
  const [{ client }, operator] = [await harness.client(), await harness.client()];
  operator.network.filters.reject = (message) =>
    message.type === 'mutate' && decodeOperation(message.operation).type === 'lockRevoke'
      ? { code: 'INTERNAL', message: 'broken', outcome: 'not-applied', details: {} }
      : null;
  const stop = async (): Promise<boolean> => stopJob(operator.client, { kind: 'once', name: 'job' });
  await assert.rejects(once(client, 'job', stop), { code: 'INTERNAL' });
  await assert.rejects(
    once(client, 'job', () => {}),
    { code: 'CANCELLED' },
  );
});

test('the firings that a stop holds back are not blamed on the instances', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  let runs = 0;
  await using _job = cron(client, 'job', '* * * * * *', async (run) => ++runs === 1 && untilAborted(run));
  await until(() => runs === 1);
  await stopJob(client, job);
  await until(() => runs === 3);
  const causes = (await listCronRuns(client, 'job')).flatMap((run) => (run.state === 'skipped' ? [run.cause] : []));
  assert.deepEqual(causes, ['previous-run']);
  assert.doesNotMatch(network.warnings.join(), /no instance/);
});
