// Runs the application's function under a lock, within its `maxHoldMs`.
import { ConclaveError, withUnknownOutcome } from '@conclave/formats';
import type { Environment } from '../platform/environment.ts';
import type { TimeLimit } from '../session/time-limit.ts';
import type { Lock } from './handle.ts';

/** The time limit of `once` and each run of `cron`. */
export interface WorkOptions {
  /**
   * Milliseconds that the function may take, from 1 to about 24 days. Its signal then aborts, the run is recorded as
   * failed, and the lock is given up without waiting for the function to end. The function can move the limit with
   * `extend`. Default: no limit.
   */
  readonly maxHoldMs?: number;
}

/** A function's view of its lock. Its signal aborts at the limit. */
export interface Limited {
  readonly signal: AbortSignal;
  readonly limit: TimeLimit;
}

/** Settles like `work`, unless the limit is reached first. Then rejects with the reason of the signal. */
export async function runWithinLimit<T>(environment: Environment, held: Limited, work: () => Promise<T>): Promise<T> {
  const running = work();
  let isReached = false;
  const { promise: ended, resolve: end } = Promise.withResolvers<unknown>();
  const stopListening = held.limit.onReached((loss) => {
    isReached = true;
    end(loss);
  });
  running.then(end, end);
  await ended;
  held.limit.check();
  stopListening();
  if (!isReached || wasReleased(held)) return running;
  running.catch((error: unknown) => {
    if (!isAbortError(error, held.signal)) environment.report(error, 'a function that has exceeded maxHoldMs');
  });
  throw held.signal.reason;
}

/** Whether the error only says that the signal aborted. Libraries throw the reason, wrap it, or throw an AbortError. */
export function isAbortError(error: unknown, signal: AbortSignal): boolean {
  if (!signal.aborted) return false;
  const { cause, name } = Object(error) as Partial<Error>;
  return error === signal.reason || cause === signal.reason || name === 'AbortError';
}

/** Runs `work` and releases the lock. Rejects with LOCK_LOST if the lock was lost before `work` finished. */
export async function runWithLock<T>(
  environment: Environment,
  lock: Lock & Limited,
  work: (lock: Lock) => Promise<T>,
): Promise<T> {
  try {
    const result = await runWithinLimit(environment, lock, async () => work(lock));
    throwIfLost(lock);
    return result;
  } catch (error) {
    throwIfLost(lock, error);
    throw withUnknownOutcome(error);
  } finally {
    await lock[Symbol.asyncDispose]();
  }
}

/** Like `assertHeld`, but accepts a lock that the work released on purpose. */
function throwIfLost(lock: Lock, workError?: unknown): void {
  if (lock.remainingMs() > 0 || !lock.signal.aborted || wasReleased(lock)) return;
  const lost = lock.signal.reason as ConclaveError;
  if (workError === undefined || workError === lost) throw lost;
  throw new ConclaveError('LOCK_LOST', lost.message, { details: lost.details, cause: workError });
}

function wasReleased({ signal }: Pick<Lock, 'signal'>): boolean {
  return ConclaveError.is(signal.reason, 'LOCK_LOST') && signal.reason.details['cause'] === 'released';
}
