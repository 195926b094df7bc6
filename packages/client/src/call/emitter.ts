import { callback, check, oneOf } from '@conclave/formats';
import { callSafely } from './callback.ts';

/** Removes an event listener. */
export type Unsubscribe = () => void;

/** Calls listeners in the order they were added. An exception or rejection is reported, and affects no other. */
export class Emitter<Events extends Record<string, readonly unknown[]>> {
  /** Allocated on first use, because most emitters never get a listener. */
  #listeners: Map<keyof Events, Set<(...values: never) => void>> | null = null;
  readonly #report: (error: unknown, where: string) => void;
  readonly #events: readonly (keyof Events & string)[];
  readonly #onRunning: ((finished: Promise<unknown>) => void) | undefined;

  /**
   * `events` lists the valid names, so that `on` can reject a misspelled one. `onRunning` learns of each call of an
   * asynchronous listener.
   */
  constructor(
    report: (error: unknown, where: string) => void,
    events: readonly (keyof Events & string)[],
    onRunning?: (finished: Promise<unknown>) => void,
  ) {
    this.#onRunning = onRunning;
    this.#report = report;
    this.#events = events;
  }

  on<E extends keyof Events>(event: E, listener: (...values: Events[E]) => void): Unsubscribe {
    check('event', event, oneOf(...this.#events));
    check('listener', listener, callback);
    this.#listeners ??= new Map();
    const listeners = this.#listeners.get(event) ?? new Set();
    this.#listeners.set(event, listeners);
    // The wrapper gives each registration its own identity, even if the same function is added twice.
    const wrapper = (...values: Events[E]): unknown => listener(...values);
    listeners.add(wrapper);
    return () => {
      listeners.delete(wrapper);
    };
  }

  hasListeners(event: keyof Events): boolean {
    return (this.#listeners?.get(event)?.size ?? 0) > 0;
  }

  emit<E extends keyof Events>(event: E, ...values: Events[E]): void {
    if (this.#listeners === null) return;
    // Iterate over a copy, because a listener may add or remove listeners.
    for (const listener of Array.from(this.#listeners.get(event) ?? [])) {
      const report = (error: unknown): void => this.#report(error, `a listener of '${String(event)}'`);
      const finished = callSafely(() => (listener as (...args: Events[E]) => unknown)(...values), report);
      if (finished !== null) this.#onRunning?.(finished);
    }
  }
}
