import type { JSX } from 'preact';
import { maxMatches, type Scan } from '../../cluster/polling.ts';
import type { LivePagedList } from '../../cluster/use-paged-list.ts';
import { formatCount } from '../../design/format.ts';

interface ListFooterProps {
  readonly list: LivePagedList<unknown>;
  /** `null` if no search is active. */
  readonly search: Scan<unknown> | null;
}

export function ListFooter({ list, search }: ListFooterProps): JSX.Element {
  return (
    <footer class="list-footer muted" aria-live="polite">
      {search === null ? formatTotal(list) : formatMatches(search)}
    </footer>
  );
}

function formatTotal({ isComplete, rows = [] }: LivePagedList<unknown>): string {
  return isComplete ? `${formatCount(rows.length)} total` : `${formatCount(rows.length)} loaded, scroll for more`;
}

function formatMatches({ found: matches, isDone, scanned }: Scan<unknown>): string {
  if (matches.length >= maxMatches) return `Showing the first ${formatCount(matches.length)} matches`;
  return `${formatCount(matches.length)} found in ${formatCount(scanned)}${isDone ? '' : '…'}`;
}
