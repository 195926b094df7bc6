// Finds out why firings did not run. One stretch of them can have several causes.
import type { SkippedFirings } from '@conclave/formats';
import type { Schedule } from './schedule.ts';

/** A period whose firings were kept from running. It includes both of its ends. */
export interface Obstacle {
  readonly cause: SkippedFirings['cause'];
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Consecutive firings of `schedule` that will not run. */
export interface Missed extends Pick<SkippedFirings, 'firstFiring' | 'firing'> {
  readonly schedule: Schedule;
  /** If several cover a firing, the first one is its cause. */
  readonly obstacles: readonly Obstacle[];
}

type Part = Pick<SkippedFirings, 'firstFiring' | 'firing' | 'cause'>;

/** Splits the firings wherever their cause changes. Each step passes the start or the end of an obstacle. */
export function splitByCause({ firing: last, firstFiring, obstacles, schedule }: Missed): Part[] {
  const edgesMs = obstacles.flatMap(({ fromMs, untilMs }) => [fromMs - 1, untilMs]);
  const parts: Part[] = [];
  let first: Date | null = firstFiring;
  while (first !== null && first <= last) {
    const firstMs = first.getTime();
    const cause = obstacles.find(({ fromMs, untilMs }) => fromMs <= firstMs && firstMs <= untilMs)?.cause;
    const end = new Date(Math.min(last.getTime(), ...edgesMs.filter((edgeMs) => edgeMs >= firstMs)));
    const part: Part = { firstFiring: first, firing: schedule.latest(end) ?? first, cause: cause ?? 'no-instance' };
    const joined = parts.at(-1)?.cause === part.cause ? parts.pop() : undefined;
    parts.push({ ...part, firstFiring: joined?.firstFiring ?? first });
    first = schedule.next(end);
  }
  return parts;
}
