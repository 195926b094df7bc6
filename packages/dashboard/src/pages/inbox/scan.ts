// Every open tab scans for the inbox, whichever page it shows. So a scan lists keys without their values, and reads
// only those that have changed since the previous one.

import type { KeyEntry } from '@conclave/client';
import { limits } from '@conclave/client/internal';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';

/** One row of the inbox. */
export interface Item {
  readonly section: 'approvals' | 'releases' | 'jobs' | 'open';
  /** The revision that caused the item. */
  readonly revision: number;
  readonly timeMs: number | null;
  readonly title: string;
  readonly href: string;
  readonly badge: { readonly tone: string; readonly text: string };
  readonly lines: readonly string[];
  /** The values of a release, if they are small. A scan never parses them, so that it cannot hold up a rollback. */
  readonly change?: { readonly before: Uint8Array; readonly after: Uint8Array };
}

export interface Findings {
  readonly items: readonly Item[];
  /** Whether a limit cut the scan short. */
  readonly isPartial: boolean;
}

/** Returns the current items of one kind. It keeps what it has read between calls. */
export type Scanner = () => Promise<Findings>;

const maxListedKeys = 10_000;
/** Leaves room for the root and for prefixes that are no namespace. */
const maxRanges = limits.maxNamespaces + 100;
const maxParallelReads = 20;
/** A failure that will not repeat leaves the inbox after a week. */
const maxAgeMs = 7 * 86_400_000;

export function isRecent({ timeMs }: Item): boolean {
  return timeMs !== null && Date.now() - timeMs < maxAgeMs;
}

/** Lists the readable keys under the prefixes, latest change first. */
export async function listNewest(
  prefixes: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly keys: readonly KeyEntry[]; readonly more: boolean }> {
  const ranges = prefixes.flatMap((prefix) => may.peek().readableRanges(prefix));
  const keys: KeyEntry[] = [];
  for (const range of ranges.slice(0, maxRanges)) {
    const limit = maxListedKeys - keys.length;
    if (limit > 0)
      keys.push(...(await client.list(range, { keysOnly: true, consistency: 'local', limit, signal })).entries);
  }
  const more = ranges.length > maxRanges || keys.length === maxListedKeys;
  return { keys: keys.toSorted((a, b) => b.modRevision - a.modRevision), more };
}

/** Like `map`, with a bounded number of calls in flight. Leaves out the results that are `null`. */
export async function readEach<T, R>(inputs: readonly T[], read: (input: T) => Promise<R | null>): Promise<R[]> {
  const results: (R | null)[] = [];
  for (let start = 0; start < inputs.length; start += maxParallelReads)
    results.push(...(await Promise.all(inputs.slice(start, start + maxParallelReads).map(read))));
  return results.filter((result) => result !== null);
}

/** Returns a function like `readEach` that reuses the previous result for each key that has not changed. */
export function cachedReader<R>(
  read: (key: KeyEntry) => Promise<R | null>,
): (keys: readonly KeyEntry[]) => Promise<R[]> {
  const known = new Map<string, R | null>();
  const idOf = ({ key, modRevision }: KeyEntry): string => `${modRevision} ${key}`;
  return async (keys) => {
    const current = new Set(keys.map(idOf));
    for (const id of known.keys()) if (!current.has(id)) known.delete(id);
    return readEach(keys, async (key) => {
      if (!known.has(idOf(key))) known.set(idOf(key), await read(key));
      return known.get(idOf(key)) ?? null;
    });
  };
}
