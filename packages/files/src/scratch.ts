// A scratch folder is `$TMPDIR/conclave-scratch-ID/data`. Its process locks the file `lock` beside it, and only then
// creates `data`. The system drops that lock however the process ends. A process ID would not do, because containers
// can share a temporary directory.
import { randomUUID } from 'node:crypto';
import { existsSync, type Stats } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { resolveDestination } from './output/destination.ts';
import { removeLeftovers } from './output/leftovers.ts';
import { type TemporaryPath, temporaryPath } from './output/temporary-path.ts';

const folderPattern = /^conclave-scratch-[\da-f-]{36}$/;

/**
 * Creates a private, empty folder for unencrypted data. It is removed on disposal, or when the process ends. If the
 * process is killed, this user's next call removes it.
 */
export async function createScratchFolder(): Promise<TemporaryPath> {
  const parent = resolve(tmpdir());
  await removeLeftovers(parent, folderPattern, isAbandoned);
  const steps = new AsyncDisposableStack();
  const folder = steps.use(temporaryPath(join(parent, `conclave-scratch-${randomUUID()}`))).path;
  const path = join(folder, 'data');
  try {
    await resolveDestination(folder);
    await mkdir(folder, { mode: 0o700 });
    steps.use(lock(folder));
    await mkdir(path, { mode: 0o700 });
  } catch (cause) {
    // The removal can fail for the same reason.
    await steps.disposeAsync().catch(() => {});
    const advice = 'set TMPDIR to another folder';
    throw new Error(`cannot create and lock a folder in ${parent}: ${advice} (${(cause as Error).message})`, { cause });
  }
  return { path, [Symbol.asyncDispose]: async () => steps.disposeAsync() };
}

/** Rethrows the error of a write to a scratch folder. If the disk is full, it says which one, and what it needs. */
export function rethrowScratchError(error: unknown, room: 'one copy' | 'two copies' | 'three copies'): never {
  if (!isFull(error)) throw error;
  const advice = `set TMPDIR to a folder with room for ${room} of the data`;
  throw new Error(`${resolve(tmpdir())} is full: ${advice}`, { cause: error });
}

function isFull(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { cause, code } = error as NodeJS.ErrnoException;
  // The second is the code of a `StorageError`.
  return code === 'ENOSPC' || code === 'no-space' || isFull(cause);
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
