import { brandClass, limits, processName } from '@conclave/protocol';
import { abortSignal, check, checkSize, integer, type Rules, shortText } from '../call/argument.ts';
import { createDeferred, sleep, waitBriefly } from '../call/call.ts';
import { ConclaveError, canceledError, withUnknownOutcome } from '../call/error.ts';
import { toBytes } from '../call/text.ts';
import type { Client } from '../client.ts';
import { getCore, getInternals } from '../client-handle.ts';
import type { Entry } from '../keys/entry.ts';
import { type TxnStep, txn } from '../keys/txn.ts';
import { type Lock, sessionOf } from '../lock/handle.ts';
import { isAbortError, maxHoldRule, runWithinLimit, type WorkOptions } from '../lock/work.ts';
import { lostError } from '../session/hold.ts';
import { revoked } from '../session/loss.ts';
import { ttlRule } from '../session/session.ts';
import { describeError } from './describe-error.ts';
import { type HoldContext, HoldScope } from './hold-context.ts';

const maxResultBytes = 65_536;
/** No instance writes a larger record, so a reader does not parse one. */
const maxRecordBytes = maxResultBytes + 16_384;
/** Size limit of the `by` option. */
const maxByBytes = 1_024;
/** Leaves room for `jobs/once/` or `jobs/cron/` in the name of the job's lock. */
const maxEscapedNameBytes = limits.maxLockNameBytes - 'jobs/once/'.length;
const defaultMaxAttempts = 5;
/** The pause after a failed request. */
export const retryMs = 1_000;
/** The client retries a write silently for this long. A lasting failure is reported afterward. */
const writeTimeoutMs = 10_000;
/** How long an instance that may not record its outcome keeps the job from the instances that may. */
const maxDeniedMs = 600_000;

/** The argument of a job function. */
export interface JobContext extends HoldContext {
  readonly name: string;
  /** Starts at 1. A higher number means that interrupted or failed attempts may have done part of the work. */
  readonly attempt: number;
}

/** Throw this from a job that cannot start on this instance. No outcome is recorded, so another instance can run it. */
export class JobNotStartedError extends Error {
  override readonly name = 'JobNotStartedError';
}
brandClass(JobNotStartedError, 'job-not-started');

/** The recorded outcome of a run: the job's return value or its error message with the causes. */
export type JobOutcome =
  | (RunEnd & { readonly state: 'done'; readonly result: unknown })
  | (RunEnd & { readonly state: 'failed'; readonly error: string });

/** The record of a run that has started. */
export interface RunStart {
  /** The name of the instance that ran the job. */
  readonly by: string;
  readonly fence: number;
  readonly attempt: number;
  /** The attempt that had failed, if somebody asked for this run with `conclave jobs run` or the dashboard. */
  readonly rerunOf?: number;
  /** Wall-clock time on that instance. */
  readonly startedAt: Date;
}

export interface RunEnd extends RunStart {
  readonly endedAt: Date;
}

/** The options that `once` and `cron` have in common. */
interface RunOptions extends WorkOptions {
  readonly ttlMs?: number;
  readonly by?: string;
  readonly maxAttempts?: number;
  /** If this signal aborts before the job has ended, no outcome is recorded. */
  readonly signal?: AbortSignal;
}

export const runRules: Rules<RunOptions> = {
  ttlMs: ttlRule,
  by: shortText(maxByBytes),
  maxAttempts: integer(1),
  maxHoldMs: maxHoldRule,
  signal: abortSignal,
};

/** One run of a job. It writes its records with `writeGuarded`. */
export interface RunPlan {
  readonly name: string;
  /** Names the job in error messages. */
  readonly label: string;
  readonly lock: Lock;
  readonly options: RunOptions;
  /** Keeps the job from starting. Unlike the signal in `options`, it does not interrupt it. */
  readonly stopping: AbortSignal | undefined;
  /** Receives a promise of the job's end, when the job starts. */
  readonly onStart?: (ended: Promise<unknown>) => void;
  /** The previous attempt, if it ended without an outcome. */
  readonly interrupted: RunStart | null;
  /** The failed attempt that this run repeats on request, or `null`. */
  readonly failed: RunStart | null;
  /** Records the start. It must take enough room that `end` can succeed at a full quota. */
  readonly begin: (start: RunStart) => Promise<unknown>;
  /** Reverts `begin`, so that a job that did not start uses up no attempt. */
  readonly undo: () => Promise<unknown>;
  /** Marks the run as finished, and returns the outcome as it was recorded. Must be idempotent. */
  readonly end: (outcome: JobOutcome) => Promise<JobOutcome>;
  readonly run: (context: JobContext) => unknown;
  /** Called if the run has failed, and if `end` fails and will be retried. */
  readonly onError: (error: unknown) => void;
}

