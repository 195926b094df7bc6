import { FairShare } from '@conclave/protocol';
import type { Mutation, Writer } from '../gateway/writes/mutation.ts';
import { bounds } from '../settings.ts';
import { FairQueue } from './fair-queue.ts';
import type { Throttle } from './throttle.ts';

type Quotas = Pick<Throttle, 'deduct' | 'isExhausted' | 'record'>;

/** The waiting writes of one client. */
interface Line {
  readonly queue: FairQueue<Mutation>;
  /** Negative after a large write, which the client pays for by skipping turns (deficit round robin). */
  creditMs: number;
}

/**
 * Limits the writes of this member's clients that are on their way through the log.
 *
 * The log is first in, first out, so a new write waits for every write in it. The window keeps that line short. Further
 * writes wait here, where clients take turns, and so do the connections of each client. The first small writes of a
 * connection use separate express places. The writes of a throttled client wait here too, so its keepalives pass them.
 */
export class WriteWindow {
  readonly #throttle: Quotas;
  /** Writes that are not admitted yet, by client. The first client is next. */
  readonly #waiting = new Map<string, Line>();
  readonly #express = new FairShare(bounds.maxExpressWrites);
  /** Cost of the writes in regular places. */
  #regularMs = 0;

  constructor(throttle: Quotas) {
    this.#throttle = throttle;
  }

  /** Returns true if the write may go ahead now. Otherwise it waits, and `admit` returns it later. */
  enter(writer: Writer, mutation: Mutation): boolean {
    const { client } = writer;
    if (mutation.place === 'reserved') return true;
    if (this.#hasExpressPlace(writer, mutation)) {
      writer.expressWrites++;
      this.#express.take(client);
      this.#place(client, mutation, 'express');
    } else if (this.#hasRoomFor(client) && !this.canAdmit) this.#place(client, mutation, 'regular');
    else {
      const line = this.#waiting.get(client) ?? { queue: new FairQueue<Mutation>(({ costMs }) => costMs), creditMs: 0 };
      this.#waiting.set(client, line);
      line.queue.add(writer, mutation);
    }
    return mutation.place !== null;
  }

  /** Frees the place of a write that was answered or abandoned. */
  leave(writer: Writer, { costMs, place }: Mutation): void {
    if (place === 'regular') this.#regularMs -= costMs;
    if (place !== 'express') return;
    writer.expressWrites--;
    this.#express.release(writer.client);
  }

  get canAdmit(): boolean {
    if (this.#waiting.size === 0 || this.#isFull) return false;
    for (const client of this.#waiting.keys()) if (this.#hasRoomFor(client)) return true;
    return false;
  }

  /** Returns the waiting writes that fit now. The last one may exceed the window, so no write is too large. */
  admit(): readonly Mutation[] {
    const admitted: Mutation[] = [];
    // A client that had its turn moves to the end, where the loop reaches it again.
    for (const [client, line] of this.#waiting) {
      if (this.#isFull) break;
      if (!this.#hasRoomFor(client)) continue;
      const { queue } = line;
      line.creditMs += bounds.writeTurnMs;
      for (const mutation of queue.take(queue.length, line.creditMs)) {
        line.creditMs -= mutation.costMs;
        this.#place(client, mutation, 'regular');
        admitted.push(mutation);
      }
      this.#waiting.delete(client);
      if (queue.length > 0) this.#waiting.set(client, line);
    }
    return admitted;
  }

  *waiting(): Iterable<Mutation> {
    for (const { queue } of this.#waiting.values()) yield* queue.items();
  }

  /** Removes and returns the waiting writes that are `unwanted`. */
  remove(unwanted: (mutation: Mutation) => boolean): Mutation[] {
    return [...this.#waiting.values()].flatMap(({ queue }) => queue.remove(unwanted));
  }

  /** Removes and returns the waiting writes of one connection. */
  removeWriter(writer: Writer): Mutation[] {
    return this.#waiting.get(writer.client)?.queue.removeLane(writer) ?? [];
  }

  get #isFull(): boolean {
    return this.#regularMs >= bounds.writeWindowMs;
  }

  #hasRoomFor(client: string): boolean {
    return !this.#isFull && !this.#throttle.isExhausted(client, 'writes');
  }

  #hasExpressPlace(writer: Writer, { costMs }: Mutation): boolean {
    const { client, expressWrites } = writer;
    if (expressWrites >= bounds.expressWritesPerConnection || costMs > bounds.maxExpressWriteMs) return false;
    const wouldOvertake = this.#waiting.get(client)?.queue.hasLane(writer) ?? false;
    return !wouldOvertake && this.#express.hasRoom(client) && !this.#throttle.isExhausted(client, 'express');
  }

  #place(client: string, mutation: Mutation, place: 'express' | 'regular'): void {
    mutation.place = place;
    if (place === 'regular') this.#regularMs += mutation.costMs;
    this.#throttle.record(client, mutation.costMs);
    this.#throttle.deduct(client, place === 'express' ? place : 'writes', mutation.costMs);
  }
}
