import { Cron } from 'croner';
import { ConclaveError } from '../error.ts';

/** The firing times of a job. They do not depend on the instance's time zone. */
export interface Schedule {
  readonly expression: string;
  readonly timezone: string;
  /** Returns the first firing after the given time, or `null` if there is none. */
  next(after: Date): Date | null;
  /** Returns the last firing at or before the given time, or `null` if there is none. */
  latest(time: Date): Date | null;
}

/** Upper bound on the gap between two firings. Leap days can be eight years apart. */
const maxGapMs = 9 * 366 * 86_400_000;
const resolutionMs = 1_000;

/** Parses a cron expression with five fields, or six with leading seconds. */
export function parseSchedule(expression: string, timezone: string): Schedule {
  try {
    const cron = new Cron(expression, { timezone, paused: true });
    // croner detects an unknown time zone only when it computes a time.
    cron.nextRun(new Date(0));
    return {
      expression,
      timezone,
      next: (after) => cron.nextRun(after),
      latest: (time) => findLatest((after) => cron.nextRun(after), time.getTime()),
    };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConclaveError('INVALID_ARGUMENT', `schedule ${JSON.stringify(expression)}, ${timezone}: ${reason}`);
  }
}

/** Searches with `next` only, because `previousRuns` in croner 11.0.0 is inconsistent across the hours of a day. */
function findLatest(next: (after: Date) => Date | null, atMs: number): Date | null {
  const nextDue = (fromMs: number): Date | null => {
    const firing = next(new Date(fromMs));
    return firing === null || firing.getTime() > atMs ? null : firing;
  };
  let lookbackMs = resolutionMs;
  let dueFiring = nextDue(atMs - lookbackMs);
  while (dueFiring === null && lookbackMs < maxGapMs) dueFiring = nextDue(atMs - (lookbackMs *= 2));
  if (dueFiring === null) return null;
  // More firings may follow the one found. Bisect to find the last.
  let [low, high] = [dueFiring.getTime(), atMs];
  while (high - low >= resolutionMs) {
    const middleMs = Math.floor((low + high) / 2);
    const later = nextDue(middleMs);
    if (later === null) high = middleMs;
    else low = later.getTime();
  }
  return new Date(low);
}
