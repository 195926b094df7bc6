// A disk that fails on command, for processes on Linux that run the real LevelDB.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';

const [opens, reads, changes] = [1, 2, 4];
/** The calls that can fail with each error. */
const kindsByError = { EIO: opens | reads | changes, ENOSPC: changes, EROFS: changes, EMFILE: opens };

export const diskErrors = ['EIO', 'ENOSPC', 'EROFS', 'EMFILE'] as const;
export type DiskError = (typeof diskErrors)[number];

export interface DiskFault {
  readonly error: DiskError;
  /** Only calls on paths that start with this are counted, and fail. */
  readonly prefix: string;
  /** The number of calls that succeed first. */
  readonly skipped: number;
  /** If true, all later calls fail too. */
  readonly isLasting: boolean;
}

/** The layout of `control` in failing-disk.c. */
const offsets = { kinds: 0, error: 4, skipped: 8, failures: 12, prefix: 16, first: 512, end: 1_024 };

export class FailingDisk {
  readonly #control: string;

  private constructor(control: string) {
    this.#control = control;
  }

  /** Compiles the library into an existing directory. Needs gcc. */
  static create(directory: string): FailingDisk {
    const control = join(directory, 'failing-disk');
    execFileSync('gcc', ['-shared', '-fPIC', '-o', `${control}.so`, join(import.meta.dirname, 'failing-disk.c')]);
    writeFileSync(control, Buffer.alloc(offsets.end));
    return new FailingDisk(control);
  }

  /** Returns the disk of a process that was started with `environment`. */
  static ofThisProcess(): FailingDisk {
    return new FailingDisk(process.env['FAILING_DISK'] ?? '');
  }

  /** Variables that subject a process to this disk. With io_uring, libuv would make no system calls. */
  get environment(): Readonly<Record<string, string>> {
    return { FAILING_DISK: this.#control, LD_PRELOAD: `${this.#control}.so`, UV_USE_IO_URING: '0' };
  }

  /** The first call that the latest fault has failed, such as `read /data/log/CURRENT`, or `null`. */
  get failedCall(): string | null {
    const text = readFileSync(this.#control).toString('utf8', offsets.first);
    return text.slice(0, text.indexOf('\0')) || null;
  }

  fail({ error, isLasting, prefix, skipped }: DiskFault): void {
    const control = Buffer.alloc(offsets.end);
    control.writeInt32LE(constants.errno[error], offsets.error);
    control.writeInt32LE(skipped, offsets.skipped);
    control.writeInt32LE(isLasting ? 2 ** 31 - 1 : 1, offsets.failures);
    control.write(prefix, offsets.prefix);
    this.#write(control);
    this.#write(Buffer.of(kindsByError[error]));
  }

  recover(): void {
    this.#write(Buffer.of(0));
  }

  /** Overwrites the start of the file, which must keep its size while it is mapped. */
  #write(bytes: Buffer): void {
    writeFileSync(this.#control, bytes, { flag: 'r+' });
  }
}
