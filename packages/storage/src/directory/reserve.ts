// The reserve is a file that only occupies space. LevelDB cannot open on a full disk, because it first rewrites its
// logs as tables. In that case the reserve is deleted, and it is recreated once there is space again.
import { randomFillSync } from 'node:crypto';
import { open, rm, stat, statfs } from 'node:fs/promises';
import { isErrno } from '../storage-error.ts';
import { fileMode, nullIfMissing } from './file-system.ts';

const chunkBytes = 1024 * 1024;

/** Returns the bytes available to an unprivileged process on the directory's file system. */
export async function freeBytes(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}

export async function reserveIntact(path: string, bytes: number): Promise<boolean> {
  if (bytes === 0) return true;
  const status = await stat(path).catch(nullIfMissing);
  return status !== null && status.size >= bytes;
}

/** Creates the reserve. Returns `false` and leaves no file if the disk is too full. */
export async function fillReserve(path: string, bytes: number): Promise<boolean> {
  if (bytes === 0) return true;
  // Zeros would take no space on a compressing file system.
  const chunk = randomFillSync(Buffer.alloc(Math.min(chunkBytes, bytes)));
  const file = await open(path, 'w', fileMode);
  try {
    for (let left = bytes; left > 0;) {
      const count = Math.ceil(left / chunk.length);
      const chunks = Array.from({ length: count }, (_, i) => chunk.subarray(0, left - i * chunk.length));
      left -= (await file.writev(chunks)).bytesWritten;
    }
    await file.sync();
  } catch (error) {
    await dropReserve(path);
    if (isErrno(error, 'ENOSPC') || isErrno(error, 'EDQUOT')) return false;
    throw error;
  } finally {
    await file.close();
  }
  return true;
}

export async function dropReserve(path: string): Promise<void> {
  await rm(path, { force: true });
}
