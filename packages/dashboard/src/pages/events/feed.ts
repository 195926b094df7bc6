import type { EventsBatch, WatchEvent } from '@conclave/client';
import { formatKey } from '../keys/key-name.ts';

/** One row of the event feed. */
export interface Change {
  readonly id: string;
  readonly revision: number;
  readonly atMs: number;
  readonly author: string | null;
  readonly reason: string | null;
  readonly key: string;
  readonly kind: 'created' | 'updated' | 'deleted' | 'expired' | 'released';
}

/** Keeps one large transaction from flooding the feed. */
const maxChangesPerRevision = 100;

export function toChanges({ author, events, reason, revision, time }: EventsBatch): Change[] {
  return events.slice(0, maxChangesPerRevision).map((event) => {
    const key = formatKey(event.type === 'put' ? event.entry.keyBytes : event.keyBytes);
    return { id: `${revision} ${key}`, revision, atMs: time.getTime(), author, reason, key, kind: classify(event) };
  });
}

/** Inserts the changes of one revision into a feed that is sorted newest first. */
export function mergeChanges(feed: readonly Change[], added: readonly Change[]): Change[] {
  const index = feed.findIndex(({ revision }) => revision <= (added[0]?.revision ?? 0));
  return feed.toSpliced(index === -1 ? feed.length : index, 0, ...added.toReversed());
}

function classify(event: WatchEvent): Change['kind'] {
  if (event.type === 'put') return event.entry.version === 1 ? 'created' : 'updated';
  return event.cause === 'lease' ? 'expired' : event.cause === 'release' ? 'released' : 'deleted';
}

export function matches({ author, key, reason, kind }: Change, searchText: string): boolean {
  return `${key} ${author ?? ''} ${reason ?? ''} ${kind}`.toLowerCase().includes(searchText.toLowerCase());
}
