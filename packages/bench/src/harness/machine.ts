import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** Invalid usage or a missing prerequisite. The process prints the message and exits with code 2. */
export class CannotRunError extends Error {
  override readonly name = 'CannotRunError';
}

/** fdatasync is free on these file systems, which would make the results meaningless. */
const inMemory: ReadonlySet<string> = new Set(['tmpfs', 'ramfs', 'devtmpfs']);

/** A temporary directory on a real disk. */
export class RunDirectory implements Disposable {
  readonly path: string;
  /** A description such as `ext4 on /dev/vda`. */
  readonly fileSystem: string;

  /** @throws CannotRunError if `parent` is on an in-memory file system. */
  constructor(parent: string) {
    const { device, type } = findMount(realpathSync(nearestExistingPath(resolve(parent))));
    this.fileSystem = `${type} on ${device}`;
    if (inMemory.has(type)) {
      throw new CannotRunError(
        `${parent} is on ${type}, an in-memory file system: use --directory to choose a real disk`,
      );
    }
    mkdirSync(parent, { recursive: true });
    this.path = mkdtempSync(join(parent, 'run-'));
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

function nearestExistingPath(path: string): string {
  return existsSync(path) ? path : nearestExistingPath(dirname(path));
}

interface Mount {
  readonly device: string;
  readonly type: string;
}

/** Finds the longest mount point that contains the path. */
function findMount(path: string): Mount {
  if (!existsSync('/proc/self/mounts'))
    throw new CannotRunError('benchmarks require Linux: /proc/self/mounts is missing');
  let mount: Mount = { device: 'unknown', type: 'unknown' };
  let longest = -1;
  for (const line of readFileSync('/proc/self/mounts', 'utf8').split('\n')) {
    const [device = '', mountPoint = '', type = ''] = line.split(' ');
    const containsPath = path === mountPoint || path.startsWith(mountPoint === '/' ? '/' : `${mountPoint}/`);
    if (mountPoint === '' || !containsPath || mountPoint.length < longest) continue;
    longest = mountPoint.length;
    mount = { device, type };
  }
  return mount;
}
