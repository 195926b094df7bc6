import type { Entry, WatchBatch } from '@conclave/client';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { status } from '../../cluster/status.ts';
import { formatError } from '../../design/format.ts';
import { FolderListing, type Item } from './folder-listing.ts';
import { formatKey, parseKey } from './key-name.ts';

export interface LiveEntry {
  readonly name: string;
  /** `null` if the key does not exist. */
  readonly entry: Entry | null;
  /** Known only for changes that arrive while the key is being watched. */
  readonly author: string | null;
  readonly reason: string | null;
}

/** Watches one key. Returns `undefined` until its initial value arrives. */
export function useEntry(name: string): LiveEntry | undefined {
  const [live, setLive] = useState<LiveEntry>();
  useEffect(() => {
    const handleBatch = (batch: WatchBatch): void => {
      if (batch.type === 'snapshot') {
        setLive({ name, entry: batch.entries[0] ?? null, author: null, reason: null });
      } else if (batch.type === 'events') {
        const last = batch.events.at(-1);
        const entry = last?.type === 'put' ? last.entry : null;
        setLive({ name, entry, author: batch.author, reason: batch.reason });
      }
    };
    const run = client.watch(parseKey(name), handleBatch, { initial: 'snapshot', onCompacted: 'resync' });
    return () => void run.close();
  }, [name]);
  return live?.name === name ? live : undefined;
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
    let isDisposed = false;
    let keys: number | null = null;
    let revision = -1;
    const listing = new FolderListing(parseKey(prefix), async (from, limit) =>
      client.list({ from }, { keysOnly: true, limit, consistency: 'local' }),
    );
    const show = (problem: string | null): void => {
      if (!isDisposed) setState({ prefix, items: listing.items, isComplete: listing.isComplete, keys, problem });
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
      const count = await client.list({ prefix: parseKey(prefix) }, { countOnly: true, consistency: 'local' });
      keys = count.count;
      const { first, last } = viewport.current;
      await listing.refresh(first, last);
      await loadMore();
    };
    read.current = () => void attempt(loadMore);
    void attempt(loadMore);
    // Refresh only when the revision has changed.
    const stop = status.subscribe((cluster) => {
      if (cluster === null || cluster.revision === revision || document.hidden) return;
      revision = cluster.revision;
      void attempt(refresh);
    });
    return () => {
      isDisposed = true;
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
    for await (const { keyBytes } of client.list({ prefix: parseKey(prefix) }, options)) {
      const name = formatKey(keyBytes);
      if (name.toLowerCase().includes(needle)) found.push(name);
      if (++scanned % progressInterval === 0) report(false);
      if (found.length >= maxMatches || signal.aborted) break;
    }
    report(true);
  } catch (error) {
    report(true, formatError(error));
  }
}
