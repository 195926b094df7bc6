import { limits } from '@conclave/client/internal';
import type { CronInfo, JobOutcome } from '@conclave/client/jobs';

export type JobKind = 'cron' | 'once';

/** Identifies a job. `namespace` is the prefix that the application passed to `client.namespace()`, if any. */
export interface JobId {
  readonly namespace: string;
  readonly kind: JobKind;
  readonly name: string;
}

export interface Job {
  /** `null` for a one-time job. */
  readonly cron: Omit<CronInfo, 'running'> | null;
  readonly running: Pick<JobOutcome, 'by' | 'attempt' | 'startedAt'> | null;
  /** Newest first. */
  readonly runs: readonly JobOutcome[];
  /** The sessions that hold or wait for the job's lock, in turn order. `null` if the user may not see the lock. */
  readonly instances: { readonly count: number; readonly sessions: readonly number[] } | null;
}

export interface JobStatus {
  readonly tone: 'good' | 'warn' | 'bad' | 'accent' | '';
  readonly text: string;
  /** Explains a status that needs attention. */
  readonly advice?: string;
}

/** Allows for a takeover from a crashed instance, and for a difference between its clock and the browser's. */
const toleranceMs = 60_000;

/** Returns the job's most urgent condition. */
export function assessJob({ cron, instances, running, runs: [last] }: Job, nowMs: number): JobStatus {
  if (running !== null) {
    if (instances?.count !== 0) return { tone: 'accent', text: 'Running' };
    const advice = 'Its instance stopped during the run. The next instance that starts will retry it.';
    return { tone: 'warn', text: 'Interrupted', advice };
  }
  if (cron !== null && cron.next !== null) {
    if (instances?.count === 0) {
      return {
        tone: 'warn',
        text: 'No instances',
        advice: 'The job will not run until a process calls cron() for it.',
      };
    }
    if (cron.last.getTime() - nowMs > toleranceMs) {
      const advice = 'An instance recorded a run in the future. Fix its clock, then call repairCron().';
      return { tone: 'warn', text: 'Paused', advice };
    }
    if (nowMs - cron.next.getTime() > toleranceMs) {
      return { tone: 'warn', text: 'Overdue', advice: 'No instance has started the run that is due.' };
    }
  }
  if (last === undefined) return { tone: '', text: 'Not run yet' };
  return last.state === 'failed' ? { tone: 'bad', text: 'Failed' } : { tone: 'good', text: 'Succeeded' };
}

/** Returns the key of the job's record, which is also the name of its lock. */
export function jobKey({ kind, name, namespace }: JobId): string {
  return `${namespace}jobs/${kind}/${encodeURIComponent(name)}`;
}

/** The inverse of `jobKey`. Returns `null` for any other key. */
export function parseJobKey(key: string): JobId | null {
  // It must be valid both as a key and as a lock name, or one refused request would fail the scan of all jobs.
  if (key.startsWith('\0') || new TextEncoder().encode(key).length > limits.maxLockNameBytes) return null;
  const [, namespace, kind, escaped] = /^(.*)jobs\/(cron|once)\/([^/]+)$/s.exec(key) ?? [];
  if (namespace === undefined || escaped === undefined) return null;
  try {
    const id = { namespace, kind: kind as JobKind, name: decodeURIComponent(escaped) };
    return jobKey(id) === key ? id : null;
  } catch {
    return null;
  }
}
