import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createNamespace } from '@conclave/admin-tasks';
import { connect } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { cron, inspectCron, type JobContext, listCronRuns, once } from '@conclave/client/jobs';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath } from '@conclave/server';

test('a monitor learns which jobs have failed, and with write access runs, pauses, resumes and deletes one', async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  const endpoints = [`unix:${adminSocketPath(cluster.directoryOf(1))}`];
  await using host = await connect({ endpoints, timeoutMs: waitTimeoutMs, onError: () => {} });
  await setRole(host, 'monitor', ['keys read shop/jobs/', 'locks read shop/jobs/']);
  const { token } = await createToken(host, 'nagios', { roles: ['monitor'] });
  await setAccessMode(host, 'enforce');
  const env = { ...cluster.environment, CONCLAVE_TOKEN: token, CONCLAVE_NAMESPACE: 'shop/' };
  const expectJobs = async (line: string, code: number, output: RegExp): Promise<void> => {
    const result = await runConclave(['jobs', ...line.split(' ')], { env });
    assert.match(result.stdout + result.stderr, output);
    assert.equal(result.code, code);
  };
  await expectJobs('check', 1, /there are no jobs in the namespace shop\//);

  await createNamespace(host, 'shop/');
  const shop = host.namespace('shop/');
  const nightly = cron(shop, 'nightly/report', '@yearly', () => {});
  await waitFor(
    async () => inspectCron(shop, 'nightly/report'),
    waitTimeoutMs,
    () => 'the job has not registered',
  );
  await assert.rejects(once(shop, 'import', () => Promise.reject(new Error('the disk is full'))));
  await shop.put('jobs/cron/%', 'the key of no job');
  await expectJobs('list', 0, /nightly\/report +@yearly +Not run yet.*\nimport +once +Failed/);
  await expectJobs('inspect import', 0, /failed +\S+ for \d+ms on .*: the disk is full/);
  await expectJobs('check', 1, /^import +Failed +The last run failed: the disk is full$/);
  await expectJobs('check nightly/report', 0, /No problems found in 1 job/);

  await expectJobs('run nightly/report', 7, /keys write/);
  await setRole(host, 'monitor', ['keys read shop/jobs/', 'keys write shop/jobs/cron/', 'keys write shop/jobs/runs/']);
  await expectJobs('run import', 1, /import is a one-time job/);
  await expectJobs('pause nightly/report', 0, /^shop\/nightly\/report is paused\.$/);
  await expectJobs('run nightly/report', 0, /^shop\/nightly\/report has started/);
  await waitFor(
    async () => (await listCronRuns(shop, 'nightly/report')).length === 1,
    waitTimeoutMs,
    () => 'the job has not run',
  );
  await expectJobs('inspect nightly/report', 0, /status +Paused\n.*\ndone .*, manual$/);
  // The name that the commands print works too, unless another job has that very name.
  const resume = async () => runConclave(['jobs', 'resume', 'shop/nightly/report', '--data', cluster.directoryOf(1)]);
  assert.match((await resume()).stdout, /^shop\/nightly\/report continues with its next firing/);
  await once(host, 'shop/nightly/report', () => {});
  assert.match((await resume()).stderr, /is a one-time job/);

  await nightly.close();
  await shop.put('jobs/cron/nightly%2Freport', '{');
  await once(shop, 'import', () => {});
  await expectJobs('list', 0, /nightly\/report +cron +Unreadable.*\nimport +once +Succeeded/);
  await expectJobs('inspect import', 0, /\ndone .*\nfailed .*the disk is full$/);
  await expectJobs('delete nightly/report', 0, /is deleted/);
  await expectJobs('check', 0, /No problems found in 1 job/);
  await expectJobs('check --namespace bank/', 7, /keys read/);
});

test("a namespace's on-call role stops a run, and deleting a job stops its run too", async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  const endpoints = [`unix:${adminSocketPath(cluster.directoryOf(1))}`];
  await using host = await connect({ endpoints, timeoutMs: waitTimeoutMs, onError: () => {} });
  await createNamespace(host, 'shop/');
  const { token } = await createToken(host, 'bo', { roles: ['shop-oncall'] });
  await setAccessMode(host, 'enforce');
  const env = { ...cluster.environment, CONCLAVE_TOKEN: token, CONCLAVE_NAMESPACE: 'shop/' };
  const run = async (line: string): Promise<string> => {
    const { stderr, stdout } = await runConclave(line.split(' '), { env });
    return stdout + stderr;
  };
  const signals: AbortSignal[] = [];
  const work = async ({ signal }: JobContext): Promise<void> => {
    signals.push(signal);
    await sleep(600_000, null, { signal });
  };
  const until = async (condition: () => unknown): Promise<unknown> =>
    waitFor(condition, waitTimeoutMs, () => String(condition));
  const shop = host.namespace('shop/');
  for (const [i, action] of ['stop', 'delete'].entries()) {
    cron(shop, action, '@yearly', work);
    await until(async () => inspectCron(shop, action));
    await run(`jobs run ${action}`);
    await until(() => signals[i]);
    assert.match(await run(`jobs ${action} ${action} --reason harmful`), /was told to stop|is deleted/);
    await until(() => signals[i]?.aborted);
  }
  assert.match(await run('jobs inspect stop'), /\nfailed .*, manual: stopped by bo: harmful$/);
  assert.match(await run('jobs stop stop'), /is not running/);

  const migration = assert.rejects(once(shop, 'migrate', work, { ttlMs: 60_000 }), { code: 'LOCK_LOST' });
  await until(() => signals[2]);
  assert.match(await run('jobs stop migrate'), /keys write.*shop\/jobs\/once\/migrate/);
  const asAdmin = ['--namespace', 'shop/', '--data', cluster.directoryOf(1)];
  await runConclave(['jobs', 'stop', 'migrate', ...asAdmin]);
  await migration;
  const { code, stderr } = await runConclave(['once', 'migrate', ...asAdmin, '--', 'true']);
  assert.match(stderr, /stopped by .* delete the key jobs\/once\/migrate/);
  assert.equal(code, 1);
});
