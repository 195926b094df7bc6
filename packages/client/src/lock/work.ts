// Runs the application's function under a lock, within its `maxHoldMs`.
import { integer, type Rule } from '../argument.ts';
import { startTimeout } from '../call.ts';
import type { Environment } from '../environment.ts';
import { ConclaveError, withUnknownOutcome } from '../error.ts';
import { type Loss, timeLimitReached } from '../session/loss.ts';
import type { Lock, LockHandle } from './handle.ts';

/** The time limit of `withLock`, `once` and each run of `cron`. */
export interface WorkOptions {
  /**
   * Milliseconds that the function may take, from 1 to about 24 days. Its signal then aborts, and the lock is released
   * without waiting for the function to end. A job's run is recorded as failed. Default: no limit.
   */
  readonly maxHoldMs?: number;
}

/** The maximum is that of a timer. */
export const maxHoldRule: Rule = integer(1, 0x7fff_ffff);

/** A function's view of its lock, which can end before the lock is released. */
export interface Limitable {
  readonly signal: AbortSignal;
  /** The monotonic time at which `remainingMs()` reaches 0 at the latest. */
  limitAtMs: number;
  /** Aborts `signal`, after which the function gets no more guards. */
  abort(loss: Loss): void;
}

/** Settles like `work`, unless it takes more than `maxHoldMs`. Then aborts `held`, and rejects with its reason. */
export async function runWithinLimit<T>(
  environment: Environment,
  held: Limitable,
  maxHoldMs: number | undefined,
  work: () => Promise<T>,
): Promise<T> {
  if (maxHoldMs === undefined) return work();
  held.limitAtMs = environment.clock.nowMs() + maxHoldMs;
  return new Promise((resolve, reject) => {
    const abandon = (): void => {
      if (wasReleased(held)) return;
      held.abort(timeLimitReached(maxHoldMs));
      reject(held.signal.reason);
      running.catch((error: unknown) => {
        if (!isAbortError(error, held.signal)) environment.report(error, 'a function that has exceeded maxHoldMs');
      });
    };
    const cancelTimer = startTimeout(environment, maxHoldMs, abandon, 0);
    const running = work();
    const finish = (): void => {
      cancelTimer();
      // Work that blocks the event loop can return before the timer fires, because it has seen no time remaining.
      if (environment.clock.nowMs() >= held.limitAtMs && !held.signal.aborted) abandon();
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
  lock: LockHandle,
  work: (lock: Lock) => Promise<T>,
  maxHoldMs: number | undefined,
): Promise<T> {
  try {
    const result = await runWithinLimit(environment, lock, maxHoldMs, async () => work(lock));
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
