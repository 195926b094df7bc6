// The record of a scheduled job, and the items of its history.
import { ConclaveError } from '../../errors.ts';
import { sizeLimits } from '../../size-limits.ts';
import {
  type FinishedRun,
  type Firing,
  type JobOutcome,
  RecordFields,
  type RunEnd,
  type RunStart,
  type StoredRecord,
} from './record-fields.ts';

export const maxScheduleBytes = 1_024;
/** The record is padded to this size, so that it does not grow when a run starts and a full quota stops no job. */
const recordBytes = 640;
/** A run may end this long after the next firing without counting as having held it up. */
const overrunToleranceMs = 3_000;
const maxUtcOffsetMs = 86_400_000;

/** The result of `inspectCron`. */
export interface CronInfo {
  /** The cron expression of the instance that last took over the job. */
  readonly schedule: string;
  /** The IANA time zone of `schedule`. */
  readonly timezone: string;
  /** All firings up to and including this time have run or were skipped. */
  readonly last: Date;
  /** The offset of `timezone` at the latest firing, by the rules of the instance that reached it first, or `null`. */
  readonly utcOffsetMs: number | null;
  /** The first firing that has not started, or `null` if there is none. It is in the past if the job is overdue. */
  readonly next: Date | null;
  /** The run that has started and has no recorded outcome yet. */
  readonly running: (RunStart & Firing) | null;
  readonly isPaused: boolean;
  /** When an operator paused the job. `null` once an instance has skipped the firings of the pause. */
  readonly pausedAt: Date | null;
  /** Why the job is paused, if the operator gave a reason. */
  readonly pauseReason?: string | undefined;
  /** When an operator resumed the job. `null` once an instance has skipped the firings until then. */
  readonly resumedAt: Date | null;
  /** When an operator asked for a manual run. `null` once that has started. */
  readonly requestedAt: Date | null;
  /** The end of the last run that failed or held up a firing. */
  readonly troubledAt: Date | null;
}

export function parseCronInfo(entry: StoredRecord): CronInfo {
  const fields = RecordFields.of(entry);
  const last = fields.date('last');
  const offsetMs = fields.get('utcOffsetMs');
  const run = fields.optional('running');
  const running = run && { ...run.runStart(), firing: run.date('firing'), isManual: run.get('isManual') === true };
  return {
    schedule: fields.text('schedule', maxScheduleBytes),
    timezone: fields.text('timezone', maxScheduleBytes),
    last,
    utcOffsetMs: typeof offsetMs === 'number' && Math.abs(offsetMs) < maxUtcOffsetMs ? offsetMs : null,
    next: fields.optionalDate('next'),
    running: running !== null && (running.isManual || running.firing > last) ? running : null,
    isPaused: fields.get('isPaused') === true,
    pausedAt: fields.optionalDate('pausedAt'),
    ...(fields.get('pauseReason') !== undefined && {
      pauseReason: fields.text('pauseReason', sizeLimits.maxReasonBytes),
    }),
    resumedAt: fields.optionalDate('resumedAt'),
    requestedAt: fields.optionalDate('requestedAt'),
    troubledAt: fields.optionalDate('troubledAt'),
  };
}

export function serializeCron(info: CronInfo): string {
  return JSON.stringify(info).padEnd(recordBytes + (info.pauseReason?.length ?? 0));
}

/** Returns the time up to which all firings have started or were skipped. */
export function startedUntil({ last, running }: Pick<CronInfo, 'last' | 'running'>): Date {
  return running === null || running.isManual ? last : running.firing;
}

/** Returns the firing that the current run has held up by `nowMs`, or `null`. */
export function findHeldUp({ isPaused, next, running }: CronInfo, nowMs: number): Date | null {
  if (running === null || next === null || isPaused) return null;
  return nowMs - Math.max(next.getTime(), running.startedAt.getTime()) > overrunToleranceMs ? next : null;
}

/** Returns the record after its current run has ended, and the history's item for that run. */
export function endRun(before: CronInfo, ended: JobOutcome & Firing): { info: CronInfo; finished: FinishedRun } {
  const finished = { ...ended, heldUp: findHeldUp(before, ended.endedAt.getTime()) };
  const troubledAt = finished.state === 'failed' || finished.heldUp !== null ? finished.endedAt : before.troubledAt;
  return { info: { ...before, last: startedUntil(before), running: null, troubledAt }, finished };
}

/** Consecutive firings that did not run. The fields of a run describe the instance that noticed. */
export interface SkippedFirings extends RunEnd {
  readonly state: 'skipped';
  readonly firstFiring: Date;
  /** The last of the firings. */
  readonly firing: Date;
  readonly cause: 'previous-run' | 'paused' | 'new-schedule' | 'no-instance';
}

/** An item in the history of a scheduled job. */
export type CronRun = FinishedRun | SkippedFirings;

/** Each completes a sentence that ends with "because". */
export const skipCauses: Readonly<Record<SkippedFirings['cause'], string>> = {
  'previous-run': 'the previous run was still in progress or being stopped',
  paused: 'the job was paused',
  'new-schedule': 'the schedule has changed',
  'no-instance': 'no instance could start in time',
};

/** Whether the firings were lost, as opposed to dropped by a pause or a deployment that somebody intended. */
export function isUnintended({ cause }: SkippedFirings): boolean {
  return cause === 'previous-run' || cause === 'no-instance';
}

/** Returns a text such as "the firing of 2027-01-02T03:00:00.000Z, because the job was paused". */
export function describeSkipped({ cause, firing, firstFiring }: SkippedFirings): string {
  const [first, last] = [firstFiring.toISOString(), firing.toISOString()];
  const firings = first === last ? `the firing of ${last}` : `the firings from ${first} to ${last}`;
  return `${firings}, because ${skipCauses[cause]}`;
}

/** Returns `null` for an invalid record. */
export function parseRun(entry: StoredRecord): CronRun | null {
  try {
    const fields = RecordFields.of(entry);
    const state = fields.oneOf('state', ['done', 'failed', 'skipped']);
    const firing = fields.date('firing');
    if (state === 'skipped') {
      const cause = fields.oneOf('cause', Object.keys(skipCauses) as SkippedFirings['cause'][]);
      return { state, ...fields.runEnd(), firstFiring: fields.date('firstFiring'), firing, cause };
    }
    const outcome = state === 'done' ? { state, ...fields.runEnd() } : fields.failure();
    return { ...outcome, firing, isManual: fields.get('isManual') === true, heldUp: fields.optionalDate('heldUp') };
  } catch (error) {
    if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return null;
    throw error;
  }
}
