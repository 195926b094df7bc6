// Calls a job and writes its records under its lock, for both `once` and `cron`.

import {
  abortSignal,
  ConclaveError,
  type JobName,
  type JobOutcome,
  jobKey,
  maxByBytes,
  type Rules,
  type RunStart,
  shortText,
} from '@conclave/formats';
import { processName } from '@conclave/protocol';
import { type CallOptions, onAbort, sleep } from '../call/call.ts';
import { canceledError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { getCore, getInternals } from '../client-handle.ts';
import type { KeyEntry } from '../entries/entry.ts';
import { type TxnStep, txn } from '../keys/txn.ts';
import { type Held, type Lock, sessionOf } from '../lock/handle.ts';
import { isAbortError, runWithinLimit, type WorkOptions } from '../lock/work.ts';
import { lostError } from '../session/hold.ts';
import { revoked } from '../session/loss.ts';
import { ttlRule } from '../session/session.ts';
import { maxHoldRule } from '../session/time-limit.ts';
import { describeError } from './describe-error.ts';
import { type HoldContext, HoldScope } from './hold-context.ts';

/** The pause after a failed request. */
export const retryMs = 1_000;
/** The client retries a request silently for this long. A lasting failure is reported afterward. */
const recordTimeoutMs = 10_000;
/** How long an instance that may not record its outcome keeps the job from the instances that may. */
const maxDeniedMs = 600_000;

/** The argument of a job function. */
export interface JobContext extends HoldContext {
  readonly name: string;
  /** Starts at 1. A higher number means that interrupted or failed attempts may have done part of the work. */
  readonly attempt: number;
}

/** The options that `once` and `cron` have in common. */
interface RunOptions extends WorkOptions {
  readonly ttlMs?: number;
  readonly by?: string;
  /** If this signal aborts before the job has ended, no outcome is recorded. */
  readonly signal?: AbortSignal;
}

export const runRules: Rules<RunOptions> = {
  ttlMs: ttlRule,
  by: shortText(maxByBytes),
  maxHoldMs: maxHoldRule,
  signal: abortSignal,
};

/** An instance's turn at a job. It lasts for as long as the instance holds the job's lock. */
export class Turn {
  readonly job: JobName;
  readonly #client: Client;
  readonly #lock: Lock;
  readonly #options: RunOptions;
  readonly #onError: (error: unknown) => void;

  constructor(client: Client, job: JobName, lock: Lock, options: RunOptions, onError: (error: unknown) => void) {
    this.#client = client;
    this.job = job;
    this.#lock = lock;
    this.#options = options;
    this.#onError = onError;
  }

  get #label(): string {
    return `${this.job.kind} ${this.job.name}`;
  }

  /** The TTL of the job's lock. */
  get ttlMs(): number {
    return sessionOf(this.#lock)?.ttlMs ?? 0;
  }

  describeStart(attempt: number): RunStart {
    return describeStart(this.#client, this.#lock, attempt, this.#options.by);
  }

  /**
   * Calls the job. `value` is what it returned or threw. Rejects with LOCK_LOST or CANCELLED if it was interrupted, and
   * so has no outcome.
   */
  async call(start: RunStart, run: (context: JobContext) => unknown): Promise<{ outcome: JobOutcome; value: unknown }> {
    const { maxHoldMs, signal } = this.#options;
    const { environment } = getCore(this.#client);
    const scope = new HoldScope(environment, this.#lock, signal, maxHoldMs);
    try {
      const work = async (): Promise<unknown> => run({ ...scope.context, name: this.job.name, attempt: start.attempt });
      const value = await runWithinLimit(environment, scope, work);
      // A job may react to its signal by returning early, so a return after an abort does not prove that it finished.
      scope.signal.throwIfAborted();
      return { outcome: { state: 'done', ...start, endedAt: now(this.#client) }, value };
    } catch (value) {
      if (signal?.aborted !== true && !this.#lock.signal.aborted)
        return {
          outcome: { state: 'failed', ...start, endedAt: now(this.#client), error: describeError(value) },
          value,
        };
      if (!isAbortError(value, scope.signal)) this.#onError(value);
      throw signal?.aborted === true ? canceledError(signal, this.#label) : this.#lock.signal.reason;
    } finally {
      scope.detach();
    }
  }

  /** Settles like `called`, but rejects once an operator has revoked the lock. The job may hang and never notice. */
  async untilRevoked<T>(called: Promise<T>): Promise<T> {
    const { signal } = this.#lock;
    return new Promise((resolve, reject) => {
      const stopListening = onAbort(signal, () => {
        if ((signal.reason as ConclaveError).details['cause'] === 'revoked') reject(signal.reason);
      });
      called.finally(stopListening).then(resolve, reject);
    });
  }

  /**
   * Repeats `record` until it succeeds, for as long as the lock is held. The next holder would otherwise take the run
   * for an interrupted one, and run it again.
   */
  async keepRecording<T>(record: () => Promise<T>): Promise<T> {
    const { signal } = this.#options;
    const { environment } = getCore(this.#client);
    const deniedUntilMs = environment.clock.nowMs() + maxDeniedMs;
    let reportedCode: string | null = null;
    for (;;) {
      try {
        return await record();
      } catch (error) {
        if (!ConclaveError.is(error) || ['LOCK_LOST', 'CLIENT_CLOSED', 'CANCELLED'].includes(error.code)) throw error;
        this.#lock.assertHeld();
        if (error.code === 'PERMISSION_DENIED' && environment.clock.nowMs() >= deniedUntilMs) throw error;
        if (error.code !== reportedCode)
          this.reportRefusal('the job has ended, and is waiting to record its outcome', error);
        reportedCode = error.code;
      }
      await sleep(environment, retryMs, this.#lock.signal, signal);
      if (signal?.aborted) throw canceledError(signal, this.#label);
    }
  }

  /** Tells the application what follows from a write that the cluster has refused. */
  reportRefusal(consequence: string, cause: ConclaveError): void {
    const message = `${this.#label}: ${consequence}: ${cause.message}`;
    this.#onError(new ConclaveError(cause.code, message, { outcome: 'unknown', cause }));
  }

  /**
   * Applies the steps and returns their revision, or `null` if somebody else has written the key `unchanged` since.
   * The last step must write that key. A slow cluster gets as long as the lock is held.
   * @throws `LOCK_LOST` if another instance may have taken over the job.
   */
  async write(steps: readonly TxnStep[], unchanged?: Pick<KeyEntry, 'key' | 'modRevision'>): Promise<number | null> {
    const { core, space } = getInternals(this.#client);
    const guard = this.#lock.guard();
    const keys = unchanged === undefined ? [] : [unchanged];
    const request = {
      if: [
        guard,
        ...keys.map(({ key, modRevision }) => ({ key, target: 'mod', op: '=', value: modRevision }) as const),
      ],
      then: steps,
      else: keys.map(({ key }) => ({ get: key })),
    };
    for (let timeoutMs = recordTimeoutMs; ; timeoutMs *= 2) {
      // The client's default session may have a shorter TTL, which is too short for this process.
      const done = await txn(core, space, request, { timeoutMs }, sessionOf(this.#lock)).catch((error: unknown) => {
        this.#lock.assertHeld();
        if (!ConclaveError.is(error, 'DEADLINE_EXCEEDED') || this.#options.signal?.aborted) throw error;
        if (timeoutMs === recordTimeoutMs) this.reportRefusal('the job is waiting for a slow write', error);
        return null;
      });
      if (done === null) continue;
      if (done.ok) return done.revision;
      const [current, last] = [done.results[0], steps.at(-1)];
      if ((current?.modRevision ?? 0) === (unchanged?.modRevision ?? 0)) break;
      // A try that timed out may have been applied.
      return current && last && 'put' in last && last.value === current.text() ? current.modRevision : null;
    }
    this.#lock.assertHeld();
    throw lostError(guard, revoked);
  }
}

/** Throws LOCK_LOST if the hold has ended. */
export function describeStart(client: Client, held: Held, attempt: number, by?: string): RunStart {
  const { session } = held.guard().holder;
  const { metadata } = getCore(client).sessions.find(session) ?? {};
  return {
    by: by ?? processName(metadata) ?? `session ${session}`,
    fence: held.fence,
    attempt,
    startedAt: now(client),
  };
}

/** Returns whether the instance that started the run still holds the job's lock. This is a read. */
export async function isStillHeld(
  client: Client,
  job: JobName,
  { fence }: RunStart,
  call: CallOptions,
): Promise<boolean> {
  const { core, space } = getInternals(client);
  const name = { kind: 'lock', name: space.bound(jobKey(job), 'name') } as const;
  const compares = [{ target: 'lock', name, fence, holder: null }] as const;
  return (await core.query('job', { type: 'txn', compares, then: [], else: [] }, call)).result.succeeded;
}

export function now(client: Client): Date {
  return new Date(getCore(client).environment.clock.wallMs());
}
