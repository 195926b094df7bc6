import assert from 'node:assert/strict';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { founders, position } from '../../testing/conformance/fixtures.ts';
import { flipByte, newDirectory, newestFile, reopen } from '../../testing/torture/directories.ts';
import { maxBlobFileBytes, minBlobFileBytes, scanBatchBytes, stateGarbageBytes } from '../bounds.ts';
import { createReadOnlyCopy } from '../directory/read-only-copy.ts';
import type { Storage } from '../storage.ts';

const valueBytes = minBlobFileBytes / 4;
const unpaced = async (): Promise<void> => {};
const keyOf = (number: number): Uint8Array => Uint8Array.of(number >> 8, number);
const valueOf = (number: number): Buffer => Buffer.alloc(valueBytes, keyOf(number));
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);

async function write({ state }: Storage, added: readonly number[], removed: readonly number[] = []): Promise<void> {
  const changes = [
    ...added.map((number) => ({ key: keyOf(number), value: valueOf(number), isBulk: true })),
    ...removed.map((number) => ({ key: keyOf(number), value: null, isBulk: true })),
  ];
  await state.checkpoint({ position: position(0, 0), configuration: founders, digest: new Uint8Array(0), changes });
}

async function setUp(context: TestContext, count: number) {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  context.after(async () => storage.close());
  await write(storage, range(0, count));
  const folder = join(directory, 'state');
  return { directory, storage, folder, blobs: () => readdirSync(folder).filter((name) => name.endsWith('.blob')) };
}

async function assertContents({ state }: Storage, numbers: readonly number[]): Promise<void> {
  const found: number[] = [];
  for await (const batch of state.scan()) {
    assert.ok(batch.length * valueBytes <= 2 * (scanBatchBytes + valueBytes), `a batch has ${batch.length} records`);
    for (const { key, value } of batch) {
      const number = Buffer.from(key).readUInt16BE();
      assert.ok(valueOf(number).equals(value) && valueOf(number).equals(state.get(key)!), `value ${number} is wrong`);
      found.push(number);
    }
  }
  assert.deepEqual(found, numbers);
}

test('a small checkpoint creates no file, and a file goes with its last value', async (context) => {
  const { blobs, storage } = await setUp(context, 3);
  assert.deepEqual(blobs(), []);
  await write(storage, range(3, 8));
  await write(storage, [], range(0, 7));
  assert.equal(blobs().length, 1);
  await assertContents(storage, [7]);
  await write(storage, [7]);
  assert.deepEqual(blobs(), []);
  await assertContents(storage, [7]);
});

test('an export keeps the files that it needs, and no later ones', async (context) => {
  const { blobs, storage } = await setUp(context, 8);
  const exported = await storage.snapshots.export();
  await write(storage, range(8, 16));
  await write(storage, [], range(0, 16));
  assert.deepEqual(blobs(), ['000001.blob']);
  let exportedBytes = 0;
  for await (const chunk of exported.chunks()) exportedBytes += chunk.length;
  assert.ok(exportedBytes > 8 * valueBytes, `the export has only ${exportedBytes} bytes`);
  await exported.release();
  assert.deepEqual(blobs(), []);
});

test('overlapping exports do not keep a file that neither needs anymore', async (context) => {
  const { blobs, storage } = await setUp(context, 8);
  const first = await storage.snapshots.export();
  await write(storage, range(8, 16), range(0, 8));
  await storage.snapshots.export();
  await first.release();
  assert.deepEqual(blobs(), ['000002.blob']);
});

test('sparse files are rewritten as soon as no export needs them, and do not flood LevelDB', {
  timeout: 120_000,
}, async (context) => {
  const all = range(0, (1.5 * stateGarbageBytes) / valueBytes);
  const { blobs, directory, folder, storage } = await setUp(context, all.length);
  const filesBefore = blobs();
  const exported = await storage.snapshots.export();
  const [kept, removed] = [all.filter((number) => number % 4 === 0), all.filter((number) => number % 4 > 0)];
  await write(storage, [], removed);
  // A relocation would run before this checkpoint.
  await write(storage, []);
  assert.deepEqual(blobs(), filesBefore);
  await exported.release();
  while (blobs().includes('000002.blob')) await sleep(10, undefined, { signal: context.signal });
  await storage.close();
  const others = readdirSync(folder).filter((name) => !name.endsWith('.blob'));
  const levelBytes = others.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
  assert.ok(levelBytes < 2 * minBlobFileBytes, `LevelDB has ${levelBytes} bytes`);
  const reopened = await reopen(directory);
  await assertContents(reopened, kept);
  await reopened.close();
});

test('relocation keeps up with large checkpoints that follow each other without a pause', async (context) => {
  const [filesPerStep, valuesPerFile] = [4, maxBlobFileBytes / valueBytes];
  const valuesOf = (step: number): number[] =>
    range(step * filesPerStep * valuesPerFile, (step + 1) * filesPerStep * valuesPerFile);
  const { blobs, storage } = await setUp(context, valuesOf(0).length);
  for (let step = 1; step < 16; step++) {
    const removed = valuesOf(step - 1).filter((number) => number % valuesPerFile > 0);
    await write(storage, valuesOf(step), removed);
  }
  const files = blobs().length;
  await storage.close();
  assert.ok(files <= stateGarbageBytes / maxBlobFileBytes + 4 * filesPerStep, `${files} files are left`);
});

test('a start deletes a file that a crash has left, but a read-only copy leaves it alone', async (context) => {
  const { blobs, directory, folder, storage } = await setUp(context, 40);
  await storage.close();
  const files = blobs();
  writeFileSync(join(folder, '000003.blob'), 'torn');
  {
    await using copy = await createReadOnlyCopy(directory);
    const copied = await reopen(copy.directory);
    await write(copied, range(40, 44), range(0, 40));
    await copied.close();
  }
  assert.deepEqual(blobs(), [...files, '000003.blob']);
  const reopened = await reopen(directory);
  assert.deepEqual(blobs(), files);
  await assertContents(reopened, range(0, 40));
  await reopened.close();
});

test('a read and a scrub find a file that is damaged or deleted at run time', async (context) => {
  const { folder, storage } = await setUp(context, 4);
  assert.equal(await storage.scrub(unpaced), null);
  const file = await newestFile(folder, '.blob');
  await flipByte(file, -1);
  assert.throws(() => storage.state.get(keyOf(3)), { code: 'corrupt', message: /key 0x0003 is damaged/ });
  await assert.rejects(assertContents(storage, range(0, 4)), { code: 'corrupt' });
  assert.match((await storage.scrub(unpaced)) ?? '', /state\/000001\.blob does not match its checksum/);
  rmSync(file);
  assert.throws(() => storage.state.get(keyOf(0)), { code: 'corrupt', message: /state\/000001\.blob is missing/ });
  assert.match((await storage.scrub(unpaced)) ?? '', /state\/000001\.blob is missing/);
});
