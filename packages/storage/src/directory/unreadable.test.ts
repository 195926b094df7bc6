import assert from 'node:assert/strict';
import promises, { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { RepairFiles } from './repair.ts';
import { findUnreadableFile } from './unreadable.ts';

test('a database that the disk cannot list needs a repair, and does not hold it up', async (context) => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-unreadable-'));
  const state = join(directory.path, 'state');
  await mkdir(state);
  await writeFile(join(state, 'CURRENT'), '');
  const { readdir } = promises;
  let isFailing = true;
  context.mock.method(promises, 'readdir', async (path: string) =>
    isFailing && path === state ? Promise.reject(new Error('EIO: i/o error, scandir')) : readdir(path),
  );
  syncBuiltinESMExports();

  const unreadable = await findUnreadableFile(directory.path);
  assert.equal(unreadable?.problem, 'The disk cannot read state: EIO: i/o error, scandir');
  assert.equal(await new RepairFiles(directory.path).findObstacle(), null);
  assert.equal(await unreadable.hasRecovered(), false);
  isFailing = false;
  assert.equal(await unreadable.hasRecovered(), true);
});
