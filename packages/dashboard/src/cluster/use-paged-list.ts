import { useEffect, useRef, useState } from 'preact/hooks';
import { type ListFrom, PagedList } from './paged-list.ts';
import { tick } from './polling.ts';

const prefetchRows = 500;

export interface LivePagedList<T> {
  /** `undefined` until the first page has loaded. */
  readonly rows: readonly T[] | undefined;
  readonly isComplete: boolean;
  /** The error of the latest load, or `null` if it succeeded. */
  readonly error: unknown;
  /** Reports the visible rows, which drives refreshing and prefetching. */
  readonly onViewportChange: (first: number, last: number) => void;
}

const initialState = { rows: undefined, isComplete: false, error: null } as const;

/** Keeps a `PagedList` up to date while the component is mounted. Only the arguments of the first render are used. */
export function usePagedList<T>(listFrom: ListFrom<T>, order: (a: T, b: T) => number): LivePagedList<T> {
  const [state, setState] = useState<Omit<LivePagedList<T>, 'onViewportChange'>>(initialState);
  const viewport = useRef({ first: 0, last: 0 });
  const read = useRef<() => void>(() => {});
  useEffect(() => {
    let isDisposed = false;
    const list = new PagedList(listFrom, order);
    const attempt = async (work: () => Promise<void>): Promise<void> => {
      try {
        await work();
        if (!isDisposed) setState({ rows: list.rows, isComplete: list.isComplete, error: null });
      } catch (error) {
        if (!isDisposed) setState((last) => ({ ...last, error }));
      }
    };
    const loadMore = async (): Promise<void> => list.readTo(viewport.current.last + prefetchRows);
    const refresh = async (): Promise<void> => {
      const { first, last } = viewport.current;
      await list.refresh(Math.min(first, list.rows.length), last);
      await loadMore();
    };
    read.current = () => void attempt(loadMore);
    const stop = tick.subscribe(() => {
      if (!document.hidden) void attempt(refresh);
    });
    return () => {
      isDisposed = true;
      stop();
    };
  }, []);
  const onViewportChange = useRef((first: number, last: number): void => {
    viewport.current = { first, last };
    read.current();
  }).current;
  return { ...state, onViewportChange };
}
