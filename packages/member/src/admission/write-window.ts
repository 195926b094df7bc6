import { FairQueue } from '../fair-queue.ts';
import type { Mutation, Writer } from '../mutation.ts';
import { bounds } from '../settings.ts';

/**
 * Limits the writes of this member's clients that are on their way through the log.
 *
 * The log is first in, first out, so a new write waits for every write in it. The window keeps that line short. Further
 * writes wait here instead, where connections take turns. The first few small writes of each connection use separate
 * express places, so they do not wait here behind a flood.
 */
export class WriteWindow {
  /** Writes that are not admitted yet, by connection. */
  readonly waiting: FairQueue<Mutation> = new FairQueue(({ costMs }) => costMs);
  /** Cost of the writes in regular places. */
  #regularMs = 0;
  #expressWrites = 0;

  /** Returns true if the write may go ahead now. Otherwise it waits, and `admit` returns it later. */
  enter(writer: Writer, mutation: Mutation): boolean {
    if (this.#hasExpressPlace(writer, mutation)) {
      mutation.place = 'express';
      writer.expressWrites++;
      this.#expressWrites++;
    } else if (this.waiting.length === 0 && this.#regularMs < bounds.writeWindowMs) this.#takeRegularPlace(mutation);
    else this.waiting.add(writer, mutation);
    return mutation.place !== null;
  }

  /** Frees the place of a write that was answered or abandoned. */
  leave(writer: Writer, { costMs, place }: Mutation): void {
    if (place === 'regular') this.#regularMs -= costMs;
    if (place !== 'express') return;
    writer.expressWrites--;
    this.#expressWrites--;
  }

  get canAdmit(): boolean {
    return this.waiting.length > 0 && this.#regularMs < bounds.writeWindowMs;
  }

  /** Returns the waiting writes that fit now. The last one may exceed the window, so no write is too large. */
  admit(): readonly Mutation[] {
    const admitted = this.waiting.take(bounds.maxProposalsPerTurn, bounds.writeWindowMs - this.#regularMs);
    for (const mutation of admitted) this.#takeRegularPlace(mutation);
    return admitted;
  }

  #hasExpressPlace({ expressWrites }: Writer, { costMs }: Mutation): boolean {
    return (
      expressWrites < bounds.expressWritesPerConnection &&
      costMs <= bounds.maxExpressWriteMs &&
      this.#expressWrites < bounds.maxExpressWrites
    );
  }

  #takeRegularPlace(mutation: Mutation): void {
    mutation.place = 'regular';
    this.#regularMs += mutation.costMs;
  }
}
