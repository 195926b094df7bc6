// Releases while real processes are stopped and replaced. outages.test.ts shows that crashes still fail.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { inspectRelease, type ReleaseStatus, setConfigs, updatePolicy } from '@conclave/config';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Fleet } from './fleet.ts';
import type { Settings } from './service.process.ts';

const cluster = await ProcessCluster.start({ members: 1 });
const client = await cluster.connect();
const fleet = new Fleet(cluster, client, 4);

before(async () => {
  await client.put('config/service', JSON.stringify({ name: 'stable' }));
  await fleet.start();
});
after(async () => {
  await fleet[Symbol.asyncDispose]();
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

async function propose(settings: Settings, bakeMs: number): Promise<void> {
  await updatePolicy(client, 'service', () => ({ rollout: { steps: ['25%', '100%'], bakeMs, maxFailedPercent: 0 } }));
  await setConfigs(client, [{ name: 'service', text: JSON.stringify(settings) }]);
}

async function until(condition: (status: ReleaseStatus) => boolean): Promise<ReleaseStatus> {
  let status: ReleaseStatus | null = null;
  const read = async (): Promise<ReleaseStatus | null> => {
    status = await inspectRelease(client, 'service');
    return status !== null && condition(status) ? status : null;
  };
  return waitFor(read, waitTimeoutMs, () => JSON.stringify(status));
}

test('a value that makes instances exit cleanly rolls back, and only the canary gets it', async () => {
  await propose({ name: 'retired', retired: true }, 600_000);
  for (let exits = 0; exits < 3; exits++) {
    assert.equal((await fleet.process(fleet.canary).waitForExit(waitTimeoutMs)).code, 0);
    await fleet.restart(fleet.canary);
  }
  const { code, stdout } = await runConclave(['config', 'status', 'service', '--wait'], { env: cluster.environment });
  assert.equal(code, 1);
  assert.match(stdout, /exited 3 times while they had the candidate, the limit is 2\n/);
  assert.match(stdout, /0 passed, 0 failed, 3 left \(the limit is 2\)$/);
  await fleet.runs('stable');
  assert.deepEqual(fleet.receivers('retired'), [fleet.canary, fleet.canary, fleet.canary]);
});

test('a good release completes while every instance is replaced once', async () => {
  const last = fleet.ids.at(-1) as string;
  const others = fleet.ids.slice(0, -1);
  {
    // The release cannot complete without this instance, however long the others take to start.
    using _paused = fleet.process(last).pause();
    await propose({ name: 'good' }, 1_500);
    await waitFor(
      () => fleet.receivers('good').length > 0,
      waitTimeoutMs,
      () => 'the canary lacks the candidate',
    );
    for (const id of others) await fleet.replace(id, `${id}-new`);
    await until(({ release }) => release.step?.index === 1);
  }
  await fleet.replace(last, `${last}-new`);
  const { documents, release } = await until(({ waitingFor }) => waitingFor === null);
  assert.equal(release.state, 'completed', release.outcome);
  assert.ok((documents[0]?.progress?.departures ?? 0) > 0, 'no instance has left');
  await fleet.runs('good');
});
