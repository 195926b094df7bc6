import { type LeaseId, limits, type Revision } from '@conclave/protocol';
import type { StoredRecord } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { invariant } from '../errors.ts';
import type { ResponseRecord } from './cached-response.ts';

/**
 * A put's response is just its revision, and is stored in the ring's own record. Any other response has a separate
 * record, so that a small command cannot make a checkpoint rewrite a megabyte of cached results.
 */
export type RingEntry = Revision | ResponseRecord;

const firstSequence = 1;
const minCapacity = 4;

/**
 * The responses to a session's commands that the client may still retry. They are indexed by sequence number modulo the
 * capacity, which is a power of two and grows up to `limits.maxSessionWindow`. An empty ring shrinks again.
 *
 * It is stored apart from its session, because one command can resume hundreds of sessions, and must not make a
 * checkpoint rewrite all their rings.
 */
export class ResponseRing implements StoredRecord {
  readonly table = 'rings';
  checksum: Hash64 | null = null;
  readonly session: LeaseId;
  #slots: (RingEntry | undefined)[] = Array.from({ length: minCapacity });
  #start = firstSequence;
  /** Distance from `start` to just past the highest cached sequence number. */
  #length = 0;

  constructor(session: LeaseId) {
    this.session = session;
  }

  /** The lowest sequence number that the client has not acknowledged. */
  get start(): number {
    return this.#start;
  }

  get capacity(): number {
    return this.#slots.length;
  }

  /** The revision of each put from `start` up to the last one, with 0 for other sequence numbers. */
  get putRevisions(): readonly Revision[] {
    const revisions = this.toArray().map((entry) => (typeof entry === 'number' ? entry : 0));
    return revisions.slice(0, revisions.findLastIndex((revision) => revision > 0) + 1);
  }

  isInWindow(sequence: number): boolean {
    return sequence >= this.#start && sequence - this.#start < limits.maxSessionWindow;
  }

  get(sequence: number): RingEntry | undefined {
    const offset = sequence - this.#start;
    return offset >= 0 && offset < this.#length ? this.#slots[this.#slotOf(sequence)] : undefined;
  }

  set(sequence: number, entry: RingEntry): void {
    const offset = sequence - this.#start;
    invariant(this.isInWindow(sequence), 'response is outside the session window');
    while (offset >= this.#slots.length) this.#grow();
    this.#slots[this.#slotOf(sequence)] = entry;
    this.#length = Math.max(this.#length, offset + 1);
  }

  /** Moves `start` forward, and passes the records that leave the ring to `onEvicted`. */
  advance(start: number, onEvicted: (record: ResponseRecord) => void): void {
    for (; this.#length > 0 && this.#start < start; this.#length--) {
      const slot = this.#slotOf(this.#start++);
      const entry = this.#slots[slot];
      this.#slots[slot] = undefined;
      if (typeof entry === 'object') onEvicted(entry);
    }
    this.#start = start;
    if (this.#length === 0 && this.capacity > minCapacity) this.#slots = this.#slots.slice(0, minCapacity);
  }

  /** Returns the entries from `start` on, with `undefined` for a sequence number that has no response. */
  toArray(): (RingEntry | undefined)[] {
    const entries: (RingEntry | undefined)[] = [];
    for (let offset = 0; offset < this.#length; offset++) entries.push(this.get(this.#start + offset));
    return entries;
  }

  #slotOf(sequence: number): number {
    return sequence & (this.#slots.length - 1);
  }

  #grow(): void {
    const entries = this.toArray();
    this.#slots = this.#slots.concat(this.#slots).fill(undefined);
    for (const [offset, entry] of entries.entries()) this.#slots[this.#slotOf(this.#start + offset)] = entry;
  }
}
