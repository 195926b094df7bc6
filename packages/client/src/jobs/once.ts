import { callback, check, checkArgumentCount, checkOptions, type Rules } from '../call/argument.ts';
import { type CallOptions, callRules, toCallOptions } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { checkClient, getCore } from '../client-handle.ts';
import type { Entry } from '../keys/entry.ts';
import type { Lock } from '../lock/handle.ts';
import { planWait } from '../lock/wait.ts';
import type { WorkOptions } from '../lock/work.ts';
import { type Session, sessionRule } from '../session/session.ts';
import { hasOnceRequest } from './rerun-requests.ts';
import {
  escapeName,
  executeRun,
  type JobContext,
  type JobOutcome,
  parseFields,
  parseOutcome,
  parseRunStart,
  type RunStart,
  runRules,
  writeGuarded,
} from './run.ts';

/** A running job's record is padded by this much, so that a short outcome can replace it even at a full quota. */
const reservedBytes = 256;

/** Options for `once`. */
export interface OnceOptions extends CallOptions, WorkOptions {
  /** Cancels the wait, or interrupts the job. An interrupted job runs again, even if its function returns normally. */
  readonly signal?: AbortSignal;
  /** Milliseconds to wait for another instance's run, 0 to `Infinity`, as for a lock. Default: no limit. */
  readonly timeoutMs?: number;
  /**
   * Milliseconds until another instance takes over from a crashed one, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /** The session that holds the job's lock. Default: a session that the client manages. */
  readonly session?: Session;
  /** A name to record with the outcome, up to 1,024 bytes. Default: `HOST PID PROGRAM`, or else `session ID`. */
  readonly by?: string;
  /** The job is recorded as failed after this many interrupted attempts, at least 1. Default: 5. */
  readonly maxAttempts?: number;
}

const onceRules: Rules<OnceOptions> = { ...callRules, ...runRules, session: sessionRule };

/** The result of `once`. */
export type OnceOutcome = JobOutcome & {
  /** Whether this call ran the job. */
  readonly ran: boolean;
  /** The job's exception if this call ran it and it failed. Otherwise `null`. */
  readonly cause: unknown;
};

/**
 * Runs a job on one instance, unless it already has an outcome. Other callers wait and receive the same outcome, even a
 * failure. `deleteOnce` allows another run, and so does `conclave jobs run` after a failure.
 *
 * If the instance crashes during the run, another one retries with a larger fence, so the job should be idempotent. The
 * result must be JSON of at most 64 KiB. `timeoutMs` limits the wait for other instances, and `maxHoldMs` the job.
 * A failure also reaches the client's `onError`. So does a refusal to record the outcome, and the call keeps trying.
 * @throws `LOCK_BUSY` if another instance is still running the job after `timeoutMs`.
 * @throws `LOCK_LOST` if this instance lost the job's lock during the run.
 * @throws `JobNotStartedError` if the job throws it.
 */
export async function once<T>(
  client: Client,
  name: string,
  run: (context: JobContext) => T | Promise<T>,
  options: OnceOptions = {},
): Promise<OnceOutcome> {
  checkArgumentCount('once', arguments, 4);
  checkClient(client);
  check('run', run, callback);
  checkOptions(options, onceRules);
  const { session, signal, ttlMs } = options;
  const key = recordKey(name);
  const { environment } = getCore(client);
  const { waitUntilMs } = planWait(environment, true, options);
  const call = (): CallOptions => toCallOptions(environment, planWait(environment, false, options).deadline);
  const read = async (): Promise<Entry | null> => client.get(key, call());
  const isFinal = async (outcome: JobOutcome): Promise<boolean> =>
    outcome.state === 'done' || !(await hasOnceRequest(client, name, outcome, call()));
  const stored = await read();
  const recorded = stored && parseOutcome(stored);
  if (recorded !== null && (await isFinal(recorded))) return { ...recorded, ran: false, cause: null };
  const lock = await client.lock(key, {
    ...toCallOptions(environment, { atMs: waitUntilMs, signal }),
    ...(ttlMs !== undefined && { ttlMs }),
    ...(session !== undefined && { session }),
  });
  try {
    // The previous lock holder may have finished the job.
    const entry = await read();
    const record = entry && parseOnceInfo(entry);
    if (record !== null && record.state !== 'running' && (await isFinal(record)))
      return { ...record, ran: false, cause: null };
    const label = `once ${name}`;
    const { cause, outcome, ran } = await executeRun(client, {
      name,
      label,
      lock,
      options,
      stopping: signal,
      interrupted: record?.state === 'running' ? record : null,
      failed: record?.state === 'failed' ? record : null,
      begin: (start) => {
        const value = JSON.stringify({ state: 'running', ...start }) + ' '.repeat(reservedBytes);
        return writeGuarded(client, lock, [{ put: key, value }]);
      },
      undo: () => writeGuarded(client, lock, [entry === null ? { delete: key } : { put: key, value: entry.value }]),
      end: (result) => writeOutcome(client, lock, key, result),
      run,
      onError: (error) => environment.report(error, label),
    });
    return { ...outcome, ran, cause };
  } finally {
    await lock[Symbol.asyncDispose]();
  }
}

/** The result of `inspectOnce`. An interrupted job stays `running` until another instance finishes it. */
export type OnceInfo = JobOutcome | (RunStart & { readonly state: 'running' });

/**
 * Returns the current attempt or the outcome of a job, or `null` if it has not started.
 * @throws `INVALID_ARGUMENT` if the job's key does not hold a valid record.
 */
export async function inspectOnce(client: Client, name: string, options: CallOptions = {}): Promise<OnceInfo | null> {
  checkArgumentCount('inspectOnce', arguments, 3);
  checkClient(client);
  checkOptions(options, callRules);
  const entry = await client.get(recordKey(name), options);
  return entry && parseOnceInfo(entry);
}

export function parseOnceInfo(entry: Entry): OnceInfo {
  return parseOutcome(entry) ?? { ...parseRunStart(entry, parseFields(entry)), state: 'running' };
}

/**
 * Deletes a job's record so that it can run again. A run in progress still records its outcome. Returns `false` if
 * there was no record.
 */
export async function deleteOnce(client: Client, name: string, options: CallOptions = {}): Promise<boolean> {
  checkArgumentCount('deleteOnce', arguments, 3);
  checkClient(client);
  checkOptions(options, callRules);
  const { deleted } = await client.delete(recordKey(name), options);
  return deleted > 0;
}

/** Returns the key of the job's record, which is also the name of its lock. */
function recordKey(name: string): string {
  return `jobs/once/${escapeName(name)}`;
}

/** Returns the outcome as it was recorded. If a quota has no room for it, that is a failure with a short message. */
async function writeOutcome(client: Client, lock: Lock, key: string, outcome: JobOutcome): Promise<JobOutcome> {
  const write = async (recorded: JobOutcome): Promise<JobOutcome> => {
    await writeGuarded(client, lock, [{ put: key, value: JSON.stringify(recorded) }]);
    return recorded;
  };
  try {
    return await write(outcome);
  } catch (refusal) {
    if (!ConclaveError.is(refusal, 'LIMIT_EXCEEDED')) throw refusal;
    const { attempt, by, endedAt, fence, startedAt, state } = outcome;
    const error =
      state === 'done'
        ? 'the job succeeded, but a quota left no room for its result'
        : 'the job failed, and a quota left no room for its error';
    return write({ state: 'failed', error, by, fence, attempt, startedAt, endedAt });
  }
}
