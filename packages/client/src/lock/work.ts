// Runs the application's function under a lock, within its `maxHoldMs`.
import { integer, type Rule } from '../call/argument.ts';
import { ConclaveError, withUnknownOutcome } from '../call/error.ts';
import type { Environment } from '../platform/environment.ts';
import type { TimeLimit } from '../session/time-limit.ts';
import type { Lock } from './handle.ts';

/** The time limit of `once` and each run of `cron`. */
export interface WorkOptions {
  /**
   * Milliseconds that the function may take, from 1 to about 24 days. Its signal then aborts, the run is recorded as
   * failed, and the lock is given up without waiting for the function to end. Default: no limit.
   */
  readonly maxHoldMs?: number;
}

/** The maximum is that of a timer. */
export const maxHoldRule: Rule = integer(1, 0x7fff_ffff);

/** A function's view of its lock. Its signal aborts at the limit. */
export interface Limited {
  readonly signal: AbortSignal;
  readonly limit: TimeLimit | null;
}

/** Settles like `work`, unless the limit is reached first. Then rejects with the reason of the signal. */
export async function runWithinLimit<T>(environment: Environment, held: Limited, work: () => Promise<T>): Promise<T> {
  const { limit } = held;
  const running = work();
  if (limit === null) return running;
  return new Promise((resolve, reject) => {
    const stopListening = limit.onReached(() => {
      if (wasReleased(held)) return;
      reject(held.signal.reason);
      running.catch((error: unknown) => {
        if (!isAbortError(error, held.signal)) environment.report(error, 'a function that has exceeded maxHoldMs');
      });
    });
    const finish = (): void => {
      limit.check();
      stopListening();
    };
    running.finally(finish).then(resolve, reject);
  });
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
