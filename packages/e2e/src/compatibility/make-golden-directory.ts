// Writes the golden data for the current storage format. Never regenerate a released format: add a new one instead.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@conclave/client';
import { compact } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { exportData, inspectSnapshot, verifyData } from '@conclave/server';
import { goldenPath, packDirectory, packFile } from './golden-directory.ts';

const format = 1;
const path = goldenPath(format);
if (existsSync(path) && !process.argv.includes('--write')) {
  console.error(`${path} exists. Pass --write to overwrite it, unless its format has been released.`);
  process.exit(2);
}

await using cluster = await ProcessCluster.start({ members: 1 });
const file = join(cluster.directory.path, 'backup');
await populate('first');
await cluster.kill(1);
// Restart, so that LevelDB has table files as well as write-ahead logs.
cluster.run(1);
await cluster.leader();
await populate('second');
const saved = await runConclave(['snapshot', 'save', file], { env: cluster.environment });
if (saved.code !== 0) throw new Error(saved.stderr);
await writeAfterBackup();
await cluster.kill(1);
const directory = cluster.directoryOf(1);
const exported = join(cluster.directory.path, 'export');
const { head } = await exportData(directory, exported);
const inspected = await inspectSnapshot(file);
const golden = {
  files: packDirectory(directory),
  snapshot: packFile(readFileSync(file)),
  expected: {
    data: await verifyData(directory),
    digest: hex(head.digest),
    snapshot: {
      digest: hex(inspected.head.digest),
      revision: inspected.contents.revision,
      keys: inspected.contents.keys,
    },
  },
};
writeFileSync(path, `${JSON.stringify(golden, null, 2)}\n`);
console.error(`wrote ${path}: ${readFileSync(path).length} bytes`);

/** Writes keys, history, leases and idempotency keys, so that several record types are covered. */
async function populate(name: string): Promise<void> {
  await using client = await connect({ endpoints: cluster.endpoints, author: 'ann' });
  await using keyed = await connect({ endpoints: cluster.endpoints, identity: 'idempotency-key' });
  for (let i = 0; i < 5; i++) await client.put(`${name}/${i}`, `value ${i}`, { reason: 'because' });
  await client.delete(`${name}/0`);
  await keyed.put(`${name}/keyed`, Uint8Array.of(0, 255));
  const { revision } = await client.txn({
    then: [
      { put: `${name}/t1`, value: '1' },
      { put: `${name}/t2`, value: '2' },
    ],
  });
  const { lease } = await perform(client, { type: 'leaseGrant', ttlMs: 300_000 });
  await client.put(`${name}/leased`, '1', { lease });
  if (name === 'second') return;
  await compact(client, revision - 2);
}

async function writeAfterBackup(): Promise<void> {
  const client = await connect({ endpoints: cluster.endpoints });
  // Held when the member is killed.
  const session = await client.session({ ttlMs: 300_000, metadata: { host: 'golden' } });
  await client.lock('held', { session });
  await client.election('led').campaign('a', { session });
  await perform(client, {
    type: 'memberAdd',
    name: 'later',
    clientUrl: 'ws://127.0.0.1:1',
    peerUrl: 'ws://127.0.0.1:2',
    joinSecretHash: new Uint8Array(32),
    role: 'learner',
  });
  await cluster.kill(1);
  cluster.run(1);
  await cluster.leader();
  await client.put('last', '1');
  void client.close();
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
