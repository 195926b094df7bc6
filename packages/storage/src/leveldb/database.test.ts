import assert from 'node:assert/strict';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { bytes, text } from '../../testing/conformance/fixtures.ts';
import { temporaryDirectory } from '../../testing/torture/directories.ts';
import { createDatabase, readRange } from './database.ts';

test('a table that cannot be opened fails the read, instead of uncovering older values', async (context) => {
  const directory = await temporaryDirectory(context);
  await using db = await createDatabase({ directory, name: 'test', writeBufferBytes: 65_536, cacheBytes: 0 });
  // Each start turns the write-ahead log into a table. The last one opens no table.
  for (const values of [['old'], ['new'], []]) {
    for (const value of values) for (const key of ['a', 'b', 'c']) await db.put(bytes(key), bytes(value));
    await db.close();
    await db.open({ errorIfExists: false });
  }
  const newest = (await readdir(directory)).toSorted().findLast((name) => name.endsWith('.ldb'));
  await rm(join(directory, newest ?? ''));

  await using iterator = db.iterator();
  assert.equal(text((await iterator.nextv(1))[0]?.[1] ?? null), 'old', 'LevelDB no longer hides the error');
  for (const reverse of [false, true]) await assert.rejects(readRange(db, { reverse }, 1), /No such file/);
});
