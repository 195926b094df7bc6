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
  /** Makes everything that was written durable, and visible at the path. */
  commit(): Promise<void>;
  /** Closes the file. Without a `commit`, a plain file at the path stays as it was. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Opens a file that a user has named. Replaces a plain file atomically, follows a symbolic link to its target, and
 * writes through to everything else. `mode` is for new files. Rejects with the error of the file system.
 */
export async function openOutputFile(path: string, { mode = 0o600 }: { mode?: number } = {}): Promise<OutputFile> {
  if (/[/\\]$/.test(path)) {
    throw Object.assign(new Error(`EISDIR: a file name is missing, open '${path}'`), { code: 'EISDIR' });
  }
  const found = await resolveDestination(path);
  if (typeof found === 'number') return new Descriptor(found);
  // Not O_CREAT: Linux refuses it for pipes of other users in folders like /tmp.
  if (found.stats !== null && !found.stats.isFile()) return new Stream(await open(found.path, constants.O_WRONLY));
  // Renaming replaces a write-protected file, too.
  if (found.stats !== null) await access(found.path, constants.W_OK);
  const temporary = join(dirname(found.path), `.conclave-${randomUUID()}.partial`);
  return new Replacement(await open(temporary, 'wx', 0o600), temporary, found, mode);
}

interface Destination {
  readonly path: string;
  /** `null` if nothing is there. */
  readonly stats: Stats | null;
}

/** Follows symbolic links to their end. Returns a number for a descriptor of this process. */
async function resolveDestination(path: string): Promise<Destination | number> {
  let at = path;
  for (let links = 0; links <= maxLinks; links++) {
    const folder = await realpath(dirname(at));
    at = join(folder, basename(at));
    const descriptor = parseDescriptor(folder, basename(at));
    if (descriptor !== null) return descriptor;
    const stats = await lstat(at).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null;
      throw error;
    });
    if (stats === null || !stats.isSymbolicLink()) return { path: at, stats };
    at = resolve(folder, await readlink(at));
  }
  throw Object.assign(new Error(`ELOOP: more than ${maxLinks} symbolic links, open '${path}'`), { code: 'ELOOP' });
}

/**
 * Recognizes the paths behind `/dev/stdout` and process substitution. Reopening such a path would overwrite a
 * redirected file from its start, and fails for a socket.
 */
function parseDescriptor(folder: string, name: string): number | null {
  const isOwn = folder === '/dev/fd' || folder === `/proc/${process.pid}/fd`;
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
    const own = await this.#file.stat();
    if (own.uid === uid && own.gid === gid) return;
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

/** Makes the new name durable. Some systems cannot open folders. */
async function syncDirectory(folder: string): Promise<void> {
  const handle = await open(folder, 'r').catch(() => null);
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

const writeAt = promisify(writeDescriptor);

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
        written += (await writeAt(this.#descriptor, bytes, written)).bytesWritten;
      } catch (error) {
        // Node.js switches a pipe to non-blocking mode when it uses it as stdout.
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
        await delay(fullPipeRetryMs);
      }
    }
  }

  async commit(): Promise<void> {}

  /** The descriptor belongs to the process. */
  async [Symbol.asyncDispose](): Promise<void> {}
}
