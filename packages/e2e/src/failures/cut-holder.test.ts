import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import type { Direction } from '@conclave/harness/processes/proxy';
import { Contest } from '@conclave/harness/workers/contest';

const timeout = 60_000;

let cluster: ProcessCluster;
before(async () => {
  cluster = await ProcessCluster.start({ proxied: 'everything' });
});
after(async () => cluster[Symbol.asyncDispose]());

for (const [symptom, directions] of [
  ['requests do not arrive', ['forward']],
  ['responses do not arrive', ['backward']],
  ['connections are silent', ['forward', 'backward']],
] satisfies [string, Direction[]][]) {
  test(`a holder whose ${symptom} is notified before the next grant and then fenced off (consul#18271)`, {
    timeout,
  }, async () => {
    await using contest = await Contest.start(cluster, { kind: 'lock', subject: symptom, ttlMs: 1_500 });
    const first = contest.startWorker('first');
    const old = await first.waitForUse();
    const second = contest.startWorker('second');
    await contest.waitForQueue(1);
    contest.cut(first, ...directions);
    assert.ok((await second.waitForUse()) > old);
    await first.waitForLoss(old);
    contest.heal();
    // The delayed traffic arrives now, and the first worker queues again.
    await contest.waitForQueue(1);
    assert.equal(second.isHolder, true);
    // No worker was paused, so the checker requires a timely notification.
    await contest.verify();
  });
}
