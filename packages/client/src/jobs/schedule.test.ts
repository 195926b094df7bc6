import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFiring, parseSchedule } from './schedule.ts';

/** Every time zone offset, and every firing below, is a multiple of this. */
const stepMs = 900_000;
const dayMs = 86_400_000;

/** A local time, read with the UTC methods of `Date`. */
type Matcher = (local: Date) => boolean;

/** Returns the local time at every step from `fromMs` on. */
function localTimes(timeZone: string, fromMs: number, days: number): number[] {
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  return Array.from({ length: (days * dayMs) / stepMs }, (_, step) =>
    Date.parse(`${format.format(fromMs + step * stepMs).replace(' ', 'T')}Z`),
  );
}

/** Asserts that `next` and `latest` agree with the expected firings at each of the given times. */
function compare(expression: string, zone: string, firings: readonly number[], times: readonly number[]): void {
  const schedule = parseSchedule(expression, zone);
  assert.ok(firings.length > 1, `${expression} must fire`);
  for (const timeMs of times) {
    const time = new Date(timeMs);
    const where = `${expression} in ${zone} at ${time.toISOString()}`;
    const next = firings.find((firing) => firing > timeMs);
    const latest = firings.findLast((firing) => firing <= timeMs);
    if (next !== undefined) assert.deepEqual(schedule.next(time), new Date(next), `next of ${where}`);
    if (latest !== undefined) assert.deepEqual(schedule.latest(time), new Date(latest), `latest of ${where}`);
  }
}

test('a schedule fires on the days that a search of every day finds', () => {
  const day = (date: Date, offset = 0): number => new Date(date.getTime() + offset * dayMs).getUTCDate();
  const weekday = (date: Date): number => date.getUTCDay();
  const isWorkday = (date: Date): boolean => weekday(date) % 6 !== 0;
  const matchers: Readonly<Record<string, Matcher>> = {
    '*/5 * *': (date) => day(date) % 5 === 1,
    '1,15,31 * *': (date) => [1, 15, 31].includes(day(date)),
    '1,30 * *': (date) => [1, 30].includes(day(date)),
    '1-7 * +1': (date) => day(date) <= 7 && weekday(date) === 1,
    '13 * +FRI': (date) => day(date) === 13 && weekday(date) === 5,
    '*/2 * +SAT': (date) => day(date) % 2 === 1 && weekday(date) === 6,
    '* * 7': (date) => weekday(date) === 0,
    '1 */3 *': (date) => day(date) === 1 && date.getUTCMonth() % 3 === 0,
    '29 2 *': (date) => day(date) === 29 && date.getUTCMonth() === 1,
    'L * *': (date) => day(date, 1) === 1,
    'LW * *': (date) => isWorkday(date) && day(date, weekday(date) === 5 ? 3 : 1) < day(date),
    '1W * *': (date) => isWorkday(date) && day(date) <= (weekday(date) === 1 ? 3 : 1),
    '* * FRI#5': (date) => weekday(date) === 5 && day(date) > 28,
    '* * FRI#L': (date) => weekday(date) === 5 && day(date, 7) < day(date),
  };
  // 2100 is not a leap year.
  const days = Array.from({ length: 9 * 366 }, (_, index) => Date.UTC(2096, 0, 1 + index));
  const times = days.filter((timeMs) => day(new Date(timeMs)) === 28);
  for (const [fields, matches] of Object.entries(matchers)) {
    const firings = days.filter((timeMs) => matches(new Date(timeMs)));
    compare(`0 0 ${fields}`, 'UTC', firings, times);
  }
});

test('when the clocks change, a fixed time fires once and an interval follows real time', () => {
  const at = (...times: string[]): Matcher => {
    return (local) => times.includes(local.toISOString().slice(11, 16));
  };
  const fixed = {
    '0 0': at('00:00'),
    '30 0': at('00:30'),
    '15 2,14': at('02:15', '14:15'),
    '30 1,23': at('01:30', '23:30'),
  };
  const intervals: Readonly<Record<string, Matcher>> = {
    '*/30 *': (local) => local.getUTCMinutes() % 30 === 0,
    '0 */2': (local) => local.getUTCMinutes() === 0 && local.getUTCHours() % 2 === 0,
  };
  const changes = {
    'America/New_York': ['2024-03-10T07:00Z', '2024-11-03T06:00Z'],
    // These two change at midnight.
    'America/Havana': ['2024-03-10T05:00Z', '2024-11-03T05:00Z'],
    'America/Santiago': ['2024-04-07T03:00Z', '2024-09-08T04:00Z'],
    // These two shift by half an hour and by two hours.
    'Australia/Lord_Howe': ['2024-04-06T15:00Z', '2024-10-05T15:30Z'],
    'Antarctica/Troll': ['2024-03-31T01:00Z', '2024-10-27T01:00Z'],
  };
  for (const [zone, instants] of Object.entries(changes)) {
    for (const changeMs of instants.map(Date.parse)) {
      const fromMs = changeMs - 2 * dayMs;
      const locals = localTimes(zone, fromMs, 4);
      const times = [-96, -8, -4, -2, -1, 0, 1, 2, 4, 8].map((steps) => changeMs + steps * stepMs + (steps % 2) * 500);
      const check = (fields: string, fires: (localMs: number) => boolean): void => {
        const firings = locals.flatMap((localMs, step) => (fires(localMs) ? [fromMs + step * stepMs] : []));
        compare(`${fields} * * *`, zone, firings, times);
      };
      for (const [fields, matches] of Object.entries(intervals)) check(fields, (localMs) => matches(new Date(localMs)));
      for (const [fields, matches] of Object.entries(fixed)) {
        // A fixed time fires when the local clock first reaches or passes it.
        let reachedMs = (locals[0] ?? 0) - stepMs;
        check(fields, (localMs) => {
          let fires = false;
          while (reachedMs < localMs) fires = matches(new Date((reachedMs += stepMs))) || fires;
          return fires;
        });
      }
    }
  }
});

