// LevelDB cannot open a database without writing to it: it rewrites its logs as tables and starts a new MANIFEST. That
// destroys evidence of corruption, so offline tools open a cheap copy of the data directory instead.
import { copyFile, link, mkdir, open, readdir, rm, symlink } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { createScratchFolder } from '@conclave/files/scratch';
import { assertUnlocked } from '../leveldb/database.ts';
import { isErrno, StorageError } from '../storage-error.ts';
import { directoryMode, exists, lockDirectory } from './file-system.ts';
import { isStateName, layoutOf } from './layout.ts';

/** Windows reserves symbolic links for administrators. A hard link needs both paths on one drive. */
const linkFile = process.platform === 'win32' ? link : symlink;

/** A temporary directory that opens like the original. Writes to it never reach the original. */
export interface ReadOnlyCopy extends AsyncDisposable {
  readonly directory: string;
  /** Replaces the copy's path with the original's in an error message. */
  explain(error: unknown): unknown;
}

/**
 * Creates the copy in the system's temporary directory. Rejects with `locked` if the original is in use.
 *
 * Tables and blob files are immutable, so they are linked. Mutable files are copied (about 100 MB at most). `LOCK`
 * is linked too, so opening the copy locks the original.
 */
export async function createReadOnlyCopy(directory: string): Promise<ReadOnlyCopy> {
  const original = resolve(directory);
  await using steps = new AsyncDisposableStack();
  steps.defer(await lockDirectory(original));
  const copy = steps.use(await createScratchFolder());
  try {
    await assertNotRunning(original, copy.path);
    await copyDirectory(original, copy.path);
  } catch (error) {
    throw withOriginalPath(error, copy.path, original);
  }
  const created = steps.move();
  return {
    directory: copy.path,
    explain: (error) => withOriginalPath(error, copy.path, original),
    [Symbol.asyncDispose]: async () => created.disposeAsync(),
  };
}

function withOriginalPath(error: unknown, copy: string, original: string): unknown {
  if (!(error instanceof StorageError)) return error;
  return new StorageError(error.code, error.found.replaceAll(copy, original), { cause: error.cause });
}

/** Runs before copying, because files that a running member deletes meanwhile would look like corruption. */
async function assertNotRunning(original: string, temporary: string): Promise<void> {
  const [from, to] = [layoutOf(original).log, layoutOf(temporary).log];
  const lock = join(from.directory, 'LOCK');
  if (!(await exists(lock))) return;
  await mkdir(to.directory, { mode: directoryMode });
  await linkLock(lock, join(to.directory, 'LOCK'));
  await assertUnlocked(to);
  await rm(to.directory, { recursive: true });
}

async function copyDirectory(original: string, copy: string): Promise<void> {
  const { anchor, log, memberFile } = layoutOf(original);
  for (const name of await readdir(original)) {
    const [from, to] = [join(original, name), join(copy, name)];
    if (name === basename(log.directory) || isStateName(name)) await copyDatabase(from, to);
    // Marker files are copied too, so that opening the copy fails wherever opening the original would.
    else if ([basename(memberFile), basename(anchor)].includes(name) || name.startsWith('member.json.')) {
      await copyFile(from, to);
    }
  }
}

async function copyDatabase(original: string, copy: string): Promise<void> {
  await mkdir(copy, { mode: directoryMode });
  for (const name of await readdir(original)) {
    const [from, to] = [join(original, name), join(copy, name)];
    if (name === 'LOCK') await linkLock(from, to);
    else if (/\.(ldb|sst|blob)$/.test(name)) await linkFile(from, to);
    // Skip LevelDB's diagnostic logs.
    else if (!/^LOG(\.old)?$/.test(name)) await copyFile(from, to);
  }
}

/** Skips the link if LOCK is not writable, as on a read-only mount. LevelDB could not open it. */
async function linkLock(from: string, to: string): Promise<void> {
  try {
    await (await open(from, 'r+')).close();
  } catch (error) {
    // Windows lets no other process open a locked file, or remove a link to it.
    if (isErrno(error, 'EBUSY')) throw new StorageError('locked', `The directory ${dirname(from)} is in use`);
    if (isErrno(error, 'EROFS') || isErrno(error, 'EACCES')) return;
    throw error;
  }
  await linkFile(from, to);
}
