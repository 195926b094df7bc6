import { ConnectionShare } from '@conclave/protocol';
import type { Clock, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Outbox } from './outbox.ts';

/** Small answers between two looks at the clock. */
const answersPerLook = 64;

/** Outboxes that are flushed between two looks at the clock. */
const flushesPerLook = 64;

/**
 * Sends what the outboxes of all clients hold. Most answers come from a turn of the pump, so the outboxes are flushed
 * when it ends. Messages that are added between turns leave after everything that has arrived was read.
 */
export class Dispatch {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** Bytes that wait for clients, in blocks. */
  readonly unsent: ConnectionShare = new ConnectionShare(bounds.maxUnsentBytes / bounds.unsentBlockBytes);
  /** Outboxes for whose clients much waits. */
  readonly #holding = new Set<Outbox>();
  #waiting: Outbox[] = [];
  /** A flush is scheduled, or the turn will end with one. */
  #isExpected = false;
  /** Bytes that were added since the last flush. */
  #bytes = 0;
  /** Small answers since the last flush. */
  #answers = 0;
  #untilMs = 0;
  #isLate = false;
  #isLookScheduled = false;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Counts a small answer, and returns whether it can be given before other work has its turn. */
  takeSlot(): boolean {
    if (this.#answers % answersPerLook === 0) {
      const nowMs = this.#clock.nowMs();
      if (this.#answers === 0) this.#untilMs = nowMs + bounds.answerSliceMs;
      this.#isLate = nowMs > this.#untilMs;
    }
    this.#answers++;
    // When much waits for clients, the size of an answer is looked at first.
    return !this.#isLate && !this.isFull && this.unsent.taken <= this.unsent.limit / 4;
  }

  /** Enough was added for one turn: it should leave before more is made. */
  get isFull(): boolean {
    return this.#bytes >= bounds.maxAnswerBytesPerTurn;
  }

  /** `outbox` holds its first message since the last flush. */
  add(outbox: Outbox): void {
    this.#waiting.push(outbox);
    if (this.#isExpected) return;
    this.#isExpected = true;
    this.#timers.soon(() => this.flush());
  }

  added(bytes: number): void {
    this.#bytes += bytes;
  }

  /** The turn ends with `flush`. */
  turnBegins(): void {
    this.#isExpected = true;
  }

  flush(): void {
    this.#isExpected = false;
    this.#bytes = 0;
    this.#answers = 0;
    this.#isLate = false;
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    const untilMs = waiting.length > flushesPerLook ? this.#clock.nowMs() + bounds.flushSliceMs : 0;
    for (const [at, outbox] of waiting.entries()) {
      outbox.flush();
      // An event may go to ten thousand connections, each of which takes a system call.
      if ((at + 1) % flushesPerLook !== 0 || this.#clock.nowMs() < untilMs) continue;
      for (const later of waiting.slice(at + 1)) this.add(later);
      return;
    }
  }

  /** From now on `outbox` is looked at regularly, or not any more. */
  watch(outbox: Outbox, isHolding: boolean): void {
    if (!isHolding) this.#holding.delete(outbox);
    else if (!this.#holding.has(outbox)) this.#holding.add(outbox);
    this.#scheduleLook();
  }

  /** Sockets do not say when they have sent something. */
  #scheduleLook(): void {
    if (this.#isLookScheduled || this.#holding.size === 0) return;
    this.#isLookScheduled = true;
    this.#timers.after(bounds.unsentLookMs, () => {
      this.#isLookScheduled = false;
      const nowMs = this.#clock.nowMs();
      for (const outbox of this.#holding) outbox.look(nowMs);
      this.#scheduleLook();
    });
  }
}
