import { FlowShare } from '@conclave/protocol';
import type { Clock, Timers } from '../environment.ts';
import type { Corkable } from '../replication/replication.ts';
import { bounds } from '../settings.ts';
import type { Outbox } from './outbox.ts';

const responsesPerClockCheck = 64;
const flushesPerClockCheck = 64;

/**
 * Flushes the outboxes of all clients. Most responses are produced during a Raft driver turn and sent at its end.
 * Messages added between turns are sent after pending I/O has been processed.
 */
export class OutboxFlusher implements Corkable {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** Budget for the unsent data of all clients, in blocks of `bounds.unsentBlockBytes`. */
  readonly unsent: FlowShare = new FlowShare(bounds.maxUnsentBytes / bounds.unsentBlockBytes);
  /** Outboxes with more than one block of unsent bytes. */
  readonly #backlogged = new Set<Outbox>();
  #waiting: Outbox[] = [];
  /** True if a flush is scheduled or the turn will end with one. */
  #isFlushPending = false;
  /** Bytes that were added since the last flush. */
  #bytes = 0;
  /** Small responses since the last flush. */
  #responses = 0;
  #sliceEndMs = 0;
  #isSliceOver = false;
  #isPollScheduled = false;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Counts a small response, and returns whether this turn still has time and memory for it. */
  tryFastPath(): boolean {
    if (this.#responses % responsesPerClockCheck === 0) {
      const nowMs = this.#clock.nowMs();
      if (this.#responses === 0) this.#sliceEndMs = nowMs + bounds.responseSliceMs;
      this.#isSliceOver = nowMs > this.#sliceEndMs;
    }
    this.#responses++;
    // Under memory pressure, all responses go through the scheduler, which checks their size first.
    return !this.#isSliceOver && !this.isFull && this.unsent.taken <= this.unsent.limit / 4;
  }

  /** True when this turn has produced its limit of response bytes. */
  get isFull(): boolean {
    return this.#bytes >= bounds.maxResponseBytesPerTurn;
  }

  /** Schedules a flush of `outbox`. Called for its first message since the last flush. */
  add(outbox: Outbox): void {
    this.#waiting.push(outbox);
    if (this.#isFlushPending) return;
    this.#isFlushPending = true;
    this.#timers.soon(() => this.flush());
  }

  countBytes(bytes: number): void {
    this.#bytes += bytes;
  }

  cork(): void {
    this.#isFlushPending = true;
  }

  uncork(): void {
    this.flush();
  }

  flush(): void {
    this.#isFlushPending = false;
    this.#bytes = 0;
    this.#responses = 0;
    this.#isSliceOver = false;
    this.#flushWaiting();
    this.#evictWhileFull();
  }

  #flushWaiting(): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    const untilMs = waiting.length > flushesPerClockCheck ? this.#clock.nowMs() + bounds.flushSliceMs : 0;
    for (const [i, outbox] of waiting.entries()) {
      outbox.flush();
      // Yield when the time slice ends: one event may go to 10,000 connections, at one system call each.
      if ((i + 1) % flushesPerClockCheck !== 0 || this.#clock.nowMs() < untilMs) continue;
      for (const deferred of waiting.slice(i + 1)) this.add(deferred);
      return;
    }
  }

  /**
   * Closes the largest backlog of the client that has the most unsent, until there is room again. Reads and events wait
   * for room, but errors and the responses to small writes cannot.
   */
  #evictWhileFull(): void {
    while (this.unsent.taken * bounds.unsentBlockBytes > bounds.evictAboveUnsentBytes) {
      let victim: Outbox | null = null;
      for (const outbox of this.#backlogged) if (victim === null || hasLargerBacklog(outbox, victim)) victim = outbox;
      if (victim === null) return;
      victim.evict();
    }
  }

  /** Starts or stops polling the socket of `outbox`. */
  setBacklogged(outbox: Outbox, isBacklogged: boolean): void {
    if (!isBacklogged) this.#backlogged.delete(outbox);
    else if (!this.#backlogged.has(outbox)) this.#backlogged.add(outbox);
    this.#schedulePoll();
  }

  /** `ClientSocket` has no drain event, so buffers are polled. */
  #schedulePoll(): void {
    if (this.#isPollScheduled || this.#backlogged.size === 0) return;
    this.#isPollScheduled = true;
    this.#timers.after(bounds.socketPollMs, () => {
      this.#isPollScheduled = false;
      const nowMs = this.#clock.nowMs();
      for (const outbox of this.#backlogged) outbox.poll(nowMs);
      this.#schedulePoll();
    });
  }
}

function hasLargerBacklog({ backlog: a }: Outbox, { backlog: b }: Outbox): boolean {
  return a.clientBytes === b.clientBytes ? a.bytes > b.bytes : a.clientBytes > b.clientBytes;
}
