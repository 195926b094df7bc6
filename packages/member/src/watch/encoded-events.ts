import { concatBytes } from '@conclave/formats';
import {
  compress,
  encodeEvents,
  isWorthCompressing,
  type KeyValue,
  type Revision,
  type RevisionEvents,
  type WatchPacked,
  wireLimits,
} from '@conclave/protocol';
import type { Watch, Watcher } from './watch.ts';
import { projectEvents, type WatchFilter } from './watch-filter.ts';

type Packed = Omit<WatchPacked, 'type' | 'watches'>;

/** The encoded events for one watch, either plain or compressed. */
export type Payload = Uint8Array | Packed;

/**
 * Some events of one revision, encoded once for all watches whose filters have the same shape.
 *
 * A watch that accepts it gets large values compressed, and as a difference if it has been sent the values that they
 * replace. The member keeps no value for that: they are in its history.
 */
export class EncodedEvents {
  readonly bytes: Uint8Array;
  readonly count: number;
  /** Bytes that were read, encoded or compressed so far. */
  workBytes: number;
  readonly #revision: Revision;
  readonly #hasLargeValue: boolean;
  readonly #bases: readonly KeyValue[];
  readonly #oldestBase: Revision;
  #compressed: Payload | undefined;
  #difference: Payload | undefined;

  /** May read from disk. */
  constructor(revision: RevisionEvents, positions: readonly number[], filter: WatchFilter) {
    this.bytes = encodeEvents(projectEvents(revision, positions, filter));
    this.count = positions.length;
    this.workBytes = this.bytes.length;
    this.#revision = revision.revision;
    const events = filter.isPacked ? positions.map((position) => revision.events[position]!) : [];
    const large = events.filter((event) => event.type === 'put' && isLarge(event.entry));
    this.#hasLargeValue = large.length > 0;
    const replaced = large.slice(0, wireLimits.maxPackedBases).flatMap(({ previous }) => previous ?? []);
    for (const { value } of replaced) this.workBytes += value?.length ?? 0;
    this.#bases = replaced.filter(isLarge);
    this.#oldestBase = Math.min(...this.#bases.map(({ modRevision }) => modRevision));
  }

  payloadFor({ sentSince }: Watch): Payload {
    if (!this.#hasLargeValue) return this.bytes;
    if (this.#bases.length > 0 && this.#oldestBase >= sentSince) return (this.#difference ??= this.#pack(this.#bases));
    return (this.#compressed ??= this.#pack([]));
  }

  #pack(entries: readonly KeyValue[]): Payload {
    const base = entries.length === 0 ? undefined : concatBytes(entries.map(({ value }) => value!));
    this.workBytes += this.bytes.length + (base?.length ?? 0);
    const frame = compress(this.bytes, base);
    if (frame === null || frame.length > wireLimits.maxEventFragmentBytes) return this.bytes;
    return { revision: this.#revision, bases: entries.map(({ key }) => key), length: this.bytes.length, bytes: frame };
  }
}

function isLarge({ value }: KeyValue): boolean {
  return value !== null && isWorthCompressing(value);
}

export function sentBytes(payload: Payload): number {
  return payload instanceof Uint8Array ? payload.length : payload.bytes.length;
}

/** Sends the parts of one revision. A packed payload must be the only part. */
export function sendEvents(client: Watcher, watches: readonly number[], parts: readonly Payload[]): void {
  const maxBytes = client.transcodeEvents === undefined ? wireLimits.maxEventFragmentBytes : Number.POSITIVE_INFINITY;
  for (const part of parts) {
    if (!(part instanceof Uint8Array)) return client.send({ type: 'watchPacked', watches, ...part });
    for (let offset = 0; offset < part.length; offset += maxBytes) {
      const bytes = part.length <= maxBytes ? part : part.subarray(offset, offset + maxBytes);
      const more = part !== parts.at(-1) || offset + bytes.length < part.length;
      client.send({ type: 'watchEvents', watches, more, bytes });
    }
  }
}
