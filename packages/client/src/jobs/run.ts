import { limits } from '@conclave/protocol';
import { check, checkSize, shortText } from '../argument.ts';
import { onAbort } from '../call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import { ConclaveError, canceledError } from '../error.ts';
import type { Entry } from '../keys/entry.ts';
import type { TxnStep } from '../keys/txn.ts';
import type { Lock } from '../lock/handle.ts';
import type { Guard } from '../lock/hold.ts';
import { toBytes } from '../text.ts';

const maxResultBytes = 65_536;
const maxErrorCharacters = 1_024;
/** Size limit of the `by` option. */
export const maxByBytes = 1_024;

/** The argument of a job function. */
export interface JobContext {
  readonly name: string;
  /** Aborts before another instance can take over the run, or when the caller's signal aborts. */
  readonly signal: AbortSignal;
  /** Returns the milliseconds until the job's lock is lost if no further keepalive succeeds. */
  readonly remainingMs: () => number;
  /** The fencing token, which is larger than that of any earlier run. Send it with writes to other systems. */
  readonly fence: number;
  /** Starts at 1. A higher number means that earlier attempts were interrupted and may have done part of the work. */
  readonly attempt: number;
  /** Throws `LOCK_LOST` if another instance may have taken over. */
  readonly assertHeld: () => void;
  /** Returns a condition for `txn` that is true only while this run holds the job's lock. */
  readonly guard: () => Guard;
}

/** Throw this from a job that cannot start on this instance. No outcome is recorded, so another instance can run it. */
export class JobNotStartedError extends Error {
  override readonly name = 'JobNotStartedError';
}

/** The recorded outcome of a run: the job's return value or its error message. */
export type JobOutcome =
  | (RunEnd & { readonly state: 'done'; readonly result: unknown })
  | (RunEnd & { readonly state: 'failed'; readonly error: string });

interface RunEnd {
  /** The name of the instance that ran the job. */
  readonly by: string;
  readonly fence: number;
  readonly attempt: number;
  /** Wall-clock time on that instance. */
  readonly startedAt: Date;
  readonly endedAt: Date;
}

/** The record of a run that has started. */
export interface RunStart {
  readonly by: string;
  readonly fence: number;
  readonly attempt: number;
  readonly startedAt: Date;
}

/** One run of a job. Its records are written in transactions that the lock guards. */
export interface RunPlan {
  readonly name: string;
  /** Names the job in error messages. */
  readonly label: string;
  readonly lock: Lock;
  readonly start: RunStart;
  /** The caller's signal. If the job throws after it aborts, no outcome is recorded. */
  readonly signal: AbortSignal | undefined;
  readonly begin: (start: RunStart) => readonly TxnStep[];
  readonly end: (outcome: JobOutcome) => readonly TxnStep[];
  readonly run: (context: JobContext) => unknown;
}

/** Records the start, runs the job and records the outcome. Rejects with LOCK_LOST, CANCELLED or JobNotStartedError. */
export async function executeRun(client: Client, plan: RunPlan): Promise<{ outcome: JobOutcome; cause: unknown }> {
  const { start, lock, name, signal, label } = plan;
  await writeGuarded(client, plan, plan.begin(start));
  const controller = new AbortController();
  const stopWatchingLock = onAbort(lock.signal, () => controller.abort(lock.signal.reason));
  const stopListening = onAbort(signal, () => controller.abort(signal?.reason));
  if (signal?.aborted === true) controller.abort(signal.reason);
  const context: JobContext = {
    name,
    signal: controller.signal,
    remainingMs: () => lock.remainingMs(),
    fence: lock.fence,
    attempt: start.attempt,
    assertHeld: () => lock.assertHeld(),
    guard: () => lock.guard(),
  };
  let ended:
    | { readonly state: 'done'; readonly result: unknown }
    | { readonly state: 'failed'; readonly error: string };
  let cause: unknown = null;
  try {
    ended = { state: 'done', result: toRecordedResult(await plan.run(context)) };
  } catch (error) {
    if (error instanceof JobNotStartedError) throw error;
    if (signal?.aborted === true) throw canceledError(signal, label);
    cause = error;
    ended = { state: 'failed', error: describeError(error) };
  } finally {
    stopWatchingLock();
    stopListening();
  }
  const outcome: JobOutcome = { ...ended, ...start, endedAt: now(client) };
  await writeGuarded(client, plan, plan.end(outcome));
  return { outcome, cause };
}

async function writeGuarded(client: Client, { lock, label }: RunPlan, steps: readonly TxnStep[]): Promise<void> {
  lock.assertHeld();
  const { ok } = await client.txn({ if: [lock.guard()], then: steps });
  if (!ok) throw new ConclaveError('LOCK_LOST', `${label}: the job's lock was lost, so the run will be retried`);
}

export function now(client: Client): Date {
  return new Date(getCore(client).environment.clock.wallMs());
}

/** Returns the result after a JSON round trip, as other instances will see it. */
function toRecordedResult(result: unknown): unknown {
  if (result === undefined) return null;
  const text = JSON.stringify(result);
  if (text === undefined) throw new ConclaveError('INVALID_ARGUMENT', "the job's result is not JSON");
  checkSize("the job's result", toBytes(text, 'result'), 0, maxResultBytes);
  return JSON.parse(text);
}

function describeError(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error).slice(0, maxErrorCharacters);
  } catch {
    // An object without a prototype, or one whose `toString` throws.
    return 'the job threw a value that cannot be converted to a string';
  }
}

export function outcomeJson(outcome: JobOutcome): Readonly<Record<string, unknown>> {
  return { ...outcome, startedAt: outcome.startedAt.toISOString(), endedAt: outcome.endedAt.toISOString() };
}

/** Returns the outcome of a run that has used up its attempts. */
export function abandonedOutcome(start: RunStart, endedAt: Date): JobOutcome {
  return { ...start, state: 'failed', error: `the job was interrupted ${start.attempt} times`, endedAt };
}

/** Escapes the name, so that a slash in it cannot put one job's keys under another job's prefix. */
export function escapeName(name: string): string {
  check('name', name, shortText(limits.maxKeyBytes, 1));
  return encodeURIComponent(name);
}

/** A release that times out continues in the background, and must not hide the job's outcome. */
export async function releaseQuietly(lock: Lock): Promise<void> {
  await lock.release().catch(() => {});
}

export function instanceName(lock: Lock, by: string | undefined): string {
  return by ?? `session ${lock.guard().holder.session}`;
}

/** A stored job record. Any client can write these keys, so every field is validated. */
type Fields = Readonly<Record<string, unknown>>;

export function parseFields(entry: Entry): Fields {
  const value = entry.json();
  if (typeof value === 'object' && value !== null) return value as Fields;
  throw invalidRecord(entry, 'the value is not an object');
}

export function parseRunStart(entry: Entry, fields: Fields): RunStart {
  const { attempt, by, fence } = fields;
  if (typeof by !== 'string' || typeof fence !== 'number' || typeof attempt !== 'number') {
    throw invalidRecord(entry, 'by, fence or attempt is missing');
  }
  return { by, fence, attempt, startedAt: parseDate(entry, fields, 'startedAt') };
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
  const date = new Date(typeof text === 'string' ? text : Number.NaN);
  if (Number.isNaN(date.getTime())) throw invalidRecord(entry, `${name} is not a date`);
  return date;
}

export function invalidRecord({ key }: Entry, reason: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', `${key} is not a valid job record: ${reason}`);
}
