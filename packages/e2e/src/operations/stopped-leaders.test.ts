// A leader transfers leadership before it shuts down, so the cluster does not wait for an election timeout.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { listIncidents } from '@conclave/client/internal';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Pace } from '@conclave/harness/workers/pace';

let cluster: ProcessCluster;

before(async () => {
  cluster = await ProcessCluster.start();
});
after(async () => cluster?.[Symbol.asyncDispose]());

/** Stops the leader under load and restarts it. Returns the reason that its successor gives for its election. */
async function stopLeader(signal: NodeJS.Signals): Promise<string> {
  const stopped = await cluster.leader();
  await using client = await cluster.connect();
  await using lock = await client.lock('kept');
  const process = cluster.member(stopped);
  const running = new AbortController();
  const end = process.waitForExit(waitTimeoutMs).finally(() => running.abort());
  const since = new Date();
  process.signal(signal);
  while (!running.signal.aborted) await client.txn({ if: [lock.guard()], then: [{ put: 'k', value: signal }] });
  await end;
  const next = await cluster.leader(stopped);
  let cause = '';
  const isRecorded = async (): Promise<boolean> => {
    const elections = (await listIncidents(client, { since })).filter(({ kind }) => /election|failover/.test(kind));
    cause = elections.findLast(({ member }) => member === next)?.detail ?? '';
    return cause !== '';
  };
  await waitFor(isRecorded, waitTimeoutMs, () => `member ${next} has not recorded its election`, 100);
  assert.equal(lock.signal.aborted, false);
  cluster.run(stopped);
  await cluster.ready(stopped);
  return cause;
}

for (const signal of ['SIGTERM', 'SIGINT'] as const) {
  test(`a leader transfers leadership on ${signal} without failing a write or losing a lock`, async () => {
    const cause = await stopLeader(signal);
    // Other tests can stall the disk for over a second. The leader then rightly resigns before it handles the signal.
    assert.match(cause.endsWith('stalled') ? await stopLeader(signal) : cause, /before it shut down/);
  });
}

test('no write fails during a rolling restart', async () => {
  await using client = await cluster.connect();
  const restarting = new AbortController();
  const pace = new Pace(100);
  const writes = (async () => {
    while (!restarting.signal.aborted) {
      await client.put('k', 'v');
      await pace.pause();
    }
  })();
  for (const id of cluster.ids) {
    const process = cluster.member(id);
    process.signal('SIGTERM');
    await pace.atFullSpeed(async () => process.waitForExit(waitTimeoutMs));
    cluster.run(id);
    await cluster.ready(id);
  }
  restarting.abort();
  await writes;
});
