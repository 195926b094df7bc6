import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Member } from '@conclave/member';
import type { MemberCluster } from '@conclave/member/in-memory';
import { wireLimits } from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { SnapshotExport } from '@conclave/storage';
import { startMembers } from '../../testing/cluster.ts';
import { put, RawClient } from '../../testing/raw-client.ts';
import { stubContext } from '../../testing/stubs.ts';
import { until } from '../../testing/until.ts';
import { bounds } from '../settings.ts';
import { type BackupReader, Backups } from './backups.ts';

async function start(context: TestContext): Promise<MemberCluster> {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  return cluster;
}

async function connectTo(cluster: MemberCluster, id: number): Promise<RawClient> {
  const client = new RawClient(cluster.member(id) as Member);
  await client.wait('welcome');
  return client;
}

let ids = 1_000;

async function readChunk(client: RawClient, chunk: number): Promise<Uint8Array | null> {
  const id = ids++;
  client.send({ type: 'backupRead', id, chunk });
  const result = await Promise.race([
    client.wait('backupChunk', (message) => message.id === id),
    client.wait('error', (message) => message.id === id),
  ]);
  if (result.type === 'error') throw new Error(`${result.error.code} ${result.error.message}`);
  return result.bytes;
}

/** Returns the log index from the header chunk of a backup. */
function indexOf(head: Uint8Array | null): number {
  const { position } = JSON.parse(Buffer.from(head?.subarray(18) ?? []).toString()) as { position: { index: number } };
  return position.index;
}

test('a backup from any member contains every write that was acknowledged before it', async (context) => {
  const cluster = await start(context);
  const writer = await connectTo(cluster, cluster.leader ?? 0);
  for (const id of cluster.ids) {
    const client = await connectTo(cluster, id);
    for (let round = 0; round < 10; round++) {
      await writer.call(put('k', `${id} ${round}`));
      const { applied } = cluster.member(cluster.leader ?? 0) as Member;
      const head = await readChunk(client, 0);
      assert.ok(indexOf(head) >= applied, `a backup of entry ${indexOf(head)}, and ${applied} was acknowledged`);
      let chunk = 1;
      while ((await readChunk(client, chunk)) !== null) chunk++;
      assert.ok(chunk >= 3, 'head, records, trailer');
    }
  }
});

test('a member serves one backup at a time, in chunk order, and a disconnect frees the slot', async (context) => {
  const cluster = await start(context);
  const [first, second] = [await connectTo(cluster, 1), await connectTo(cluster, 1)];
  await first.call(put('k', 'v'));
  await readChunk(first, 0);
  await assert.rejects(readChunk(second, 0), /OVERLOADED another backup of this member is in progress/);
  await assert.rejects(readChunk(second, 1), /INVALID_ARGUMENT chunk 1 is not the next chunk/);
  await assert.rejects(readChunk(first, 2), /INVALID_ARGUMENT chunk 2 is not the next chunk/);
  await readChunk(first, 1);
  first.close();
  await readChunk(second, 0);
  // Requesting chunk 0 again aborts the client's previous backup.
  await readChunk(second, 0);
  await readChunk(second, 1);
});

test('a backup fails without a leader', async (context) => {
  const cluster = await start(context);
  const client = await connectTo(cluster, 1);
  await cluster.kill(2);
  await cluster.kill(3);
  await assert.rejects(readChunk(client, 0), /UNAVAILABLE/);
});

function readerOf(client: string): BackupReader {
  return { flow: { client } };
}

const endlessExport = {
  release: async () => {},
  chunks: async function* () {
    for (;;) yield new Uint8Array(wireLimits.maxBackupChunkBytes);
  },
} as unknown as SnapshotExport;

function endlessBackups(nowMs: () => number, exportChecked = async () => endlessExport): Backups {
  const clock = { nowMs, wallMs: () => 0 };
  const machine = { applied: { index: 1 } } as StateMachine;
  const barrier = { wait: (done: (confirmed: boolean) => void) => done(true) };
  return new Backups(stubContext({ clock, machine }), barrier, { flushSwept: async () => {} }, { exportChecked });
}

test('a very slow backup is preempted by the next one, and a fast one is not', async () => {
  let nowMs = 0;
  const backups = endlessBackups(() => nowMs);
  const [slow, next, last] = [readerOf('@slow'), readerOf('@next'), readerOf('@last')];
  const chunkMs = (1_000 * wireLimits.maxBackupChunkBytes) / bounds.minBackupBytesPerSecond;
  const read = async (reader: BackupReader, everyMs: number, chunks: number): Promise<void> => {
    for (let chunk = 0; chunk < chunks; chunk++) {
      nowMs += everyMs;
      await backups.read(reader, chunk);
    }
  };
  await read(slow, 3 * chunkMs, 100);
  await read(next, chunkMs, 100);
  await assert.rejects(backups.read(last, 0), { code: 'OVERLOADED' });
  await assert.rejects(backups.read(slow, 100), { code: 'INVALID_ARGUMENT' });
});

for (const [trick, principal] of [
  ['starting over', '@job'],
  ['starting over', '@admin'],
  ['reconnecting', '@admin'],
  ['opening more connections', '@admin'],
] as const) {
  test(`@job cannot keep a backup of ${principal} out by ${trick}`, async () => {
    let nowMs = 0;
    const backups = endlessBackups(() => nowMs);
    const starts = async (reader: BackupReader) => (await backups.read(reader, 0).catch(() => null)) !== null;
    const other = readerOf(principal);
    let job = readerOf('@job');
    do {
      nowMs += 1_000;
      assert.ok(nowMs < 2 * bounds.snapshotTimeoutMs, 'the backup was kept out');
      if (trick === 'reconnecting') backups.connectionClosed(job);
      if (trick !== 'starting over') job = readerOf('@job');
      await starts(job);
    } while (!(await starts(other)));
    assert.equal(await starts(job), false);
  });
}

test('a backup that disconnects or stops asking cannot keep its place', async () => {
  let nowMs = 0;
  const backups = endlessBackups(() => nowMs);
  const [first, silent, gone] = [readerOf('@first'), readerOf('@silent'), readerOf('@gone')];
  await backups.read(first, 0);
  await assert.rejects(backups.read(silent, 0), { code: 'OVERLOADED' });
  nowMs += bounds.backupRetryMs;
  for (const reader of [gone, first]) await assert.rejects(backups.read(reader, 0), { code: 'OVERLOADED' });
  backups.connectionClosed(gone);
  nowMs++;
  await backups.read(first, 0);
});

test('abandoned backups cannot use up the exports that other backups and snapshots need', async () => {
  let confirm = (): void => {};
  const confirmed = new Promise<void>((resolve) => (confirm = resolve));
  let openExports = 0;
  const exportChecked = async (): Promise<SnapshotExport> => {
    assert.equal(++openExports, 1, 'a second export');
    await confirmed;
    return { ...endlessExport, release: async () => void openExports-- };
  };
  const backups = endlessBackups(() => 0, exportChecked);
  for (let round = 0; round < 3; round++) {
    const job = readerOf('@job');
    backups.read(job, 0).catch(() => {});
    await setImmediate();
    backups.connectionClosed(job);
  }
  const reading = backups.read(readerOf('@admin'), 0);
  await Promise.race([reading, setImmediate()]);
  confirm();
  assert.notEqual(await reading, null);
});
