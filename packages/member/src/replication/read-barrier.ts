import type { Index, Output, ReadId } from '@conclave/core';
import { IdMap } from '@conclave/formats';
import type { MemberContext } from '../component.ts';
import type { Clock, Timers } from '../environment.ts';
import type { RaftInbox } from './raft-driver.ts';

type BarrierCallback = (confirmed: boolean) => void;

/** Waiters get this much of one turn of the event loop. A slow round can collect seconds of their work. */
const sliceMs = 10;

interface Round {
  readonly startedMs: number;
  readonly waiters: BarrierCallback[];
}

/**
 * Waits until the local state contains every write that was acknowledged before the call (Raft thesis §6.4).
 *
 * All callers of one turn share one read index round. Linearizable reads use the barrier, and the leader uses it to
 * confirm its leadership before it renews or expires a lease.
 */
export class ReadBarrier {
  readonly #driver: RaftInbox;
  readonly #clock: Clock;
  readonly #timers: Timers;
  #openRound: Round | null = null;
  #inFlight = new IdMap<Round>();
  /** Confirmed rounds whose read index is not applied yet. */
  #parked: { readonly index: Index; readonly round: Round }[] = [];
  /** The waiters of finished rounds, in order. */
  readonly #due: (() => void)[] = [];
  #nextId: ReadId = 1;
  /** The lowest ID in flight, or `#nextId`. */
  #oldestId: ReadId = 1;
  #applied: Index;
  #isStopped = false;
  #lastRoundMs: number = Number.NEGATIVE_INFINITY;
  #confirmedMs: number = Number.NEGATIVE_INFINITY;
  /** The duration of the latest round that has passed. */
  #tookMs = 0;

  constructor({ clock, machine, timers }: MemberContext, driver: RaftInbox) {
    this.#driver = driver;
    this.#applied = machine.applied.index as Index;
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Start time of the latest round, whatever its outcome. `-Infinity` before the first round. */
  get lastRoundMs(): number {
    return this.#lastRoundMs;
  }

  /** The local state contains every write that was acknowledged before this time. */
  get confirmedMs(): number {
    return this.#confirmedMs;
  }

  /** How long a round takes, waiting for the leader or for entries: the last one, or a pending one that is slower. */
  get delayMs(): number {
    const oldest = this.#parked[0]?.round ?? this.#inFlight.get(this.#oldestId);
    return Math.max(this.#tookMs, oldest === undefined ? 0 : this.#clock.nowMs() - oldest.startedMs);
  }

  /** Identifies the round that a call to `wait` would join, or is `null` if it would start one. */
  get openRound(): object | null {
    return this.#openRound;
  }

  /** Calls `done(true)` when the barrier is passed, or `done(false)` if leadership could not be confirmed. */
  wait(done: BarrierCallback): void {
    if (this.#isStopped) return done(false);
    if (this.#openRound === null) {
      this.#lastRoundMs = this.#clock.nowMs();
      this.#openRound = { startedMs: this.#lastRoundMs, waiters: [] };
      const id = this.#nextId++;
      this.#inFlight.set(id, this.#openRound);
      this.#driver.push({ type: 'readIndex', id });
    }
    this.#openRound.waiters.push(done);
  }

  /** Closes the open round before Raft starts it. A caller that joined later could miss a newer write. */
  sealRound(): void {
    this.#openRound = null;
  }

  confirmed(reads: Output['reads']): void {
    for (const { id, index } of reads) {
      const round = this.#take(id);
      if (index <= this.#applied) this.#release(round);
      else this.#parked.push({ index, round });
    }
  }

  rejected(id: ReadId): void {
    this.#settle(this.#take(id), false);
  }

  appliedUpTo(index: Index): void {
    this.#applied = index;
    if (this.#parked.length === 0) return;
    const due = this.#parked.filter((parked) => parked.index <= index);
    this.#parked = this.#parked.filter((parked) => parked.index > index);
    for (const { round } of due) this.#release(round);
  }

  #release(round: Round): void {
    this.#confirmedMs = Math.max(this.#confirmedMs, round.startedMs);
    this.#tookMs = this.#clock.nowMs() - round.startedMs;
    this.#settle(round, true);
  }

  #settle({ waiters }: Round, confirmed: boolean): void {
    const wasIdle = this.#due.length === 0;
    for (const done of waiters) this.#due.push(() => done(confirmed));
    if (wasIdle) this.#callDue();
  }

  #callDue(): void {
    const untilMs = this.#isStopped ? Number.POSITIVE_INFINITY : this.#clock.nowMs() + sliceMs;
    let called = 0;
    while (called < this.#due.length && this.#clock.nowMs() < untilMs) this.#due[called++]!();
    this.#due.splice(0, called);
    if (this.#due.length > 0) this.#timers.soon(() => this.#callDue());
  }

  stop(): void {
    this.#isStopped = true;
    const rounds = [...this.#inFlight.values(), ...this.#parked.map(({ round }) => round)];
    this.#inFlight = new IdMap();
    this.#parked = [];
    this.#openRound = null;
    for (const round of rounds) this.#settle(round, false);
  }

  #take(id: ReadId): Round {
    const round = this.#inFlight.delete(id);
    if (round === undefined) throw new Error(`Raft reported on unknown read ${id}`);
    while (this.#oldestId < this.#nextId && this.#inFlight.get(this.#oldestId) === undefined) this.#oldestId++;
    return round;
  }
}
