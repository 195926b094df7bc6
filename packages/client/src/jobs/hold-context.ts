import { onAbort } from '../call.ts';
import type { Cancel } from '../environment.ts';
import type { Held } from '../lock/handle.ts';
import type { Guard } from '../session/hold.ts';

/** The lock or leadership under which a function runs. It can be destructured. */
export interface HoldContext {
  /** Aborts before another instance can take over, or when the caller's signal aborts. */
  readonly signal: AbortSignal;
  /** The fencing token, which is larger than that of any earlier holder. Send it with writes to other systems. */
  readonly fence: number;
  /** Returns the milliseconds until the hold is lost if no further keepalive succeeds. */
  readonly remainingMs: () => number;
  /** Throws `LOCK_LOST` if another instance may have taken over. */
  readonly assertHeld: () => void;
  /** Returns a condition for `txn` that is true only until another instance can take over. */
  readonly guard: () => Guard;
}

/** Until `detach` is called, the context's signal follows later aborts of the hold's signal and of the caller's. */
export function createHoldContext(
  held: Held,
  signal: AbortSignal | undefined,
): { readonly context: HoldContext; readonly detach: Cancel } {
  const controller = new AbortController();
  const listeners = [held.signal, signal].map((source) => onAbort(source, () => controller.abort(source?.reason)));
  return {
    context: {
      signal: controller.signal,
      fence: held.fence,
      remainingMs: () => held.remainingMs(),
      assertHeld: () => held.assertHeld(),
      guard: () => held.guard(),
    },
    detach: () => {
      for (const stopListening of listeners) stopListening();
    },
  };
}

/** Whether the error only says that the signal aborted. Libraries throw the reason, wrap it, or throw an AbortError. */
export function isAbortError(error: unknown, signal: AbortSignal): boolean {
  if (!signal.aborted) return false;
  const { cause, name } = Object(error) as Partial<Error>;
  return error === signal.reason || cause === signal.reason || name === 'AbortError';
}
