import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { Contest } from '@conclave/harness/workers/contest';

const timeout = 60_000;

test('the fence and the guard reject the writes of a holder that was paused beyond its TTL', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using contest = await Contest.start(cluster, { kind: 'lock', subject: 'job', ttlMs: 1_500 });
  const first = contest.startWorker('first');
  const old = await first.waitForUse();
  const second = contest.startWorker('second');
  await contest.waitForQueue(1);
  {
    using _paused = contest.pause(first);
    assert.ok((await second.waitForUse()) > old);
  }
  assert.equal(await first.waitForLateUse(old), 'rejected');
  assert.deepEqual(first.lostFences, [old]);
  // The first worker queues again.
  await contest.waitForQueue(1);
  assert.equal(second.isHolder, true);
  await contest.verify();
});
