// A scratch folder is `$TMPDIR/conclave-scratch-ID/data`. Its process locks the file `lock` beside it, before it creates
// `data`. The system drops that lock however the process ends. A process ID would not do, because containers can share
// a temporary directory.
import { randomBytes } from 'node:crypto';
import { existsSync, type Stats } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveDestination } from './output/destination.ts';
import { removeLeftovers } from './output/leftovers.ts';
import { type TemporaryPath, temporaryPath } from './output/temporary-path.ts';

const folderPattern = /^conclave-scratch-[\da-f]{16}$/;

/**
 * Creates a private, empty folder for unencrypted data. It is removed on disposal, or when the process ends. If the
 * process is killed, this user's next call removes it.
 */
export async function createScratchFolder(): Promise<TemporaryPath> {
  await removeLeftovers(tmpdir(), folderPattern, isAbandoned);
  await using steps = new AsyncDisposableStack();
  const folder = steps.use(temporaryPath(join(tmpdir(), `conclave-scratch-${randomBytes(8).toString('hex')}`))).path;
  await resolveDestination(folder);
  await mkdir(folder, { mode: 0o700 });
  steps.use(lock(folder));
  const path = join(folder, 'data');
  await mkdir(path, { mode: 0o700 });
  const created = steps.move();
  return { path, [Symbol.asyncDispose]: async () => created.disposeAsync() };
}

/** Throws if the folder is in use. */
function isAbandoned(folder: string, stats: Stats): boolean {
  if (!stats.isDirectory() || !existsSync(join(folder, 'data'))) return false;
  using _lock = lock(folder);
  return true;
}

/** Throws if the lock is taken, also by this process. SQLite is the only part of Node.js that can lock a file. */
function lock(folder: string): Disposable {
  // Most processes never need this module.
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  using steps = new DisposableStack();
  steps.use(new DatabaseSync(join(folder, 'lock'))).exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  return steps.move();
}
