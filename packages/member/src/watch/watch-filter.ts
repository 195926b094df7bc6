import type { KeyEvent, KeyRange, RevisionEvents, WatchCreate, WatchedEvents } from '@conclave/protocol';
import { isRewrite } from '@conclave/state-machine';
import type { Watch } from './watch.ts';
import type { WatchClient } from './watch-client.ts';
import { keyText, selects } from './watch-index.ts';

/**
 * Which events, and how they are written. Watches that want the same have one interest: an event is looked at, cut and encoded once for all of them,
 * however many there are and whoever has them.
 */
export class Interest {
  readonly name: string;
  /** In order and without overlap, so that a key matches at most one. */
  readonly selectors: readonly KeyRange[];
  readonly events: WatchedEvents;
  readonly keysOnly: boolean;
  readonly previous: boolean;
  /** Watches that have it. */
  holders = 0;
  /** Those that are live. */
  readonly live: Map<WatchClient, Set<Watch>> = new Map();

  constructor(name: string, selectors: readonly KeyRange[], options: WatchCreate) {
    this.name = name;
    this.selectors = selectors;
    this.events = options.events;
    this.keysOnly = options.keysOnly;
    this.previous = options.previous;
  }

  /** Watches with equal interests write equal events. */
  get shape(): number {
    return (this.keysOnly ? 1 : 0) + (this.previous ? 2 : 0);
  }

  wants(event: KeyEvent): boolean {
    const { events } = this;
    if (event.type === 'put' ? events === 'delete' : events === 'put' || events === 'changedPut') return false;
    const key = event.type === 'put' ? event.entry.key : event.key;
    if (!this.selectors.some((range) => selects(range, key))) return false;
    // Last: it may read from the disk.
    return !((events === 'changed' || events === 'changedPut') && isRewrite(event));
  }
}

/** Equal for watches that want the same. `selectors`: of the watch, as they are to be read. */
export function interestName(selectors: readonly KeyRange[], { events, keysOnly, previous }: WatchCreate): string {
  const ranges = selectors.map(({ end, key }) => {
    const first = `${key.length}:${keyText(key)}`;
    return end === null ? first : `${first}-${end.length}:${keyText(end)}`;
  });
  return [events, keysOnly, previous, ...ranges].join(' ');
}

/** The events at `places`, as `interest` wants them. */
export function shaped(revision: RevisionEvents, places: readonly number[], interest: Interest): RevisionEvents {
  const events = places.map((place): KeyEvent => {
    const event = revision.events[place] as KeyEvent;
    const previous = interest.previous ? event.previous : null;
    if (event.type === 'delete') return { type: 'delete', key: event.key, cause: event.cause, previous };
    const entry = interest.keysOnly ? { ...event.entry, value: null } : event.entry;
    return { type: 'put', entry, previous };
  });
  const { author, reason, revision: at, wallTimeMs } = revision;
  return { revision: at, events, author, reason, wallTimeMs };
}
