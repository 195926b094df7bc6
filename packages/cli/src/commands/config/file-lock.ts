// Lets only one `render` command at a time change a file.
import { lstat, rm, writeFile } from 'node:fs/promises';
import { DatabaseSync } from 'node:sqlite';
import { resolveDestination } from '@conclave/trust/files';
import { NegativeResult } from '../../exit.ts';
import { hasCode, siblingOf } from './replace-file.ts';

/** A `brief` holder soon ends by itself. A `lasting` one keeps the file current until it is stopped. */
export type Holder = 'brief' | 'lasting';

const busy = 5;

/**
 * Returns the lock, or the kind of command that has it. Node.js has file locks only through SQLite. Unlike a process ID,
 * they end with a crash and hold across containers.
 */
export async function tryLock(file: string, holder: Holder): Promise<AsyncDisposable | Holder> {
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
  let other: Holder = 'lasting';
  try {
    const database = lock.use(new DatabaseSync(path));
    // This reads the file, which only an exclusive lock prevents.
    database.exec('PRAGMA journal_mode = MEMORY');
    other = 'brief';
    database.exec(holder === 'brief' ? 'BEGIN IMMEDIATE' : 'BEGIN EXCLUSIVE');
  } catch (error) {
    if ((error as { readonly errcode?: number }).errcode === busy) return other;
    const advice = 'If no other `render` command runs for this file, delete it';
    throw new NegativeResult(`cannot lock ${path}: ${(error as Error).message}. ${advice}`);
  }
  // The previous holder has removed the file that this process opened.
  if (before === undefined || before !== (await inode())) return 'brief';
  lock.defer(async () => rm(path, { force: true }).catch(() => {}));
  return lock.move();
}
