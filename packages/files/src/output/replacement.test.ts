import assert from 'node:assert/strict';
import { mkdtempDisposable, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openReplacement, replaceDataFile } from './replacement.ts';

const createDirectory = async () => mkdtempDisposable(join(tmpdir(), 'conclave-replacement-'));

test('a data file gets mode 0600, and a leftover in the place of its temporary file is not written to', async () => {
  await using folder = await createDirectory();
  const [path, other] = [join(folder.path, 'file'), join(folder.path, 'other')];
  for (const each of [path, other]) await writeFile(each, 'old', { mode: 0o644 });
  await symlink(other, `${path}.new`);
  await replaceDataFile(path, 'new');
  assert.deepEqual([await readFile(path, 'utf8'), await readFile(other, 'utf8')], ['new', 'old']);
  assert.equal((await stat(path)).mode & 0o777, 0o600);
  assert.deepEqual((await readdir(folder.path)).toSorted(), ['file', 'other']);
});

test('a check sees the whole new content, and its failure leaves the old file', async () => {
  await using folder = await createDirectory();
  const path = join(folder.path, 'file');
  await writeFile(path, 'old');
  await using replacement = await openReplacement(path, join(folder.path, 'temporary'));
  await replacement.file.writeFile('new');
  const beforeReplace = async (temporary: string): Promise<void> => {
    throw new Error(`refused ${await readFile(temporary, 'utf8')}`);
  };
  await assert.rejects(replacement.commit({ beforeReplace }), /refused new/);
  assert.equal(await readFile(path, 'utf8'), 'old');
});
