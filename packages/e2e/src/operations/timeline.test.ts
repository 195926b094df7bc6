import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { revokeSession } from '@conclave/client/admin';
import { cron, once } from '@conclave/client/jobs';
import { setConfigs } from '@conclave/config';
import { anything, ConfigCluster } from '@conclave/config-server/testing/cluster.ts';
import { manage } from '@conclave/config-server/testing/documents.ts';
import { createNamespace, readTimeline } from '@conclave/operator';

const since = new Date(0);

async function linesOf(client: Client, namespace?: string): Promise<string[]> {
  const { entries } = await readTimeline(client, { since, namespace });
  return entries.map((entry) => `${entry.namespace}|${entry.tone}|${entry.title}|${entry.detail}`);
}

function fail(): never {
  throw new Error('no database');
}

test('the timeline has the lost locks and failed jobs that a principal may see', async () => {
  await using cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  const admin = await connect('al', 'all', ['admin']);
  for (const namespace of ['shop/', 'bank/']) {
    await createNamespace(admin, namespace);
    const client = admin.namespace(namespace);
    const session = await client.session({ metadata: { host: 'web' } });
    for (const name of ['a', 'b']) await client.lock(name, { session });
    await revokeSession(admin, session.id, { reason: 'stuck' });
    await cluster.sleep(1_000);
    await once(client, 'a/b', fail, { by: 'web' }).catch(() => {});
    await client.put('jobs/runs/invalid/1', '{');
    await cluster.sleep(1_000);
  }
  const expected = [
    'shop/|bad|The job a/b failed|On web: no database.',
    'shop/|warn|web lost the lock shop/a|Its session was revoked by al: stuck. It also lost shop/b.',
  ];
  assert.deepEqual(await linesOf(await connect('cy', 'cy', ['keys read shop/', 'locks read,revoke shop/'])), expected);
  assert.deepEqual(await linesOf(admin, 'shop/'), expected);
  assert.deepEqual(await linesOf(await connect('di', 'di', ['keys read shop/config/'])), []);
  const { entries, more } = await readTimeline(admin, { since, limit: 3 });
  assert.deepEqual([entries.length, more], [3, true]);
  const later = new Date(entries[0]!.at.getTime() + 1);
  assert.deepEqual(await readTimeline(admin, { since: later }), { entries: [], more: false });
});

test('a failed release names its cause, a good one is not marked, and repeated failures are one entry', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect({ onError: () => {} });
  await manage(client, 'limits', { rollout: { steps: ['100%'], bakeMs: 1_000, maxFailedPercent: 0 } });
  const validate = (value: unknown) => (value === 2 ? { issues: [{ message: 'too large' }] } : { value });
  await cluster.app({ id: 'web', schema: { '~standard': { ...anything['~standard'], validate } } });
  for (const text of ['2', '3']) {
    await setConfigs(client, [{ name: 'limits', text }]);
    await cluster.ended(client);
  }
  await using _job = cron(client, 'report', '* * * * * *', fail);
  await cluster.sleep(5_000);
  const [job = '', good = '', bad = '', ...others] = await linesOf(client);
  assert.match(job, /^\|bad\|The job report failed \d times/);
  assert.match(good, /^\|\|A release of config\/limits completed/);
  assert.match(bad, /^\|bad\|.* failed and was rolled back\|.*too large/);
  assert.deepEqual(others, []);
});

test('a run that holds up a firing is in the timeline while it hangs, and afterward', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect({ onWarning: () => {} });
  for (const key of ['jobs/cron/a', 'jobs/cron/%', 'jobs/runs/rollup/0', 'jobs/once/a']) await client.put(key, '{}');
  for (let batch = 0; batch < 6; batch++)
    await client.txn({
      then: Array.from({ length: 1_000 }, (_, i) => ({ put: `jobs/runs/a/${batch}-${i}`, value: '' })),
    });
  let runs = 0;
  const work = async (): Promise<void> => cluster.sleep(++runs === 1 ? 12_000 : 0);
  await using _job = cron(client, 'rollup', '* * * * * *', work, { by: 'web' });
  await cluster.sleep(8_000);
  assert.deepEqual(await linesOf(client), [
    '|warn|A run of the job rollup holds up the next one|It started on web, and has not ended.',
  ]);
  await cluster.sleep(8_000);
  assert.deepEqual(await linesOf(client), [
    '|warn|A run of the job rollup held up the next one|On web, where it took 12 s.',
  ]);
});
