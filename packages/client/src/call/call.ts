// The options that every call accepts, and helpers for waiting with a deadline and an abort signal.

import { abortSignal, type ConclaveError, check, milliseconds, oneOf, type Rules, shortText } from '@conclave/formats';
import { type Emergency, limits, type Outcome } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { canceledError, timeoutError } from './error.ts';

/** Options that every call accepts as its last argument. */
export interface CallOptions {
  /**
   * Cancels the call, which then rejects with `CANCELLED`. A write that was already sent may still be applied: check
   * the error's `outcome`.
   */
  readonly signal?: AbortSignal;
  /**
   * Time limit in milliseconds, 0 to `Infinity`, for the whole call including retries. The call then rejects with
   * `DEADLINE_EXCEEDED`. Default: 30,000, unless the method says otherwise.
   */
  readonly timeoutMs?: number;
}

/** Options that every write accepts. */
export interface WriteOptions extends CallOptions {
  /**
   * Why the change was made. Stored with the revision and shown in watches and history. Up to 512 bytes. Default: none.
   */
  readonly reason?: string;
  /** @hidden Not public API. Set by `@conclave/config`. */
  readonly emergency?: Emergency;
}

export const callRules: Rules<CallOptions> = { signal: abortSignal, timeoutMs: milliseconds };
export const signalRules: Rules<Pick<CallOptions, 'signal'>> = { signal: abortSignal };
export const writeRules: Rules<WriteOptions> = {
  ...callRules,
  reason: shortText(limits.maxReasonBytes),
  emergency: { ...oneOf('rollback', 'forced'), isHidden: true },
};

/** A symbol survives the spreading of options, and `checkOptions` does not see it. */
const sharedDeadline = Symbol.for('conclave.deadline');
type NestedOptions = CallOptions & { readonly [sharedDeadline]?: number | undefined };

/** Returns options whose time limit starts now, and covers all the calls that receive them. */
export function shareDeadline<Options extends CallOptions>(environment: Environment, options: Options): Options {
  return { ...options, [sharedDeadline]: toDeadline(environment, options).atMs };
}

/** Returns only the options that every call accepts, for a read that is part of a larger call. */
export function pickCallOptions(options: CallOptions): CallOptions {
  const { signal, timeoutMs, [sharedDeadline]: atMs }: NestedOptions = options;
  return {
    ...(signal !== undefined && { signal }),
    ...(timeoutMs !== undefined && { timeoutMs }),
    ...(atMs !== undefined && { [sharedDeadline]: atMs }),
  };
}

/** When a caller stops waiting: at a point in time, or earlier if its signal aborts. */
export interface Deadline {
  /** Monotonic time in milliseconds. May be infinite. */
  readonly atMs: number;
  readonly signal?: AbortSignal | undefined;
}

export const noDeadline: Deadline = { atMs: Number.POSITIVE_INFINITY };

/** Returns the deadline of a call that starts now. */
export function toDeadline(
  { clock }: Environment,
  options: CallOptions,
  defaultTimeoutMs: number = bounds.requestTimeoutMs,
): Deadline {
  const { signal, timeoutMs, [sharedDeadline]: atMs }: NestedOptions = options;
  const limitMs = timeoutMs ?? defaultTimeoutMs;
  check('timeoutMs', limitMs, milliseconds);
  return { atMs: atMs ?? clock.nowMs() + limitMs, signal };
}

/** Returns the options for a nested call that must finish by the same deadline. */
export function toCallOptions({ clock }: Environment, { atMs, signal }: Deadline): CallOptions {
  const timeoutMs = Math.max(0, atMs - clock.nowMs());
  return signal === undefined ? { timeoutMs } : { timeoutMs, signal };
}

/**
 * Calls `expire` after the delay, but only once the sockets have been read. A late timer is not a timeout: if the event
 * loop was blocked, the request may only just have been sent, so its response gets up to `maxGraceMs` more. `expire`
 * receives the time at which the timer fired. A negative delay counts as lateness.
 *
 * Every wait for the cluster uses this. Only the deadlines of sessions and holds must take effect at once (P3).
 */
export function startTimeout(
  { clock, timers }: Pick<Environment, 'clock' | 'timers'>,
  delayMs: number,
  expire: (firedMs: number) => void,
  maxGraceMs: number = bounds.responseMarginMs,
): Cancel {
  const dueMs = clock.nowMs() + delayMs;
  let isCanceled = false;
  let cancelTimer = timers.after(Math.max(0, delayMs), () => {
    const firedMs = clock.nowMs();
    const graceMs = Math.min(firedMs - dueMs, maxGraceMs);
    const readSockets = (): void => timers.soon(() => isCanceled || expire(firedMs));
    if (graceMs < bounds.sleepCheckMs) readSockets();
    else cancelTimer = timers.after(graceMs, readSockets);
  });
  return () => {
    isCanceled = true;
    cancelTimer();
  };
}

interface WaitOptions {
  /** Names the call in error messages. */
  readonly label: string;
  readonly deadline: Deadline;
  /** The outcome to report if the caller stops waiting. Default: `not-applied`. */
  readonly outcome?: Outcome;
  /** Returns the cause to report on a timeout. Default: the environment's `linkError`. */
  readonly lastError?: () => ConclaveError | null;
}

