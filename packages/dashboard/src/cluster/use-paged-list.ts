import { useCallback, useRef, useState } from 'preact/hooks';
import { type ListFrom, PagedList } from './paged-list.ts';
import { type Reading, refreshNow, useQuery } from './polling.ts';

const prefetchRows = 500;

export interface LivePagedList<T> extends Reading {
  /** `undefined` until the first page has loaded. */
  readonly rows: readonly T[] | undefined;
  readonly isComplete: boolean;
  /** Reports the visible rows, which drives refreshing and prefetching. */
  readonly onViewportChange: (first: number, last: number) => void;
}

/** Keeps a `PagedList` up to date while the component is mounted. Only the arguments of the first render are used. */
export function usePagedList<T>(listFrom: ListFrom<T>, order: (a: T, b: T) => number): LivePagedList<T> {
  const [list] = useState(() => new PagedList(listFrom, order));
  return useLiveList(list, (first, last, signal) => list.refresh(Math.min(first, list.rows.length), last, { signal }));
}

/**
 * Loads a list ahead of the viewport, and calls `refresh` with the visible rows in a `poll`. Only the arguments of
 * the first render are used.
 */
export function useLiveList<T>(
  list: Pick<PagedList<T>, 'rows' | 'isComplete' | 'readTo'>,
  refresh: (first: number, last: number, signal: AbortSignal) => Promise<void>,
): LivePagedList<T> {
  const viewport = useRef({ first: 0, last: 0 });
  const { error, readMs } = useQuery<null>('list', async (signal, show) => {
    // Each row is loaded once, so this does not count toward the pause between refreshes.
    await list.readTo(viewport.current.last + prefetchRows);
    show(null);
    await refresh(viewport.current.first, viewport.current.last, signal);
    return null;
  });
  const onViewportChange = useCallback((first: number, last: number): void => {
    viewport.current = { first, last };
    if (!list.isComplete && list.rows.length < last + prefetchRows / 2) refreshNow();
  }, []);
  const { isComplete, rows } = list;
  return { error, readMs, rows: rows.length > 0 || isComplete ? rows : undefined, isComplete, onViewportChange };
}
