import { type ConclaveError, limitArguments } from '@conclave/formats';
import { onAbort } from '../call/call.ts';
import { type Held, markAsLost } from '../lock/handle.ts';
import type { Limited } from '../lock/work.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { type Guard, lostError } from '../session/hold.ts';
import { TimeLimit } from '../session/time-limit.ts';

/** The lock or leadership under which a function runs. */
export interface HoldContext {
  /** Aborts before another instance can take over, when the caller's signal aborts, or after `maxHoldMs`. */
  readonly signal: AbortSignal;
  /** The fencing token, which is larger than that of any earlier holder. Send it with writes to other systems. */
  readonly fence: number;
  /** Returns the milliseconds until the hold is lost if no further keepalive succeeds. */
  readonly remainingMs: () => number;
  /** Throws `LOCK_LOST` if another instance may have taken over. */
  readonly assertHeld: () => void;
  /** Gives this run or term a new `maxHoldMs`, which counts from now. See `Held.extend`. */
  readonly extend: (maxHoldMs: number) => void;
  /** Returns a condition for `txn` that is true only until another instance can take over. */
  readonly guard: () => Guard;
}

/**
 * A function's view of a hold. It can end first, so that a job that has exceeded its time can still be recorded under
 * the lock. Until `detach` is called, its signal follows later aborts of the hold's signal and of the caller's.
 */
export class HoldScope implements Limited {
  readonly context: HoldContext;
  readonly limit: TimeLimit;
  readonly #controller = new AbortController();
  readonly #listeners: Cancel[];
  #abortError: ConclaveError | null = null;

  /** Throws LOCK_LOST if the hold has ended. */
  constructor(environment: Environment, held: Held, signal: AbortSignal | undefined, maxHoldMs?: number) {
    const granted = held.guard();
    this.#listeners = [held.signal, signal].map((source) =>
      onAbort(source, () => this.#controller.abort(source?.reason)),
    );
    this.limit = new TimeLimit(environment, maxHoldMs);
    const stopListening = this.limit.onReached((loss) => {
      markAsLost(held, loss);
      this.#abortError = lostError(granted, loss);
      this.#controller.abort(this.#abortError);
    });
    this.#listeners.push(stopListening);
    const guard = (): Guard => {
      this.limit.check();
      if (this.#abortError !== null) throw this.#abortError;
      return held.guard();
    };
    this.context = {
      signal: this.signal,
      fence: held.fence,
      remainingMs: limitArguments('remainingMs', 0, () => Math.min(held.remainingMs(), this.limit.remainingMs())),
      assertHeld: limitArguments('assertHeld', 0, () => void guard()),
      extend: limitArguments('extend', 1, (newMaxHoldMs: number) => {
        guard();
        this.limit.restart(newMaxHoldMs);
      }),
      guard: limitArguments('guard', 0, guard),
    };
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  detach(): void {
    for (const stopListening of this.#listeners) stopListening();
  }
}
