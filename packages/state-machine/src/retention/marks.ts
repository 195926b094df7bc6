import type { Revision } from '@conclave/protocol';

/** The revision at a point in cluster time. Samples translate an age or a change count into a revision. */
export interface Mark {
  readonly atMs: number;
  readonly revision: Revision;
  /** Cumulative number of changes that count toward the limit. */
  readonly changes: number;
}

/** How much history to keep. 0 means unlimited. */
export interface Allowance {
  readonly ageMs: number;
  readonly changes: number;
}

/** Samples per retention window. History can outlive its limit by one such fraction of the window. */
export const steps = 16;

/** Only repeated rule changes can exceed this. Every second sample is then dropped. */
const maxMarks = 64;

export interface Passed {
  readonly marks: readonly Mark[];
  /** Versions that were replaced before this revision can be compacted. */
  readonly floor: Revision;
}

/** Raises `floor` past expired samples and takes a new sample if one is due. Returns `null` if nothing changes. */
export function pass(marks: readonly Mark[], now: Mark, { ageMs, changes }: Allowance, floor: Revision): Passed | null {
  const isOver = (mark: Mark): boolean =>
    (ageMs > 0 && now.atMs - mark.atMs >= ageMs) || (changes > 0 && now.changes - mark.changes >= changes);
  const over = marks.findLastIndex(isOver);
  const isDue = isStep(marks.at(-1), now, { ageMs, changes }, floor);
  if (over < 0 && !isDue) return null;
  const left = marks.slice(over + 1);
  if (isDue) left.push(now);
  const kept = left.length > maxMarks ? left.filter((_, at) => at % 2 === 1) : left;
  return { marks: kept, floor: Math.max(floor, marks[over]?.revision ?? 0) };
}

function isStep(last: Mark | undefined, now: Mark, { ageMs, changes }: Allowance, floor: Revision): boolean {
  if (now.revision === (last?.revision ?? floor) || (ageMs === 0 && changes === 0)) return false;
  if (last === undefined) return true;
  const isLater = ageMs > 0 && now.atMs - last.atMs >= ageMs / steps;
  return isLater || (changes > 0 && now.changes - last.changes >= changes / steps);
}
