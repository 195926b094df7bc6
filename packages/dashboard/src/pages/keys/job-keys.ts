import type { ReadKeys } from './folder-listing.ts';
import { formatKey, parseKey } from './key-name.ts';

/** Returns the folder of job records that contains a key, such as `shop/jobs/runs/`, or `null` for any other key. */
export function jobFolderOf(key: string): string | null {
  return /^(?:.*?\/)?jobs\/(?:cron|once|runs|terms|shards)\//.exec(key)?.[0] ?? null;
}

/** Leaves the records of jobs out of a listing. It seeks past a folder of them instead of reading it all. */
export function withoutJobKeys(read: ReadKeys): ReadKeys {
  return async function readShown(from, limit, signal) {
    const { entries, more } = await read(from, limit, signal);
    const folders = entries.map(({ keyBytes }) => jobFolderOf(formatKey(keyBytes)));
    const shown = entries.filter((_, index) => folders[index] === null);
    const last = folders.at(-1) ?? null;
    if (shown.length > 0 || !more || last === null) return { entries: shown, more };
    // `0` is the character after `/`.
    return readShown(parseKey(`${last.slice(0, -1)}0`), limit, signal);
  };
}
