// A bad sector shows as a failed read, and so does all damage on ZFS and Btrfs. A cable or a network volume can cause
// the same error temporarily. Only reading the file again tells them apart.
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { finished } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { causeMessage, isDiskError } from '../storage-error.ts';
import { isStateName, layoutOf } from './layout.ts';

const attempts = 3;
const attemptIntervalMs = 200;
/** LevelDB's files that hold no data. Closing `LOCK` would also release it. */
const ignoredNames = new Set(['LOCK', 'LOG', 'LOG.old']);

export interface UnreadableFile {
  /** Names the file and the error. */
  readonly problem: string;
  /** Reads the file once more, and resolves to whether the disk has recovered. */
  hasRecovered(): Promise<boolean>;
}

/** Reads what a member needs, and returns the first file or folder on which the disk fails in several attempts. */
export async function findUnreadableFile(directory: string): Promise<UnreadableFile | null> {
  const { anchor, key, log, memberFile } = layoutOf(resolve(directory));
  const names = [memberFile, key, anchor].map((path) => basename(path));
  const list = async (path: string): Promise<string[]> => readdir(path).catch(() => []);
  for (const database of (await list(directory)).filter((name) => name === log.name || isStateName(name))) {
    const files = (await list(join(directory, database))).filter((name) => !ignoredNames.has(name));
    names.push(database, ...files.map((name) => join(database, name)));
  }
  for (const name of names) {
    const path = join(directory, name);
    let reason = await findReadError(path);
    for (let attempt = 1; reason !== null && attempt < attempts; attempt++) {
      await delay(attemptIntervalMs);
      reason = await findReadError(path);
    }
    if (reason === null) continue;
    const hasRecovered = async (): Promise<boolean> => (await findReadError(path)) === null;
    return { problem: `The disk cannot read ${name}: ${reason}`, hasRecovered };
  }
  return null;
}

/** Other errors, such as too many open files, say nothing about the disk. */
async function findReadError(path: string): Promise<string | null> {
  try {
    if ((await stat(path)).isDirectory()) await readdir(path);
    else await finished(createReadStream(path, { highWaterMark: 1_048_576 }).resume());
    return null;
  } catch (error) {
    return isDiskError(error) ? causeMessage(error) : null;
  }
}
