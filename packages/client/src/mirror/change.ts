import { toLatin1 } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import type { Entry } from '../entries/entry.ts';
import type { EventsBatch } from '../watch/batch.ts';
import type { Draft, SortedEntries } from './sorted-entries.ts';

/** A change to one key. `previous` is the mirror's earlier entry, or `null` if the key is new. */
export type MirrorEvent =
  | { readonly type: 'put'; readonly key: string; readonly entry: Entry; readonly previous: Entry | null }
  | { readonly type: 'delete'; readonly key: string; readonly previous: Entry };

/** The step from one state of a mirror to the next. */
export interface MirrorChange {
  readonly revision: Revision;
  readonly events: readonly MirrorEvent[];
  /**
   * `null` if `events` are those of a single revision. Otherwise they are the net difference between two states, in key
   * order, because history was `compacted`, the cluster was `restored`, or the consumer was too `slow`.
   */
  readonly synthetic: 'compacted' | 'restored' | 'slow' | null;
  /** The writer's `author` and `reason`, and the leader's wall-clock time. `null` for a synthetic change. */
  readonly author: string | null;
  readonly reason: string | null;
  readonly time: Date | null;
}

export function applyEvents(batch: EventsBatch, draft: Draft): MirrorChange {
  const events: MirrorEvent[] = [];
  for (const event of batch.events) {
    if (event.type === 'put') {
      const { entry, key } = event;
      const previous = draft.put({ name: toLatin1(entry.keyBytes), entry });
      events.push({ type: 'put', key, entry, previous });
    } else {
      const previous = draft.delete(toLatin1(event.keyBytes));
      if (previous !== null) events.push({ type: 'delete', key: event.key, previous });
    }
  }
  const { author, reason, revision, time } = batch;
  return { revision, events, synthetic: null, author, reason, time };
}

export function diffEntries(
  before: SortedEntries,
  after: SortedEntries,
  revision: Revision,
  synthetic: MirrorChange['synthetic'],
): MirrorChange {
  const events: MirrorEvent[] = [];
  const oldItems = before.range('', null, false);
  let old = oldItems.next().value;
  const deleteBelow = (end: string | null): void => {
    for (; old !== undefined; old = oldItems.next().value) {
      if (end !== null && old.name >= end) return;
      events.push({ type: 'delete', key: old.entry.key, previous: old.entry });
    }
  };
  for (const { entry, name } of after.range('', null, false)) {
    deleteBelow(name);
    const previous = old?.name === name ? old.entry : null;
    if (previous !== null) old = oldItems.next().value;
    // Equal revisions imply equal values, even after a restore, because the backup shares the earlier history.
    if (previous?.modRevision !== entry.modRevision) events.push({ type: 'put', key: entry.key, entry, previous });
  }
  deleteBelow(null);
  return { revision, events, synthetic, author: null, reason: null, time: null };
}
