import { type ReadonlySignal, signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { connection } from './connection.ts';

const count = signal(0);

/** The refresh clock. It advances once a second, and pauses while the page is disconnected. */
export const tick: ReadonlySignal<number> = count;

const periodMs = 1_000;

setInterval(() => {
  if (connection.peek().state === 'ready') count.value++;
}, periodMs);

let requestedMs = 0;

connection.subscribe(({ state }) => {
  if (state === 'ready') refreshNow();
});

/** Refreshes all live queries and scans immediately, for example after a user action. */
export function refreshNow(): void {
  requestedMs = performance.now();
  count.value++;
}

/** Returns true if a scan that started at this time may have missed what `refreshNow` was called for. */
export function isOutdated(startedMs: number): boolean {
  return startedMs <= requestedMs;
}

/** Wraps `work` so that a call does nothing while an earlier one is still running. `work` must not reject. */
export function skipWhileRunning(work: () => Promise<void>): () => void {
  let isRunning = false;
  return () => {
    if (isRunning) return;
    isRunning = true;
    void work().finally(() => {
      isRunning = false;
    });
  };
}

/** Calls `refresh` on every `tick` while the tab is visible, one call at a time. Returns a function that aborts it. */
export function poll(refresh: (signal: AbortSignal) => Promise<void>): () => void {
  const abort = new AbortController();
  const stop = tick.subscribe(skipWhileRunning(async () => (document.hidden ? undefined : refresh(abort.signal))));
  return () => {
    stop();
    abort.abort();
  };
}

export interface QueryResult<T> {
  /** The latest result for the current query key, or `undefined` while loading. */
  readonly value: T | undefined;
  /** The error of the latest attempt, or `null` if it succeeded. */
  readonly error: unknown;
}

/**
 * Runs a query on every `tick` while the tab is visible, with at most one request in flight. `queryKey` must change
 * whenever an input of `fetchValue` does. After a success, it pauses for `idleMs` or until `refreshNow`.
 */
export function useQuery<T>(
  queryKey: string,
  fetchValue: (signal: AbortSignal) => Promise<T>,
  idleMs = 0,
): QueryResult<T> {
  const [result, setResult] = useState<QueryResult<T> & { readonly queryKey: string }>({
    value: undefined,
    error: null,
    queryKey,
  });
  useEffect(() => {
    let [startedMs, dueMs] = [0, 0];
    return poll(async (stopped) => {
      if (performance.now() < dueMs && !isOutdated(startedMs)) return;
      startedMs = performance.now();
      try {
        const value = await fetchValue(stopped);
        dueMs = performance.now() + idleMs;
        if (!stopped.aborted) setResult({ value, error: null, queryKey });
      } catch (error) {
        if (!stopped.aborted) {
          setResult((last) => ({ value: last.queryKey === queryKey ? last.value : undefined, error, queryKey }));
        }
      }
    });
  }, [queryKey]);
  return result.queryKey === queryKey ? result : { value: undefined, error: null };
}

export interface Scan<T> {
  readonly found: readonly T[];
  readonly scanned: number;
  /** False until the first pass completes. */
  readonly isDone: boolean;
  /** The error of the latest pass, or `null` if it succeeded. */
  readonly error: unknown;
}

export const maxMatches = 1_000;
const debounceMs = 200;
const progressInterval = 5_000;
/** After a pass, the scan idles for this multiple of its duration, so it loads the cluster about 10% of the time. */
const idleFactor = 9;

const initialState = { found: [], scanned: 0, isDone: false, error: null } as const;

/**
 * Filters a full listing in the browser, and repeats the scan to stay current. `queryKey` must change whenever an input
 * of the callbacks does. `null` disables the scan. With `once`, only a failed scan is repeated.
 */
export function useScan<T>(
  queryKey: string | null,
  listAll: (signal: AbortSignal) => AsyncIterable<T> | Promise<readonly T[]>,
  predicate: (item: T) => boolean,
  { once = false }: { readonly once?: boolean } = {},
): Scan<T> {
  const [scan, setScan] = useState<Scan<T> & { readonly queryKey: string | null }>({ ...initialState, queryKey });
  useEffect(() => {
    if (queryKey === null) return undefined;
    const abort = new AbortController();
    let isFirst = true;
    let previousDurationMs = periodMs;
    let dueMs = Number.POSITIVE_INFINITY;
    let startedMs = 0;
    const runScan = async (): Promise<void> => {
      startedMs = performance.now();
      dueMs = Number.POSITIVE_INFINITY;
      const found: T[] = [];
      let scanned = 0;
      const show = (isDone: boolean): void => setScan({ queryKey, found: [...found], scanned, isDone, error: null });
      try {
        for await (const item of await listAll(abort.signal)) {
          if (abort.signal.aborted) return;
          if (predicate(item)) found.push(item);
          if (++scanned % progressInterval === 0 && isFirst) show(false);
          if (found.length === maxMatches) break;
        }
        if (!abort.signal.aborted) show(true);
        isFirst = false;
      } catch (error) {
        if (!abort.signal.aborted)
          setScan((last) => ({ ...(last.queryKey === queryKey ? last : initialState), queryKey, error }));
      }
      // A single slow pass usually means an outage rather than a long listing, and should not delay the next one.
      const durationMs = performance.now() - startedMs;
      dueMs = performance.now() + idleFactor * Math.min(durationMs, previousDurationMs);
      previousDurationMs = durationMs;
    };
    const timer = setTimeout(() => void runScan(), debounceMs);
    const stop = tick.subscribe(() => {
      const isDue = performance.now() >= dueMs || (Number.isFinite(dueMs) && isOutdated(startedMs));
      if ((!once || isFirst) && isDue && !document.hidden) void runScan();
    });
    return () => {
      abort.abort();
      clearTimeout(timer);
      stop();
    };
  }, [queryKey]);
  return scan.queryKey === queryKey ? scan : initialState;
}
