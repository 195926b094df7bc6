import { toLatin1 } from '@conclave/formats';
import type { KeyEvent, KeyRange, RevisionEvents, WatchCreate, WatchedEvents } from '@conclave/protocol';
import type { Need } from '@conclave/state-machine';
import { selectsAny } from './watch-index.ts';

/** Selects events and their fields. Equal watches share one filter, so each event is matched once for all of them. */
export class WatchFilter {
  readonly name: string;
  /** Sorted and disjoint, so a key matches at most one. */
  readonly selectors: readonly KeyRange[];
  readonly events: WatchedEvents;
  readonly keysOnly: boolean;
  readonly previous: boolean;
  /** Whether the client accepts `watchPacked`. */
  readonly isPacked: boolean;

  constructor(name: string, selectors: readonly KeyRange[], options: WatchCreate) {
    this.name = name;
    this.selectors = selectors;
    this.events = options.events;
    this.keysOnly = options.keysOnly;
    this.previous = options.previous;
    this.isPacked = options.isPacked === true && !options.keysOnly;
  }

  /** Filters with the same shape encode an event identically. */
  get shape(): number {
    return (this.keysOnly ? 1 : 0) + (this.previous ? 2 : 0) + (this.isPacked ? 4 : 0);
  }

  /** Returns what the filter needs of a put or deletion of a key that it selects. */
  needs(isPut: boolean): Need {
    if (this.events === (isPut ? 'delete' : 'put')) return 'nothing';
    return this.keysOnly ? 'key' : 'value';
  }

  matches(event: KeyEvent): boolean {
    return (this.events === 'all' || this.events === event.type) && selectsAny(this.selectors, keyOf(event));
  }
}

export function keyOf(event: KeyEvent): Uint8Array {
  return event.type === 'put' ? event.entry.key : event.key;
}

/** Returns a string that is equal for equal filters. `selectors` must be merged. */
export function filterKey(selectors: readonly KeyRange[], options: WatchCreate): string {
  const { events, isPacked, keysOnly, previous } = options;
  const ranges = selectors.map(({ end, key }) => {
    const first = `${key.length}:${toLatin1(key)}`;
    return end === null ? first : `${first}-${end.length}:${toLatin1(end)}`;
  });
  return [events, keysOnly, previous, isPacked, ...ranges].join(' ');
}

/** Returns the events at `positions`, with only the fields that the filter requests. */
export function projectEvents(
  revision: RevisionEvents,
  positions: readonly number[],
  filter: WatchFilter,
): RevisionEvents {
  const events = positions.map((position): KeyEvent => {
    const event = revision.events[position] as KeyEvent;
    const previous = filter.previous ? event.previous : null;
    if (event.type === 'delete')
      return { type: 'delete', key: event.key, cause: event.cause, leaseEnd: event.leaseEnd, previous };
    const entry = filter.keysOnly ? { ...event.entry, value: null } : event.entry;
    return { type: 'put', entry, previous };
  });
  const { author, reason, revision: revisionNumber, wallTimeMs } = revision;
  return { revision: revisionNumber, events, author, reason, wallTimeMs };
}
