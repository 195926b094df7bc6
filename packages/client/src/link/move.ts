import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';

/** The hooks through which a component takes part in a move. */
export interface MoveListener {
  /** The new connection is ready. The old one is still in use. */
  prepareMove?(): void;
  /** Returns false while the component depends on the old connection. Requests keep flowing in the meantime. */
  canMove?(): boolean;
  /** Returns false while the component expects a response on the old connection. */
  isDrained?(): boolean;
}

/**
 * Waits for a moment at which a working connection can be replaced unnoticed (docs/decisions/changing-members.md).
 * Nothing changes in the cluster before that, so a move can time out without harm.
 */
export class Move {
  /** The member that must be at the other end, and its address. */
  readonly member: number;
  readonly url: string;
  /** Whether new requests must wait for the new connection. */
  isDraining = false;
  readonly #environment: Environment;
  #cancelTimeout: Cancel | null = null;
  #isClosed = false;

  constructor(environment: Environment, member: number, url: string) {
    this.member = member;
    this.url = url;
    this.#environment = environment;
  }

  /** Calls `done` with `true` once no listener needs the old connection, or with `false` if that takes too long. */
  drain(listeners: readonly MoveListener[], done: (isDrained: boolean) => void): void {
    if (this.#cancelTimeout !== null) return;
    const { timers } = this.#environment;
    let isLate = false;
    const startStep = (): void => {
      isLate = false;
      this.#cancelTimeout?.();
      this.#cancelTimeout = startTimeout(this.#environment, bounds.maxMoveStepMs, () => (isLate = true));
    };
    // A timer runs after the callers of the last responses have resumed, and costs other requests nothing.
    const poll = (): void => {
      if (this.#isClosed) return;
      if (listeners.every((listener) => listener.canMove?.() !== false)) {
        if (listeners.every((listener) => listener.isDrained?.() !== false)) return done(true);
        if (!this.isDraining) startStep();
        this.isDraining = true;
      }
      if (isLate) return done(false);
      timers.after(bounds.movePollMs, poll);
    };
    startStep();
    timers.after(0, poll);
    for (const listener of listeners) listener.prepareMove?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimeout?.();
  }
}
