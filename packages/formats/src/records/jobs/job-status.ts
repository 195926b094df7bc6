// Tells people whether a job needs attention, on the dashboard, on the command line and in the metrics.
import { type CronInfo, describeSkipped, findHeldUp, isUnintended } from './cron.ts';
import type { Job } from './job.ts';
import type { FailedRun, JobOutcome, RunStart } from './record-fields.ts';

export interface JobStatus {
  readonly tone: 'good' | 'warn' | 'bad' | 'accent' | '';
  readonly text: string;
  /** Explains a status that needs attention. */
  readonly advice?: string;
}

/** Allows for a takeover from a crashed instance, and for a difference between its clock and the reader's. */
const toleranceMs = 60_000;
/** A one-time job holds up no firing. After this long, it has probably hung. */
const maxOnceMs = 3_600_000;

/** Returns the job's most urgent condition. */
export function assessJob(job: Job, nowMs: number): JobStatus {
  const { cron, running } = job;
  if (running !== null) return assessRun(job, running, nowMs);
  const problem = cron && assessSchedule(cron, nowMs);
  if (problem !== null) return problem;
  const [last] = job.runs;
  if (last?.state === 'skipped' && isUnintended(last))
    return { tone: 'warn', text: 'Skipped', advice: `The job skipped ${describeSkipped(last)}.` };
  const { state } = lastOutcome(job) ?? {};
  if (state === undefined) return { tone: '', text: 'Not run yet' };
  return state === 'failed' ? { tone: 'bad', text: 'Failed' } : { tone: 'good', text: 'Succeeded' };
}

/** Returns the failure that needs attention. It does so until a run succeeds, except while the job is paused. */
export function findFailure(job: Job): FailedRun | null {
  const last = lastOutcome(job);
  return last?.state === 'failed' && job.cron?.isPaused !== true ? last : null;
}

/** Whether `next` was due while the job was paused. An instance will skip that firing and store the following one. */
export function skipsNext({ next, resumedAt }: CronInfo): boolean {
  return next !== null && resumedAt !== null && next <= resumedAt;
}

/** Returns the last run that has ended. */
export function lastOutcome({ runs }: Pick<Job, 'runs'>): JobOutcome | null {
  return runs.find((run) => run.state !== 'skipped') ?? null;
}

function assessRun({ cron, isInterrupted }: Job, { by, startedAt }: RunStart, nowMs: number): JobStatus {
  if (isInterrupted && cron?.isPaused === true) return { tone: '', text: 'Paused' };
  if (isInterrupted) {
    const next = cron === null ? 'The next call of once()' : 'The next available instance';
    return { tone: 'warn', text: 'Interrupted', advice: `Its instance stopped during the run. ${next} runs it again.` };
  }
  const isOverdue = cron === null ? nowMs - startedAt.getTime() > maxOnceMs : findHeldUp(cron, nowMs) !== null;
  if (!isOverdue) return { tone: 'accent', text: 'Running' };
  const problem = cron === null ? 'began over an hour ago' : 'holds up the next one';
  const advice = `The current run on ${by} ${problem}. If it hangs, stop it.`;
  return { tone: 'warn', text: 'Overdue', advice };
}

function assessSchedule({ isPaused, last, next, requestedAt, resumedAt }: CronInfo, nowMs: number): JobStatus | null {
  if (last.getTime() - nowMs > toleranceMs) {
    const advice = 'An instance recorded a run in the future. Fix its clock, then delete the job to start over.';
    return { tone: 'warn', text: 'Wrong clock', advice };
  }
  const dueTimes = [requestedAt, isPaused ? null : (resumedAt ?? next)];
  if (dueTimes.some((due) => due !== null && nowMs - due.getTime() > toleranceMs))
    return { tone: 'warn', text: 'Overdue', advice: 'No instance has started the run that is due.' };
  return isPaused ? { tone: '', text: 'Paused' } : null;
}
