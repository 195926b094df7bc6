import { realpath, rename } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { syncDirectory } from '@conclave/trust/files';
import { assertUnlocked } from '../leveldb/open-level.ts';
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
    await rename(path, destination);
    await syncDirectory(dirname(path));
    return destination;
  } catch (error) {
    throw asStorageError(error, `Renaming ${path} failed`);
  } finally {
    release();
  }
}
