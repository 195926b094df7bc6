// Every repeated request of the page goes through `poll`, which keeps all of them within one budget.
import { CallGroup } from '@conclave/client/internal';
import { computed, effect } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { client } from './connection.ts';
import { outage } from './freshness.ts';

/** The requests per second that the polls of one tab share equally. */
const budget = 7;
const checkMs = 100;
const polls = new Set<(isUrgent: boolean) => void>();

setInterval(() => {
  for (const check of polls) check(false);
}, checkMs);

/** Refreshes everything at once, for example after the user has changed something. */
export function refreshNow(): void {
  for (const check of polls) check(true);
}

const hasOutage = computed(() => outage.value !== null);
effect(() => {
  if (!hasOutage.value) queueMicrotask(refreshNow);
});

export interface PollOptions {
  /** The shortest pause after a success. Default: one second. */
  readonly idleMs?: number;
  /** Set if a member answers from its own view, so that the poll is worth repeating without a leader. */
  readonly isDirect?: boolean;
}

/**
 * Calls `refresh` now, and then repeatedly while the tab is visible. The more requests it makes with its signal, the
 * longer the pause. A failure is retried. Returns a function that stops the poll.
 */
export function poll(refresh: (signal: AbortSignal) => Promise<void>, options: PollOptions = {}): () => void {
  const { idleMs = 1_000, isDirect = false } = options;
  const calls = new CallGroup(client);
  let [dueMs, isRunning, isWanted] = [0, true, false];
  const run = async (): Promise<void> => {
    [isRunning, isWanted] = [true, false];
    const [startedMs, before] = [performance.now(), calls.requests];
    const pauseMs = await refresh(calls.signal).then(
      () => idleMs,
      () => Math.min(idleMs, 1_000),
    );
    // The first load may cost much more than a refresh, and must not delay the next one for minutes.
    const requests = dueMs === 0 ? 0 : calls.requests - before;
    dueMs = startedMs + Math.max(pauseMs, (requests * polls.size * 1_000) / budget);
    isRunning = false;
  };
  const check = (isUrgent: boolean): void => {
    isWanted ||= isUrgent || (!isRunning && performance.now() >= dueMs);
    if (isWanted && !isRunning && !document.hidden && (isDirect || !hasOutage.peek())) void run();
  };
  polls.add(check);
  // The caller may be an effect, which must not come to depend on the signals that `refresh` reads.
  queueMicrotask(() => void run());
  return () => {
    polls.delete(check);
    calls.abort();
  };
}

/** How fresh some data is. A `Panel` shows it. */
export interface Reading {
  /** The error of the latest attempt, or `null` if it succeeded. */
  readonly error: unknown;
  /** When the data arrived, or `null` if it has not. */
  readonly readMs: number | null;
}

export interface QueryResult<T> extends Reading {
  /** The latest result for the current query key, or `undefined` while loading. */
  readonly value: T | undefined;
}

const loading = { value: undefined, error: null, readMs: null } as const;

/**
 * Polls a query. `queryKey` must change whenever an input of `fetchValue` does, and `null` disables the query.
 * `fetchValue` must pass its signal to every call. It can `show` a part of the first result.
 */
export function useQuery<T>(
  queryKey: string | null,
  fetchValue: (signal: AbortSignal, show: (part: T) => void) => Promise<T>,
  options: PollOptions = {},
): QueryResult<T> {
  const [[key, result], setResult] = useState<readonly [string | null, QueryResult<T>]>([queryKey, loading]);
  useEffect(() => {
    if (queryKey === null) return undefined;
    let latest: QueryResult<T> = loading;
    return poll(async (stopped) => {
      const update = (change: Partial<QueryResult<T>>): void => {
        latest = { ...latest, ...change };
        if (!stopped.aborted) setResult([queryKey, latest]);
      };
      try {
        const value = await fetchValue(stopped, (part) => latest.readMs === null && update({ value: part }));
        update({ value, error: null, readMs: Date.now() });
      } catch (error) {
        update({ error });
        throw error;
      }
    }, options);
  }, [queryKey]);
  return key === queryKey ? result : loading;
}

export interface Scan<T> extends Reading {
  readonly found: readonly T[];
  readonly scanned: number;
  /** False until the first pass completes. */
  readonly isDone: boolean;
}

export const maxMatches = 1_000;
const progressInterval = 5_000;

/** A query that filters a full listing in the browser, up to `maxMatches`. */
export function useScan<T>(
  queryKey: string | null,
  listAll: (signal: AbortSignal) => AsyncIterable<T> | Promise<readonly T[]>,
  predicate: (item: T) => boolean,
  options: PollOptions = {},
): Scan<T> {
  type Pass = Pick<Scan<T>, 'found' | 'scanned'>;
  const scan = async (signal: AbortSignal, show: (part: Pass) => void): Promise<Pass> => {
    const found: T[] = [];
    let scanned = 0;
    for await (const item of await listAll(signal)) {
      if (predicate(item)) found.push(item);
      if (++scanned % progressInterval === 0) show({ found: [...found], scanned });
      if (found.length === maxMatches || signal.aborted) break;
    }
    return { found, scanned };
  };
  const { value = { found: [], scanned: 0 }, ...reading } = useQuery(queryKey, scan, options);
  return { ...value, ...reading, isDone: reading.readMs !== null };
}
