// Lets only one `render` command at a time change a file.
import { lstat, readFile, rm, writeFile } from 'node:fs/promises';
import { DatabaseSync } from 'node:sqlite';
import { resolveDestination } from '@conclave/trust/files';
import { NegativeResult } from '../../exit.ts';
import { hasCode, siblingOf } from './replace-file.ts';

/** The command that has a lock. */
export interface Holder {
  /** The whole key of the document with which it keeps the file current, or `null` if it soon ends by itself. */
  readonly follows: string | null;
}

const busy = 5;

/**
 * Returns the lock, or who has it. Node.js has file locks only through SQLite. Unlike a process ID, they end with a
 * crash and hold across containers.
 */
export async function tryLock(file: string, { follows }: Holder): Promise<AsyncDisposableStack | Holder> {
  const { path: note } = await resolveDestination(siblingOf(file, 'holder-of-lock'));
  const { path } = await resolveDestination(siblingOf(file, 'lock'));
  try {
    await writeFile(path, '', { flag: 'wx', mode: 0o600 });
  } catch (error) {
    // A full disk must not block a rollback. Any other cause also stops the first write, which explains it.
    if (!hasCode(error, 'EEXIST')) return new AsyncDisposableStack();
  }
  const inode = async (): Promise<number | undefined> => (await lstat(path).catch(() => undefined))?.ino;
  const before = await inode();
  await using lock = new AsyncDisposableStack();
  try {
    const database = lock.use(new DatabaseSync(path));
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE');
  } catch (error) {
    if ((error as { readonly errcode?: number }).errcode === busy)
      return { follows: (await readFile(note, 'utf8').catch(() => '')) || null };
    const advice = 'If no other `render` command runs for this file, delete it';
    throw new NegativeResult(`cannot lock ${path}: ${(error as Error).message}. ${advice}`);
  }
  // The previous holder has removed the file that this process opened.
  if (before === undefined || before !== (await inode())) return { follows: null };
  lock.defer(async () => rm(path, { force: true }).catch(() => {}));
  await rm(note, { force: true });
  lock.defer(async () => rm(note, { force: true }));
  // Without the note, other commands only wait longer.
  if (follows !== null) await writeFile(note, follows, { flag: 'wx', mode: 0o600 }).catch(() => {});
  return lock.move();
}
