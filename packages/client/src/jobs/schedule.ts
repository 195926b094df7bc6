// Cron expressions. docs/decisions/cron-library.md explains the choice of library and dialect.

import { ConclaveError, messageOf } from '@conclave/formats';
import { Cron, CronDate } from 'croner';

/** The firing times of a job. They do not depend on the instance's time zone. */
export interface Schedule {
  readonly expression: string;
  readonly timezone: string;
  /** Returns the first firing after the given time, or `null` if there is none. */
  next(after: Date): Date | null;
  /** Returns the last firing at or before the given time, or `null` if there is none. */
  latest(time: Date): Date | null;
  /** Returns how far the time zone is ahead of UTC at the given time, by this instance's rules. */
  utcOffsetMs(time: Date): number;
}

/** A valid schedule fires after this time. It is recent, because the rules of time zones change. */
const referenceTime = new Date('2026-01-01T00:00:00Z');
/** Limits the search for a firing that two schedules share, which blocks the event loop. */
const maxSearchSteps = 1_000;
const form = '[SECOND] MINUTE HOUR DAY MONTH WEEKDAY';
const names = ['@yearly', '@annually', '@monthly', '@weekly', '@daily', '@midnight', '@hourly'];

/** Parses a cron expression with five fields, or six with leading seconds. */
export function parseSchedule(expression: string, timezone: string): Schedule {
  try {
    // Each check relies on the earlier ones. Its advice would be wrong for a schedule that they refuse.
    const fields = expression.match(/\S+/g) ?? [];
    checkForm(fields);
    checkTimezone(timezone);
    const cron = parseFields(fields, timezone);
    checkDays(fields);
    if (cron.nextRun(referenceTime) === null) {
      const hasDate = parseFields(fields, 'UTC').nextRun(referenceTime) !== null;
      const cause = hasDate ? 'the clocks skip every time that matches it' : 'no date matches it';
      throw new Error(`${cause}, so the job would never run`);
    }
    return {
      expression,
      timezone,
      next: (after) => cron.nextRun(after),
      // `previousRuns` excludes the millisecond that it starts from.
      latest: (time) => cron.previousRuns(1, new Date(time.getTime() + 1))[0] ?? null,
      utcOffsetMs: (time) => utcOffsetMs(time, timezone),
    };
  } catch (error) {
    const reason = messageOf(error);
    throw new ConclaveError('INVALID_ARGUMENT', `schedule ${JSON.stringify(expression)}, ${timezone}: ${reason}`);
  }
}

function utcOffsetMs(time: Date, timezone: string): number {
  const { day, hour, minute, month, ms, second, year } = new CronDate(time, timezone);
  return Date.UTC(year, month, day, hour, minute, second, ms) - time.getTime();
}

function checkForm(fields: readonly string[]): void {
  const text = fields.join(' ');
  if (/^(?:CRON_)?TZ=/.test(text)) throw new Error('pass the time zone in the timezone option, not in the schedule');
  if (text.startsWith('@')) {
    if (names.includes(text.toLowerCase())) return;
    throw new Error(`expected ${form}, or one of ${names.join(', ')}`);
  }
  // Every Quartz and AWS expression has a question mark.
  if (fields.length >= 5 && text.includes('?')) {
    throw new Error(
      '"?" belongs to Quartz and AWS, whose fields and weekday numbers differ. ' +
        `Write ${form}, with "*" for "?", names for weekdays and no year`,
    );
  }
  if (/\d:\d\d/.test(text)) throw new Error(`expected ${form}, not a date or time`);
  if (fields.length < 5 || fields.length > 6)
    throw new Error(`expected the 5 or 6 fields ${form}, got ${fields.length}`);
}

function checkTimezone(timezone: string): void {
  try {
    utcOffsetMs(referenceTime, timezone);
  } catch {
    throw new Error('unknown time zone. Use a name such as Europe/London');
  }
  // For example, Intl reads BST as Bangladesh, and EST has no daylight saving time.
  if (/^(?!UTC|GMT)[A-Z]{3}$/i.test(timezone))
    throw new Error('time zone abbreviations are ambiguous. Use a name such as Europe/London');
}

/** The error says how the fields were read, because a year or a command at the end shifts them all. */
function parseFields(fields: readonly string[], timezone: string): Cron {
  // croner takes a text with a colon for a date.
  const colon = fields.find((field) => field.includes(':'));
  try {
    if (colon !== undefined) throw new Error(`${colon} contains illegal characters`);
    return new Cron(fields.join(' '), { timezone, mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' });
  } catch (error) {
    const reason = (error as Error).message.replace(/^CronPattern: |configuration entry \d+ |\.$/g, '');
    const layout = `${fields.length === 6 ? 'SECOND ' : ''}MINUTE HOUR DAY MONTH WEEKDAY`;
    throw new Error(`read as ${layout}: ${reason}`, { cause: error });
  }
}

/** With both fields restricted, node-cron requires both to match, and croner and most crontabs only one. */
function checkDays(fields: readonly string[]): void {
  const [day = '*', , weekday = '*'] = fields.slice(-3);
  if (day === '*' || weekday === '*' || weekday.startsWith('+')) return;
  throw new Error(
    `cron programs disagree on whether day ${day} and weekday ${weekday} must both match. ` +
      `Write +${weekday} to require both, or MON#1 with day * for the first Monday. ` +
      'To run on either, register one job for the day and one for the weekday',
  );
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
