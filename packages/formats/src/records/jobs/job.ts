// A job as its records describe it.
import { ConclaveError } from '../../errors.ts';
import { type CronInfo, type CronRun, parseCronInfo, parseRun } from './cron.ts';
import type { JobName } from './names.ts';
import {
  type FailedRun,
  type JobOutcome,
  RecordFields,
  type RunEnd,
  type RunStart,
  type StoredRecord,
} from './record-fields.ts';

/** The result of `inspectOnce`: a job's latest attempt. An interrupted one stays `running` until the next call. */
export type OnceInfo =
  | (RunStart & { readonly state: 'running'; readonly lastFailure: FailedRun | null })
  | (RunEnd & { readonly state: 'done'; readonly result: unknown; readonly lastFailure: FailedRun | null })
  | FailedRun;

export function parseOnceInfo(entry: StoredRecord): OnceInfo {
  const fields = RecordFields.of(entry);
  const state = fields.oneOf('state', ['running', 'done', 'failed', 'stopped']);
  if (state === 'failed' || state === 'stopped') return fields.failure();
  const lastFailure = fields.optional('lastFailure')?.failure() ?? null;
  if (state === 'running') return { state, ...fields.runStart(), lastFailure };
  return { state, ...fields.runEnd(), result: withNumbers(fields.get('result')), lastFailure };
}

/** `JSON.stringify` wrote the result, so digits that it prints for a number stand for that number, however large. */
function withNumbers(result: unknown): unknown {
  if (typeof result === 'bigint') return String(Number(result)) === String(result) ? Number(result) : result;
  if (typeof result !== 'object' || result === null) return result;
  if (Array.isArray(result)) return result.map(withNumbers);
  return Object.fromEntries(Object.entries(result).map(([name, part]) => [name, withNumbers(part)]));
}

/** A status needs this many runs, because the last outcome can be followed by skipped firings of several causes. */
export const runsForStatus = 6;

/** Leaves out invalid runs. Throws INVALID_ARGUMENT if the record is invalid. */
export function parseJob(kind: JobName['kind'], record: StoredRecord, runs: readonly StoredRecord[]): Job {
  if (kind === 'cron') {
    const cron = parseCronInfo(record);
    return { cron, running: cron.running, isInterrupted: false, runs: runs.flatMap((run) => parseRun(run) ?? []) };
  }
  const attempt = parseOnceInfo(record);
  const idle = { cron: null, running: null, isInterrupted: false };
  if (attempt.state === 'failed') return { ...idle, runs: [attempt] };
  const { lastFailure, ...latest } = attempt;
  const failures = lastFailure === null ? [] : [lastFailure];
  if (latest.state === 'running') return { ...idle, running: latest, runs: failures };
  return { ...idle, runs: [latest, ...failures] };
}

/** Like `parseJob`, but returns `null` for an invalid record. Any application can write one. */
export function parseValidJob(kind: JobName['kind'], record: StoredRecord, runs: readonly StoredRecord[]): Job | null {
  try {
    return parseJob(kind, record, runs);
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
}

export interface Job {
  /** `null` for a one-time job. */
  readonly cron: CronInfo | null;
  readonly running: RunStart | null;
  /** Whether the instance of `running` has lost the job's lock. False if the user may not see the lock. */
  readonly isInterrupted: boolean;
  /** Newest first. */
  readonly runs: readonly (CronRun | (JobOutcome & { readonly result?: unknown }))[];
}
