import { mkdir, open, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isErrno, StorageError } from '../storage-error.ts';

/** Owner only. LevelDB may create world-readable files, so the directory has to protect them. */
export const directoryMode = 0o700;
export const fileMode = 0o600;

/**
 * Creates an absolute path and its missing parents. Returns the topmost directory it had to create.
 *
 * Node's `recursive` option spins forever where mkdir fails with ENOENT, as in /proc (seen in v20.20 and v22).
 */
export async function makeDirectory(directory: string): Promise<string | undefined> {
  const missing: string[] = [];
  for (let path = directory; !(await exists(path)); path = dirname(path)) missing.push(path);
  for (const path of missing.toReversed()) {
    try {
      await mkdir(path, { mode: directoryMode });
    } catch (error) {
      // Another member starting at the same time may have created a shared parent.
      if (!isErrno(error, 'EEXIST')) throw error;
    }
  }
  return missing.at(-1);
}

export async function exists(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if (isErrno(error, 'ENOENT')) return false;
    throw error;
  }
}

/** Makes creations, renames and deletions in a directory durable. LevelDB only does so when it writes a MANIFEST. */
export async function syncDirectory(path: string): Promise<void> {
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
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
