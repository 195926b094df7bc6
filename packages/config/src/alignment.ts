// Finds what two sequences have in common, for the items of a list and for the lines of a text.

import { partitionPoint } from '@conclave/formats';
import { type ChangeObject, diffArrays } from 'diff';

/** A stretch in which two sequences differ, as the ranges from `start` up to `end` in each. */
export interface Gap {
  readonly oldStart: number;
  readonly oldEnd: number;
  readonly start: number;
  readonly end: number;
}

/** Myers' algorithm is quadratic at worst. This many comparisons take about a tenth of a second. */
const maxComparisons = 750_000;

class BudgetExhausted extends Error {}

/** Aligns the sequences of one pair of documents, which share a budget. Without budget, the gaps are coarser. */
export class Aligner {
  #comparisonsLeft = maxComparisons;

  /** Returns the gaps in order. They are as few and as short as possible. */
  findGaps<T extends number | string>(before: readonly T[], after: readonly T[]): Gap[] {
    const gaps: Gap[] = [];
    let [oldStart, start] = [0, 0];
    const keep = (oldEnd: number, end: number): void => {
      if (oldEnd > oldStart || end > start) gaps.push({ oldStart, oldEnd, start, end });
      [oldStart, start] = [oldEnd + 1, end + 1];
    };
    this.#match(before, after, keep);
    keep(before.length, after.length);
    if (before.length !== after.length) return gaps;
    // Replacing an item takes one change, where moving its neighbors would take two.
    const replaced = before.reduce<number>((sum, item, index) => sum + Number(item !== after[index]), 0);
    if (replaced > gaps.reduce((sum, gap) => sum + sizeOf(gap), 0)) return gaps;
    [gaps.length, oldStart, start] = [0, 0, 0];
    for (const [index, item] of before.entries()) if (item === after[index]) keep(index, index);
    keep(before.length, after.length);
    return gaps;
  }

  /** Calls `keep` with the positions of each item of a longest common subsequence, in order. */
  #match<T>(before: readonly T[], after: readonly T[], keep: (oldIndex: number, index: number) => void): void {
    const shorter = Math.min(before.length, after.length);
    let [head, tail] = [0, 0];
    for (; head < shorter && before[head] === after[head]; head++) keep(head, head);
    while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
    // An item that only one side has cannot match. Without those, even thousands of edits leave little to search.
    const shared = (items: readonly T[], others: readonly T[]): number[] => {
      const known = new Set(others.slice(head, others.length - tail));
      const indexes: number[] = [];
      for (let index = head; index < items.length - tail; index++) if (known.has(items[index]!)) indexes.push(index);
      return indexes;
    };
    const [old, current] = [shared(before, after), shared(after, before)];
    const edits = this.#search(old, current, (a, b) => before[a] === after[b]);
    if (edits === null) matchUniqueItems(before, after, old, current, keep);
    let [oldAt, at] = [0, 0];
    for (const { added, count, removed } of edits ?? []) {
      if (!added && !removed) for (let i = 0; i < count; i++) keep(old[oldAt + i]!, current[at + i]!);
      if (!added) oldAt += count;
      if (!removed) at += count;
    }
    for (; tail > 0; tail--) keep(before.length - tail, after.length - tail);
  }

  /** Returns `null` once the budget is used up. */
  #search(
    old: number[],
    current: number[],
    isSame: (a: number, b: number) => boolean,
  ): ChangeObject<number[]>[] | null {
    if (old.length === 0) return [];
    if (this.#comparisonsLeft <= 0) return null;
    const comparator = (a: number, b: number): boolean => {
      if (--this.#comparisonsLeft < 0) throw new BudgetExhausted();
      return isSame(a, b);
    };
    try {
      return diffArrays(old, current, { comparator });
    } catch (error) {
      if (error instanceof BudgetExhausted) return null;
      throw error;
    }
  }
}

/**
 * The cheaper method of patience diff. Among the positions `old` and `current`, it keeps the longest run of items that
 * occur once on each side and in the same order, and the equal items that follow them.
 */
function matchUniqueItems<T>(
  before: readonly T[],
  after: readonly T[],
  old: readonly number[],
  current: readonly number[],
  keep: (oldIndex: number, index: number) => void,
): void {
  const findUnique = (items: readonly T[], indexes: readonly number[]): Map<T, number> => {
    const places = new Map<T, number>();
    for (const [place, index] of indexes.entries()) places.set(items[index]!, places.has(items[index]!) ? -1 : place);
    return places;
  };
  const oldPlaces = findUnique(before, old);
  /** The last match of the best run of each length. */
  const ends: Match[] = [];
  for (const [item, at] of findUnique(after, current)) {
    const oldAt = oldPlaces.get(item)!;
    if (at === -1 || oldAt === -1) continue;
    const low = partitionPoint(0, ends.length, (index) => ends[index]!.oldAt < oldAt);
    ends[low] = { oldAt, at, previous: ends[low - 1] };
  }
  const run: Match[] = [];
  for (let match = ends.at(-1); match !== undefined; match = match.previous) run.push(match);
  for (let match = run.pop(); match !== undefined; match = run.pop()) {
    const next = run.at(-1) ?? { oldAt: old.length, at: current.length };
    for (let { at, oldAt } = match; oldAt < next.oldAt && at < next.at; oldAt++, at++) {
      if (before[old[oldAt]!] !== after[current[at]!]) break;
      keep(old[oldAt]!, current[at]!);
    }
  }
}

interface Match {
  readonly oldAt: number;
  readonly at: number;
  readonly previous: Match | undefined;
}

/** Returns the number of changes that close a gap, if replacing an item is one change. */
function sizeOf({ end, oldEnd, oldStart, start }: Gap): number {
  return Math.max(oldEnd - oldStart, end - start);
}
