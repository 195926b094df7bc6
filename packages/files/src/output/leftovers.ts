import type { Stats } from 'node:fs';
import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Removes what this user's killed processes have left in `directory`: the entries whose name matches, and for which
 * `isAbandoned` holds. It never fails, because the caller's own work does not depend on it.
 */
export async function removeLeftovers(
  directory: string,
  pattern: RegExp,
  isAbandoned: (path: string, stats: Stats) => boolean,
): Promise<void> {
  const names = await readdir(directory).catch(() => []);
  const removals = names
    .filter((name) => pattern.test(name))
    .map(async (name) => {
      const path = join(directory, name);
      const stats = await lstat(path);
      const isOwn = stats.uid === (process.geteuid?.() ?? stats.uid);
      if (isOwn && isAbandoned(path, stats)) await rm(path, { recursive: true, force: true });
    });
  await Promise.allSettled(removals);
}
