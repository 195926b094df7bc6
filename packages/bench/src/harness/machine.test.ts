import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CannotRunError, RunDirectory } from './machine.ts';

const shm = '/dev/shm';

test('an in-memory file system is rejected', {
  skip: existsSync(shm) ? false : `there is no ${shm}`,
}, () => {
  assert.throws(
    () => new RunDirectory(join(shm, 'conclave-bench-test')),
    (error) => error instanceof CannotRunError && /tmpfs/.test(error.message) && /--directory/.test(error.message),
  );
});

test('the run directory is removed on disposal', () => {
  const parent = join(tmpdir(), 'conclave-bench-test');
  let directory: string;
  {
    using runDirectory = new RunDirectory(parent);
    directory = runDirectory.path;
    assert.ok(existsSync(directory));
    assert.match(runDirectory.fileSystem, /\S on \S/);
  }
  assert.equal(existsSync(directory), false);
});
