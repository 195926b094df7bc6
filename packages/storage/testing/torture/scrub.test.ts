import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Storage } from '../../src/storage.ts';
import { bytes, entries, founders, job, position } from '../conformance/fixtures.ts';
import { newDirectory, reopen } from './directories.ts';

const unpaced = async (): Promise<void> => {};

async function checkpoint({ state }: Storage, valueBytes: number): Promise<void> {
  const changes = Array.from({ length: 16 }, (_, i) => ({ key: bytes(`k${i}`), value: randomBytes(valueBytes) }));
  await state.checkpoint({ position: position(0, 0), configuration: founders, digest: bytes(''), changes });
}

/** Opens a directory whose databases both have a table and several batches in their write-ahead log. */
async function openFilled(context: TestContext): Promise<{ directory: string; storage: Storage }> {
  const directory = await newDirectory(context);
  const fill = async (first: number): Promise<Storage> => {
    const storage = await reopen(directory);
    for (let index = first; index < first + 4; index++) {
      await storage.log.persist([job({ term: 1, entries: entries(index, index, 1) })]);
      await checkpoint(storage, 100);
    }
    return storage;
  };
  await (await fill(1)).close();
  return { directory, storage: await fill(5) };
}

test('a scrub finds every file that is overwritten at its start or deleted, and paces what it reads', async (context) => {
  const { directory, storage } = await openFilled(context);
  const names = await readdir(directory, { recursive: true });
  const files = names.filter((name) => /\.(ldb|log)$|CURRENT|MANIFEST|^anchor$|^member\.json$/.test(name));
  let databaseBytes = 0;
  for (const name of files) {
    const path = join(directory, name);
    const intact = await readFile(path);
    if (/\.(ldb|log)$/.test(name)) databaseBytes += intact.length;
    // One slot of the anchor is enough.
    await writeFile(path, Buffer.from(intact).fill(0xaa, 0, name === 'anchor' ? intact.length : 12));
    assert.notEqual(await storage.scrub(unpaced), null, `${name} was overwritten`);
    await rm(path);
    assert.match((await storage.scrub(unpaced)) ?? '', /is missing/, `${name} was deleted`);
    await writeFile(path, intact);
  }
  let pacedBytes = 0;
  assert.equal(await storage.scrub(async (read) => void (pacedBytes += read)), null);
  assert.ok(pacedBytes > 0.9 * databaseBytes, `paced ${pacedBytes} of ${databaseBytes} bytes`);
  await storage.close();
});

test('a scrub finds nothing while LevelDB replaces the files', async (context) => {
  const { storage } = await openFilled(context);
  const progress = { isWriting: true };
  const write = async (): Promise<void> => {
    // Several times the write buffer, all with the same keys, so that compactions delete tables.
    for (let round = 0; round < 120; round++) await checkpoint(storage, 65_536);
    progress.isWriting = false;
  };
  const scrub = async (pace: () => Promise<void>): Promise<void> => {
    while (progress.isWriting) assert.equal(await storage.scrub(pace), null);
  };
  await Promise.all([write(), scrub(unpaced), scrub(async () => new Promise((resolve) => setTimeout(resolve, 20)))]);
  await storage.close();
});

test('a scrub pauses within a long write-ahead log', async (context) => {
  const { storage } = await openFilled(context);
  for (let round = 0; round < 2; round++) await checkpoint(storage, 65_536);
  let longestBytes = 0;
  assert.equal(await storage.scrub(async (read) => void (longestBytes = Math.max(longestBytes, read))), null);
  assert.ok(longestBytes < 500_000, `read ${longestBytes} bytes without a pause`);
  await storage.close();
});

test('measuring the space notices a deleted directory, and each deleted part', async (context) => {
  const { directory, storage } = await openFilled(context);
  for (const name of ['', 'member.json', 'anchor', 'log', 'state']) {
    await rename(join(directory, name), `${directory}-gone`);
    await assert.rejects(storage.space(), { code: 'corrupt', found: new RegExp(name || 'has been deleted') });
    await rename(`${directory}-gone`, join(directory, name));
  }
  await storage.space();
  await storage.close();
});
