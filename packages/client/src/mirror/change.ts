import type { Revision } from '@conclave/protocol';
import type { Entry } from '../keys/entry.ts';
import { toLatin1 } from '../text.ts';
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
  readonly wallTimeMs: number | null;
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
  const { author, reason, revision, wallTimeMs } = batch;
  return { revision, events, synthetic: null, author, reason, wallTimeMs };
}

export function diffEntries(
  before: SortedEntries,
  after: SortedEntries,
  revision: Revision,
  synthetic: MirrorChange['synthetic'],
): MirrorChange {
  const events: MirrorEvent[] = [];
  const [old, current] = [before.range('', null, false), after.range('', null, false)];
  let [oldItem, newItem] = [old.next(), current.next()];
  while (oldItem.done !== true || newItem.done !== true) {
    const order =
      oldItem.done === true ? 1 : newItem.done === true ? -1 : compare(oldItem.value.name, newItem.value.name);
    if (order < 0 && oldItem.done !== true) {
      const { entry: previous } = oldItem.value;
      events.push({ type: 'delete', key: previous.key, previous });
    } else if (newItem.done !== true) {
      const { entry } = newItem.value;
      const previous = order === 0 && oldItem.done !== true ? oldItem.value.entry : null;
      // Equal revisions imply equal values, even after a restore, because the backup shares the earlier history.
      if (previous?.modRevision !== entry.modRevision) events.push({ type: 'put', key: entry.key, entry, previous });
    }
    if (order <= 0) oldItem = old.next();
    if (order >= 0) newItem = current.next();
  }
  return { revision, events, synthetic, author: null, reason: null, wallTimeMs: null };
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
