import { suggestName } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { may } from '../../auth/user.ts';
import { outage } from '../../cluster/freshness.ts';
import { useScan } from '../../cluster/polling.ts';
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
  async function* findSuggestion(): AsyncGenerator<string, void, void> {
    if ((await readableKeys(prefix)(parseKey(prefix), 1)).entries.length > 0) return;
    const parent = prefix.replace(/[^/]*\/?$/, '');
    const siblings = new FolderListing(parseKey(parent), readableKeys(parent));
    await siblings.readTo(maxSiblings);
    const names = siblings.rows.map(({ start }) => formatKey(start));
    yield suggestName(prefix, names);
  }
  const isChecked = prefix !== '' && may.value.readPrefix(prefix);
  const [suggestion] = useScan(isChecked ? prefix : null, findSuggestion, (text) => text !== '' || !mayBeNew).found;
  // The keys come from local reads, which may be stale without a leader.
  if (outage.value !== null || suggestion === undefined) return null;
  return <Callout tone="warn">{`No key starts with ${prefix}${suggestion}`}</Callout>;
}
