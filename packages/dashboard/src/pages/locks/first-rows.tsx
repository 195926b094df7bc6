import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatCount } from '../../design/format.ts';

/** Returns the first `count` rows, and a button that reveals the rest. The button is `null` if there are no more. */
export function useFirstRows<T>(rows: readonly T[], count: number): [readonly T[], JSX.Element | null] {
  const [isExpanded, setExpanded] = useState(false);
  if (rows.length <= count) return [rows, null];
  const button = (
    <button type="button" class="more-rows" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
      {isExpanded ? 'Show fewer' : `Show ${formatCount(rows.length - count)} more`}
    </button>
  );
  return [isExpanded ? rows : rows.slice(0, count), button];
}
