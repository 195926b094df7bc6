import {
  ConclaveError,
  callback,
  check,
  checkArgumentCount,
  checkJsonSize,
  checkOptions,
  findShapeProblem,
  jobKey,
  maxResultBytes,
  type OnceInfo,
  parseOnceInfo,
  type Rules,
  toBytes,
  withUnknownOutcome,
} from '@conclave/formats';
import {
  type CallOptions,
  callRules,
  type Deadline,
  pickCallOptions,
  shareDeadline,
  toCallOptions,
  waitBriefly,
  waitFor,
  waitUntilSent,
} from '../call/call.ts';
import { canceledError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { checkClient, getCore } from '../client-handle.ts';
import { planWait } from '../lock/wait.ts';
import type { WorkOptions } from '../lock/work.ts';
import type { Environment } from '../platform/environment.ts';
import { type Session, sessionRule } from '../session/session.ts';
import { describeError } from './describe-error.ts';
import { type JobContext, runRules, Turn } from './turn.ts';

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
}

const onceRules: Rules<OnceOptions> = { ...callRules, ...runRules, session: sessionRule };

interface StoredOnce {
  readonly info: OnceInfo | null;
  readonly modRevision: number;
}

/** Replaces or deletes the job's record. Throws CANCELLED if an operator has stopped the job. */
type Writer = (record: OnceInfo | null) => Promise<void>;

/**
 * Runs a job on one instance, unless it has already succeeded, and resolves with its result. Concurrent callers wait.
 * If the job throws, this call rejects with the exception, and the next caller runs the job again.
 *
 * A crash during the run also leaves the job to the next caller, so it should be idempotent. All callers get the result
 * as it was stored, which is JSON of at most 64 KiB. `timeoutMs` limits the wait for others, and `maxHoldMs` the job.
 * @throws `LOCK_BUSY` if another instance is still running the job after `timeoutMs`.
 * @throws `LOCK_LOST` if this instance lost the job's lock during the run.
 * @throws `CANCELLED` if an operator has stopped the job, until `deleteOnce` is called.
 */
export async function once<T>(
  client: Client,
  name: string,
  run: (context: JobContext) => T | Promise<T>,
  options: OnceOptions = {},
): Promise<T> {
  checkArgumentCount('once', arguments, 4);
  checkClient(client);
  check('run', run, callback);
  checkOptions(options, onceRules);
  const { session, ttlMs } = options;
  const job = { kind: 'once', name } as const;
  const key = jobKey(job);
  const { environment } = getCore(client);
  // One `timeoutMs` covers all steps before the job. Without one, each request has its default limit.
  const call = pickCallOptions(options.timeoutMs === undefined ? options : shareDeadline(environment, options));
  const deadline = (): Deadline => planWait(environment, false, call).deadline;
  const read = async (): Promise<StoredOnce> => readUnlessStopped(client, name, toCallOptions(environment, deadline()));
  const { info: recorded } = await read();
  if (recorded?.state === 'done') return recorded.result as T;

  const lock = await client.lock(key, {
    ...call,
    ...(ttlMs !== undefined && { ttlMs }),
    ...(session !== undefined && { session }),
  });
  let hasRun = false;
  const work = (context: JobContext): unknown => {
    hasRun = true;
    return run(context);
  };
  try {
    // The previous lock holder may have finished the job.
    const { info: previous, modRevision } = await read();
    if (previous?.state === 'done') return previous.result as T;
    const turn = new Turn(client, job, lock, options, (error) => environment.report(error, `once ${name}`));
    return (await attempt(environment, turn, createWriter(client, turn, modRevision), previous, work, deadline())) as T;
  } finally {
    const atMs = hasRun ? Number.POSITIVE_INFINITY : deadline().atMs;
    const release = Promise.resolve(lock[Symbol.asyncDispose]());
    await waitFor(environment, release, { label: key, deadline: { atMs } }).catch(() => waitUntilSent(environment));
  }
}

