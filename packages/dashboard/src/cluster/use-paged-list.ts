import { useEffect, useRef, useState } from 'preact/hooks';
import { type ListFrom, PagedList } from './paged-list.ts';
import { poll, type Reading } from './polling.ts';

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
  return useLiveList(list, async (first, last) => list.refresh(Math.min(first, list.rows.length), last));
}

/**
 * Loads a list ahead of the viewport, and calls `refresh` with the visible rows in a `poll`. Only the arguments of
 * the first render are used.
 */
export function useLiveList<T>(
  list: Pick<PagedList<T>, 'rows' | 'isComplete' | 'readTo'>,
  refresh: (first: number, last: number, signal: AbortSignal) => Promise<void>,
): LivePagedList<T> {
  const [outcome, setOutcome] = useState<Reading>({ error: null, readMs: null });
  const viewport = useRef({ first: 0, last: 0 });
  const attempt = async (work: () => Promise<void>): Promise<void> => {
    try {
      await work();
      setOutcome({ error: null, readMs: Date.now() });
    } catch (error) {
      setOutcome(({ readMs }) => ({ error, readMs }));
    }
  };
  const loadMore = async (): Promise<void> => {
    const count = viewport.current.last + prefetchRows;
    if (!list.isComplete && list.rows.length < count) await list.readTo(count);
  };
  useEffect(() => {
    const update = async (signal: AbortSignal): Promise<void> => {
      await refresh(viewport.current.first, viewport.current.last, signal);
      await loadMore();
    };
    void attempt(loadMore);
    return poll(async (signal) => attempt(async () => update(signal)));
  }, []);
  const onViewportChange = useRef((first: number, last: number): void => {
    viewport.current = { first, last };
    void attempt(loadMore);
  }).current;
  const { isComplete, rows } = list;
  return { ...outcome, rows: rows.length > 0 || isComplete ? rows : undefined, isComplete, onViewportChange };
}
