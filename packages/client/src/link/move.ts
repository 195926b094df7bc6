import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import type { Connection } from './connection.ts';

/** The hooks through which a component takes part in a move. */
export interface MoveListener {
  /** The new connection is ready. The old one is still in use. */
  prepareMove?(): void;
  /** Returns false while the component depends on the old connection. Requests keep flowing in the meantime. */
  canMove?(): boolean;
  /** Returns false while the component expects a response on the old connection. */
  isDrained?(): boolean;
  /** The old connection stays, and requests may be sent on it again. */
  moveCanceled?(): void;
}

/**
 * One attempt to replace a working connection (docs/decisions/leader-preference.md).
 *
 *     connect ──► prepare ──► drain ──► switch
 *
 * Nothing changes in the cluster before the switch, so any earlier step can fail or time out without harm.
 */
export class Move {
  /** ID of the member that must be at the other end. */
  readonly member: number;
  readonly connection: Connection;
  /** Whether new requests must wait for the new connection. */
  isDraining = false;
  readonly #environment: Environment;
  readonly #cancel: () => void;
  #cancelTimeout: Cancel;
  #isClosed = false;

  /** `cancel` is called if the move takes too long. */
  constructor(environment: Environment, member: number, connection: Connection, cancel: () => void) {
    this.member = member;
    this.connection = connection;
    this.#environment = environment;
    this.#cancel = cancel;
    this.#cancelTimeout = startTimeout(environment, bounds.maxWelcomeMs, cancel);
  }

  /** Calls `switchOver` once no listener needs the old connection. */
  welcomed(listeners: readonly MoveListener[], switchOver: () => void): void {
    const { timers } = this.#environment;
    let isLate = false;
    const startStep = (): void => {
      isLate = false;
      this.#cancelTimeout();
      this.#cancelTimeout = startTimeout(this.#environment, bounds.maxMoveStepMs, () => (isLate = true));
    };
    // A timer runs after the callers of the last responses have resumed, and costs other requests nothing.
    const poll = (): void => {
      if (this.#isClosed) return;
      if (listeners.every((listener) => listener.canMove?.() !== false)) {
        if (listeners.every((listener) => listener.isDrained?.() !== false)) {
          this.#cancelTimeout();
          return switchOver();
        }
        if (!this.isDraining) startStep();
        this.isDraining = true;
      }
      if (isLate) return this.#cancel();
      timers.after(bounds.movePollMs, poll);
    };
    startStep();
    timers.after(0, poll);
    for (const listener of listeners) listener.prepareMove?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimeout();
    this.connection.close();
  }
}