type JobResult =
  | { readonly state: 'done'; readonly result: unknown; readonly cause: null }
  | { readonly state: 'failed'; readonly error: string; readonly cause: unknown };

/** Records the start, runs the job and records the outcome. Records a failure instead if no attempt is left. */
export async function executeRun(
  client: Client,
  plan: RunPlan,
): Promise<{ outcome: JobOutcome; cause: unknown; ran: boolean }> {
  const { failed, interrupted, lock, options } = plan;
  const rerunOf = failed?.attempt ?? interrupted?.rerunOf;
  const attempts = (failed ?? interrupted)?.attempt ?? 0;
  const interruptions = attempts - (rerunOf ?? 0);
  if (interrupted !== null && interruptions >= (options.maxAttempts ?? defaultMaxAttempts)) {
    const error = `the job was interrupted ${interruptions} times`;
    const outcome = await plan.end({ ...interrupted, state: 'failed', error, endedAt: now(client) });
    plan.onError(new Error(`${plan.label}: ${error}`));
    return { outcome, cause: null, ran: false };
  }
  const start = { ...describeStart(client, lock, options, attempts + 1), ...(rerunOf !== undefined && { rerunOf }) };
  await plan.begin(start);
  // The process may have been paused or told to stop while it recorded the start.
  if (plan.stopping?.aborted === true) {
    await undoStart(client, plan);
    throw canceledError(plan.stopping, plan.label);
  }
  try {
    const ended = createDeferred();
    plan.onStart?.(ended.promise);
    const { cause, ...result } = await callJob(client, plan, start.attempt).finally(ended.resolve);
    if (result.state === 'failed') plan.onError(cause);
    const outcome = await recordOutcome(client, plan, { ...result, ...start, endedAt: now(client) });
    return { outcome, cause, ran: true };
  } catch (error) {
    if (error instanceof JobNotStartedError) await undoStart(client, plan);
    throw withUnknownOutcome(error);
  }
}

export function describeStart(client: Client, lock: Lock, options: RunOptions, attempt: number): RunStart {
  const { session } = lock.guard().holder;
  const by = options.by ?? processName(getCore(client).sessions.find(session)?.metadata) ?? `session ${session}`;
  return { by, fence: lock.fence, attempt, startedAt: now(client) };
}

async function undoStart(client: Client, { undo }: RunPlan): Promise<void> {
  await waitBriefly(getCore(client).environment, undo());
}

/** Rejects with LOCK_LOST, CANCELLED or JobNotStartedError if the run has no outcome. */
async function callJob(client: Client, plan: RunPlan, attempt: number): Promise<JobResult> {
  const { label, lock, name, run } = plan;
  const { maxHoldMs, signal } = plan.options;
  const { environment } = getCore(client);
  const scope = new HoldScope(environment, lock, signal, maxHoldMs);
  try {
    const work = async (): Promise<unknown> => run({ ...scope.context, name, attempt });
    const returned = await runWithinLimit(environment, scope, work);
    // A job may react to its signal by returning early, so a return after an abort does not prove that it has finished.
    scope.signal.throwIfAborted();
    return toJobResult(returned);
  } catch (error) {
    if (error instanceof JobNotStartedError) throw error;
    const isInterrupted = signal?.aborted === true || lock.signal.aborted;
    if (!isInterrupted) return { state: 'failed', error: describeError(error), cause: error };
    if (!isAbortError(error, scope.signal)) plan.onError(error);
    throw signal?.aborted === true ? canceledError(signal, label) : lock.signal.reason;
  } finally {
    scope.detach();
  }
}

/**
 * Keeps trying for as long as the lock is held, because the next holder would take a run without an outcome for an
 * interrupted one and repeat it.
 */
async function recordOutcome(client: Client, plan: RunPlan, outcome: JobOutcome): Promise<JobOutcome> {
  const { label, lock } = plan;
  const { signal } = plan.options;
  const { clock } = getCore(client).environment;
  const deniedUntilMs = clock.nowMs() + maxDeniedMs;
  let reportedCode: string | null = null;
  for (;;) {
    try {
      return await plan.end(outcome);
    } catch (error) {
      if (!ConclaveError.is(error) || error.code === 'LOCK_LOST' || error.code === 'CLIENT_CLOSED') throw error;
      lock.assertHeld();
      if (error.code === 'PERMISSION_DENIED' && clock.nowMs() >= deniedUntilMs) throw error;
      if (error.code !== reportedCode) {
        const message = `${label}: the job has ended, and is waiting to record its outcome: ${error.message}`;
        plan.onError(new ConclaveError(error.code, message, { outcome: 'unknown', cause: error }));
      }
      reportedCode = error.code;
    }
    await sleep(getCore(client).environment, retryMs, lock.signal, signal);
    if (signal?.aborted) throw canceledError(signal, label);
  }
}

