import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNamespace, readTimeline } from '@conclave/admin-tasks';
import type { Client } from '@conclave/client';
import { compact, listAuditEntries, revokeSession, setAccessMode, transferLeadership } from '@conclave/client/admin';
import { CallGroup } from '@conclave/client/internal';
import { cron, once } from '@conclave/client/jobs';
import {
  approveRelease,
  deleteConfig,
  inspectRelease,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { anything, ConfigCluster } from '@conclave/config-server/testing/cluster.ts';
import { manage } from '@conclave/config-server/testing/documents.ts';

const since = new Date(0);

async function linesOf(client: Client, namespace?: string): Promise<string[]> {
  const { entries } = await readTimeline(client, { since, namespace });
  return entries
    .filter((entry) => entry.namespace !== null)
    .map((entry) => `${entry.namespace}|${entry.tone}|${entry.title}|${entry.detail}`);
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

test('a job that keeps failing is ongoing, and its count is a minimum once its history is trimmed', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect({ onError: () => {} });
  let isBroken = true;
  await using _job = cron(client, 'report', '*/2 * * * * *', () => (isBroken ? fail() : undefined));
  const describe = async (): Promise<string[]> =>
    (await readTimeline(client, { since })).entries.map(({ isOngoing, title }) => `${title}|${isOngoing}`);
  await cluster.sleep(9_000);
  assert.match((await describe()).join(), /^The job report failed \d times\|true$/);
  await cluster.sleep(420_000);
  assert.match((await describe()).join(), /^The job report failed at least 1\d\d times\|true$/);
  isBroken = false;
  await cluster.sleep(5_000);
  assert.match((await describe()).join(), /^The job report failed at least 1\d\d times\|false$/);
});

test('a contention stops being ongoing when its last wait ends', async () => {
  await using cluster = await ConfigCluster.start();
  const [holder, waiter] = [await cluster.connect(), await cluster.connect()];
  await createNamespace(holder, 'shop/');
  const describe = async (): Promise<string[]> => {
    const { entries } = await readTimeline(holder, { since });
    return entries.filter(({ kind }) => kind === 'contention').map((each) => `${each.namespace}|${each.isOngoing}`);
  };
  const held = await holder.lock('shop/a');
  const waiting = waiter.lock('shop/a');
  await cluster.sleep(20_000);
  assert.deepEqual(await describe(), ['shop/|true']);
  await held.release();
  await waiting;
  await cluster.sleep(7_000);
  assert.deepEqual(await describe(), ['shop/|false']);
});

test('more namespaces, empty or with jobs, take no more requests', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const add = async (index: number): Promise<void> => {
    await createNamespace(client, `empty${index}/`);
    await once(client.namespace(`app${index}/`), 'import', fail).catch(() => {});
  };
  const count = async (): Promise<[requests: number, jobs: number]> => {
    const calls = new CallGroup(client);
    const { entries } = await readTimeline(client, { since, signal: calls.signal });
    return [calls.requests, entries.filter(({ kind }) => kind === 'job').length];
  };
  await add(0);
  const [requests] = await count();
  for (let index = 1; index < 30; index++) await add(index);
  assert.deepEqual(await count(), [requests, 30]);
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
    '|warn|A run of the job rollup held up the next one|On web, where it took 12s.',
  ]);
});

test('the timeline names the principal who ended a release, whatever the record claims', async () => {
  await using cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  const mallory = await connect('mallory', 'editor', ['keys read,write *']);
  await manage(cluster.admin, 'limits', { approval: 'editor' });
  const record = 'conclave/release/config/limits';
  for (const outcome of ['rejected by root', 'web-3 failed its health check']) {
    await setConfigs(cluster.admin, [{ name: 'limits', text: '2' }]);
    const release = (await mallory.get(record))!.json() as object;
    await mallory.put(record, JSON.stringify({ ...release, state: 'rolled-back', outcome }));
    await cluster.sleep(1_000);
  }
  assert.deepEqual(await linesOf(mallory), [
    '|warn|A release of config/limits was rolled back|Rolled back by mallory. Proposed by root.',
    '||A release of config/limits was rejected|Rejected by mallory. Proposed by root.',
  ]);
});

