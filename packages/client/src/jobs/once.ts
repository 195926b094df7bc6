import { callback, check, checkOptions, integer, type Rules, shortText } from '../argument.ts';
import { type CallOptions, callRules } from '../call.ts';
import type { Client } from '../client.ts';
import { checkClient } from '../client-handle.ts';
import { ConclaveError } from '../error.ts';
import { type Session, sessionRule, ttlRule } from '../session/session.ts';
import {
  abandonedOutcome,
  escapeName,
  executeRun,
  instanceName,
  type JobContext,
  JobNotStartedError,
  type JobOutcome,
  maxByBytes,
  now,
  outcomeJson,
  parseFields,
  parseOutcome,
  parseRunStart,
  type RunStart,
  releaseQuietly,
} from './run.ts';

const defaultMaxAttempts = 5;

export type OnceContext = JobContext;

/** Options for `once`. */
export interface OnceOptions extends CallOptions {
  /** Milliseconds until another instance takes over from a crashed one, 1,000 to 300,000. Default: 15,000. */
  readonly ttlMs?: number;
  /** The session that holds the job's lock. Default: a session that the client manages. */
  readonly session?: Session;
  /** A name for this instance, up to 1,024 bytes, recorded with the outcome. Default: `session ID`. */
  readonly by?: string;
  /** The job is recorded as failed after this many interrupted attempts, at least 1. Default: 5. */
  readonly maxAttempts?: number;
}

const onceRules: Rules<OnceOptions> = {
  ...callRules,
  ttlMs: ttlRule,
  session: sessionRule,
  by: shortText(maxByBytes),
  maxAttempts: integer(1),
};

/** The result of `once`. */
export type OnceOutcome = JobOutcome & {
  /** Whether this call ran the job. */
  readonly ran: boolean;
  /** The job's exception if this call ran it and it failed. Otherwise `null`. */
  readonly cause: unknown;
};

/**
 * Runs a job on one instance, unless it already has an outcome. Other callers wait and receive the same outcome, even a
 * failure. Call `forgetOnce` to allow another run.
 *
 * If the instance crashes during the run, another one retries with a larger fence, so the job should be idempotent. The
 * result must be JSON of at most 64 KiB. `timeoutMs` limits the wait for other instances, not the job.
 * @throws `LOCK_LOST` if this instance lost the job's lock during the run.
 * @throws `JobNotStartedError` if the job throws it.
 */
export async function once<T>(
  client: Client,
  name: string,
  run: (context: OnceContext) => T | Promise<T>,
  options: OnceOptions = {},
): Promise<OnceOutcome> {
  checkClient(client);
  check('run', run, callback);
  checkOptions(options, onceRules);
  const { by, maxAttempts = defaultMaxAttempts, session, signal, timeoutMs, ttlMs } = options;
  const key = recordKey(name);
  const recorded = await onceOutcome(client, name, options);
  if (recorded !== null) return recorded;
  const lock = await client.lock(key, {
    ...(signal !== undefined && { signal }),
    ...(timeoutMs !== undefined && { timeoutMs }),
    ...(ttlMs !== undefined && { ttlMs }),
    ...(session !== undefined && { session }),
  });
  try {
    // The previous lock holder may have finished the job.
    const entry = await client.get(key);
    const outcome = entry === null ? null : parseOutcome(entry);
    if (outcome !== null) return { ...outcome, ran: false, cause: null };
    const interrupted: RunStart | null = entry === null ? null : parseRunStart(entry, parseFields(entry));
    if (interrupted !== null && interrupted.attempt >= maxAttempts) {
      const abandoned = abandonedOutcome(interrupted, now(client));
      const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: key, value: serializeOutcome(abandoned) }] });
      if (!ok) throw new ConclaveError('LOCK_LOST', `once ${name}: the job's lock was lost`);
      return { ...abandoned, ran: false, cause: null };
    }
    const start = {
      by: instanceName(lock, by),
      fence: lock.fence,
      attempt: (interrupted?.attempt ?? 0) + 1,
      startedAt: now(client),
    };
    const ended = await executeRun(client, {
      name,
      label: `once ${name}`,
      lock,
      start,
      signal,
      begin: () => [{ put: key, value: JSON.stringify({ state: 'running', ...start }) }],
      end: (result) => [{ put: key, value: serializeOutcome(result) }],
      run,
    }).catch(async (error: unknown) => {
      // JobNotStartedError does not count as an attempt, so restore the previous record.
      const restore = entry === null ? { delete: key } : { put: key, value: entry.value };
      if (error instanceof JobNotStartedError)
        await client.txn({ if: [lock.guard()], then: [restore] }).catch(() => {});
      throw error;
    });
    return { ...ended.outcome, ran: true, cause: ended.cause };
  } finally {
    await releaseQuietly(lock);
  }
}

/** Returns the outcome of a job, or `null` if it has not started or not finished. */
export async function onceOutcome(
  client: Client,
  name: string,
  options: CallOptions = {},
): Promise<OnceOutcome | null> {
  checkClient(client);
  checkOptions(options, callRules);
  const { signal, timeoutMs } = options;
  const entry = await client.get(recordKey(name), {
    ...(signal !== undefined && { signal }),
    ...(timeoutMs !== undefined && { timeoutMs }),
  });
  const outcome = entry === null ? null : parseOutcome(entry);
  return outcome === null ? null : { ...outcome, ran: false, cause: null };
}

/** The result of `inspectOnce`. An interrupted job stays `running` until another instance finishes it. */
export type OnceInfo = JobOutcome | (RunStart & { readonly state: 'running' });

/**
 * Returns the current attempt or the outcome of a job, or `null` if it has not started.
 * @throws `INVALID_ARGUMENT` if the job's key does not hold a valid record.
 */
export async function inspectOnce(client: Client, name: string, options: CallOptions = {}): Promise<OnceInfo | null> {
  checkClient(client);
  checkOptions(options, callRules);
  const entry = await client.get(recordKey(name), options);
  if (entry === null) return null;
  return parseOutcome(entry) ?? { ...parseRunStart(entry, parseFields(entry)), state: 'running' };
}

/**
 * Deletes a job's record so that it can run again. A run in progress still records its outcome. Returns `false` if
 * there was no record.
 */
export async function forgetOnce(client: Client, name: string, options: CallOptions = {}): Promise<boolean> {
  checkClient(client);
  const { deleted } = await client.delete(recordKey(name), options);
  return deleted > 0;
}

/** Returns the key of the job's record, which is also the name of its lock. */
function recordKey(name: string): string {
  return `jobs/once/${escapeName(name)}`;
}

function serializeOutcome(outcome: JobOutcome): string {
  return JSON.stringify(outcomeJson(outcome));
}