/** Records the start by the deadline, runs the job and records the outcome. Settles like the job. */
async function attempt(
  environment: Environment,
  turn: Turn,
  write: Writer,
  previous: OnceInfo | null,
  run: (context: JobContext) => unknown,
  { atMs, signal }: Deadline,
): Promise<unknown> {
  const label = `once ${turn.job.name}`;
  const start = turn.describeStart((previous?.attempt ?? 0) + 1);
  const lastFailure = previous?.state === 'failed' ? previous : (previous?.lastFailure ?? null);
  const recorded = write({ state: 'running', ...start, lastFailure });
  await waitFor(environment, recorded, { label, deadline: { atMs }, outcome: 'unknown' });
  // The caller may have canceled while the start was being recorded.
  if (signal?.aborted === true) {
    await waitBriefly(environment, write(previous));
    throw canceledError(signal, label);
  }
  try {
    const { outcome, value } = await turn.call(start, run);
    if (outcome.state === 'failed') {
      // The caller needs the job's exception more than the reason why it is not on record.
      const short = { ...outcome, error: 'a quota left no room for the error' };
      await recordOutcome(turn, write, outcome, short).catch(() => {});
      throw value;
    }
    // The job has succeeded, and must not run again just because its result cannot be stored.
    const { problem, result } = toStoredResult(value);
    const done = { ...outcome, lastFailure, result };
    const isWhole = await recordOutcome(turn, write, done, { ...done, result: undefined });
    if (isWhole && problem === null) return result;
    const reason = problem ?? 'a quota left no room for it';
    environment.warn?.(`${label}: later callers get undefined, because the result cannot be stored: ${reason}`);
    return value;
  } catch (error) {
    throw withUnknownOutcome(error);
  }
}

/** Returns false if a quota had room only for the short record. */
async function recordOutcome(turn: Turn, write: Writer, whole: OnceInfo, short: OnceInfo): Promise<boolean> {
  return turn.keepRecording(async () => {
    try {
      await write(whole);
      return true;
    } catch (error) {
      if (!ConclaveError.is(error, 'LIMIT_EXCEEDED')) throw error;
      await write(short);
      return false;
    }
  });
}

/** An operator writes the record without the lock, and a stop must not be overwritten. */
function createWriter(client: Client, turn: Turn, readRevision: number): Writer {
  const key = jobKey(turn.job);
  let modRevision = readRevision;
  return async (record) => {
    const padding = ' '.repeat(record?.state === 'running' ? reservedBytes : 0);
    const step = record === null ? { delete: key } : { put: key, value: JSON.stringify(record) + padding };
    for (;;) {
      const written = await turn.write([step], { key, modRevision });
      modRevision = written ?? (await readUnlessStopped(client, turn.job.name, {})).modRevision;
      if (written !== null) return;
    }
  };
}

async function readUnlessStopped(client: Client, name: string, call: CallOptions): Promise<StoredOnce> {
  const entry = await client.get(jobKey({ kind: 'once', name }), call);
  const info = entry && parseOnceInfo(entry);
  if (info?.state !== 'failed' || info.stoppedBy === undefined) return { info, modRevision: entry?.modRevision ?? 0 };
  const advice = `To let it run again, call deleteOnce() or delete the key ${entry?.key}`;
  throw new ConclaveError('CANCELLED', `once ${name}: ${info.error}. ${advice}`);
}

/** Passes the job's return value through JSON, so that this instance sees what the others will see. */
function toStoredResult(returned: unknown): { readonly result: unknown; readonly problem: string | null } {
  try {
    checkJsonSize('it', { result: returned }, maxResultBytes);
    const text = JSON.stringify({ result: returned }, (name, part: unknown) => {
      if (typeof part === 'bigint') throw new TypeError(`the field ${name} is a bigint: return it as a string`);
      return part;
    });
    toBytes(text, 'it', 0, maxResultBytes);
    const stored = JSON.parse(text) as { readonly result?: unknown };
    const problem = findShapeProblem(stored);
    return problem === null ? { result: stored.result, problem } : { result: undefined, problem: `it ${problem}` };
  } catch (error) {
    return { result: undefined, problem: describeError(error) };
  }
}

/**
 * Returns the latest attempt at a job, or `null` if it has not started.
 * @throws `INVALID_ARGUMENT` if the job's key does not hold a valid record.
 */
export async function inspectOnce(client: Client, name: string, options: CallOptions = {}): Promise<OnceInfo | null> {
  checkArgumentCount('inspectOnce', arguments, 3);
  checkClient(client);
  checkOptions(options, callRules);
  const entry = await client.get(jobKey({ kind: 'once', name }), options);
  return entry && parseOnceInfo(entry);
}

/**
 * Deletes a job's record so that it can run again. A run in progress still records its outcome. Returns `false` if
 * there was no record.
 */
export async function deleteOnce(client: Client, name: string, options: CallOptions = {}): Promise<boolean> {
  checkArgumentCount('deleteOnce', arguments, 3);
  checkClient(client);
  checkOptions(options, callRules);
  const { deleted } = await client.delete(jobKey({ kind: 'once', name }), options);
  return deleted > 0;
}
