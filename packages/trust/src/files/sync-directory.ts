import { open } from 'node:fs/promises';

/**
 * Makes creations, renames and deletions in a directory durable. Does nothing on Windows, which refuses to sync the
 * read-only handle of a directory (nodejs/node#3879).
 */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  await using handle = await open(path, 'r');
  await handle.sync();
}
