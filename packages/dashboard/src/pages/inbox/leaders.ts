import { type FailedElection, groupFailures } from '@conclave/operator';
import { hrefTo } from '../../router.ts';
import { type Item, maxErrorLength } from './scan.ts';

/** Shards that have the same error share an item. */
export function toLeaderItems(failing: readonly FailedElection[]): Item[] {
  return groupFailures(failing).map(({ elections: [first, ...others] }) => ({
    section: 'leaders',
    // The record changes with each failure, so a dismissal lasts for the whole series.
    revision: 0,
    timeMs: first.since.getTime(),
    title: others.length === 0 ? first.name : `${first.name} and ${others.length} more`,
    href: hrefTo('locks', { kind: 'election', lock: first.name }),
    badge: { tone: 'bad', text: 'Failing' },
    lines: [first.error.slice(0, maxErrorLength)],
  }));
}
