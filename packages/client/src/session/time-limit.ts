import { check, integer, type Rule } from '@conclave/formats';
import type { Cancel, Environment } from '../platform/environment.ts';
import { type Loss, timeLimitReached } from './loss.ts';

/** The maximum is that of a timer. */
export const maxHoldRule: Rule = integer(1, 0x7fff_ffff);

/** A `maxHoldMs` that starts now, and is infinite by default. Its timer runs only while it has listeners. */
export class TimeLimit {
  readonly #environment: Environment;
  readonly #listeners = new Set<(loss: Loss) => void>();
  #maxHoldMs: number;
  #startMs: number;
  #cancelTimer: Cancel | null = null;

  constructor(environment: Environment, maxHoldMs: number = Number.POSITIVE_INFINITY) {
    this.#environment = environment;
    this.#maxHoldMs = maxHoldMs;
    this.#startMs = environment.clock.nowMs();
  }

  remainingMs(): number {
    return Math.max(0, this.#maxHoldMs - (this.#environment.clock.nowMs() - this.#startMs));
  }

  /** Slightly early, so that rounding cannot put it after the time at which `remainingMs` reaches 0. */
  get earliestEndMs(): number {
    return this.#startMs + this.#maxHoldMs - 1;
  }

  /** Replaces the limit with one that starts now. The caller must have checked that its hold has not ended. */
  restart(maxHoldMs: number): void {
    check('maxHoldMs', maxHoldMs, maxHoldRule);
    this.#maxHoldMs = maxHoldMs;
    this.#startMs = this.#environment.clock.nowMs();
    this.#resetTimer();
  }

  /** Listeners run once. */
  onReached(listener: (loss: Loss) => void): Cancel {
    this.#listeners.add(listener);
    if (this.#cancelTimer === null) this.#resetTimer();
    return () => this.#remove(listener);
  }

  /** Runs the listeners if the time is up. Work that blocks the event loop gets there before the timer does. */
  check(): void {
    if (this.remainingMs() === 0) this.#reach();
  }

  #reach(): void {
    for (const listener of this.#listeners) {
      this.#remove(listener);
      listener(timeLimitReached(this.#maxHoldMs));
    }
  }

  #remove(listener: (loss: Loss) => void): void {
    this.#listeners.delete(listener);
    if (this.#listeners.size === 0) this.#resetTimer();
  }

  #resetTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    if (this.#listeners.size > 0 && Number.isFinite(this.#maxHoldMs))
      this.#cancelTimer = this.#environment.timers.after(Math.ceil(this.remainingMs()), () => this.#reach());
  }
}
