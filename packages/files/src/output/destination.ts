// Follows a path as the kernel does, but refuses anything on the way that another user may have planted. Linux has
// similar rules (fs.protected_symlinks and others), but they are optional and do not cover directories or a rename.
import type { Stats } from 'node:fs';
import { lstat, mkdir, readlink } from 'node:fs/promises';
import { dirname, isAbsolute, join, parse, sep } from 'node:path';

/** Linux's limit for a chain of symbolic links. */
const maxLinks = 40;
const writableByOthers = 0o022;

export interface Destination {
  /** Absolute, and without symbolic links unless it names a descriptor. */
  readonly path: string;
  /** `null` if the path does not exist. */
  readonly stats: Stats | null;
  /** The nearest existing directory above the path. */
  readonly directory: Stats;
  /** The file descriptor of this process that the path names, or `null`. */
  readonly descriptor: number | null;
}

/** Rejects with EACCES if another user may have planted any part of the path. The path need not exist. */
export async function resolveDestination(path: string): Promise<Destination> {
  const absolute = isAbsolute(path) ? path : `${process.cwd()}${sep}${path}`;
  const names = splitPath(absolute);
  const links = new Map<string, Stats>();
  let current = parse(absolute).root;
  let stats: Stats | null = await lstat(current);
  let directory = stats;
  let followed = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const parent = current;
    current = join(parent, name);
    directory = stats ?? directory;
    stats = await lstatIfExists(current);
    if (stats === null || name === '..') continue;
    if (names.length === 0 && isDescriptorDirectory(parent)) {
      await assertLinksStayHome(links, directory);
      return { path: current, stats, directory, descriptor: Number(name) };
    }
    assertNotPlanted(current, stats, directory);
    if (!stats.isSymbolicLink()) continue;
    if (++followed > maxLinks) throw systemError('ELOOP', `more than ${maxLinks} symbolic links in ${path}`);
    links.set(current, stats);
    const target = await readlink(current);
    names.unshift(...splitPath(target));
    current = isAbsolute(target) ? parse(target).root : parent;
    stats = await lstat(current);
  }
  await assertLinksStayHome(links, stats?.isDirectory() === true ? stats : directory);
  return { path: current, stats, directory, descriptor: null };
}

/**
 * Creates a directory and its missing parents with mode 0700, and returns the topmost one that it had to create.
 * Rejects like `resolveDestination`.
 *
 * Node's `recursive` option would go on below a parent that another user has planted meanwhile.
 */
export async function makeDirectory(path: string): Promise<string | undefined> {
  const missing: string[] = [];
  let next = (await resolveDestination(path)).path;
  for (; (await lstatIfExists(next)) === null; next = dirname(next)) missing.push(next);
  for (const directory of missing.toReversed()) {
    await mkdir(directory, { mode: 0o700 }).catch(async (error: NodeJS.ErrnoException) => {
      // Another member may have created a shared parent meanwhile.
      if (error.code !== 'EEXIST') throw error;
      await resolveDestination(directory);
    });
  }
  // Another user may have been faster.
  await resolveDestination(path);
  return missing.at(-1);
}

/** In a directory that others can write to, an entry must belong to this user, root or the directory's owner. */
export function assertNotPlanted(path: string, stats: Stats, directory: Stats): void {
  if (process.geteuid === undefined || (directory.mode & writableByOthers) === 0) return;
  const place = 'and other users can write to its directory: remove it or use another path';
  if (!isTrusted(stats.uid) && stats.uid !== directory.uid) {
    throw systemError('EACCES', `${path} belongs to user ${stats.uid}, ${place}`);
  }
  // The owner of a file says nothing about who created a hard link to it.
  if (!stats.isDirectory() && stats.nlink > 1) throw systemError('EACCES', `${path} is a hard link, ${place}`);
}

/** Keeps a service user from leading root to /etc/passwd through a link in the service's own directory. */
async function assertLinksStayHome(links: ReadonlyMap<string, Stats>, directory: Stats): Promise<void> {
  for (const [link, { uid }] of links) {
    if (isTrusted(uid) || uid === directory.uid) continue;
    // In a user namespace, root has another ID. /proc shows which.
    if (uid === (await lstatIfExists('/proc'))?.uid) continue;
    throw systemError('EACCES', `the link ${link} of user ${uid} leads out of that user's directories: use its target`);
  }
}

function isTrusted(uid: number): boolean {
  return uid === 0 || uid === process.geteuid?.();
}

/**
 * Recognizes the paths behind `/dev/stdout` and process substitution. Reopening such a path would overwrite a
 * redirected file from its start, and fails for a socket.
 */
function isDescriptorDirectory(directory: string): boolean {
  return directory === '/dev/fd' || directory === `/proc/${process.pid}/fd`;
}

function splitPath(path: string): string[] {
  const names = path.slice(parse(path).root.length).split(sep === '/' ? '/' : /[/\\]/);
  return names.filter((name) => name !== '' && name !== '.');
}

async function lstatIfExists(path: string): Promise<Stats | null> {
  return lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw error;
  });
}

export function systemError(code: string, message: string): Error {
  return Object.assign(new Error(`${code}: ${message}`), { code });
}