test('whatever goes around an approval is in the timeline and the audit trail, and an approved release is not', async () => {
  await using cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  const { admin } = cluster;
  const reviewer = await connect('bo', 'reviewer', ['keys read,write *']);
  await manage(admin, 'limits', { approval: 'reviewer' });
  await setConfigs(admin, [{ name: 'limits', text: '2' }]);
  await approveRelease(reviewer, 'limits', { ifRevision: (await inspectRelease(reviewer, 'limits'))!.revision });
  await cluster.ended(admin);
  await rollbackConfig(admin, 'limits');
  await setConfigs(admin, [{ name: 'limits', text: '3' }], { force: true });
  await updatePolicy(admin, 'limits', () => ({ approval: 'admin' }));
  await updatePolicy(admin, 'limits', () => null, { reason: 'in a hurry' });
  await updatePolicy(admin, 'limits', () => ({ approval: 'reviewer' }));
  await deleteConfig(admin, 'limits');
  const expected = [
    'delete config/limits without approval',
    'remove the approval of config/limits. Reason: in a hurry',
    'change approval in the policy of config/limits',
    'write config/limits without approval',
    'roll back config/limits without approval',
  ];
  const trail = await listAuditEntries(admin, { subject: 'approvals' });
  assert.deepEqual(
    trail.map(({ details, reason }) => details.join(', ') + (reason ? `. Reason: ${reason}` : '')),
    expected,
  );
  assert.deepEqual(
    (await linesOf(await connect('cy', 'cy', ['cluster read', 'keys read config/limits']))).map(
      (line) => line.split('|')[3],
    ),
    expected.map((text) => `By root: ${text}.`),
  );
  assert.deepEqual(await linesOf(await connect('di', 'di', ['cluster read', 'keys read other/'])), []);
});

test("an operator's actions are in the audit trail, and in the timeline of those who are on call", async () => {
  await using cluster = await ConfigCluster.start({ members: 3 });
  const connect = await cluster.secure();
  const { admin } = cluster;
  const onCall = await connect('cy', 'on-call', ['cluster read', 'keys read hidden/']);
  await transferLeadership(admin);
  await cluster.sleep(1_000);
  await compact(admin, 2);
  await setAccessMode(admin, 'observe', { reason: 'a test' });
  await cluster.sleep(1_000);
  const { entries } = await readTimeline(onCall, { since });
  const text = entries.map(({ detail }) => detail).join('\n');
  assert.match(
    text,
    /By root: set the mode to observe. Reason: a test.*By root: compact.*By root: transfer leadership/s,
  );
  assert.doesNotMatch(text, /hidden/);
  const trail = await listAuditEntries(admin, { limit: 3 });
  assert.deepEqual(
    trail.map(({ action, principal }) => `${principal} ${action}`),
    ['root rulesSet', 'root compact', 'root leaderTransfer'],
  );
});

test("no application crowds out another's entries, and none can date its own in the future", async () => {
  await using cluster = await ConfigCluster.start();
  const client = await (await cluster.secure())('al', 'all', ['admin']);
  for (const namespace of ['shop/', 'bank/']) await createNamespace(client, namespace);
  const [shop, bank] = [client.namespace('shop/'), client.namespace('bank/')];
  const release = async (namespace: Client, name: string): Promise<void> => {
    await manage(namespace, name, { approval: 'admin' });
    await setConfigs(namespace, [{ name, text: '2' }]);
    await rollbackConfig(namespace, name);
  };
  await release(bank, 'limits');
  await updatePolicy(bank, 'limits', () => ({}));
  await once(bank, 'a/b', fail).catch(() => {});
  await cluster.sleep(1_000);
  for (let i = 0; i < 101; i++) {
    await release(shop, `${i}`);
    await updatePolicy(shop, `${i}`, () => ({}));
    await once(shop, `a/${i}`, fail).catch(() => {});
  }
  const time = '9999-01-01T00:00:00.000Z';
  const run = { state: 'failed', error: 'x', by: 'x', fence: 1, attempt: 1, startedAt: time, endedAt: time };
  await shop.put('jobs/once/a%2Fx', JSON.stringify(run));
  const { entries, more } = await readTimeline(client, { since, limit: 12 });
  const kinds = entries.filter(({ namespace }) => namespace === 'bank/').map(({ kind }) => kind);
  assert.deepEqual([kinds.toSorted(), more], [['action', 'job', 'release'], true]);
  assert.notEqual(entries[0]!.at.toISOString(), time);
});
