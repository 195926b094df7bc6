import { FairShare } from '@conclave/protocol';
import { bounds } from '../settings.ts';
import { FairQueue } from './fair-queue.ts';
import type { Throttle } from './throttle.ts';

type Quotas = Pick<Throttle, 'deduct' | 'isExhausted' | 'record'>;

/** A client connection, as the write window sees it. */
export class Writer {
  readonly client: string;
  expressWrites = 0;

  constructor(client: string) {
    this.client = client;
  }
}

export interface Write {
  readonly costMs: number;
  /** `null` until the write is admitted. A `reserved` write bypasses the window. */
  slot: 'express' | 'regular' | 'reserved' | null;
}

/** The waiting writes of one client. */
interface ClientBacklog<Item> {
  readonly queue: FairQueue<Item>;
  /** Negative after a large write, which the client pays for by skipping turns (deficit round robin). */
  creditMs: number;
}

/**
 * Limits the in-flight writes of this member's clients.
 *
 * A new write waits for every write ahead of it in the log, so the window keeps that backlog short. Excess writes queue
 * here and are admitted round-robin by client, then by connection. A few small writes per connection use separate
 * express slots. A throttled client's writes also queue here, where they do not block its keepalives.
 */
export class WriteWindow<Item extends Write> {
  readonly #throttle: Quotas;
  /** Writes that are not admitted yet, by client. The first client is next. */
  readonly #waiting = new Map<string, ClientBacklog<Item>>();
  readonly #express = new FairShare(bounds.maxExpressWrites);
  /** Cost of the writes in regular slots. */
  #regularMs = 0;

  constructor(throttle: Quotas) {
    this.#throttle = throttle;
  }

  /** Returns true if the write may go ahead now. Otherwise it waits, and `admit` returns it later. */
  enter(writer: Writer, write: Item): boolean {
    const { client } = writer;
    if (write.slot === 'reserved') return true;
    if (this.#hasExpressSlot(writer, write)) {
      writer.expressWrites++;
      this.#express.take(client);
      this.#assignSlot(client, write, 'express');
    } else if (this.#hasRoomFor(client) && !this.canAdmit) this.#assignSlot(client, write, 'regular');
    else {
      const backlog = this.#waiting.get(client) ?? { queue: new FairQueue<Item>(({ costMs }) => costMs), creditMs: 0 };
      this.#waiting.set(client, backlog);
      backlog.queue.add(writer, write);
    }
    return write.slot !== null;
  }

  /** Frees the slot of a write that completed or was dropped. */
  leave(writer: Writer, { costMs, slot }: Item): void {
    if (slot === 'regular') this.#regularMs -= costMs;
    if (slot !== 'express') return;
    writer.expressWrites--;
    this.#express.release(writer.client);
  }

  get canAdmit(): boolean {
    if (this.#waiting.size === 0 || this.#isFull) return false;
    for (const client of this.#waiting.keys()) if (this.#hasRoomFor(client)) return true;
    return false;
  }

  /** Returns the waiting writes that fit now. The last one may exceed the window, so no write is too large. */
  admit(): readonly Item[] {
    const admitted: Item[] = [];
    // A client with writes left moves to the end of the map, where the loop reaches it again.
    for (const [client, backlog] of this.#waiting) {
      if (this.#isFull) break;
      if (!this.#hasRoomFor(client)) continue;
      const { queue } = backlog;
      backlog.creditMs += bounds.writeTurnMs;
      for (const write of queue.take(queue.length, backlog.creditMs)) {
        backlog.creditMs -= write.costMs;
        this.#assignSlot(client, write, 'regular');
        admitted.push(write);
      }
      this.#waiting.delete(client);
      if (queue.length > 0) this.#waiting.set(client, backlog);
    }
    return admitted;
  }

  *items(): Iterable<Item> {
    for (const { queue } of this.#waiting.values()) yield* queue.items();
  }

  /** Removes and returns the waiting writes that match. */
  remove(matches: (write: Item) => boolean): Item[] {
    return [...this.#waiting.values()].flatMap(({ queue }) => queue.remove(matches));
  }

  /** Removes and returns the waiting writes of one connection. */
  removeWriter(writer: Writer): Item[] {
    return this.#waiting.get(writer.client)?.queue.removeFlow(writer) ?? [];
  }

  get #isFull(): boolean {
    return this.#regularMs >= bounds.writeWindowMs;
  }

  #hasRoomFor(client: string): boolean {
    return !this.#isFull && !this.#throttle.isExhausted(client, 'writes');
  }

  #hasExpressSlot(writer: Writer, { costMs }: Item): boolean {
    const { client, expressWrites } = writer;
    if (expressWrites >= bounds.expressWritesPerConnection || costMs > bounds.maxExpressWriteMs) return false;
    const wouldOvertake = this.#waiting.get(client)?.queue.hasFlow(writer) ?? false;
    return !wouldOvertake && this.#express.hasRoom(client) && !this.#throttle.isExhausted(client, 'express');
  }

  #assignSlot(client: string, write: Item, slot: 'express' | 'regular'): void {
    write.slot = slot;
    if (slot === 'regular') this.#regularMs += write.costMs;
    this.#throttle.record(client, write.costMs);
    this.#throttle.deduct(client, slot === 'express' ? slot : 'writes', write.costMs);
  }
}