/** Settles like `promise`, or rejects with DEADLINE_EXCEEDED or CANCELLED. The work behind the promise continues. */
export function waitFor<T>(environment: Environment, promise: Promise<T>, options: WaitOptions): Promise<T> {
  const { clock, linkError } = environment;
  const { deadline, label, lastError = linkError, outcome } = options;
  const { atMs, signal } = deadline;
  return new Promise((resolve, reject) => {
    const settle = <V>(finish: (value: V) => void, value: V): void => {
      cancelTimer?.();
      stopListening();
      finish(value);
    };
    const timeOut = (): void => settle(reject, timeoutError(`${label}: timed out`, lastError?.() ?? null, outcome));
    const abort = (): void => settle(reject, canceledError(signal, label, outcome));
    const cancelTimer = Number.isFinite(atMs)
      ? startTimeout(environment, Math.max(0, atMs - clock.nowMs()), timeOut)
      : null;
    const stopListening = onAbort(signal, abort);
    promise.then(
      (value) => settle(resolve, value),
      (error: unknown) => settle(reject, error),
    );
    if (signal?.aborted === true) abort();
  });
}

/**
 * Gives the cluster a short time to finish a cleanup, which then continues in the background. Every `close()` and
 * disposal waits in this way. Never rejects.
 */
export async function waitBriefly(environment: Environment, cleanup: Promise<unknown>): Promise<void> {
  const deadline = toDeadline(environment, {}, bounds.closeTimeoutMs);
  await waitFor(environment, cleanup, { label: 'close', deadline }).catch(() => {});
}

/** A condition variable. Waiters test their predicate again after every `notify`. */
export class Condition {
  readonly #environment: Environment;
  readonly #label: string;
  readonly #closed: AbortSignal | undefined;
  readonly #waiters = new Set<() => void>();

  /** Once `closed` aborts, every wait rejects with its reason. */
  constructor(environment: Environment, label: string, closed?: AbortSignal) {
    this.#environment = environment;
    this.#label = label;
    this.#closed = closed;
  }

  notify(): void {
    for (const wake of this.#waiters) wake();
  }

  /** Resolves once `predicate` returns true. Rejects like `waitFor`. */
  async until(predicate: () => boolean, { atMs, signal }: Deadline): Promise<void> {
    const { clock, linkError } = this.#environment;
    let isLate = clock.nowMs() >= atMs;
    let cancelTimer: Cancel | undefined;
    let resume = (): void => {};
    const wake = (): void => resume();
    const stopListening = [onAbort(this.#closed, wake), onAbort(signal, wake)];
    this.#waiters.add(wake);
    try {
      for (;;) {
        this.#closed?.throwIfAborted();
        if (signal?.aborted === true) throw canceledError(signal, this.#label);
        if (predicate()) return;
        if (isLate) throw timeoutError(`${this.#label}: timed out`, linkError?.() ?? null);
        if (Number.isFinite(atMs)) {
          cancelTimer ??= startTimeout(this.#environment, atMs - clock.nowMs(), () => {
            isLate = true;
            wake();
          });
        }
        await new Promise<void>((resolve) => (resume = resolve));
      }
    } finally {
      cancelTimer?.();
      this.#waiters.delete(wake);
      for (const stop of stopListening) stop();
    }
  }
}

/** Resolves after `durationMs`, or as soon as one of the signals aborts. */
export async function sleep(
  { timers }: Environment,
  durationMs: number,
  first: AbortSignal,
  second?: AbortSignal,
): Promise<void> {
  if (durationMs <= 0 || first.aborted || second?.aborted === true) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancels = [timers.after(durationMs, resolve), onAbort(first, resolve), onAbort(second, resolve)];
  await promise;
  for (const cancel of cancels) cancel();
}

/**
 * Resolves once the messages of this turn have reached the socket. A call that fails and leaves a cleanup running
 * awaits this first, because a thread pool or a serverless platform may stop the event loop once the call settles.
 *
 * The connection writes at the end of the turn. Node.js holds a TLS write back for another turn if it follows one.
 */
export async function waitUntilSent({ timers }: Environment): Promise<void> {
  await new Promise<void>((resolve) => timers.soon(() => timers.soon(resolve)));
}

const abortListeners = new WeakMap<AbortSignal, { readonly callbacks: Set<() => void>; readonly notify: () => void }>();

/**
 * Calls `run` when the signal aborts. All callbacks of a signal share one event listener, because applications pass one
 * signal to many calls and Node.js warns of a leak above ten listeners.
 */
export function onAbort(signal: AbortSignal | undefined, run: () => void): Cancel {
  if (signal === undefined) return () => {};
  const listener = abortListeners.get(signal) ?? {
    callbacks: new Set(),
    notify: (): void => {
      // Iterate the live set, so that one callback can still cancel a later one.
      for (const callback of callbacks) callback();
      callbacks.clear();
      signal.removeEventListener('abort', listener.notify);
    },
  };
  const callbacks: Set<() => void> = listener.callbacks;
  if (callbacks.size === 0) {
    abortListeners.set(signal, listener);
    signal.addEventListener('abort', listener.notify);
  }
  callbacks.add(run);
  return () => {
    // Node.js does not free a signal from `AbortSignal.any` or `AbortSignal.timeout` while it has a listener.
    if (callbacks.delete(run) && callbacks.size === 0) signal.removeEventListener('abort', listener.notify);
  };
}
