import { closeSync, fdatasync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { median } from './statistics.ts';

/** Approximate size of the log entry for a 256-byte put. */
const recordBytes = 300;

const sync = promisify(fdatasync);

/** Returns the median milliseconds of a file append followed by fdatasync: the lower bound for any durable write. */
export async function measureBareAppend(directory: string, seconds: number): Promise<number> {
  const file = openSync(join(directory, 'bare-append'), 'a');
  const record = Buffer.alloc(recordBytes, 'r');
  const timesMs: number[] = [];
  try {
    for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs;) {
      const startMs = performance.now();
      writeSync(file, record);
      // Sync on the thread pool, as a member does.
      await sync(file);
      timesMs.push(performance.now() - startMs);
    }
  } finally {
    closeSync(file);
  }
  return median(timesMs);
}
