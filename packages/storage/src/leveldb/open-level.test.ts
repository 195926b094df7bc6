import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { bytes, entries, founders, job, member, position } from '../../testing/conformance/fixtures.ts';
import { newDirectory, reopen } from '../../testing/torture/directories.ts';
import { staggerWriteBuffer } from './database.ts';

test('consecutive member IDs get clearly different write buffers, within the size limit', () => {
  const options = { directory: 'log', name: 'log', writeBufferBytes: 1_000, cacheBytes: 0 };
  for (let first = 1; first < 1_000; first++) {
    const sizes = [first, first + 1, first + 2].map((id) => staggerWriteBuffer(options, member(id)).writeBufferBytes);
    for (const size of sizes) assert.ok(size >= 600 && size <= 1_000, `member ${first}: ${sizes.join()}`);
    const [small = 0, middle = 0, large = 0] = sizes.toSorted((a, b) => a - b);
    assert.ok(middle - small > 80 && large - middle > 80, `members from ${first} on: ${sizes.join()}`);
  }
});

test('two members with the same writes flush their memtables at different times', async (context) => {
  const [first, second] = [await fillsAt(context, 1), await fillsAt(context, 2)];
  assert.notEqual(first.log, second.log, 'log');
  assert.notEqual(first.state, second.state, 'state');
});

const mebibyte = 1_048_576;

/** Counts the 1 MiB writes that fill each memtable, which shows as a new write-ahead log. */
async function fillsAt(context: TestContext, id: number): Promise<Record<'log' | 'state', number>> {
  const owner = { clusterId: 'staggered', memberId: member(id) };
  const directory = await newDirectory(context, owner);
  const storage = await reopen(directory, owner);
  const logOf = async (name: string): Promise<string | undefined> =>
    (await readdir(join(directory, name)))
      .filter((file) => file.endsWith('.log'))
      .toSorted()
      .at(-1);
  const begun = { log: await logOf('log'), state: await logOf('state') };
  const full = { log: 0, state: 0 };
  for (let i = 1; full.log === 0 || full.state === 0; i++) {
    assert.ok(i <= 40, `a memtable takes more than ${i} MiB`);
    await storage.log.persist([job({ term: 1, commit: i - 1, entries: entries(i, i, 1, mebibyte) })]);
    const changes = [{ key: bytes(`key ${i}`), value: new Uint8Array(mebibyte) }];
    await storage.state.checkpoint({
      position: position(i - 1, 1),
      configuration: founders,
      digest: bytes(''),
      changes,
    });
    for (const name of ['log', 'state'] as const) {
      if (full[name] === 0 && (await logOf(name)) !== begun[name]) full[name] = i;
    }
  }
  await storage.close();
  return full;
}
