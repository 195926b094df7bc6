import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@conclave/client';
import { defaultElectionMs, ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Pace } from '@conclave/harness/workers/pace';

/** The total size exceeds core's `keptLogBytes`, so the stopped member needs a snapshot. */
const writes = 3_000;
const valueBytes = 16_384;
/** The SDK does not compress it. */
const filler = randomBytes(valueBytes).toString('base64').slice(0, valueBytes);
const outstanding = 128;
const keys = 500;

test('a member behind the compacted log catches up from a snapshot under load and persists it', {
  timeout: 240_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using client = await cluster.connect();
  const [lagging = 0] = await cluster.followers();
  await client.put('k/0', '0');
  await cluster.kill(lagging);
  // The leader keeps the log for a follower until it has been silent for an election timeout.
  await delay(defaultElectionMs);
  let next = 0;
  const pace = new Pace(20);
  const write = async (until: () => boolean): Promise<void> => {
    while (!until()) {
      const n = next++;
      await client.put(`k/${n % keys}`, `${n} ${filler}`);
      await pace.pause();
    }
  };
  await pace.atFullSpeed(async () =>
    Promise.all(Array.from({ length: outstanding }, async () => write(() => next >= writes))),
  );

  const load = { isOver: false };
  const writing = write(() => load.isOver);
  cluster.run(lagging);
  const hasSnapshot = (): boolean => readdirSync(cluster.directoryOf(lagging)).includes('state-1');
  await waitFor(
    () => hasSnapshot(),
    waitTimeoutMs,
    () => `no snapshot arrived\n${cluster.output()}`,
  );
  await cluster.ready(lagging);
  load.isOver = true;
  await writing;

  const read = async (): Promise<string[]> => {
    await using reader = await connect({ endpoints: [cluster.endpoint(lagging)], preferLeader: false });
    const { entries } = await reader.list({ prefix: 'k/' });
    return entries.map(({ key, version }) => `${key} ${version} ${entries.length}`);
  };
  const { entries } = await client.list({ prefix: 'k/' });
  const expected = entries.map(({ key, version }) => `${key} ${version} ${entries.length}`);
  assert.equal(entries.length, keys);
  assert.deepEqual(await read(), expected);
  // The installed snapshot must survive a restart.
  await cluster.kill(lagging);
  cluster.run(lagging);
  await cluster.ready(lagging);
  assert.deepEqual(await read(), expected);
  assert.equal(readdirSync(join(cluster.directoryOf(lagging))).includes('state'), false, 'the old state is gone');
});
