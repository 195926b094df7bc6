// Reads what `assessJob` needs, for the dashboard, the command line, the timeline and the metrics.
import type { KeyValue } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { type Entry, toEntry } from '../keys/entry.ts';
import { KeySpace } from '../keys/key-space.ts';
import { parseRun } from './cron-history.ts';
import { parseCronInfo } from './cron-state.ts';
import type { Job } from './job-status.ts';
import { type JobName, jobKey, runsPrefix } from './names.ts';
import { parseOnceInfo } from './once.ts';
import { isStillHeld } from './turn.ts';

/** A status needs this many runs, because the last outcome can be followed by skipped firings of several causes. */
export const runsForStatus = 6;

interface ReadJobOptions extends CallOptions {
  readonly maxRuns: number;
  /** A refused request would appear in the audit log, so the caller says whether it has `locks read`. */
  readonly mayReadLock: boolean;
}

/** Returns `null` if the job has no record. Throws INVALID_ARGUMENT if the record is invalid. */
export async function readJob(client: Client, name: JobName, options: ReadJobOptions): Promise<Job | null> {
  const { maxRuns, mayReadLock, ...call } = options;
  const key = jobKey(name);
  const [record, history] = await Promise.all([
    client.get(key, call),
    name.kind === 'cron' ? client.list(runsPrefix(name.name), { ...call, reverse: true, limit: maxRuns }) : null,
  ]);
  const job = record && parseJob(name.kind, record, history?.entries ?? []);
  if (!job?.running || !mayReadLock || (await isStillHeld(client, name, job.running, call))) return job;
  // The run may have ended since its record was read.
  return { ...job, isInterrupted: (await client.get(key, call))?.modRevision === record?.modRevision };
}

/** Leaves out invalid runs. Throws INVALID_ARGUMENT if the record is invalid. */
export function parseJob(kind: JobName['kind'], record: Entry, runs: readonly Entry[]): Job {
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
export function parseValidJob(kind: JobName['kind'], record: Entry, runs: readonly Entry[]): Job | null {
  try {
    return parseJob(kind, record, runs);
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
}

/** Like `parseJob`, for a member that has the stored keys at hand. */
export function parseStoredJob(kind: JobName['kind'], record: KeyValue, runs: readonly KeyValue[]): Job {
  const space = new KeySpace();
  const entries = runs.map((run) => toEntry(run, space));
  return parseJob(kind, toEntry(record, space), entries);
}
