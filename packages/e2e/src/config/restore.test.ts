import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import type { StandardSchema } from '@conclave/client';
import { setQuota } from '@conclave/client/admin';
import { listNamespaces } from '@conclave/client/internal';
import {
  inspectRelease,
  instance,
  listConfigHistory,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const anything: StandardSchema<unknown, unknown> = {
  '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) },
};

async function succeed(...args: readonly string[]): Promise<void> {
  const { code, stderr } = await runConclave(args);
  assert.equal(code, 0, stderr);
}

test('a restore ends a rolling release, and keeps policies, instances, namespaces and history', async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await cluster.connect();
  const rollout = { steps: ['100%'], bakeMs: 600_000, maxFailedPercent: 0 };
  await updatePolicy(client, 'limits', () => ({ schema: { type: 'number' }, rollout }), { initialText: '1' });
  const config = await client.config('limits', anything, { rollout: instance({ id: 'web', ttlMs: 5_000 }) });
  const shows = async (value: number): Promise<boolean> =>
    waitFor(
      () => config.value === value,
      waitTimeoutMs,
      () => `the instance has ${String(config.value)}`,
    );
  await createNamespace(client, 'shop/', { rolePrefix: 'store' });
  await setQuota(client, { prefix: 'shop/', keys: 5 });
  const shop = client.namespace('shop/');
  for (const text of ['"good"', '"bad"']) await setConfigs(shop, [{ name: 'banner', text }], { reason: text });
  await setConfigs(client, [{ name: 'limits', text: '2' }]);
  await shows(2);

  const [file, data] = [join(cluster.directory.path, 'backup'), cluster.directoryOf(1)];
  await succeed('snapshot', 'save', file, '--data', data);
  const { stdout } = await runConclave(['snapshot', 'inspect', file]);
  assert.match(stdout, /^history +a restore keeps that of documents and the audit trail,/m);
  const lost = await shop.put('config/banner', '"lost"');
  // Neither the controller nor the validator keeps a member from stopping.
  cluster.member(1).signal('SIGTERM');
  assert.equal((await cluster.member(1).waitForExit(waitTimeoutMs)).code, 0);
  rmSync(data, { recursive: true });
  const member = ['--id', '1', '--cluster', cluster.name, '--member', `1=${cluster.urlsOf(1).join(',')}`];
  await succeed('snapshot', 'restore', file, '--incarnation=2', '--keep-tokens', '--data', data, ...member);
  cluster.run(1);
  await shows(1);

  await using operator = await cluster.connect();
  const outcome = async (): Promise<string | undefined> => (await inspectRelease(operator, 'limits'))?.release.outcome;
  assert.match(await waitFor(outcome, waitTimeoutMs, () => 'the release is open'), /lost its connection/);
  await assert.rejects(setConfigs(operator, [{ name: 'limits', text: '"many"' }]), { code: 'POLICY_VIOLATION' });
  await setConfigs(operator, [{ name: 'limits', text: '3' }]);
  await shows(3);
  await rollbackConfig(operator, 'limits');
  await shows(1);

  const usage = { keys: 1, bytes: 'shop/config/banner"bad"'.length, maxKeys: 5, maxBytes: null, counting: false };
  assert.deepEqual(await listNamespaces(operator), [{ prefix: 'shop/', rolePrefix: 'store', usage }]);
  const restored = operator.namespace('shop/');
  const reasons = (await listConfigHistory(restored, 'banner')).revisions.map(({ reason }) => reason);
  assert.deepEqual(reasons, ['"bad"', '"good"']);
  await assert.rejects(rollbackConfig(restored, 'banner', { to: lost.revision }), /was lost in a restore/);
  await rollbackConfig(restored, 'banner');
  assert.equal((await restored.get('config/banner'))?.text(), '"good"');
});
