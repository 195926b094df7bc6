import type { Revision, RevisionEvents } from '@conclave/protocol';
import type { Meters } from '../meters.ts';
import { bounds } from '../settings.ts';
import { EncodedEvents, type Payload, sendEvents, sentBytes } from './encoded-events.ts';
import type { Watch, Watcher } from './watch.ts';
import { keyOf, type WatchFilter } from './watch-filter.ts';

/** Minimum cost of matching one selector against one event, in bytes that could be encoded in the same time. */
const bytesPerMatch = 16;
/** Cost of passing a revision to one watch, in the same unit. */
const bytesPerWatch = 16;

/** Sends one revision to many watches. Each distinct set of events is encoded once, and sent once per connection. */
export class EventFanout {
  readonly #revision: RevisionEvents;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #encoded = new Map<string, EncodedEvents>();
  readonly #batches = new Map<Watcher, Map<Payload, number[]>>();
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
  eventsFor(filter: WatchFilter): EncodedEvents | null {
    const { events } = this.#revision;
    this.#bytes += filter.selectors.length * this.#matchBytes;
    const positions: number[] = [];
    for (const [position, event] of events.entries()) if (filter.matches(event)) positions.push(position);
    if (positions.length === 0) return null;
    const cacheKey = `${filter.shape}:${positions.length === events.length ? 'all' : positions.join()}`;
    let encoded = this.#encoded.get(cacheKey);
    if (encoded === undefined) {
      encoded = new EncodedEvents(this.#revision, positions, filter);
      this.#bytes += encoded.workBytes;
      this.#encoded.set(cacheKey, encoded);
    }
    return encoded;
  }

  /** Records the revision as sent to the watch, and returns the bytes that this takes on the wire. */
  add(watch: Watch, events: EncodedEvents, nowMs: number): number {
    const { workBytes } = events;
    const payload = events.payloadFor(watch);
    const bytes = sentBytes(payload);
    this.#bytes += bytesPerWatch + events.workBytes - workBytes;
    this.#meters.events += events.count;
    watch.recordSent(events.bytes.length, this.revision + 1, nowMs);
    let batches = this.#batches.get(watch.client);
    if (batches === undefined) {
      batches = new Map();
      this.#batches.set(watch.client, batches);
    }
    const group = batches.get(payload);
    if (group === undefined) batches.set(payload, [watch.id]);
    else group.push(watch.id);
    if (group === undefined || watch.client.transcodeEvents !== undefined) this.#bytes += bytes;
    if (watch.client.transcodeEvents !== undefined)
      this.#copiedBytes.set(watch.client, (this.#copiedBytes.get(watch.client) ?? 0) + bytes);
    return bytes;
  }

  /** Sends one message per connection and set of events. */
  send(): void {
    for (const [client, batches] of this.#batches) {
      for (const [payload, watches] of batches) sendEvents(client, watches, [payload]);
    }
  }
}