/** Applies the steps, or rejects with LOCK_LOST if another instance may have taken over the job. */
export async function writeGuarded(client: Client, lock: Lock, steps: readonly TxnStep[]): Promise<void> {
  const { core, space } = getInternals(client);
  const guard = lock.guard();
  const request = { if: [guard], then: steps };
  // The client's default session may have a shorter TTL, which is too short for this process.
  const { ok } = await txn(core, space, request, { timeoutMs: writeTimeoutMs }, sessionOf(lock)).catch(
    (error: unknown) => {
      lock.assertHeld();
      throw error;
    },
  );
  if (ok) return;
  lock.assertHeld();
  throw lostError(guard, revoked);
}

export function now(client: Client): Date {
  return new Date(getCore(client).environment.clock.wallMs());
}

/** Passes the job's return value through JSON, so that this instance sees what the others will see. */
function toJobResult(returned: unknown): JobResult {
  try {
    const text = JSON.stringify(returned ?? null);
    if (text === undefined) throw new ConclaveError('INVALID_ARGUMENT', 'it is not JSON');
    checkSize('it', toBytes(text, 'result'), 0, maxResultBytes);
    return { state: 'done', result: JSON.parse(text), cause: null };
  } catch (cause) {
    const error = `the job succeeded, but its result cannot be recorded: ${describeError(cause)}`;
    return { state: 'failed', error, cause };
  }
}

/** Escapes the name, so that a slash in it cannot put one job's keys under another job's prefix. */
export function escapeName(name: string): string {
  check('name', name, shortText(limits.maxKeyBytes, 1));
  const escaped = encodeURIComponent(name);
  checkSize('the URL-encoded name', toBytes(escaped, 'name'), 1, maxEscapedNameBytes);
  return escaped;
}

/** A stored job record. Any client can write these keys, so every field is validated. */
type Fields = Readonly<Record<string, unknown>>;

export function parseFields(entry: Entry): Fields {
  const bytes = entry.value.length;
  if (bytes > maxRecordBytes) throw invalidRecord(entry, `it has ${bytes} bytes, the limit is ${maxRecordBytes}`);
  const value = entry.json();
  if (typeof value === 'object' && value !== null) return value as Fields;
  throw invalidRecord(entry, 'the value is not an object');
}

export function parseRunStart(entry: Entry, fields: Fields): RunStart {
  const { attempt, by, fence, rerunOf } = fields;
  if (typeof by !== 'string' || by.length > maxByBytes) {
    throw invalidRecord(entry, `by must be a string of at most ${maxByBytes} bytes`);
  }
  if (!isCount(fence) || !isCount(attempt)) throw invalidRecord(entry, 'fence and attempt must be positive integers');
  return { by, fence, attempt, ...(isCount(rerunOf) && { rerunOf }), startedAt: parseDate(entry, fields, 'startedAt') };
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

/** Returns `null` if the run is in progress or was interrupted. */
export function parseOutcome(entry: Entry): JobOutcome | null {
  const fields = parseFields(entry);
  if (fields['state'] === 'running') return null;
  const ended = { ...parseRunStart(entry, fields), endedAt: parseDate(entry, fields, 'endedAt') };
  if (fields['state'] === 'done') return { ...ended, state: 'done', result: fields['result'] ?? null };
  const { error } = fields;
  if (fields['state'] === 'failed' && typeof error === 'string') return { ...ended, state: 'failed', error };
  throw invalidRecord(entry, 'state must be running, done or failed');
}

export function parseDate(entry: Entry, fields: Fields, name: string): Date {
  const text = fields[name];
  // Date also accepts formats such as "1", which it reads in the machine's time zone.
  const date = new Date(typeof text === 'string' && /^\d{4}-.*Z$/.test(text) ? text : Number.NaN);
  if (Number.isNaN(date.getTime())) throw invalidRecord(entry, `${name} is not an ISO time in UTC`);
  return date;
}

export function invalidRecord({ key }: Entry, reason: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', `${key} is not a valid job record: ${reason}`);
}
