import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { readTimeline, type TimelineEntry } from '@conclave/admin-tasks';
import { connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

/** Only an outage of four seconds or more is recorded, although a shorter one can be shown while it lasts. */
const outageMs = 5_000;

test('the timeline shows a lost quorum and the lock that it cost, also after a restart of all members', async () => {
  await using cluster = await ProcessCluster.start();
  const leader = await cluster.leader();
  const [frozen, survivor] = (await cluster.followers()) as [number, number];
  const endpoints = [cluster.endpoint(survivor)];
  await using witness = await connect({ endpoints, preferLeader: false });
  const waitForEntry = async (pattern: RegExp): Promise<TimelineEntry> => {
    let entries: TimelineEntry[] = [];
    const find = (): TimelineEntry | undefined => entries.find(({ detail, title }) => pattern.test(title + detail));
    const isListed = async (): Promise<boolean> => {
      ({ entries } = await readTimeline(witness, { since: new Date(0), timeoutMs: waitTimeoutMs }));
      return find() !== undefined;
    };
    await waitFor(isListed, waitTimeoutMs, () => `${pattern} is not in ${JSON.stringify(entries)}`, 250);
    return find()!;
  };
  await using holder = await cluster.connect();
  await holder.lock('orders/42', { ttlMs: 3_000 });

  const pause = cluster.pause(leader, frozen);
  const pausedMs = Date.now();
  await waitForEntry(/has no quorum.*could not reach/);
  const during = await runConclave(['timeline', '--endpoints', cluster.endpoint(survivor)]);
  assert.match(during.stdout, /ongoing .* has no quorum/, during.stderr);
  await sleep(Math.max(0, pausedMs + outageMs - Date.now()));
  const resumedMs = Date.now();
  pause[Symbol.dispose]();
  const { at, until } = await waitForEntry(/had no quorum/);
  assert.ok(at.getTime() <= pausedMs && Number(until) >= resumedMs, `from ${at.getTime() - pausedMs} ms`);
  await waitForEntry(/orders\/42.*The client reports/);

  const { entries } = await readTimeline(witness, { since: new Date(pausedMs) });
  assert.deepEqual(
    entries.filter(({ title }) => title.startsWith(`Member ${survivor} `) && title.endsWith('down')),
    [],
  );

  await cluster.kill(...cluster.ids);
  for (const id of cluster.ids) cluster.run(id);
  await waitForEntry(/All members were down/);
  const line = ['timeline', '--since', '12h', '--endpoints', cluster.endpoint(survivor)];
  const { stdout } = await runConclave(line);
  assert.match(stdout, /All members were down.*lost the lock orders\/42.*\ds .* had no quorum/s);
  const scoped = await runConclave([...line, '--namespace', 'shop/', '--json']);
  const kinds = new Set((JSON.parse(scoped.stdout) as { entries: TimelineEntry[] }).entries.map(({ kind }) => kind));
  assert.deepEqual([kinds.has('outage'), kinds.has('lost-lock')], [true, false]);
});
