import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { renameDurably } from '@conclave/files/output';
import { assertUnlocked } from '../leveldb/database.ts';
import { asStorageError } from '../storage-error.ts';
import { assertOwnDirectory, exists, lockDirectory } from './file-system.ts';
import { classifyDirectory, layoutOf } from './layout.ts';

/**
 * Renames a member's directory to make room for a restore, and returns its new path. Returns `null` if it holds no
 * member, so that a mistyped path moves nothing. Rejects with `locked` if the member is running, or with `wrong-owner`.
 */
export async function moveAside(directory: string): Promise<string | null> {
  const layout = layoutOf(resolve(directory));
  const { kind } = await classifyDirectory(layout);
  // In the middle of a repair, only the roster is left.
  if (kind !== 'initialized' && kind !== 'no-member-file' && !(await exists(layout.roster))) return null;
  await assertOwnDirectory(layout.directory);
  const path = await realpath(directory);
  const destination = `${path}.${new Date().toISOString().replaceAll(/[-:.]/g, '')}`;
  const release = await lockDirectory(path);
  try {
    if (await exists(layout.log.directory)) await assertUnlocked(layout.log);
    await renameDurably(path, destination);
    return destination;
  } catch (error) {
    throw asStorageError(error, `Renaming ${path} failed`);
  } finally {
    release();
  }
}

/** Returns the paths to which `moveAside` has renamed a directory, as far as its parent can be listed. */
export async function listMovedAside(directory: string): Promise<string[]> {
  const path = await realpath(directory).catch(() => resolve(directory));
  const names = await readdir(dirname(path)).catch((): string[] => []);
  const isMoved = (name: string): boolean => /^(.*)\.\d{8}T\d{9}Z$/.exec(name)?.[1] === basename(path);
  return names.filter(isMoved).map((name) => join(dirname(path), name));
}
