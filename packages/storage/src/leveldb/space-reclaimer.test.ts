import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { logGarbageBytes, stateGarbageBytes } from '../bounds.ts';
import { entry, founders, index, job, plain, position } from '../conformance/fixtures.ts';
import type { StateChange, Storage } from '../storage.ts';
import { newDirectory, reopen } from '../torture/directories.ts';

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

async function waitUntilReclaimed(directory: string): Promise<void> {
  const deadlineMs = performance.now() + 30_000;
  while (diskBytes(directory) > 2 * value.length) {
    assert.ok(performance.now() < deadlineMs, `${diskBytes(directory)} bytes remain on disk`);
    await sleep(20);
  }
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

test('closing waits for a compaction in progress', async (context) => {
  const { directory, storage } = await openFilled(context);
  await deleteKeys(storage);
  await storage.close();
  assert.ok(diskBytes(directory) <= 2 * value.length, `${diskBytes(directory)} bytes remain on disk`);
});

test('a compacted log leaves the disk', async (context) => {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  const entryBytes = 8 * value.length;
  const last = logGarbageBytes / entryBytes + 1;
  for (let i = 1; i < last; i++) await storage.log.persist([job({ term: 1, entries: [entry(i, 1, entryBytes)] })]);
  const base = position(last - 1, 1);
  await storage.state.checkpoint({ position: base, configuration: founders, digest: new Uint8Array(0), changes: [] });
  await storage.log.persist([job({ term: 1, commit: base.index, entries: [entry(last, 1)], base })]);
  await waitUntilReclaimed(directory);
  assert.deepEqual(plain(await storage.log.read(index(last), index(last), 1)), [entry(last, 1)]);
  await storage.close();
});
