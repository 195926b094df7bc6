import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { cron, inspectCron, once } from '@conclave/client/jobs';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath } from '@conclave/server';

test("a monitor that may only read a namespace's jobs learns which have failed or stopped", async () => {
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

  const shop = host.namespace('shop/');
  const nightly = cron(shop, 'nightly/report', '@yearly', () => {});
  await waitFor(
    async () => inspectCron(shop, 'nightly/report'),
    waitTimeoutMs,
    () => 'the job has not registered',
  );
  await once(shop, 'import', () => Promise.reject(new Error('the disk is full')));
  await expectJobs('list', 0, /nightly\/report +@yearly +Not run yet.*\nimport +once +Failed/);
  await expectJobs('inspect import', 0, /failed +\S+ on .*: the disk is full/);
  await expectJobs('check', 1, /^import +Failed +The last run failed: the disk is full$/);
  await expectJobs('check nightly/report', 0, /No problems found in 1 job/);

  await expectJobs('run import', 7, /keys write/);
  await setRole(host, 'monitor', ['keys read shop/jobs/', 'locks read shop/jobs/', 'keys write shop/jobs/reruns/']);
  await expectJobs('run nightly/report', 1, /only a failed job can run again/);
  await expectJobs('run import', 0, /^Requested another run of shop\/import. Nothing runs now/);
  assert.equal((await once(shop, 'import', () => {})).ran, true);

  await nightly.close();
  await expectJobs('check --json', 1, /"status":"no instances"/);
  await expectJobs('check --namespace bank/', 7, /keys read/);
});
