// How long a call waits behind other holders, and how it says that it has given up.

import { ConclaveError } from '@conclave/formats';
import { bounds } from '../bounds.ts';
import { type CallOptions, type Deadline, toDeadline } from '../call/call.ts';
import type { Environment } from '../platform/environment.ts';

export interface WaitPlan {
  /** Whether the request joins the queue. Otherwise it makes one attempt. */
  readonly wait: boolean;
  /** The monotonic time at which the call leaves the queue. */
  readonly waitUntilMs: number;
  /** The deadline for responses from the cluster. It leaves time to finish an attempt, or to find the lock busy. */
  readonly deadline: Deadline;
}

/** `mayWait` is false for the `try…` calls. */
export function planWait(environment: Environment, mayWait: boolean, options: CallOptions): WaitPlan {
  const { atMs, signal } = toDeadline(environment, options, mayWait ? Number.POSITIVE_INFINITY : undefined);
  const isSingleAttempt = options.timeoutMs === 0;
  const graceMs = isSingleAttempt ? bounds.singleAttemptMs : bounds.timeoutGraceMs;
  return { wait: mayWait && !isSingleAttempt, waitUntilMs: atMs, deadline: { atMs: atMs + graceMs, signal } };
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
