// The one way to replace a file: write a temporary file, sync it, rename it, and sync the directory.
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

export interface Replacement extends AsyncDisposable {
  /** The temporary file. It starts with mode 0600. Disposal closes it, but does not remove it. */
  readonly file: FileHandle;
  commit(options?: CommitOptions): Promise<void>;
}

interface CommitOptions {
  /** Gets the path of the finished temporary file, and can reject to leave the old file as it is. */
  readonly beforeReplace?: ((temporary: string) => Promise<void>) | undefined;
  /** Takes the place of the durable rename. A user's file may be one that cannot be renamed over. */
  readonly replace?: () => Promise<void>;
}

/** Starts to replace `path` through `temporary`, which must be in the same directory. */
export async function openReplacement(path: string, temporary: string): Promise<Replacement> {
  // A crash may have left it.
  await rm(temporary, { force: true });
  const file = await open(temporary, 'wx', 0o600);
  return {
    file,
    async commit({ beforeReplace, replace = async () => renameDurably(temporary, path) } = {}) {
      await file.sync();
      await file.close();
      await beforeReplace?.(temporary);
      await replace();
    },
    [Symbol.asyncDispose]: async () => file.close(),
  };
}

/** Replaces a file of a data directory atomically and durably. A failure can leave `PATH.new` behind. */
export async function replaceDataFile(path: string, text: string): Promise<void> {
  await using replacement = await openReplacement(path, `${path}.new`);
  await replacement.file.writeFile(text);
  await replacement.commit();
}

/** Renames a file or a directory within its parent, and syncs the parent. */
export async function renameDurably(source: string, path: string): Promise<void> {
  await rename(source, path);
  await syncDirectory(dirname(path));
}

/** Like `renameDurably`, for a user's file. Returns false if it is a mount point, as single files in containers are. */
export async function moveOver(source: string, path: string): Promise<boolean> {
  try {
    await renameDurably(source, path);
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (syscall === 'rename' && code === 'EBUSY') return false;
    // A user can have the permission to write to a directory, but not to open it.
    if (syscall !== 'open') throw error;
  }
  return true;
}

/**
 * Makes creations, renames and deletions in a directory durable. Does nothing on Windows, which refuses to sync the
 * read-only handle of a directory (nodejs/node#3879).
 */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  await using handle = await open(path, 'r');
  await handle.sync();
}
