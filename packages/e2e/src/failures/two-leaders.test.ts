import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Contest } from '@conclave/harness/workers/contest';

const timeout = 120_000;
const subject = 'scheduler';

test('an election has one leader across full cluster restarts, and observers see each (microsoft/etcd3#158, #176)', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using contest = await Contest.start(cluster, { kind: 'election', subject, ttlMs: 5_000 });
  await using client = await connect({ endpoints: cluster.endpoints });
  const election = client.election(subject);
  const observed: number[] = [];
  const stopping = new AbortController();
  const observing = (async () => {
    for await (const leader of await election.observe({ signal: stopping.signal }))
      if (leader !== null) observed.push(leader.fence);
  })().catch(() => {});
  const [one, two] = [contest.startWorker('one'), contest.startWorker('two')];
  await contest.waitForQueue(1);
  const waitForLeaderFence = async (): Promise<number> =>
    waitFor(
      async () => {
        const leader = await election.leader();
        const worker = [one, two].find((candidate) => candidate.hasUsed && candidate.fences.at(-1) === leader?.fence);
        return worker === undefined ? null : leader?.fence;
      },
      waitTimeoutMs,
      () => `${one.child.output()}\n${two.child.output()}\n${cluster.output()}`,
    );
  const first = await waitForLeaderFence();
  await cluster.kill(...cluster.ids);
  for (const id of cluster.ids) cluster.run(id);
  await cluster.leader();
  // After both workers reconnect, one leads and the other waits.
  await contest.waitForQueue(1);
  const afterwards = await waitForLeaderFence();
  assert.ok(afterwards >= first);
  // This time the elected worker dies together with the cluster, so the other one must succeed it.
  const leader = [one, two].find((candidate) => candidate.fences.at(-1) === afterwards) ?? one;
  const other = leader === one ? two : one;
  await Promise.all([leader.kill(), cluster.kill(...cluster.ids)]);
  for (const id of cluster.ids) cluster.run(id);
  await cluster.leader();
  const last = await other.waitForUse(afterwards);
  await waitFor(
    () => observed.includes(last),
    waitTimeoutMs,
    () => `fence ${last} was not observed, only ${observed.join()}`,
  );
  assert.deepEqual(
    observed,
    [...new Set(observed)].toSorted((a, b) => a - b),
  );
  assert.ok(observed.includes(first), `fence ${first} was not observed`);
  stopping.abort();
  await observing;
  await contest.verify();
});
