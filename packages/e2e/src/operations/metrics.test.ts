import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect } from '@conclave/client';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { type SingleMember, startSingleMember } from '../http/single-member.ts';

let member: SingleMember;
let firstMetrics: string;

before(async () => {
  member = await startSingleMember();
  firstMetrics = await fetchMetrics();
  await member.ready();
});
after(async () => member[Symbol.asyncDispose]());

async function fetchMetrics(): Promise<string> {
  return (await fetch(`${member.origin}/metrics`)).text();
}

test('a member knows the size of its state as soon as it has started', () => {
  assert.match(firstMetrics, /^conclave_state_size_bytes [1-9]/m);
});

test('metrics report writes, syncs, leadership and free disk space', async () => {
  const read = async (name: string): Promise<number> =>
    Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(await fetchMetrics())?.[1]);
  const earlier = await read('conclave_write_duration_seconds_count');
  const put = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{"value":"counted"}' };
  for (let i = 0; i < 5; i++) await (await fetch(`${member.origin}/v1/keys/counted`, put)).text();
  assert.equal(await read('conclave_write_duration_seconds_count'), earlier + 5);
  assert.equal(await read('conclave_write_duration_seconds_bucket{le="[+]Inf"}'), earlier + 5);
  assert.equal((await read('conclave_log_sync_duration_seconds_count')) > 5, true);
  assert.equal(await read('conclave_is_leader'), 1);
  assert.equal(await read('conclave_jobs_failed{namespace=""}'), 0);
  // Free space is measured in the background, so it may not be known yet.
  await waitFor(
    async () => (await read('conclave_disk_free_bytes')) > 0 || null,
    5_000,
    () => 'conclave_disk_free_bytes is missing or zero',
  );
});

test('the metrics pass promtool', { skip: requires('promtool') }, async () => {
  const checked = spawnSync(programPath('promtool') ?? '', ['check', 'metrics'], {
    input: await fetchMetrics(),
    encoding: 'utf8',
  });
  assert.deepEqual([checked.status, `${checked.stdout}${checked.stderr}`], [0, '']);
});

test('docs/reference/metrics.md lists every metric with its type and help text', async () => {
  const metrics = [...(await fetchMetrics()).matchAll(/^# HELP (conclave_\w+) (.+)\n# TYPE \S+ (\w+)$/gm)];
  const rows = metrics.map(([, name, help, type]) => `| \`${name}\` | ${type} | ${help} |`);
  const document = readFileSync(join(root, 'docs/reference/metrics.md'), 'utf8');
  assert.deepEqual(
    document.split('\n').filter((line) => line.startsWith('| `conclave_')),
    rows,
  );
});

test('lock metrics name the namespace and never the lock', async () => {
  await using client = await connect({ endpoints: [member.origin.replace('http', 'ws')] });
  await client.withLock('orders/42', async () => {});
  const metrics = await fetchMetrics();
  assert.match(metrics, /^conclave_lock_wait_seconds_bucket\{namespace="",le="0.001"\} 1$/m);
  assert.match(metrics, /^conclave_lock_hold_seconds_count\{namespace=""\} 1$/m);
  assert.match(metrics, /^conclave_lock_losses_total\{namespace=""\} 0$/m);
  assert.doesNotMatch(metrics, /orders/);
});

test('a request shows in the metrics while it is still waiting', async () => {
  await using client = await connect({ endpoints: [member.origin.replace('http', 'ws')], onWarning: () => {} });
  await client.lock('stuck');
  client.lock('stuck').catch(() => {});
  const waiting = /^conclave_lock_waiters\{namespace=""\} 1$.*^conclave_lock_oldest_wait_seconds\S+ [\d.]*[1-9]/ms;
  await waitFor(
    async () => waiting.test(await fetchMetrics()),
    waitTimeoutMs,
    () => 'the metrics show no waiter',
  );
});
