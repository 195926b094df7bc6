import { assert, fail } from './assertion.ts';
import type { Index, LogPosition, Term, TermRun } from './types.ts';

/**
 * The terms of all log entries, run-length encoded. A few runs cover millions of entries, so the consistency check and
 * the conflict search never read the disk.
 *
 *     index   1 2 3 4 5 6 7 8 9          runs   { term 1, first 1 }
 *     term    1 1 1 4 4 5 5 6 6                 { term 4, first 4 }  { term 5, first 6 }  { term 6, first 8 }
 */
export class TermIndex {
  #base: LogPosition;
  #runs: TermRun[];
  #last: Index;

  constructor(base: LogPosition, runs: readonly TermRun[], last: Index) {
    this.#base = base;
    this.#runs = [...runs];
    this.#last = last;
    assert(last >= base.index, `log ends at ${last}, before its base ${base.index}`);
    assert(runs.length > 0 || last === base.index, `log ends at ${last} but has no term runs`);
    let previous: TermRun = { term: base.term, first: base.index };
    for (const run of runs) {
      assert(run.term >= previous.term, `term ${run.term} at ${run.first} follows the larger term ${previous.term}`);
      assert(
        run.first > previous.first && run.first <= last,
        `run of term ${run.term} begins at ${run.first}, out of order`,
      );
      previous = run;
    }
    assert(
      runs.length === 0 || runs[0]?.first === base.index + 1,
      `first run must start right after base ${base.index}`,
    );
  }

  get base(): LogPosition {
    return this.#base;
  }

  get last(): Index {
    return this.#last;
  }

  get runs(): readonly TermRun[] {
    return this.#runs;
  }

  /** Returns the term at `index`, which may be the base, or null if it is outside the log. */
  termAt(index: Index): Term | null {
    if (index === this.#base.index) return this.#base.term;
    if (index < this.#base.index || index > this.#last) return null;
    return this.#runs[this.#runOf(index)]?.term ?? null;
  }

  append(term: Term): void {
    const index = (this.#last + 1) as Index;
    const newest = this.#runs.at(-1);
    const lastTerm = newest?.term ?? this.#base.term;
    if (term < lastTerm) fail(`entry ${index} of term ${term} would follow one of the larger term ${lastTerm}`);
    if (newest?.term !== term) this.#runs.push({ term, first: index });
    this.#last = index;
  }

  truncateFrom(index: Index): void {
    assert(index > this.#base.index && index <= this.#last + 1, `truncation index ${index} is outside the log`);
    while ((this.#runs.at(-1)?.first ?? 0) >= index) this.#runs.pop();
    this.#last = (index - 1) as Index;
  }

  /** Makes `index` the new base. */
  compactTo(index: Index): void {
    const term = this.termAt(index);
    assert(term !== null, `compaction index ${index} is outside the log`);
    this.#base = { index, term };
    const first = (index + 1) as Index;
    const retained = this.#runs.filter((_run, i) => (this.#runs[i + 1]?.first ?? this.#last + 1) > first);
    this.#runs = retained.map((run) => (run.first > first ? run : { term: run.term, first }));
  }

  /** Resets to an empty log after `base`. */
  resetTo(base: LogPosition): void {
    this.#base = base;
    this.#runs = [];
    this.#last = base.index;
  }

  /**
   * Returns the last position at or below `index` whose term is at most `term`. No later entry can match a log that has
   * `term` at `index`. Both sides of a rejected append use this to skip whole terms in one round trip.
   */
  lastAtMost(index: Index, term: Term): LogPosition {
    let candidate = Math.min(index, this.#last) as Index;
    while (candidate > this.#base.index) {
      const run = this.#runs[this.#runOf(candidate)];
      assert(run !== undefined, `no term is known at ${candidate}`);
      if (run.term <= term) return { index: candidate, term: run.term };
      candidate = (run.first - 1) as Index;
    }
    return this.#base;
  }

  /** Returns the position in `#runs` of the run that contains `index`. */
  #runOf(index: Index): number {
    let low = 0;
    let high = this.#runs.length - 1;
    // Most lookups hit the newest run.
    if ((this.#runs[high]?.first ?? 0) <= index) return high;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#runs[middle]?.first ?? 0) <= index) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
