import type { JSX } from 'preact';
import { formatCount } from '../../design/format.ts';
import { route, setParameter } from '../../router.ts';

/** Returns the first `count` rows, and a button that reveals the rest, if any. The URL keeps that in `parameter`. */
export function firstRows<T>(parameter: string, rows: readonly T[], count: number): [readonly T[], JSX.Element | null] {
  if (rows.length <= count) return [rows, null];
  const isExpanded = route.value.query[parameter] === 'all';
  const toggle = (): void => setParameter(parameter, isExpanded ? null : 'all');
  const button = (
    <button type="button" class="more-rows" aria-expanded={isExpanded} onClick={toggle}>
      {isExpanded ? 'Show fewer' : `Show ${formatCount(rows.length - count)} more`}
    </button>
  );
  return [isExpanded ? rows : rows.slice(0, count), button];
}
