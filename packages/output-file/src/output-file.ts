import { randomUUID } from 'node:crypto';
import { constants, type Stats, write as writeDescriptor } from 'node:fs';
import { access, copyFile, type FileHandle, lstat, open, readlink, realpath, rename, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';

/** Linux's limit for a chain of symbolic links. */
const maxLinks = 40;
/** Delay before retrying a write to a full non-blocking pipe. */
const fullPipeRetryMs = 5;

export interface OutputFile extends AsyncDisposable {
  /** Whether the content can be read back. `false` for pipes, devices and descriptors. */
  readonly isPlainFile: boolean;
  write(bytes: Uint8Array): Promise<void>;
  /** Makes the written data durable and visible at the path. */
  commit(): Promise<void>;
  /** Closes the file. Without a `commit`, a plain file at the path stays as it was. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Opens a user-specified path for writing, following symbolic links. A regular file is replaced atomically on commit.
 * Pipes, devices and descriptors are written directly. `mode` applies only to new files.
 */
export async function openOutputFile(path: string, { mode = 0o600 }: { mode?: number } = {}): Promise<OutputFile> {
  if (/[/\\]$/.test(path)) {
    throw Object.assign(new Error(`EISDIR: a file name is missing, open '${path}'`), { code: 'EISDIR' });
  }
  const destination = await resolveDestination(path);
  if (typeof destination === 'number') return new Descriptor(destination);
  // Omit O_CREAT, which Linux rejects for another user's pipe in a sticky directory such as /tmp.
  if (destination.stats !== null && !destination.stats.isFile())
    return new Stream(await open(destination.path, constants.O_WRONLY));
  // Check the permission explicitly, because a rename would replace even a read-only file.
  if (destination.stats !== null) await access(destination.path, constants.W_OK);
  const temporary = join(dirname(destination.path), `.conclave-${randomUUID()}.partial`);
  return new Replacement(await open(temporary, 'wx', 0o600), temporary, destination, mode);
}

interface Destination {
  readonly path: string;
  /** `null` if the path does not exist. */
  readonly stats: Stats | null;
}

/** Resolves symbolic links. Returns a number if the path refers to one of this process's file descriptors. */
async function resolveDestination(path: string): Promise<Destination | number> {
  let current = path;
  for (let links = 0; links <= maxLinks; links++) {
    const directory = await realpath(dirname(current));
    current = join(directory, basename(current));
    const descriptor = parseDescriptor(directory, basename(current));
    if (descriptor !== null) return descriptor;
    const stats = await lstat(current).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null;
      throw error;
    });
    if (stats === null || !stats.isSymbolicLink()) return { path: current, stats };
    current = resolve(directory, await readlink(current));
  }
  throw Object.assign(new Error(`ELOOP: more than ${maxLinks} symbolic links, open '${path}'`), { code: 'ELOOP' });
}

/**
 * Recognizes the paths behind `/dev/stdout` and process substitution. Reopening such a path would overwrite a
 * redirected file from its start, and fails for a socket.
 */
function parseDescriptor(directory: string, name: string): number | null {
  const isOwn = directory === '/dev/fd' || directory === `/proc/${process.pid}/fd`;
  return isOwn && /^\d+$/.test(name) ? Number(name) : null;
}

class Replacement implements OutputFile {
  readonly isPlainFile = true;
  readonly #file: FileHandle;
  readonly #temporary: string;
  readonly #destination: Destination;
  readonly #mode: number;
  #state: 'open' | 'closed' | 'renamed' = 'open';

  constructor(file: FileHandle, temporary: string, destination: Destination, mode: number) {
    this.#file = file;
    this.#temporary = temporary;
    this.#destination = destination;
    this.#mode = mode;
  }

  async write(bytes: Uint8Array): Promise<void> {
    await this.#file.writeFile(bytes);
  }

  async commit(): Promise<void> {
    const { path, stats } = this.#destination;
    if (stats !== null) await this.#keepOwner(stats);
    await this.#file.chmod(stats === null ? this.#mode : stats.mode & 0o777);
    await this.#file.sync();
    await this.#close();
    try {
      await rename(this.#temporary, path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error;
      return overwrite(path, this.#temporary);
    }
    this.#state = 'renamed';
    await syncDirectory(dirname(path));
  }

  /** Best effort: only root can change a file's owner. */
  async #keepOwner({ gid, uid }: Stats): Promise<void> {
    const current = await this.#file.stat();
    if (current.uid === uid && current.gid === gid) return;
    await this.#file.chown(uid, gid).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPERM') throw error;
    });
  }

  async #close(): Promise<void> {
    if (this.#state !== 'open') return;
    this.#state = 'closed';
    await this.#file.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#close();
    if (this.#state !== 'renamed') await rm(this.#temporary, { force: true });
  }
}

/** Writes into a file that cannot be replaced because it is a mount point, as single files in containers often are. */
async function overwrite(path: string, source: string): Promise<void> {
  await copyFile(source, path);
  await using file = await open(path, 'r+');
  await file.sync();
}

/** Makes a rename durable. Does nothing on systems that cannot open a directory. */
async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r').catch(() => null);
  try {
    await handle?.sync();
  } finally {
    await handle?.close();
  }
}

/** A pipe or a device. */
class Stream implements OutputFile {
  readonly isPlainFile = false;
  readonly #file: FileHandle;

  constructor(file: FileHandle) {
    this.#file = file;
  }

  async write(bytes: Uint8Array): Promise<void> {
    await this.#file.writeFile(bytes);
  }

  async commit(): Promise<void> {
    await this.#file.sync().catch((error: NodeJS.ErrnoException) => {
      // Pipes and terminals cannot be synced.
      if (error.code !== 'EINVAL' && error.code !== 'ENOTSUP' && error.code !== 'EROFS') throw error;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}

const writeAsync = promisify(writeDescriptor);

class Descriptor implements OutputFile {
  readonly isPlainFile = false;
  readonly #descriptor: number;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  async write(bytes: Uint8Array): Promise<void> {
    let written = 0;
    while (written < bytes.length) {
      try {
        written += (await writeAsync(this.#descriptor, bytes, written)).bytesWritten;
      } catch (error) {
        // Node.js switches a pipe to non-blocking mode when it uses it as stdout.
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
        await delay(fullPipeRetryMs);
      }
    }
  }

  async commit(): Promise<void> {}

  /** Leaves the descriptor open, because this object does not own it. */
  async [Symbol.asyncDispose](): Promise<void> {}
}
