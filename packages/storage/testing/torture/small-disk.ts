// A small loop-mounted file system that tests can fill up or cut power to.
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** EXT4_IOC_SHUTDOWN without a journal flush, which discards unsynced data. Uses Python because Node has no ioctl. */
const shutdown =
  'import fcntl,os,struct,sys;fcntl.ioctl(os.open(sys.argv[1],os.O_RDONLY),0x8004587d,struct.pack("I",2))';

export class SmallFileSystem {
  readonly path: string;
  readonly #root: string;

  private constructor(root: string) {
    this.#root = root;
    this.path = join(root, 'disk');
  }

  /** Mounts a 40 MiB disk, or returns the reason to skip the test. */
  static async mount(context: TestContext): Promise<SmallFileSystem | string> {
    if (process.getuid?.() !== 0) return 'mounting a small file system needs root';
    const disk = new SmallFileSystem(await mkdtemp(join(tmpdir(), 'conclave-disk-')));
    context.after(async () => {
      run(disk.#root, 'umount disk || umount -l disk');
      await rm(disk.#root, { recursive: true });
    });
    const failure = run(
      disk.#root,
      'truncate -s 40M image && mkfs.ext4 -q image && mkdir disk && mount -o loop image disk',
    );
    return failure === null ? disk : `no loop-mounted file system: ${failure}`;
  }

  /** Simulates a power loss and remounts. `kill` must end every process that uses the disk. */
  async losePower(kill: () => Promise<void>): Promise<void> {
    const failure = run(this.#root, `python3 -c '${shutdown}' disk`);
    if (failure !== null) throw new Error(failure);
    await kill();
    const remountFailure = run(this.#root, 'umount disk && mount -o loop image disk');
    if (remountFailure !== null) throw new Error(remountFailure);
  }
}

/** Runs a shell script. Returns `null` on success, or the last line of stderr. */
function run(root: string, script: string): string | null {
  const { status, stderr } = spawnSync('sh', ['-c', script], { cwd: root, encoding: 'utf8' });
  return status === 0 ? null : (stderr.trim().split('\n').at(-1) ?? `exit ${status}`);
}
