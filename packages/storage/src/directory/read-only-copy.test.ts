import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { bytes, entries, founders, hasCode, index, job, plain, position } from '../../testing/conformance/fixtures.ts';
import { flipByte, identity, newDirectory, newestFile, reopen } from '../../testing/torture/directories.ts';
import { exited, linesOf, start } from '../../testing/torture/processes.ts';
import { createReadOnlyCopy } from './read-only-copy.ts';

/** Returns the content hash and modification time of every file. */
async function fingerprint(directory: string): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const entry of await readdir(directory, { withFileTypes: true, recursive: true })) {
    const path = join(entry.parentPath, entry.name);
    const { mtimeNs } = await stat(path, { bigint: true });
    const content = entry.isFile()
      ? createHash('sha256')
          .update(await readFile(path))
          .digest('hex')
      : 'directory';
    found[path] = `${content} ${mtimeNs}`;
  }
  return found;
}

async function fill(directory: string): Promise<void> {
  for (const [first, last] of [
    [1, 20],
    [21, 40],
  ] as const) {
    // Opening twice produces tables as well as write-ahead logs.
    const storage = await reopen(directory);
    await storage.log.persist([job({ term: 1, entries: entries(first, last, 1, 500) })]);
    const changes = [{ key: bytes('k'), value: bytes(`${last}`) }];
    await storage.state.checkpoint({
      position: position(last, 1),
      configuration: founders,
      digest: bytes('d'),
      changes,
    });
    await storage.close();
  }
}

test('writing to the copy changes no content or timestamp in the original', async (context) => {
  const directory = await newDirectory(context);
  await fill(directory);
  const before = await fingerprint(directory);
  {
    await using copy = await createReadOnlyCopy(directory);
    const storage = await reopen(copy.directory);
    assert.deepEqual(plain(await storage.log.read(index(1), index(40), 1e9)), entries(1, 40, 1, 500));
    await storage.log.persist([job({ term: 2, entries: entries(41, 60, 2) })]);
    await storage.close();
  }
  assert.deepEqual(await fingerprint(directory), before);
});

test("damage is reported without the copy's path, and can be found again", async (context) => {
  const directory = await newDirectory(context);
  await fill(directory);
  await flipByte(await newestFile(join(directory, 'log'), '.ldb'), 100);
  const before = await fingerprint(directory);
  for (let round = 0; round < 2; round++) {
    await using copy = await createReadOnlyCopy(directory);
    const error = await reopen(copy.directory).then(
      () => null,
      (found: unknown) => copy.explain(found),
    );
    assert.ok(hasCode('corrupt')(error));
    assert.ok(!String(error).includes(copy.directory), String(error));
  }
  assert.deepEqual(await fingerprint(directory), before);
});

test('the copy cannot be opened once another process has opened the original', async (context) => {
  const directory = await newDirectory(context);
  await using copy = await createReadOnlyCopy(directory);
  const child = start('./writer.process.ts', [directory, '1000', '0']);
  context.after(() => child.kill('SIGKILL'));
  for await (const _ of linesOf(child)) break;
  await assert.rejects(reopen(copy.directory), hasCode('locked'));
  child.kill('SIGKILL');
  await exited(child);
});

test('a directory in use by another process cannot be copied, and that process is unaffected', async (context) => {
  const directory = await newDirectory(context);
  const child = start('./writer.process.ts', [directory, '1000', '0']);
  context.after(() => child.kill('SIGKILL'));
  let seen = 0;
  for await (const _ of linesOf(child)) {
    if (++seen % 10 > 0) continue;
    // The writer keeps writing during this attempt.
    await assert.rejects(createReadOnlyCopy(directory), hasCode('locked'));
    if (seen >= 60) break;
  }
  child.kill('SIGKILL');
  await exited(child);
  const storage = await reopen(directory, identity);
  assert.ok(storage.log.tail >= seen - 1);
  await storage.close();
});

test('a directory in use by this process cannot be copied', async (context) => {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  await assert.rejects(createReadOnlyCopy(directory), hasCode('locked'));
  await storage.close();
});
