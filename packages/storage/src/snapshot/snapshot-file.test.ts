import assert from 'node:assert/strict';
import { readdir, readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { bytes, entries, founders, hasCode, job, position } from '../../testing/conformance/fixtures.ts';
import { flipByte, newDirectory, reopen, temporaryDirectory } from '../../testing/torture/directories.ts';
import { openSnapshotFile, type SnapshotSummary, writeSnapshotFile } from './snapshot-file.ts';

/** Fills several chunks and includes a split value. */
const changes = [
  ...Array.from({ length: 40 }, (_, i) => ({ key: bytes(`key-${i + 10}`), value: Buffer.alloc(5_000, i) })),
  { key: bytes('long'), value: Buffer.alloc(300_000, 7) },
];

async function saved(context: TestContext): Promise<{ path: string; summary: SnapshotSummary }> {
  const storage = await reopen(await newDirectory(context));
  context.after(async () => storage.close());
  await storage.log.persist([job({ term: 1, entries: entries(1, 1, 1) })]);
  await storage.state.checkpoint({
    position: position(1, 1),
    configuration: founders,
    digest: bytes('digest'),
    changes,
  });
  const path = join(await temporaryDirectory(context), 'backup');
  const exported = await storage.snapshots.export();
  const summary = await writeSnapshotFile(path, exported.chunks());
  await exported.release();
  return { path, summary };
}

function chunksOf(file: Buffer): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < file.length;) {
    const end = at + 18 + file.readUInt32BE(at + 10);
    chunks.push(file.subarray(at, end));
    at = end;
  }
  return chunks;
}

async function readAll(path: string): Promise<[string, number][]> {
  await using file = await openSnapshotFile(path);
  const found: [string, number][] = [];
  for await (const records of file.records()) {
    for (const { key, value } of records) found.push([Buffer.from(key).toString(), value.length]);
  }
  return found;
}

test('a snapshot round-trips through a file and leaves no temporary file', async (context) => {
  const { path, summary } = await saved(context);
  assert.deepEqual(
    await readAll(path),
    changes.map(({ key, value }) => [Buffer.from(key).toString(), value.length]),
  );
  assert.equal(summary.records, changes.length);
  assert.ok(summary.chunks >= 4);
  assert.equal(summary.fileBytes, (await readFile(path)).length);
  assert.ok(summary.head.savedAtMs > 0);
  assert.deepEqual(await readdir(join(path, '..')), ['backup']);
});

test('a file with any truncation, flipped byte or trailing data is rejected', async (context) => {
  const { path, summary } = await saved(context);
  const whole = await readFile(path);
  const headBytes = whole.indexOf('CCLS', 4, 'latin1');
  const step = Math.floor(whole.length / 60);
  const places = [
    ...Array.from({ length: headBytes + 20 }, (_, i) => i),
    ...Array.from({ length: 60 }, (_, i) => headBytes + i * step),
    ...Array.from({ length: 60 }, (_, i) => whole.length - 1 - i),
  ].filter((at) => at < whole.length);
  const rejected = (error: unknown): boolean => {
    const { code } = error as { readonly code?: string };
    // A flipped format byte looks like an unknown format.
    assert.ok(code === 'bad-snapshot' || code === 'unknown-format', String(error));
    return true;
  };
  for (const at of places) {
    await flipByte(path, at);
    await assert.rejects(readAll(path), rejected, `byte ${at} flipped`);
    await flipByte(path, at);
  }
  for (const at of places.toReversed()) {
    await writeFile(path, whole);
    await truncate(path, at);
    await assert.rejects(readAll(path), rejected, `cut to ${at} bytes`);
  }
  await writeFile(path, Buffer.concat([whole, Buffer.from([0])]));
  await assert.rejects(readAll(path), hasCode('bad-snapshot'));
  await writeFile(path, whole);
  assert.equal((await readAll(path)).length, summary.records);
});

test('an incomplete or damaged stream keeps the old file and leaves no temporary file', async (context) => {
  const { path } = await saved(context);
  const before = await readFile(path);
  const chunks = chunksOf(before);
  async function* stream(...parts: readonly (Uint8Array | Error)[]): AsyncGenerator<Uint8Array> {
    for (const part of parts) {
      if (part instanceof Error) throw part;
      yield part;
    }
  }
  const flipped = new Uint8Array(chunks[1]!);
  flipped[100]! ^= 1;
  await assert.rejects(writeSnapshotFile(path, stream(chunks[0]!, flipped)), hasCode('bad-snapshot'));
  await assert.rejects(writeSnapshotFile(path, stream(...chunks.slice(0, -1))), hasCode('bad-snapshot'));
  // An error from the stream is passed through unchanged.
  const gone = new Error('gone');
  await assert.rejects(writeSnapshotFile(path, stream(chunks[0]!, gone)), (error) => error === gone);
  assert.deepEqual(await readFile(path), before);
  assert.deepEqual(await readdir(join(path, '..')), ['backup']);
});

test('a file that reads back damaged does not replace the old one', async (context) => {
  const { path } = await saved(context);
  const before = await readFile(path);
  async function* damageAfterWriting(): AsyncGenerator<Uint8Array> {
    yield* chunksOf(before);
    const temporary = (await readdir(join(path, '..'))).find((name) => name !== 'backup');
    await flipByte(join(path, '..', temporary!), 100_000);
  }
  await assert.rejects(writeSnapshotFile(path, damageAfterWriting()), /reads back damaged: .*checksum/);
  assert.deepEqual(await readFile(path), before);
});

test("an I/O error names the file and the system's reason", async (context) => {
  const path = join(await temporaryDirectory(context), 'missing', 'file');
  async function* nothing(): AsyncGenerator<Uint8Array> {}
  await assert.rejects(openSnapshotFile(path), { name: 'Error', message: new RegExp(`^cannot read ${path}: ENOENT`) });
  await assert.rejects(writeSnapshotFile(path, nothing()), { message: new RegExp(`^cannot write ${path}: ENOENT`) });
});
