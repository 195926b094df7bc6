import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { entry, founders, index, job, plain, position } from '../../testing/conformance/fixtures.ts';
import { newDirectory, reopen, temporaryDirectory } from '../../testing/torture/directories.ts';
import { logGarbageBytes, stateGarbageBytes, sweptRecordsPerBatch } from '../bounds.ts';
import type { StateChange, Storage } from '../storage.ts';
import { createDatabase } from './database.ts';
import { SpaceReclaimer } from './space-reclaimer.ts';

const value = new Uint8Array(1_048_576).fill(7);
const keys = Array.from({ length: stateGarbageBytes / value.length + 1 }, (_, i) => Uint8Array.of(1, i));
const retainedKey = Uint8Array.of(0);

async function write({ state }: Storage, changes: readonly StateChange[]): Promise<void> {
  await state.checkpoint({ position: position(0, 0), configuration: founders, digest: new Uint8Array(0), changes });
}

async function openFilled(context: TestContext): Promise<{ storage: Storage; directory: string }> {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  for (const key of [retainedKey, ...keys]) await write(storage, [{ key, value }]);
  await waitForLevel(directory, 'state', 2);
  return { storage, directory };
}

async function deleteKeys(storage: Storage): Promise<void> {
  await write(
    storage,
    keys.map((key) => ({ key, value: null, freedBytes: value.length })),
  );
}

/** LevelDB may delete a file while it is being measured. */
function diskBytes(directory: string): number {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size);
}

async function waitFor(condition: () => boolean, describe: () => string): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  while (!condition()) {
    if (performance.now() > deadlineMs) assert.fail(describe());
    await sleep(20);
  }
}

/** Waits until tables have reached their last level. A compaction misses a level that comes into use while it runs. */
async function waitForLevel(directory: string, prefix: string, db: number): Promise<void> {
  const database = readdirSync(directory).find((name) => name.startsWith(prefix))!;
  const messages = (): string => readFileSync(join(directory, database, 'LOG'), 'latin1');
  await waitFor(() => new RegExp(`files\\[( \\d+){${db}} [1-9]`).test(messages()), messages);
}

async function waitUntilReclaimed(directory: string): Promise<void> {
  await waitFor(
    () => diskBytes(directory) <= 2 * value.length,
    () => `${diskBytes(directory)} bytes remain on disk`,
  );
}

test('deleted records leave the disk without further writes, and the state still opens', async (context) => {
  const { directory, storage } = await openFilled(context);
  await deleteKeys(storage);
  await waitUntilReclaimed(directory);
  await storage.close();
  const reopened = await reopen(directory);
  assert.equal(reopened.state.get(retainedKey)?.length, value.length);
  assert.equal(reopened.state.get(keys[0]!), null);
  await reopened.close();
});

test('records that are deleted during an export leave the disk once it is released', async (context) => {
  const { directory, storage } = await openFilled(context);
  const exported = await storage.snapshots.export();
  await deleteKeys(storage);
  let exportedBytes = 0;
  for await (const chunk of exported.chunks()) exportedBytes += chunk.length;
  assert.ok(exportedBytes > stateGarbageBytes, `the export has only ${exportedBytes} bytes`);
  await exported.release();
  await waitUntilReclaimed(directory);
  await storage.close();
});

test('a compacted log leaves the disk, even if deleting its records takes several writes', async (context) => {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  const base = position(logGarbageBytes / value.length, 1);
  for (let i = 1; i <= base.index; i++)
    await storage.log.persist([job({ term: 1, entries: [entry(i, 1, value.length)] })]);
  await waitForLevel(directory, 'log', 3);
  await storage.state.checkpoint({ position: base, configuration: founders, digest: new Uint8Array(0), changes: [] });
  const last = base.index + base.index / sweptRecordsPerBatch + 1;
  for (let i = base.index + 1; i <= last; i++) {
    await storage.log.persist([job({ term: 1, commit: base.index, entries: [entry(i, 1)], base })]);
  }
  await waitUntilReclaimed(directory);
  assert.deepEqual(plain(await storage.log.read(index(last), index(last), 1)), [entry(last, 1)]);
  await storage.close();
});

test('an empty write-ahead log is never followed by another, which would look like corruption', async (context) => {
  const directory = await temporaryDirectory(context);
  const db = await createDatabase({ directory, name: 'test', writeBufferBytes: value.length, cacheBytes: 0 });
  const files = readdirSync(directory);
  const reclaimer = new SpaceReclaimer(db, 1);
  reclaimer.addGarbage(1, retainedKey);
  await reclaimer.stop();
  assert.deepEqual(readdirSync(directory), files);
  await db.close();
});
