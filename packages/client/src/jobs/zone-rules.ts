// When a country changes its time zone, instances disagree on the offset until all have the new rules. The instance
// whose local time is ahead reaches a firing first, and records its offset. The others must not repeat that firing.
import { type CronInfo, startedUntil } from '@conclave/formats';
import type { Schedule } from './schedule.ts';

/** Returns the time up to which this instance must regard the firings of `schedule` as started or skipped. */
export function handledUntil(schedule: Schedule, info: CronInfo): Date {
  const [until, leadMs] = [startedUntil(info), findLeadMs(schedule, info)];
  if (leadMs === 0 || findSharedFiring(schedule, until, leadMs) !== null) return until;
  // Find when the local time here reaches the recorded one. That takes less than `leadMs` if the clocks jump forward.
  const localMs = (timeMs: number): number => timeMs + schedule.utcOffsetMs(new Date(timeMs));
  let [beforeMs, reachedMs] = [until.getTime(), until.getTime() + leadMs];
  const recordedMs = localMs(beforeMs) + leadMs;
  while (reachedMs - beforeMs > 1) {
    const middleMs = Math.floor((beforeMs + reachedMs) / 2);
    if (localMs(middleMs) < recordedMs) beforeMs = middleMs;
    else reachedMs = middleMs;
  }
  return new Date(reachedMs);
}

/** Returns the offset to record when a job moves on to `until`. The recorded local time must not go back. */
export function offsetToRecord(schedule: Schedule, before: CronInfo, until: Date): number {
  const leadMs = findLeadMs(schedule, before);
  const shared = leadMs === 0 ? null : findSharedFiring(schedule, startedUntil(before), leadMs);
  const keepsLead = until.getTime() === shared?.getTime() || until <= handledUntil(schedule, before);
  return schedule.utcOffsetMs(until) + (keepsLead ? leadMs : 0);
}

/** Returns by how much the recorded local time is ahead of this instance's, or 0. */
function findLeadMs(schedule: Schedule, info: CronInfo): number {
  if (info.utcOffsetMs === null || info.timezone !== schedule.timezone) return 0;
  return Math.max(0, info.utcOffsetMs - schedule.utcOffsetMs(startedUntil(info)));
}

/** Returns the next firing if both rules put it at the same time, as they do for an hourly job. */
function findSharedFiring(schedule: Schedule, after: Date, leadMs: number): Date | null {
  const [own, theirs] = [schedule.next(after), schedule.next(new Date(after.getTime() + leadMs))];
  return own !== null && own.getTime() + leadMs === theirs?.getTime() ? own : null;
}
