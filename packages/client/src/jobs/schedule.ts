// Cron expressions. docs/decisions/cron-library.md explains the choice of library and dialect.
import { Cron } from 'croner';
import { ConclaveError } from '../call/error.ts';

/** The firing times of a job. They do not depend on the instance's time zone. */
export interface Schedule {
  readonly expression: string;
  readonly timezone: string;
  /** Returns the first firing after the given time, or `null` if there is none. */
  next(after: Date): Date | null;
  /** Returns the last firing at or before the given time, or `null` if there is none. */
  latest(time: Date): Date | null;
}

/** A valid schedule fires after this time. It is recent, because the rules of time zones change. */
const referenceTime = new Date('2026-01-01T00:00:00Z');
/** Limits the search for a firing that two schedules share, which blocks the event loop. */
const maxSearchSteps = 1_000;

/** Parses a cron expression with five fields, or six with leading seconds. */
export function parseSchedule(expression: string, timezone: string): Schedule {
  try {
    rejectAmbiguous(expression, timezone);
    const cron = new Cron(expression, { timezone, mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' });
    // This also detects an unknown time zone.
    if (cron.nextRun(referenceTime) === null) throw new Error('no date matches it, so the job would never run');
    return {
      expression,
      timezone,
      next: (after) => cron.nextRun(after),
      // `previousRuns` excludes the millisecond that it starts from.
      latest: (time) => cron.previousRuns(1, new Date(time.getTime() + 1))[0] ?? null,
    };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConclaveError('INVALID_ARGUMENT', `schedule ${JSON.stringify(expression)}, ${timezone}: ${reason}`);
  }
}

/** Rejects input that croner accepts, but may read differently than its author meant it. */
function rejectAmbiguous(expression: string, timezone: string): void {
  // Every Quartz and AWS expression has a question mark.
  if (expression.includes('?')) {
    throw new Error(
      '"?" belongs to Quartz and AWS, whose fields and weekday numbers differ. ' +
        'Write [SECOND] MINUTE HOUR DAY MONTH WEEKDAY, with "*" for "?", names for weekdays and no year',
    );
  }
  if (expression.includes(':')) throw new Error('expected [SECOND] MINUTE HOUR DAY MONTH WEEKDAY, not a date or time');
  // With both fields restricted, node-cron requires both to match, and croner and most crontabs only one.
  const [day = '*', , weekday = '*'] = expression.trim().split(/\s+/).slice(-3);
  if (day !== '*' && weekday !== '*' && !weekday.startsWith('+')) {
    throw new Error(
      `cron programs disagree on whether day ${day} and weekday ${weekday} must both match. ` +
        `Write +${weekday} to require both, or MON#1 with day * for the first Monday. ` +
        'To run on either, register one job for the day and one for the weekday',
    );
  }
  // For example, Intl reads BST as Bangladesh, and EST has no daylight saving time.
  if (/^(?!UTC|GMT)[A-Z]{3}$/i.test(timezone)) {
    throw new Error('time zone abbreviations are ambiguous. Use a name such as Europe/London');
  }
}

/** Returns the first or last firing in the interval (`after`, `until`] that all the schedules share, or `null`. */
export function findFiring(
  schedules: readonly Schedule[],
  which: 'first' | 'last',
  after: Date,
  until: Date,
): Date | null {
  let time = which === 'first' ? new Date(after.getTime() + 1) : until;
  // Each schedule in turn moves `time` to its nearest firing, until none of them has to move it.
  let agreeing = 0;
  for (let step = 0; step < maxSearchSteps; step++) {
    const schedule = schedules[step % schedules.length] as Schedule;
    const firing = which === 'first' ? schedule.next(new Date(time.getTime() - 1)) : schedule.latest(time);
    if (firing === null || firing <= after || firing > until) return null;
    agreeing = firing.getTime() === time.getTime() ? agreeing + 1 : 1;
    if (agreeing === schedules.length) return firing;
    time = firing;
  }
  return null;
}
