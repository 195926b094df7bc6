import type { Cancel, Environment } from '../platform/environment.ts';
import { type Loss, timeLimitReached } from './loss.ts';

/** A `maxHoldMs` that starts now. Its timer runs only while it has listeners. */
export class TimeLimit {
  readonly #environment: Environment;
  readonly #maxHoldMs: number;
  readonly #startMs: number;
  readonly #listeners = new Set<(loss: Loss) => void>();
  #cancelTimer: Cancel | null = null;

  constructor(environment: Environment, maxHoldMs: number) {
    this.#environment = environment;
    this.#maxHoldMs = maxHoldMs;
    this.#startMs = environment.clock.nowMs();
  }

  remainingMs(): number {
    return Math.max(0, this.#maxHoldMs - (this.#environment.clock.nowMs() - this.#startMs));
  }

  /** Listeners run once, in the order in which they were added. */
  onReached(listener: (loss: Loss) => void): Cancel {
    this.#listeners.add(listener);
    this.#cancelTimer ??= this.#environment.timers.after(Math.ceil(this.remainingMs()), () => this.#reach());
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
    if (this.#listeners.size > 0) return;
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }
}

/** Returns `null` if there is no limit. */
export function startLimit(environment: Environment, maxHoldMs: number | undefined): TimeLimit | null {
  return maxHoldMs === undefined ? null : new TimeLimit(environment, maxHoldMs);
}
