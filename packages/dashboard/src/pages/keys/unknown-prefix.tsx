import { suggestName } from '@conclave/formats';
import type { JSX } from 'preact';
import { may } from '../../auth/user.ts';
import { outage } from '../../cluster/freshness.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Callout } from '../../design/feedback.tsx';
import { FolderListing } from './folder-listing.ts';
import { formatKey, parseKey } from './key-name.ts';
import { readableKeys } from './queries.ts';

const maxSiblings = 200;

interface UnknownPrefixProps {
  readonly prefix: string;
  /** Warns only if keys start with a similar prefix. */
  readonly mayBeNew?: boolean;
}

/** Warns if no key starts with a prefix that the user has typed. */
export function UnknownPrefix({ mayBeNew = false, prefix }: UnknownPrefixProps): JSX.Element | null {
  const findSuggestion = async (signal: AbortSignal): Promise<string | undefined> => {
    if ((await readableKeys(prefix)(parseKey(prefix), 1, signal)).entries.length > 0) return undefined;
    const parent = prefix.replace(/[^/]*\/?$/, '');
    const siblings = new FolderListing(parseKey(parent), (from, limit) => readableKeys(parent)(from, limit, signal));
    await siblings.readTo(maxSiblings);
    const names = siblings.rows.map(({ start }) => formatKey(start));
    return suggestName(prefix, names);
  };
  const suggestion = useQuery(prefix !== '' && may.value.readPrefix(prefix) ? prefix : null, findSuggestion).value;
  // The keys come from local reads, which may be stale without a leader.
  if (outage.value !== null || suggestion === undefined || (mayBeNew && suggestion === '')) return null;
  return <Callout tone="warn">{`No key starts with ${prefix}${suggestion}`}</Callout>;
}
