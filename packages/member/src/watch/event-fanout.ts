import { encodeEvents, type Revision, type RevisionEvents, wireLimits } from '@conclave/protocol';
import type { Meters } from '../meters.ts';
import { bounds } from '../settings.ts';
import type { Watch } from './watch.ts';
import type { WatchClient } from './watch-client.ts';
import { type Interest, shaped } from './watch-filter.ts';

/** Stands for events that are not encoded, because they are not sent in this turn. */
export const unread: Uint8Array = new Uint8Array();

/** What it takes to look whether one selector matches one event, in bytes that are encoded in the same time. */
const bytesPerMatch = 16;

/**
 * One revision that is sent to watches. Each distinct set of its events is encoded once, and goes to each client once.
 */
export class Delivery {
  readonly #revision: RevisionEvents;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #encoded = new Map<string, Uint8Array>();
  readonly #eventsIn = new Map<Uint8Array, number>();
  readonly #parcels = new Map<WatchClient, Map<Uint8Array, number[]>>();
  /** Bytes that are encoded and sent for it, and the time to find them. */
  #bytes = 0;

  constructor(revision: RevisionEvents, meters: Pick<Meters, 'events'>) {
    this.#revision = revision;
    this.#meters = meters;
  }

  get revision(): Revision {
    return this.#revision.revision;
  }

  /** It has cost as much as one turn may take: other watches must get it later. */
  get isFull(): boolean {
    return this.#bytes >= bounds.maxDeliveredBytes;
  }

  /** Returns the encoded events for watches with this interest, or null if there are none. */
  bytesFor(interest: Interest): Uint8Array | null {
    const { events } = this.#revision;
    this.#bytes += events.length * interest.selectors.length * bytesPerMatch;
    const places: number[] = [];
    for (const [place, event] of events.entries()) if (interest.wants(event)) places.push(place);
    if (places.length === 0) return null;
    const name = `${interest.shape}:${places.length === events.length ? 'all' : places.join()}`;
    let bytes = this.#encoded.get(name);
    if (bytes === undefined) {
      bytes = encodeEvents(shaped(this.#revision, places, interest));
      this.#bytes += bytes.length;
      this.#encoded.set(name, bytes);
      this.#eventsIn.set(bytes, places.length);
    }
    return bytes;
  }

  add(watch: Watch, bytes: Uint8Array): void {
    let parcels = this.#parcels.get(watch.client);
    if (parcels === undefined) {
      parcels = new Map();
      this.#parcels.set(watch.client, parcels);
    }
    const together = parcels.get(bytes);
    if (together === undefined) {
      parcels.set(bytes, [watch.id]);
      this.#bytes += bytes.length;
    } else together.push(watch.id);
  }

  /** Watches of one client that get the same bytes go into one message; a revision too large for one goes in pieces. */
  send(): void {
    for (const [client, parcels] of this.#parcels) {
      let notified = 0;
      for (const [bytes, watches] of parcels) {
        notified += watches.length;
        this.#meters.events += (this.#eventsIn.get(bytes) ?? 0) * watches.length;
        for (let at = 0; at < bytes.length; at += wireLimits.maxEventFragmentBytes) {
          const piece = bytes.subarray(at, at + wireLimits.maxEventFragmentBytes);
          const more = at + piece.length < bytes.length;
          client.outbox.add({ type: 'watchEvents', watches, more, bytes: piece });
        }
      }
      client.notified(notified);
    }
  }
}
