import { copyFile, link, mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { directoryMode } from '../directory/file-system.ts';
import type { Inspection } from './inspect.ts';
import { type Level, type LevelOptions, openLevel } from './open-level.ts';

/**
 * Opens a copy of a closed database in `folder`, and leaves the original unchanged. The caller deletes the folder.
 *
 * Opening a database creates and deletes files, but writes to none that it needs. So links to those suffice, which take
 * no space. `LOCK` is linked too, so that no other process opens the original meanwhile.
 */
export async function openTrial(folder: string, options: LevelOptions, inspection: Inspection): Promise<Level> {
  // The copy has the name of the original, which messages show.
  const directory = join(folder, options.name);
  await mkdir(directory, { recursive: true, mode: directoryMode });
  const others = (await readdir(options.directory)).filter((name) => name === 'LOCK' || name.endsWith('.blob'));
  for (const name of [...others, ...inspection.files]) {
    const [from, to] = [join(options.directory, name), join(directory, name)];
    // Some file systems lack one kind of link, or both.
    await link(from, to)
      .catch(async () => symlink(from, to))
      .catch(async () => copyFile(from, to));
  }
  return openLevel({ ...options, directory }, inspection);
}
