import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { cron, inspectCron, listCronRuns, once } from '@conclave/client/jobs';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { createNamespace } from '@conclave/operator';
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
  await expectJobs('inspect import', 0, /failed +\S+ for \d+ ms on .*: the disk is full/);
  await expectJobs('check', 1, /^import +Failed +The last run failed: the disk is full$/);
  await expectJobs('check nightly/report', 0, /No problems found in 1 job/);

  await expectJobs('run nightly/report', 7, /keys write/);
  await setRole(host, 'monitor', ['keys read shop/jobs/', 'keys write shop/jobs/cron/', 'keys write shop/jobs/runs/']);
  await expectJobs('run import', 1, /import is a one-time job/);
  await expectJobs('pause nightly/report', 0, /^shop\/nightly\/report is paused\.$/);
  await expectJobs('run nightly/report', 0, /will run as soon as an instance is free/);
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
