import type { Entry, KeyEntry, WatchBatch } from '@conclave/client';
import { keyHistory } from '@conclave/client/history';
import { useEffect, useRef, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { tick } from '../../cluster/polling.ts';
import { formatError } from '../../design/format.ts';
import { compareKeys, FolderListing, type Item, type ReadKeys } from './folder-listing.ts';
import { formatKey, parseKey } from './key-name.ts';

export interface LiveEntry {
  readonly name: string;
  /** `null` if the key does not exist. */
  readonly entry: Entry | null;
  /** The author of the latest change, or `null` if unknown. */
  readonly author: string | null;
  readonly reason: string | null;
}

/** Watches one key. Returns `undefined` until its initial value arrives. */
export function useEntry(name: string): LiveEntry | undefined {
  const [live, setLive] = useState<LiveEntry>();
  useEffect(() => {
    const addAuthor = async (initial: LiveEntry): Promise<void> => {
      const [last] = (await keyHistory(client, parseKey(name), { limit: 1 })).revisions;
      if (last === undefined || last.entry?.modRevision !== initial.entry?.modRevision) return;
      setLive((shown) => (shown === initial ? { ...initial, author: last.author, reason: last.reason } : shown));
    };
    const handleBatch = (batch: WatchBatch): void => {
      if (batch.type === 'snapshot') {
        const initial = { name, entry: batch.entries[0] ?? null, author: null, reason: null };
        setLive(initial);
        // The value is useful without its author.
        addAuthor(initial).catch(() => {});
      } else if (batch.type === 'events') {
        const last = batch.events.at(-1);
        const entry = last?.type === 'put' ? last.entry : null;
        setLive({ name, entry, author: batch.author, reason: batch.reason });
      }
    };
    const run = client.watch(parseKey(name), handleBatch, { initial: 'snapshot', onCompacted: 'resync' });
    // If the permission is revoked, the page replaces this panel.
    run.done.catch(() => {});
    return () => void run.close();
  }, [name]);
  return live?.name === name ? live : undefined;
}

/** Counts the readable keys under a prefix. */
export async function countKeys(prefix: string, signal: AbortSignal): Promise<{ count: number; revision: number }> {
  const options = { countOnly: true, consistency: 'local', signal } as const;
  const lists = await Promise.all(
    may
      .peek()
      .readableRanges(prefix)
      .map(async (range) => client.list(range, options)),
  );
  return { count: lists.reduce((sum, { count }) => sum + count, 0), revision: lists[0]?.revision ?? 0 };
}

/** Reads the keys under a prefix range by range, because a member refuses a read that includes any forbidden key. */
function readableKeys(prefix: string): ReadKeys {
  return async (start, limit) => {
    const entries: KeyEntry[] = [];
    for (const range of may.peek().readableRanges(prefix)) {
      if (range.to !== undefined && compareKeys(range.to, start) <= 0) continue;
      const from = compareKeys(range.from, start) > 0 ? range.from : start;
      const page = await client.list({ ...range, from }, { keysOnly: true, limit, consistency: 'local' });
      entries.push(...page.entries);
      if (page.more || entries.length >= limit) return { entries, more: true };
    }
    return { entries, more: false };
  };
}

const prefetchRows = 500;

export interface LiveFolderListing {
  readonly items: readonly Item[];
  readonly isComplete: boolean;
  /** Total number of keys under the prefix, or `null` while counting. */
  readonly keys: number | null;
  readonly problem: string | null;
  /** Reports the visible rows, which drives refreshing and prefetching. */
  readonly onViewportChange: (first: number, last: number) => void;
}

/** Keeps a `FolderListing` up to date while the component is mounted. */
export function useFolderListing(prefix: string): LiveFolderListing {
  const [state, setState] = useState<Omit<LiveFolderListing, 'onViewportChange'> & { readonly prefix: string }>(
    initialState(prefix),
  );
  const viewport = useRef({ first: 0, last: 60 });
  const read = useRef<() => void>(() => {});
  useEffect(() => {
    const abort = new AbortController();
    let keys: number | null = null;
    /** The revision and viewport of the last successful refresh. */
    let refreshed = '';
    let isRefreshing = false;
    const listing = new FolderListing(parseKey(prefix), readableKeys(prefix));
    const show = (problem: string | null): void => {
      if (!abort.signal.aborted)
        setState({ prefix, items: listing.items, isComplete: listing.isComplete, keys, problem });
    };
    const attempt = async (work: () => Promise<void>): Promise<void> => {
      try {
        await work();
        show(null);
      } catch (error) {
        show(formatError(error));
      }
    };
    const loadMore = async (): Promise<void> => {
      const { last } = viewport.current;
      if (!listing.isComplete && listing.items.length < last + prefetchRows) await listing.readTo(last + prefetchRows);
    };
    const refresh = async (): Promise<void> => {
      const { count, revision } = await countKeys(prefix, abort.signal);
      keys = count;
      const { first, last } = viewport.current;
      const current = `${revision} ${first} ${last}`;
      if (current === refreshed) return;
      await listing.refresh(first, last);
      await loadMore();
      refreshed = current;
    };
    read.current = () => void attempt(loadMore);
    void attempt(loadMore);
    const stop = tick.subscribe(() => {
      if (isRefreshing || document.hidden) return;
      isRefreshing = true;
      void attempt(refresh).finally(() => {
        isRefreshing = false;
      });
    });
    return () => {
      abort.abort();
      stop();
    };
  }, [prefix]);
  const onViewportChange = useRef((first: number, last: number): void => {
    viewport.current = { first, last };
    read.current();
  }).current;
  return { ...(state.prefix === prefix ? state : initialState(prefix)), onViewportChange };
}

function initialState(prefix: string): Omit<LiveFolderListing, 'onViewportChange'> & { readonly prefix: string } {
  return { prefix, items: [], isComplete: false, keys: null, problem: null };
}

export interface Search {
  /** Display names of the matching keys. */
  readonly found: readonly string[];
  readonly scanned: number;
  readonly isDone: boolean;
  readonly problem: string | null;
}

const maxMatches = 1_000;
const debounceMs = 200;
const progressInterval = 10_000;

/** Scans the keys under `prefix` for a case-insensitive substring, reporting partial results along the way. */
export function useSearch(prefix: string, searchText: string): Search {
  const [search, setSearch] = useState<Search>(emptySearch);
  useEffect(() => {
    if (searchText === '') return undefined;
    setSearch(emptySearch);
    const abort = new AbortController();
    const timer = setTimeout(() => void scanKeys(prefix, searchText, abort.signal, setSearch), debounceMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [prefix, searchText]);
  return search;
}

const emptySearch: Search = { found: [], scanned: 0, isDone: false, problem: null };

async function scanKeys(
  prefix: string,
  searchText: string,
  signal: AbortSignal,
  show: (search: Search) => void,
): Promise<void> {
  const needle = searchText.toLowerCase();
  const found: string[] = [];
  let scanned = 0;
  const report = (isDone: boolean, problem: string | null = null): void => {
    if (!signal.aborted) show({ found: [...found], scanned, isDone, problem });
  };
  try {
    const options = { keysOnly: true, consistency: 'local', signal } as const;
    for (const range of may.peek().readableRanges(prefix)) {
      for await (const { keyBytes } of client.list(range, options)) {
        const name = formatKey(keyBytes);
        if (name.toLowerCase().includes(needle)) found.push(name);
        if (++scanned % progressInterval === 0) report(false);
        if (found.length >= maxMatches || signal.aborted) return report(true);
      }
    }
    report(true);
  } catch (error) {
    report(true, formatError(error));
  }
}
