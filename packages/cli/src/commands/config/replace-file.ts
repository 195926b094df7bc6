// Gives a file new content without changing who can read it, or under which names.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants, type Stats } from 'node:fs';
import { access, type FileHandle, lstat, open, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, extname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { moveOver, openReplacement, resolveDestination, temporaryPath } from '@conclave/files/output';
import { NegativeResult } from '../../exit.ts';

/** Returns the path of a file that belongs to `path`. The dot hides it from patterns such as `include conf.d/*`. */
export function siblingOf(path: string, suffix: string): string {
  return join(dirname(path), `.${basename(path)}.conclave-${suffix}`);
}

/** Returns whether a new file can take the place of this one without losing its owner, group or hard links. */
export function isReplaceable({ gid, nlink, uid }: Stats): boolean {
  const user = process.geteuid?.() ?? 0;
  return nlink === 1 && (user === 0 || (user === uid && process.getgroups?.().includes(gid) === true));
}

interface ReplaceOptions {
  /** Gets the path of the finished temporary file, and can reject to leave the file as it is. */
  readonly prepare?: (temporary: string) => Promise<void>;
  /** Checkers choose their parser by the extension. Otherwise it is hidden from programs that watch `*.yml`. */
  readonly keepsExtension?: boolean;
}

/** Replaces the file atomically if it can, and otherwise overwrites it. `stats` is `null` for a new file. */
export async function replaceFile(
  path: string,
  stats: Stats | null,
  content: Buffer,
  { keepsExtension, prepare }: ReplaceOptions = {},
): Promise<void> {
  const isInPlace = stats !== null && !isReplaceable(stats);
  await using temporary = temporaryPath(siblingOf(path, `new${keepsExtension ? extname(path) : ''}`));
  await using replacement = await openReplacement(path, temporary.path);
  if (stats !== null && !isInPlace) await copyAttributes(path, stats, replacement.file);
  await replacement.file.writeFile(content);
  const replace = async (): Promise<void> => {
    if (isInPlace || !(await moveOver(temporary.path, path))) await overwrite(path, content);
  };
  await replacement.commit({ beforeReplace: prepare, replace });
}

/** Writes the part that needs more space first, so that a full disk leaves the old content intact. */
export async function overwrite(path: string, content: Buffer): Promise<void> {
  await using file = await open(path, constants.O_WRONLY | constants.O_NOFOLLOW);
  const { size } = await file.stat();
  const write = async (start: number, end: number): Promise<void> => {
    for (let at = start; at < end;) at += (await file.write(content, at, end - at, at)).bytesWritten;
  };
  await write(size, content.length).catch(async (error: unknown) => {
    await file.truncate(size);
    throw error;
  });
  await write(0, Math.min(size, content.length));
  await file.truncate(content.length);
  await file.sync();
}

async function copyAttributes(path: string, { gid, mode, uid }: Stats, to: FileHandle): Promise<void> {
  // A rename would replace even a read-only file.
  await access(path, constants.W_OK);
  await using from = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW);
  // Node.js cannot read ACLs or SELinux labels, but GNU cp can. Another user cannot redirect a descriptor.
  const flags = ['--attributes-only', '--preserve=all', '--no-preserve=timestamps'];
  const cp = spawn('cp', [...flags, '/dev/fd/3', '/dev/fd/4'], {
    stdio: ['ignore', 'ignore', 'ignore', from.fd, to.fd],
  });
  await once(cp, 'exit').catch(() => {});
  await to.chown(uid, gid);
  await to.chmod(mode & 0o777);
}

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '');
}

/** The command that has a file's lock, which lets only one `render` command at a time change it. */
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
