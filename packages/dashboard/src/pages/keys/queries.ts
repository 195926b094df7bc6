import type { Entry, KeyEntry, WatchBatch } from '@conclave/client';
import { listKeyHistory } from '@conclave/client/admin';
import { getCore } from '@conclave/client/internal';
import { compareBytes } from '@conclave/formats';
import { limits, rangeQuery } from '@conclave/protocol';
import { useEffect, useRef, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { type Scan, useScan } from '../../cluster/polling.ts';
import { type LivePagedList, useLiveList } from '../../cluster/use-paged-list.ts';
import { inGroups } from '../../cluster/watch-keys.ts';
import { findName, type NameSearch } from '../../find-name.ts';
import { hidesJobKeys } from '../../job-internals.tsx';
import { matchesSearch } from '../../router.ts';
import { FolderListing, type Item, type ReadKeys } from './folder-listing.ts';
import { jobFolderOf, withoutJobKeys } from './job-keys.ts';
import { formatKey, parseKey } from './key-name.ts';

export interface LiveEntry {
  /** `null` if the key does not exist. */
  readonly entry: Entry | null;
  /** The author of the latest change, or `null` if unknown. */
  readonly author: string | null;
  readonly reason: string | null;
  readonly time: Date | null;
}

/**
 * Watches one key. Returns `undefined` until its initial value arrives, and forever if `name` is `null` or the user may
 * not read it. `name` must not change between renders.
 */
export function useEntry(name: string | null): LiveEntry | undefined {
  const [live, setLive] = useState<LiveEntry>();
  useEffect(() => {
    if (name === null || !may.peek().readKey(name)) return undefined;
    const addAuthor = async (initial: LiveEntry): Promise<void> => {
      const [last] = (await listKeyHistory(client, parseKey(name), { limit: 1 })).revisions;
      if (last === undefined || last.entry?.modRevision !== initial.entry?.modRevision) return;
      setLive((shown) => (shown === initial ? last : shown));
    };
    const handleBatch = (batch: WatchBatch): void => {
      // A large value fills the first part of the snapshot, and an empty one follows.
      if (batch.type === 'snapshot' && batch.first) {
        const initial = { entry: batch.entries[0] ?? null, author: null, reason: null, time: null };
        setLive(initial);
        // The value is useful without its author.
        addAuthor(initial).catch(() => {});
      } else if (batch.type === 'events') {
        const last = batch.events.at(-1);
        const entry = last?.type === 'put' ? last.entry : null;
        setLive({ entry, author: batch.author, reason: batch.reason, time: batch.time });
      }
    };
    const abort = new AbortController();
    const options = { initial: 'snapshot', onCompacted: 'resync', timeoutMs: Infinity, signal: abort.signal } as const;
    const follow = async (): Promise<void> => {
      for await (const batch of await client.watch(parseKey(name), options)) handleBatch(batch);
    };
    // If the permission is revoked, the page replaces this panel.
    follow().catch(() => {});
    return () => abort.abort();
  }, []);
  return live;
}

/** Counts the readable keys under each prefix, in one request. `revision` changes with every write. */
export async function countKeys(
  prefixes: readonly string[],
  signal: AbortSignal,
): Promise<{ counts: Map<string, number>; revision: number }> {
  const parts = prefixes.flatMap((prefix) => may.value.readableRanges(prefix).map((range) => ({ prefix, ...range })));
  const counts = new Map<string, number>();
  let revision = 0;
  for (const group of inGroups(parts, limits.maxTxnOperations)) {
    const then = group.map(({ from, to = new Uint8Array(0) }) =>
      rangeQuery({ key: from, end: to }, { countOnly: true }),
    );
    const txn = { type: 'txn', compares: [], then, else: [] } as const;
    const { result } = await getCore(client).query('count keys', txn, { consistency: 'local', signal });
    revision = result.revision;
    for (const [index, { prefix }] of group.entries())
      counts.set(prefix, (counts.get(prefix) ?? 0) + (result.results[index] as { count: number }).count);
  }
  return { counts, revision };
}

/** Reads the keys under a prefix range by range, because a member refuses a read that includes any forbidden key. */
export function readableKeys(prefix: string): ReadKeys {
  return async (start, limit, signal) => {
    const entries: KeyEntry[] = [];
    for (const range of may.peek().readableRanges(prefix)) {
      if (range.to !== undefined && compareBytes(range.to, start) <= 0) continue;
      const from = compareBytes(range.from, start) > 0 ? range.from : start;
      const options = { keysOnly: true, limit, consistency: 'local', ...(signal && { signal }) } as const;
      const page = await client.list({ ...range, from }, options);
      entries.push(...page.entries);
      if (page.more || entries.length >= limit) return { entries, more: true };
    }
    return { entries, more: false };
  };
}

export interface LiveFolderListing extends LivePagedList<Item> {
  /** Total number of keys under the prefix, or `null` while counting. */
  readonly keys: number | null;
}

/** Keeps a `FolderListing` up to date while the component is mounted. `prefix` must not change between renders. */
export function useFolderListing(prefix: string): LiveFolderListing {
  const read = readableKeys(prefix);
  const [listing] = useState(
    () => new FolderListing(parseKey(prefix), hidesJobKeys(prefix) ? withoutJobKeys(read) : read),
  );
  const [keys, setKeys] = useState<number | null>(null);
  /** The revision and viewport of the last successful refresh. */
  const refreshed = useRef('');
  const list = useLiveList(listing, async (first, last, signal) => {
    const { counts, revision } = await countKeys([prefix], signal);
    setKeys(counts.get(prefix) ?? 0);
    const current = `${revision} ${first} ${last}`;
    if (current !== refreshed.current) await listing.refresh(first, last, signal);
    refreshed.current = current;
  });
  return { ...list, keys };
}

/** Finds the keys under `prefix` that contain a text, in any case. */
function searchKeys(
  prefix: string,
  text: string,
): Pick<NameSearch<Item>, 'isMatch'> & { readonly list: (signal: AbortSignal) => AsyncIterable<Item> } {
  return {
    async *list(signal) {
      const options = { keysOnly: true, consistency: 'local', signal } as const;
      for (const range of may.peek().readableRanges(prefix)) {
        for await (const { keyBytes } of client.list(range, options)) yield { kind: 'key', start: keyBytes };
      }
    },
    isMatch({ start }) {
      const key = formatKey(start);
      return matchesSearch(text, key) && (!hidesJobKeys(prefix) || jobFolderOf(key) === null);
    },
  };
}

/** Returns the key that a search opens, or `null`. A deleted key counts as long as it has a history. */
export async function findKey(prefix: string, text: string, signal: AbortSignal): Promise<string | null> {
  const name = text.startsWith(prefix) ? text : prefix + text;
  const { isMatch, list } = searchKeys(prefix, text);
  const findExact = async (): Promise<Item | undefined> => {
    if (!may.peek().readKey(name)) return undefined;
    const { revisions } = await listKeyHistory(client, parseKey(name), { limit: 1, signal });
    return revisions.length === 0 ? undefined : { kind: 'key', start: parseKey(name) };
  };
  const [only, other] = await findName({ findExact, isMatch, listAll: () => list(signal) });
  return only !== undefined && other === undefined ? formatKey(only.start) : null;
}

/** An empty `searchText` disables the scan. */
export function useSearch(prefix: string, searchText: string): Scan<Item> {
  const { isMatch, list } = searchKeys(prefix, searchText);
  return useScan(searchText === '' ? null : `${prefix} ${searchText}`, list, isMatch, { idleMs: 2_000 });
}
