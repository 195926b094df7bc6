import { copyFile, link, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { directoryMode } from '../directory/file-system.ts';
import type { Inspection } from './inspect.ts';
import { type Level, type LevelOptions, openLevel } from './open-level.ts';

/**
 * Runs `check` on a temporary copy of a closed database, and leaves the original unchanged.
 *
 * Opening a database creates and deletes files, but appends to none. So hard links suffice, which take no space.
 */
export async function tryLevel(
  options: LevelOptions,
  inspection: Inspection,
  check: (level: Level) => Promise<unknown>,
): Promise<void> {
  const folder = `${options.directory}.trial`;
  // The copy has the name of the original, which messages show.
  const directory = join(folder, options.name);
  await rm(folder, { recursive: true, force: true });
  try {
    await mkdir(directory, { recursive: true, mode: directoryMode });
    for (const name of await readdir(options.directory)) {
      if (!/^(CURRENT|MANIFEST-\d+|\d+\.(log|ldb|blob))$/.test(name)) continue;
      const [from, to] = [join(options.directory, name), join(directory, name)];
      // Some file systems have no hard links.
      await link(from, to).catch(async () => copyFile(from, to));
    }
    const level = await openLevel({ ...options, directory }, inspection);
    try {
      await check(level);
    } finally {
      await level.close();
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
