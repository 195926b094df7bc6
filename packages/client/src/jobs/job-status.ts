// Tells people whether a job needs attention, on the dashboard, on the command line and in the metrics.
import type { LockHolderInfo } from '../admin/locks.ts';
import { type CronInfo, type CronRun, describeSkipped } from './cron-state.ts';
import type { JobOutcome } from './run.ts';

export interface Job {
  /** `null` for a one-time job. */
  readonly cron: Omit<CronInfo, 'running'> | null;
  readonly running: Pick<JobOutcome, 'by' | 'attempt' | 'startedAt'> | null;
  /** Newest first. */
  readonly runs: readonly (JobOutcome | CronRun)[];
  /** The sessions that hold or wait for the job's lock, in turn order. `null` if the user may not see the lock. */
  readonly instances: {
    readonly count: number;
    readonly sessions: readonly Pick<LockHolderInfo, 'session' | 'owner' | 'process'>[];
  } | null;
}

export interface JobStatus {
  readonly tone: 'good' | 'warn' | 'bad' | 'accent' | '';
  readonly text: string;
  /** Explains a status that needs attention. */
  readonly advice?: string;
}

/** Allows for a takeover from a crashed instance, and for a difference between its clock and the reader's. */
const toleranceMs = 60_000;
/** A run may outlast its interval on purpose. After this long, it has probably hung. */
const maxOverlapMs = 3_600_000;

/** Returns the job's most urgent condition. */
export function assessJob({ cron, instances, running, runs: [last] }: Job, nowMs: number): JobStatus {
  const lateMs = nowMs - ((cron === null ? running?.startedAt : cron.next)?.getTime() ?? nowMs);
  if (running !== null) {
    if (instances?.count === 0) {
      const advice = 'Its instance stopped during the run. The next instance that starts will retry it.';
      return { tone: 'warn', text: 'Interrupted', advice };
    }
    if (lateMs <= maxOverlapMs) return { tone: 'accent', text: 'Running' };
    const problem = cron === null ? 'began over an hour ago' : 'holds up the next one';
    const advice = `The current run on ${running.by} ${problem}. If it hangs, restart that instance.`;
    return { tone: 'warn', text: 'Overdue', advice };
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
    if (lateMs > toleranceMs)
      return { tone: 'warn', text: 'Overdue', advice: 'No instance has started the run that is due.' };
  }
  if (last === undefined) return { tone: '', text: 'Not run yet' };
  if (last.state === 'skipped')
    return { tone: 'warn', text: 'Skipped', advice: `No instance could start ${describeSkipped(last)} in time.` };
  return last.state === 'failed' ? { tone: 'bad', text: 'Failed' } : { tone: 'good', text: 'Succeeded' };
}
