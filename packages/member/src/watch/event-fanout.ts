import { encodeEvents, type Revision, type RevisionEvents, wireLimits } from '@conclave/protocol';
import type { Meters } from '../meters.ts';
import { bounds } from '../settings.ts';
import type { Watch, Watcher } from './watch.ts';
import { keyOf, projectEvents, type WatchFilter } from './watch-filter.ts';

/** Placeholder for events that are not encoded, because they are not sent in this turn. */
export const deferredEvents: Uint8Array = new Uint8Array();

/** Minimum cost of matching one selector against one event, in bytes that could be encoded in the same time. */
const bytesPerMatch = 16;
/** Cost of passing a revision to one watch, in the same unit. */
const bytesPerWatch = 16;

/** Sends one revision to many watches. Each distinct set of events is encoded once, and sent once per connection. */
export class EventFanout {
  readonly #revision: RevisionEvents;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #encoded = new Map<string, Uint8Array>();
  readonly #eventCounts = new Map<Uint8Array, number>();
  readonly #batches = new Map<Watcher, Map<Uint8Array, number[]>>();
  /** Bytes for each client that gets a copy for each watch. */
  readonly #copiedBytes = new Map<Watcher, number>();
  /** Work so far for matching, encoding and sending, in bytes. */
  #bytes = 0;
  /** Cost of matching one selector against all events. Comparing long keys takes longer. */
  #matchBytes = 0;

  constructor(revision: RevisionEvents, meters: Pick<Meters, 'events'>) {
    this.#revision = revision;
    this.#meters = meters;
    for (const event of revision.events) this.#matchBytes += Math.max(bytesPerMatch, keyOf(event).length);
  }

  get revision(): Revision {
    return this.#revision.revision;
  }

  get workBytes(): number {
    return this.#bytes;
  }

  /** True when this turn's budget is used up. The remaining watches must get the revision later. */
  get isFull(): boolean {
    return this.#bytes >= bounds.maxDeliveredBytes;
  }

  /** Returns whether the client's other watches must wait. Its room was checked for only one copy of the events. */
  isFullFor(client: Watcher): boolean {
    return (this.#copiedBytes.get(client) ?? 0) >= bounds.maxCopiedBytes;
  }

  /** Returns whether the watch may be added. The first one is always accepted, however large the events are. */
  accepts({ client }: Watch): boolean {
    if (this.isFullFor(client)) return false;
    return (
      !this.isFull || this.#batches.size === 0 || (this.#batches.has(client) && client.transcodeEvents === undefined)
    );
  }

  /** Returns the encoded events that pass the filter, or `null` if there are none. */
  bytesFor(filter: WatchFilter): Uint8Array | null {
    const { events } = this.#revision;
    this.#bytes += filter.selectors.length * this.#matchBytes;
    const positions: number[] = [];
    for (const [position, event] of events.entries()) if (filter.matches(event)) positions.push(position);
    if (positions.length === 0) return null;
    const cacheKey = `${filter.shape}:${positions.length === events.length ? 'all' : positions.join()}`;
    let bytes = this.#encoded.get(cacheKey);
    if (bytes === undefined) {
      bytes = encodeEvents(projectEvents(this.#revision, positions, filter));
      this.#bytes += bytes.length;
      this.#encoded.set(cacheKey, bytes);
      this.#eventCounts.set(bytes, positions.length);
    }
    return bytes;
  }

  /** Returns the number of events in a result of `bytesFor`. */
  eventsIn(bytes: Uint8Array): number {
    return this.#eventCounts.get(bytes) ?? 0;
  }

  add(watch: Watch, bytes: Uint8Array): void {
    this.#bytes += bytesPerWatch;
    let batches = this.#batches.get(watch.client);
    if (batches === undefined) {
      batches = new Map();
      this.#batches.set(watch.client, batches);
    }
    const group = batches.get(bytes);
    if (group === undefined) batches.set(bytes, [watch.id]);
    else group.push(watch.id);
    if (group === undefined || watch.client.transcodeEvents !== undefined) this.#bytes += bytes.length;
    if (watch.client.transcodeEvents !== undefined)
      this.#copiedBytes.set(watch.client, (this.#copiedBytes.get(watch.client) ?? 0) + bytes.length);
  }

  /** Sends one message per connection and set of events. */
  send(): void {
    for (const [client, batches] of this.#batches) {
      for (const [bytes, watches] of batches) {
        this.#meters.events += this.eventsIn(bytes) * watches.length;
        sendEvents(client, watches, [bytes]);
      }
    }
  }
}

/** Sends the encoded parts of one revision. */
export function sendEvents(client: Watcher, watches: readonly number[], parts: readonly Uint8Array[]): void {
  const maxBytes = client.transcodeEvents === undefined ? wireLimits.maxEventFragmentBytes : Number.POSITIVE_INFINITY;
  for (const part of parts) {
    for (let offset = 0; offset < part.length; offset += maxBytes) {
      const bytes = part.length <= maxBytes ? part : part.subarray(offset, offset + maxBytes);
      const more = part !== parts.at(-1) || offset + bytes.length < part.length;
      client.send({ type: 'watchEvents', watches, more, bytes });
    }
  }
}
