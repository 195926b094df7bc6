// Writing to a user-supplied path preserves symlinks, permissions and special files.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { lstatSync, mkdirSync, readlinkSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { fileCache } from '@conclave/client/file-cache';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';

const directory = temporaryDirectory();
after(() => directory[Symbol.dispose]());

function path(name: string): string {
  return join(directory.path, name);
}

test('the file cache follows symlinks, even to a target that does not exist yet', async () => {
  symlinkSync('second', path('first'));
  symlinkSync('target', path('second'));
  for (const text of ['new', 'replaced']) {
    await fileCache(path('first')).save(text);
    assert.equal(await fileCache(path('target')).load(), text);
  }
  assert.deepEqual([readlinkSync(path('first')), readlinkSync(path('second'))], ['second', 'target']);
});

test('the file cache keeps existing permissions and creates new files with mode 0600', async () => {
  writeFileSync(path('shared'), '', { mode: 0o640 });
  for (const [name, mode] of [
    ['shared', 0o640],
    ['created', 0o600],
  ] as const) {
    await fileCache(path(name)).save('text');
    assert.equal(statSync(path(name)).mode & 0o777, mode, name);
  }
});

test('the file cache rejects a path that is not a regular file and leaves it intact', async () => {
  symlinkSync('loop', path('loop'));
  execFileSync('mkfifo', [path('pipe')]);
  for (const name of ['pipe', 'loop', '.']) {
    const { ino } = lstatSync(path(name));
    await assert.rejects(fileCache(path(name)).save('text'), { name: 'ConclaveError' }, name);
    assert.equal(lstatSync(path(name)).ino, ino, name);
  }
});

test('an export does not write into the data directory that it reads', async () => {
  const data = path('data');
  mkdirSync(join(data, 'log'), { recursive: true });
  for (const file of [join(data, 'CURRENT'), join(data, 'log', 'export.snapshot')]) {
    const { code, stderr } = await runConclave(['data', 'export', data, file]);
    assert.equal(code, 2, stderr);
    assert.match(stderr, /FILE must be outside of the data directory/);
  }
});
