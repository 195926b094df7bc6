import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { Bug } from './bug.ts';
import { type SearchPlan, type SearchResult, search } from './search.ts';

export interface BankOptions {
  readonly bugs: readonly Bug[];
  /** Number of independent searches per bug, each from its own starting seed. */
  readonly starts: number;
  /** The first starting seed, or null to pick one at random. */
  readonly from: number | null;
  readonly maxSeeds: number;
  readonly faultPhaseMs: number;
  readonly budgetMs: number;
}

/** The combined result of all searches for one bug. */
export interface Verdict {
  readonly bug: string;
  readonly what: string;
  /** The invariants that caught the bug and their counts, most frequent first. */
  readonly caughtBy: readonly (readonly [string, number])[];
  /** Number of searches that finished within the budget. */
  readonly tried: number;
  /** Number of searches that found the bug. */
  readonly caught: number;
  /** Median number of seeds a search needed. An unsuccessful search counts as infinity. */
  readonly medianSeeds: number;
  /** The first failure found. */
  readonly example: SearchResult['caught'];
  /** Why the bug counts as missed, or null if it was caught. */
  readonly missed: string | null;
}

export interface BankReport {
  readonly from: number;
  readonly verdicts: readonly Verdict[];
  /** The result of the same search on unpatched sources. */
  readonly control: { readonly seeds: number; readonly failure: SearchResult['caught'] };
  readonly seconds: number;
}

const largestStart = 2 ** 40;
const control = { name: 'control', edits: [] };

/** Plants each bug in its own copy of the sources and searches for a failing seed, one bug per core at a time. */
export async function runBank(options: BankOptions, onVerdict: (verdict: Verdict) => void): Promise<BankReport> {
  const startMs = performance.now();
  const from = options.from ?? randomInt(largestStart);
  const { budgetMs, maxSeeds, faultPhaseMs } = options;
  // Space the starting seeds so that even the longest searches do not overlap.
  const distance = maxSeeds * Math.max(1, ...options.bugs.map(({ budgetFactor = 1 }) => budgetFactor));
  const starts = Array.from({ length: options.starts }, (_, i) => from + i * distance);
  const plan: SearchPlan = { starts, maxSeeds, faultPhaseMs, budgetMs };
  const verdicts: Verdict[] = [];
  let controlResult: BankReport['control'] = { seeds: 0, failure: null };
  const tasks = [
    // If unpatched sources fail too, a failure with a planted bug proves nothing.
    async (): Promise<void> => {
      controlResult = summarizeControl(await search(control, { ...plan, maxSeeds: Math.min(maxSeeds, controlSeeds) }));
    },
    ...options.bugs.map((bug) => async (): Promise<void> => {
      const verdict = await evaluate(bug, plan);
      verdicts.push(verdict);
      onVerdict(verdict);
    }),
  ];
  await Promise.all(Array.from({ length: availableParallelism() }, () => drain(tasks)));
  const rank = new Map(options.bugs.map(({ name }, i) => [name, i]));
  verdicts.sort((a, b) => (rank.get(a.bug) ?? 0) - (rank.get(b.bug) ?? 0));
  return { from, verdicts, control: controlResult, seconds: (performance.now() - startMs) / 1_000 };
}

/** Number of seeds the control runs per starting seed. */
const controlSeeds = 5;

async function drain(tasks: (() => Promise<void>)[]): Promise<void> {
  for (let next = tasks.shift(); next !== undefined; next = tasks.shift()) await next();
}

async function evaluate(bug: Bug, plan: SearchPlan): Promise<Verdict> {
  try {
    return summarizeSearches(bug, await search(bug, plan));
  } catch (error) {
    return {
      ...summarizeSearches(bug, []),
      missed: error instanceof Error ? `${error.name}: ${error.message}` : String(error),
    };
  }
}

/** Summarizes the finished searches. The bug counts as caught if more than half of them found it. */
export function summarizeSearches(
  { name, what }: Pick<Bug, 'name' | 'what'>,
  results: readonly SearchResult[],
): Verdict {
  const caught = results.filter((result) => result.caught !== null);
  const counts = new Map<string, number>();
  for (const result of caught) counts.set(result.caught?.by ?? '', (counts.get(result.caught?.by ?? '') ?? 0) + 1);
  const medianSeeds = medianOf(
    results.map((result) => (result.caught === null ? Number.POSITIVE_INFINITY : result.seeds)),
  );
  return {
    bug: name,
    what,
    caughtBy: [...counts].toSorted((a, b) => b[1] - a[1]),
    tried: results.length,
    caught: caught.length,
    medianSeeds,
    example: caught[0]?.caught ?? null,
    missed:
      medianSeeds < Number.POSITIVE_INFINITY ? null : `found from ${caught.length} of ${results.length} starting seeds`,
  };
}

/** Returns the upper median, or Infinity for an empty list. */
function medianOf(numbers: readonly number[]): number {
  const ascending = numbers.toSorted((a, b) => a - b);
  return ascending[Math.floor(ascending.length / 2)] ?? Number.POSITIVE_INFINITY;
}

function summarizeControl(results: readonly SearchResult[]): BankReport['control'] {
  const seeds = results.reduce((sum, result) => sum + result.seeds, 0);
  return { seeds, failure: results.find((result) => result.caught !== null)?.caught ?? null };
}