test('a firing is the latest one from its first millisecond on, and no earlier', () => {
  const firings = [0, 1_000, 2_000];
  compare('* * * * * *', 'UTC', firings, [0, 1, 500, 999, 1_000, 1_001, 1_999]);
});

test('a schedule that never fires or could be misread is rejected', () => {
  for (const [expression, zone, message] of [
    ['0 0 31 2 *', 'UTC', /would never run/],
    ['0 0 31 4,6,9,11 *', 'Europe/Berlin', /would never run/],
    ['*/30 2 8-14 3 +SUN', 'America/New_York', /the clocks skip every time that matches it/],
    ['0 12 * * ? *', 'UTC', /Quartz and AWS/],
    ['0 0 12 ? * 2', 'UTC', /Quartz and AWS/],
    ['0 9 1-7 * 1', 'UTC', /disagree.* Write \+1 to require both, or MON#1/],
    ['0 0 1-7 * */7', 'UTC', /disagree/],
    ['0 0 0 */2 * SAT', 'UTC', /disagree/],
    ['0 0 10 2 2 * 2027', 'UTC', /expected the 5 or 6 fields .* got 7$/],
    ['every 5 minutes', 'UTC', /expected the 5 or 6 fields .* got 3$/],
    ['when?', 'UTC', /got 1$/],
    [' ', 'UTC', /got 0$/],
    ['@every 90m', 'UTC', /or one of @yearly/],
    ['@reboot', 'UTC', /or one of @yearly/],
    ['CRON_TZ=Asia/Tokyo 0 3 * * *', 'UTC', /timezone option/],
    ['at noon on every day', 'UTC', /read as MINUTE HOUR DAY MONTH WEEKDAY: \(at\) contains illegal characters$/],
    ['0 3 1 1 * backup.sh', 'UTC', /read as SECOND MINUTE .*backup\.sh/],
    ['0 3 * * * rake:sync', 'UTC', /rake:sync contains illegal characters$/],
    ['0 12 1 1 * 2030', 'UTC', /read as SECOND MINUTE .*dayOfWeek: 2030$/],
    ['0 0 32 * MON', 'UTC', /day: 32$/],
    ['0 0 1 * 8', 'UTC', /dayOfWeek: 8$/],
    ['0 12 * * * 2030', 'UTC', /2030/],
    ['2030-01-01T00:00:00', 'UTC', /not a date/],
    ['*/90 * * * *', 'UTC', /steps/],
    ['61 * * * *', 'UTC', /61/],
    ['every day', 'UTC', /every day/],
    ['* * * * *', 'Nowhere/Else', /Nowhere\/Else: unknown time zone/],
    ['* * * * *', 'XYZ', /unknown time zone/],
    ['* * * * *', 'BST', /abbreviations/],
  ] as const) {
    assert.throws(() => parseSchedule(expression, zone), { code: 'INVALID_ARGUMENT', message }, expression);
  }
});

test('findFiring returns the first or last firing that all schedules share', () => {
  const find = (which: 'first' | 'last', ...expressions: string[]): string | undefined => {
    const schedules = expressions.map((expression) => parseSchedule(expression, 'UTC'));
    const firing = findFiring(schedules, which, new Date('2027-01-01T00:00Z'), new Date('2027-01-09T00:00Z'));
    return firing?.toISOString().slice(5, 16);
  };
  assert.deepEqual([find('first', '@daily'), find('last', '@daily')], ['01-02T00:00', '01-09T00:00']);
  const both = ['0 */2 * * *', '* 3,4 * * *'];
  assert.deepEqual([find('first', ...both), find('last', ...both)], ['01-01T04:00', '01-08T04:00']);
  assert.equal(find('first', '0-59/2 * * * * *', '1-59/2 * * * * *'), undefined);
});
