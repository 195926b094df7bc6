// A dedicated file system for one member, which a test can fill up and free again.
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { unmountBelow } from './mounts.ts';

/** Exceeds a member's minimum free space (256 MiB) plus its reserve (96 MiB). The image is sparse. */
const diskMib = 1024;

export class SmallDisk implements Disposable {
  /** Mount point. */
  readonly path: string;
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
    this.path = join(folder, 'disk');
  }

  /** Loop-mounts an ext4 image in a new folder. Returns the reason if that is not possible. */
  static mount(folder: string): SmallDisk | string {
    if (process.platform !== 'linux') return 'a loop-mounted disk needs Linux';
    if (process.getuid?.() !== 0) return 'mounting a disk needs root';
    const disk = new SmallDisk(folder);
    mkdirSync(disk.path, { recursive: true });
    const failure = runScript(
      folder,
      `truncate -s ${diskMib}M image && mkfs.ext4 -q -m 0 image && mount -o loop image disk`,
    );
    if (failure === null) return disk;
    rmSync(folder, { recursive: true });
    return `no loop-mounted file system: ${failure}`;
  }

  get freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.path);
    return bavail * bsize;
  }

  /** Fills the disk to the last byte. */
  fill(): void {
    this.#run(`fallocate -l ${this.freeBytes} other || true; cat /dev/zero > rest || true`);
  }

  /** Fills the disk until only `bytes` are free. */
  fillExcept(bytes: number): void {
    this.#run(`fallocate -l ${this.freeBytes - bytes} other`);
  }

  #run(script: string): void {
    const failure = runScript(this.path, script);
    if (failure !== null) throw new Error(failure);
  }

  free(): void {
    rmSync(join(this.path, 'other'), { force: true });
    rmSync(join(this.path, 'rest'), { force: true });
  }

  [Symbol.dispose](): void {
    unmountBelow(this.#folder);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

export interface Disks extends Disposable {
  readonly byMember: ReadonlyMap<number, SmallDisk>;
  /** Why a disk could not be mounted, or `null` if all were. */
  readonly reason: string | null;
  /** Returns the member's data directory, or `undefined` if the member has no disk. */
  directoryOf(id: number): string | undefined;
}

/** Mounts one disk per member under `folder`. */
export function mountDisks(folder: string, members: number): Disks {
  const byMember = new Map<number, SmallDisk>();
  let reason: string | null = null;
  for (let id = 1; id <= members && reason === null; id++) {
    const disk = SmallDisk.mount(join(folder, `disk-${id}`));
    if (typeof disk === 'string') reason = disk;
    else byMember.set(id, disk);
  }
  return {
    byMember,
    reason,
    directoryOf: (id) => {
      const disk = byMember.get(id);
      return disk === undefined ? undefined : join(disk.path, 'member');
    },
    [Symbol.dispose]: () => {
      for (const disk of byMember.values()) disk[Symbol.dispose]();
    },
  };
}

/** Runs a shell script. Returns null on success, otherwise the last line of stderr. */
function runScript(folder: string, script: string): string | null {
  const { status, stderr } = spawnSync('sh', ['-c', script], { cwd: folder, encoding: 'utf8' });
  return status === 0 ? null : (stderr.trim().split('\n').at(-1) ?? `exit ${status}`);
}
