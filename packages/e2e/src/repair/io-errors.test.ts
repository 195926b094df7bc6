// A disk that returns errors instead of wrong bytes (docs/operations/repair.md#disk-errors).
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { type ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { findFile } from './damage.ts';
import { checkUntil, startRepairable, superviseUntilHealthy } from './supervisor.ts';

const options = { skip: requires('linux'), timeout: 180_000 };

/** Makes every read of a stopped member's file fail with EIO. Returns a function that ends the fault. */
function breakSector(cluster: ProcessCluster, server: number, file: string): () => void {
  const path = findFile(cluster.directoryOf(server), file)!;
  const intact = join(cluster.directory.path, `intact-${server}`);
  renameSync(path, intact);
  // No process has memory at address 0.
  symlinkSync('/proc/self/mem', path);
  return () => renameSync(intact, path);
}

async function healthyIds(cluster: ProcessCluster, server: number): Promise<number[]> {
  return (await superviseUntilHealthy(cluster, server)).members.map(({ id }) => id);
}

test('a member with a file that stays unreadable repairs itself', options, async () => {
  await using cluster = await startRepairable();
  await cluster.kill(3);
  breakSector(cluster, 3, 'log/N.log');
  assert.deepEqual(await healthyIds(cluster, 3), [1, 2, 4]);
  await checkUntil(cluster, /Member repaired \(member 4\).*The disk cannot read log\/\d+\.log: EIO/);
});

test('members that wait for a repair return with their own data once their disks recover', options, async () => {
  await using cluster = await startRepairable();
  await cluster.kill(2, 3);
  const cures = [breakSector(cluster, 2, 'log/N.log'), breakSector(cluster, 3, 'state/CURRENT')];
  await Promise.all([2, 3].map(async (id) => cluster.run(id).line(/this member needs a repair/, waitTimeoutMs)));
  for (const cure of cures) cure();
  assert.deepEqual(await healthyIds(cluster, 1), [1, 2, 3]);
});

test('a sole member with an unreadable file is told to start again, and that loses nothing', options, async () => {
  await using cluster = await startRepairable({ members: 1 });
  {
    await using client = await cluster.connect();
    await client.put('kept', 'yes');
  }
  await cluster.kill(1);
  const cure = breakSector(cluster, 1, 'log/N.log');
  const refused = cluster.run(1);
  assert.equal((await refused.waitForExit(waitTimeoutMs)).code, 3, refused.output());
  assert.match(refused.output(), /The disk cannot read log.*EIO.*start again/);
  assert.doesNotMatch(refused.output(), /member replace/);
  cure();
  cluster.run(1);
  await using client = await cluster.connect();
  assert.equal((await client.get('kept'))?.text(), 'yes');
});

test('a member that cannot write at its start exits, and keeps its ID', options, async () => {
  await using cluster = await startRepairable();
  await using client = await cluster.connect();
  await client.put('key', randomBytes(20_000));
  const leader = await cluster.leader();
  await cluster.kill(leader);
  const command = [process.execPath, ...conclaveArguments(cluster.commandOf(leader))];
  await using limited = new Child(['-c', 'ulimit -f 8 && exec "$0" "$@"', ...command], { program: 'sh' });
  assert.equal((await limited.waitForExit(waitTimeoutMs)).code, 3, limited.output());
  assert.match(limited.output(), /File too large\. This says nothing about the data/);
  assert.deepEqual(await healthyIds(cluster, leader), [1, 2, 3]);
});
