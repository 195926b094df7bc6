import { readdir, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { resolveDestination } from '@conclave/files/output';
import { isErrno, StorageError } from '../storage-error.ts';

/** Owner only. LevelDB may create world-readable files, so the directory has to protect them. */
export const directoryMode = 0o700;
export const fileMode = 0o600;

/**
 * Rejects if an existing data directory belongs to another user, or if another user could have planted its contents.
 * Root could use any directory, but the files that it creates would lock the owner out.
 */
export async function assertOwnDirectory(directory: string): Promise<void> {
  const { uid } = await stat(directory);
  const user = process.geteuid?.() ?? uid;
  if (uid !== user) {
    throw new StorageError('wrong-owner', `${directory} belongs to user ${uid}, but this process runs as user ${user}`);
  }
  for (const name of await readdir(directory)) await resolveDestination(join(directory, name));
}

/** Unlike `existsSync`, this rejects if the disk fails. */
export async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(nullIfMissing)) !== null;
}

/** A rejection handler that returns `null` for a missing file, and rethrows any other error. */
export function nullIfMissing(error: unknown): null {
  if (isErrno(error, 'ENOENT')) return null;
  throw error;
}

const lockedDirectories = new Set<string>();

/**
 * Guards against opening an existing directory twice in this thread, and returns the release function. Rejects with
 * `locked`.
 *
 * LevelDB's lock only keeps other processes out. A second attempt in the same process closes a descriptor of LOCK,
 * which drops the POSIX lock of the first (env_posix.cc, LockFile).
 */
export async function lockDirectory(directory: string): Promise<() => void> {
  const path = await realpath(directory);
  if (lockedDirectories.has(path)) throw new StorageError('locked', `This process already has ${path} open`);
  lockedDirectories.add(path);
  return () => lockedDirectories.delete(path);
}
