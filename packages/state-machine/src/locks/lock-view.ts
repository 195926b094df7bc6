import type { State } from '../state.ts';
import { type LockTransition, transitionOf } from './transitions.ts';

/** The part of the state that lock statistics read. Do not keep it, because a snapshot replaces the state. */
export class LockView {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  get namespaces(): string[] {
    return this.#state.prefixQuotas.namespaces.map(({ prefix }) => prefix);
  }

  /** Returns the namespace of a `lockKey`, which is empty for the root. */
  namespaceOf(key: string): string {
    const { prefixQuotas } = this.#state;
    return prefixQuotas.isEmpty ? '' : prefixQuotas.namespaceOf(key.slice(1));
  }

  /** Yields the transitions by which the current waiters were queued. */
  *waits(): Generator<LockTransition> {
    for (const lock of this.#state.locks.values())
      for (const request of lock.queue) yield transitionOf(request, lock, 'queued', request.sinceWallMs);
  }

  /** Describes the oldest `max` holds of a lock as if they were released at `atMs`. */
  holds(key: string, max: number, atMs: number): LockTransition[] {
    const lock = this.#state.locks.get(key);
    if (lock === undefined) return [];
    const holds: LockTransition[] = [];
    for (const hold of lock.holders)
      if (!hold.isDelayed && holds.push(transitionOf(hold, lock, 'released', atMs)) === max) break;
    return holds;
  }
}
