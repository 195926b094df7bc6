import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { LockContender } from '@conclave/harness/workers/lock-contender';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';

const timeout = 120_000;
const locks = 5;
const contendersPerLock = 6;
const writesBetweenFaults = 50;

test('killing the leader during grants keeps locks exclusive and leaks no grant', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using load = await RecordedLoad.start(cluster);
  await using operator = await connect({ endpoints: cluster.endpoints });
  const stopping = new AbortController();
  const contenders = await Promise.all(
    Array.from({ length: locks * contendersPerLock }, async (_, index) => {
      const [name, lock] = [`m${index}`, `mid/${index % locks}`];
      return LockContender.connect(load.recorder, { name, lock, endpoints: cluster.endpoints, pace: load.pace });
    }),
  );
  const loops = Promise.all(contenders.map(async (contender) => contender.run(stopping.signal)));
  loops.catch(() => {});
  const waitForAllToAcquire = async (): Promise<void> => {
    const targets = contenders.map(({ holds }) => holds + 1);
    await waitFor(
      () => contenders.every(({ holds }, index) => holds >= (targets[index] ?? 0)),
      waitTimeoutMs,
      () => `${contenders.map(({ holds, name }) => `${name}: ${holds}`).join()}\n${cluster.output()}`,
    );
  };
  for (let round = 0; round < 2; round++) {
    const leader = await load.pace.atFullSpeed(async () => {
      await waitForAllToAcquire();
      const killed = await cluster.leader();
      await cluster.kill(killed);
      await waitForAllToAcquire();
      return killed;
    });
    cluster.run(leader);
    await cluster.ready(leader);
    await load.waitForProgress(writesBetweenFaults);
  }
  stopping.abort();
  await loops;
  for (const contender of contenders) await contender.close();
  for (let index = 0; index < locks; index++) {
    const name = { kind: 'lock', name: new TextEncoder().encode(`mid/${index}`) } as const;
    const { lock } = await perform(operator, { type: 'lock', name });
    assert.deepEqual([lock.holders, lock.queue], [[], []]);
  }
  await load.verify();
});
