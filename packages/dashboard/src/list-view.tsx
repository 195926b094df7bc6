import { Fragment, type JSX } from 'preact';
import { maxMatches, type Scan } from './cluster/polling.ts';
import type { LivePagedList } from './cluster/use-paged-list.ts';
import { Loading } from './connection-status.tsx';
import { formatCount } from './design/format.ts';
import type { OnViewportChange } from './design/virtual-scroll.tsx';

interface ListViewProps<T> {
  readonly list: LivePagedList<T>;
  /** Replaces the list while a search is active, and is `null` otherwise. */
  readonly search: Scan<T> | null;
  /** Shown if the list or the search has no rows. */
  readonly empty: JSX.Element;
  readonly children: (rows: readonly T[], onViewportChange: OnViewportChange | undefined) => JSX.Element;
}

/** Shows a paged list or its search results, with their progress and totals. The `Panel` shows their errors. */
export function ListView<T>({ children, empty, list, search }: ListViewProps<T>): JSX.Element {
  const rows = search?.found ?? list.rows ?? [];
  const isLoaded = search?.isDone ?? list.isComplete;
  const placeholder = (search ?? list).error !== null ? null : isLoaded ? empty : <Loading />;
  return (
    <>
      {/* The key resets the scroll position when a search starts or ends. */}
      <Fragment key={search === null}>
        {rows.length === 0 ? placeholder : children(rows, search === null ? list.onViewportChange : undefined)}
      </Fragment>
      {(list.rows ?? []).length === 0 ? null : (
        <footer class="list-footer muted" aria-live="polite">
          {search === null ? formatTotal(list) : formatMatches(search)}
        </footer>
      )}
    </>
  );
}

function formatTotal({ isComplete, rows = [] }: LivePagedList<unknown>): string {
  return isComplete ? `${formatCount(rows.length)} total` : `${formatCount(rows.length)} loaded, scroll for more`;
}

function formatMatches({ found: matches, isDone, scanned }: Scan<unknown>): string {
  if (matches.length >= maxMatches) return `Showing the first ${formatCount(maxMatches)} matches. There may be more.`;
  return `${formatCount(matches.length)} found in ${formatCount(scanned)}${isDone ? '' : '…'}`;
}
