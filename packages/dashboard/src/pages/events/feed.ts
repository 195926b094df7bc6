import type { EventsBatch, KeyEntry, WatchEvent } from '@conclave/client';
import { configKeys } from '@conclave/formats';
import { matchesSearch } from '../../router.ts';
import { formatKey } from '../keys/key-name.ts';

/** One row of the event feed. */
export interface Change {
  readonly id: string;
  readonly revision: number;
  readonly atMs: number;
  readonly author: string | null;
  readonly reason: string | null;
  readonly key: string;
  readonly kind: 'created' | 'updated' | 'deleted' | 'expired' | 'closed' | 'revoked' | 'released';
}

export function toChanges({ author, events, reason, revision, time }: EventsBatch<KeyEntry>): Change[] {
  return events.map((event) => {
    const key = formatKey(event.type === 'put' ? event.entry.keyBytes : event.keyBytes);
    return { id: `${revision} ${key}`, revision, atMs: time.getTime(), author, reason, key, kind: classify(event) };
  });
}

/** Adds changes, in their order of arrival, to a feed that is sorted newest first. */
export function mergeChanges(feed: readonly Change[], added: readonly Change[]): Change[] {
  return [...added.toReversed(), ...feed].toSorted((a, b) => b.revision - a.revision);
}

/** Returns a prefix, and those of its documents' policies and releases, which are stored elsewhere. */
export function withRecords(prefix: string): string[] {
  const records = [configKeys.policy + prefix, configKeys.release + prefix];
  return [prefix, ...records.filter((record) => !record.startsWith(prefix))];
}

function classify(event: WatchEvent<KeyEntry>): Change['kind'] {
  if (event.type === 'put') return event.entry.version === 1 ? 'created' : 'updated';
  return event.leaseEnd ?? (event.cause === 'release' ? 'released' : 'deleted');
}

export function matches({ author, key, reason, kind }: Change, searchText: string): boolean {
  return matchesSearch(searchText, key, author, reason, kind);
}
