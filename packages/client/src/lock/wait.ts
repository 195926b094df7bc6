// How long a call waits behind other holders, and how it says that it has given up.
import { bounds } from '../bounds.ts';
import { type CallOptions, type Deadline, toDeadline } from '../call.ts';
import type { Environment } from '../environment.ts';
import { ConclaveError } from '../error.ts';

export interface WaitPlan {
  /** Whether the request joins the queue. Otherwise it makes one attempt. */
  readonly wait: boolean;
  readonly deadline: Deadline;
}

/** `mayWait` is false for the `try…` calls. A `timeoutMs` of 0 leaves out the wait, but not the attempt. */
export function planWait(environment: Environment, mayWait: boolean, options: CallOptions): WaitPlan {
  if (options.timeoutMs === 0)
    return { wait: false, deadline: toDeadline(environment, { ...options, timeoutMs: bounds.singleAttemptMs }) };
  return { wait: mayWait, deadline: toDeadline(environment, options, mayWait ? Number.POSITIVE_INFINITY : undefined) };
}

export type Acquired<T, MayWait extends boolean> = MayWait extends true ? T : T | null;

/** Turns `null` into LOCK_BUSY, except for the `try…` calls. `label` names the lock, as in `lock orders/42`. */
export function orBusy<T, MayWait extends boolean>(
  acquired: T | null,
  mayWait: MayWait,
  label: string,
): Acquired<T, MayWait> {
  if (acquired === null && mayWait) throw busyError(label);
  return acquired as Acquired<T, MayWait>;
}

export function busyError(label: string): ConclaveError {
  return new ConclaveError('LOCK_BUSY', `${label} is busy: the wait timed out behind another holder`);
}
