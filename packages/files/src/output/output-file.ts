import { randomUUID } from 'node:crypto';
import { constants, type Stats, write as writeDescriptor } from 'node:fs';
import { access, copyFile, type FileHandle, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { assertNotPlanted, type Destination, resolveDestination, systemError } from './destination.ts';
import { removeLeftovers } from './leftovers.ts';
import { moveOver, openReplacement } from './replacement.ts';
import { temporaryPath } from './temporary-path.ts';

/** Delay before retrying a write to a full non-blocking pipe. */
const fullPipeRetryMs = 5;
/** How long an append waits for a reader that takes nothing from a full pipe. */
const appendStallMs = 1_000;
/** A partial file counts as abandoned after this long without a write. */
const abandonedAfterMs = 3_600_000;
const partialPattern = /^\.conclave-[\da-f-]{36}\.partial$/;

export interface OutputFile extends AsyncDisposable {
  /** Whether the content can be read back. `false` for pipes, devices and descriptors. */
  readonly isPlainFile: boolean;
  write(bytes: Uint8Array): Promise<void>;
  /**
   * Makes the written data durable and visible at the path. A plain file is replaced only once `beforeReplace` has
   * resolved. It gets the path of the finished temporary file.
   */
  commit(beforeReplace?: (temporary: string) => Promise<void>): Promise<void>;
  /** Closes the file. Without a `commit`, a plain file at the path stays as it was. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Opens a user-specified path for writing, following symbolic links. A regular file is replaced atomically on commit.
 * Pipes, devices and descriptors are written directly. `mode` applies only to new files. Rejects with EACCES if
 * another user may have planted any part of the path.
 */
export async function openOutputFile(path: string, { mode = 0o600 }: { mode?: number } = {}): Promise<OutputFile> {
  if (/[/\\]$/.test(path)) throw systemError('EISDIR', `a file name is missing, open '${path}'`);
  const destination = await resolveDestination(path);
  if (destination.descriptor !== null) return descriptorOutput(destination.descriptor);
  if (destination.stats !== null && !destination.stats.isFile()) return streamOutput(await openInPlace(destination, 0));
  return replacingOutput(destination, mode);
}

/** Writes a whole file through `openOutputFile`. */
export async function writeOutputFile(path: string, text: string, options: { mode?: number } = {}): Promise<void> {
  await using file = await openOutputFile(path, options);
  await file.write(Buffer.from(text));
  await file.commit();
}

/** Appends to a file, which is created with mode 0600. Rejects if a pipe has no reader, or a stalled one. */
export async function appendToFile(path: string, text: string): Promise<void> {
  const destination = await resolveDestination(path);
  const { descriptor } = destination;
  // Standard output cannot be reopened if it is a socket, as under systemd, or a pipe that another user created.
  if (descriptor === 1 || descriptor === 2) return writeAll(descriptor, Buffer.from(text), appendStallMs);
  await using file = await openInPlace(destination, constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK);
  await writeAll(file.fd, Buffer.from(text), appendStallMs);
}

/** Checks the file again once it is open, because another user may have planted it since it was resolved. */
async function openInPlace({ descriptor, directory, path }: Destination, flags: number): Promise<FileHandle> {
  const file = await open(path, constants.O_WRONLY | flags | (descriptor === null ? constants.O_NOFOLLOW : 0), 0o600);
  try {
    assertNotPlanted(path, await file.stat(), directory);
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Writes a regular file. */
async function replacingOutput({ path, stats }: Destination, mode: number): Promise<OutputFile> {
  // Check the permission explicitly, because a rename would replace even a read-only file.
  if (stats !== null) await access(path, constants.W_OK);
  await removeLeftovers(dirname(path), partialPattern, (_, { mtimeMs }) => Date.now() - mtimeMs > abandonedAfterMs);
  const temporary = temporaryPath(join(dirname(path), `.conclave-${randomUUID()}.partial`));
  const replacement = await openReplacement(path, temporary.path).catch(async (error: unknown) => {
    await temporary[Symbol.asyncDispose]();
    throw error;
  });
  const replace = async (): Promise<void> => {
    if (!(await moveOver(temporary.path, path))) await overwrite(path, temporary.path);
  };
  return {
    isPlainFile: true,
    write: async (bytes) => replacement.file.writeFile(bytes),
    async commit(beforeReplace) {
      if (stats !== null) await keepOwner(replacement.file, stats);
      await replacement.file.chmod(stats === null ? mode : stats.mode & 0o777);
      await replacement.commit({ beforeReplace, replace });
    },
    async [Symbol.asyncDispose]() {
      await replacement[Symbol.asyncDispose]();
      await temporary[Symbol.asyncDispose]();
    },
  };
}

/** Best effort: only root can change a file's owner, but a member of its group can keep that. */
async function keepOwner(file: FileHandle, { gid, uid }: Stats): Promise<void> {
  const current = await file.stat();
  if (current.uid === uid && current.gid === gid) return;
  for (const owner of [current.uid, uid]) {
    await file.chown(owner, gid).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPERM') throw error;
    });
  }
}

/** Writes into a file that cannot be replaced. */
async function overwrite(path: string, source: string): Promise<void> {
  await copyFile(source, path);
  await using file = await open(path, 'r+');
  await file.sync();
}

/** Writes to a pipe or a device. */
function streamOutput(file: FileHandle): OutputFile {
  return {
    isPlainFile: false,
    write: async (bytes) => file.writeFile(bytes),
    commit: async () =>
      file.sync().catch((error: NodeJS.ErrnoException) => {
        // Pipes and terminals cannot be synced.
        if (error.code !== 'EINVAL' && error.code !== 'ENOTSUP' && error.code !== 'EROFS') throw error;
      }),
    [Symbol.asyncDispose]: async () => file.close(),
  };
}

/** Writes to a descriptor and leaves it open, because the output does not own it. */
function descriptorOutput(descriptor: number): OutputFile {
  return {
    isPlainFile: false,
    write: async (bytes) => writeAll(descriptor, bytes),
    commit: async () => {},
    [Symbol.asyncDispose]: async () => {},
  };
}

const writeAsync = promisify(writeDescriptor);

/** Writes to a file descriptor in the thread pool, and rejects with EAGAIN once it has been full for `maxStallMs`. */
export async function writeAll(descriptor: number, bytes: Uint8Array, maxStallMs: number = Infinity): Promise<void> {
  let written = 0;
  let stalledMs = 0;
  while (written < bytes.length) {
    try {
      written += (await writeAsync(descriptor, bytes, written)).bytesWritten;
      stalledMs = 0;
    } catch (error) {
      // Node.js switches a pipe to non-blocking mode when it uses it as stdout.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN' || stalledMs >= maxStallMs) throw error;
      await delay(fullPipeRetryMs);
      stalledMs += fullPipeRetryMs;
    }
  }
}
