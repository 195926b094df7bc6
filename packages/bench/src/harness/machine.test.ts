import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { CannotRunError, RunDirectory } from './machine.ts';

const shm = '/dev/shm';

test('an in-memory file system is rejected', {
  skip: existsSync(shm) ? false : `there is no ${shm}`,
}, () => {
  assert.throws(
    () => new RunDirectory(shm),
    (error) => error instanceof CannotRunError && /tmpfs/.test(error.message) && /--directory/.test(error.message),
  );
});

test('the run directory is removed on disposal', { skip: requires('linux') }, () => {
  using parent = temporaryDirectory();
  let directory: string;
  {
    using runDirectory = new RunDirectory(join(parent.path, 'missing'));
    directory = runDirectory.path;
    assert.ok(existsSync(directory));
    assert.match(runDirectory.fileSystem, /\S on \S/);
  }
  assert.equal(existsSync(directory), false);
});
