import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { applyDamage } from './damage.ts';
import { startRepairable, superviseUntilHealthy } from './supervisor.ts';

test('repairs follow each other at once, and the last member knows no peer', { timeout: 300_000 }, async () => {
  await using cluster = await startRepairable();
  const repair = async (server: number, whileDown = (): void => {}): Promise<number[]> => {
    await cluster.kill(server);
    applyDamage(cluster.directoryOf(server), { file: 'log/CURRENT', kind: 'flipped' });
    whileDown();
    return (await superviseUntilHealthy(cluster, server)).members.map(({ id }) => id);
  };
  // A member that is down during both repairs would have this roster. A cluster of three cannot spare it.
  const path = join(cluster.directoryOf(3), 'roster.json');
  const roster = await waitFor(
    () => {
      const text = readFileSync(path, 'utf8');
      return text.includes('"key": null') ? null : text;
    },
    waitTimeoutMs,
    () => cluster.output(),
  );
  assert.deepEqual(await repair(1), [2, 3, 4]);
  assert.deepEqual(await repair(2), [3, 4, 5]);
  assert.deepEqual(await repair(3, () => writeFileSync(path, roster)), [4, 5, 6]);
});
