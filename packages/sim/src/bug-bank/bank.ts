import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { Bug } from './bug.ts';
import { type SearchPlan, type SearchResult, search } from './search.ts';

export interface BankOptions extends Omit<SearchPlan, 'starts' | 'onlyWith' | 'mode'> {
  readonly bugs: readonly Bug[];
  /** Number of independent searches per bug, each from its own starting seed. */
  readonly starts: number;
  /** The first starting seed, or null to pick one at random. */
  readonly from: number | null;
}

/** The combined result of all searches for one bug. */
export interface Verdict {
  readonly bug: string;
  /** The invariants that caught the bug and their counts, most frequent first. */
  readonly caughtBy: readonly (readonly [string, number])[];
  /** Number of searches that finished. */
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
  /** The result of the failing seeds on unpatched sources. */
  readonly control: { readonly seeds: number; readonly failures: readonly string[] };
  readonly seconds: number;
}

const largestStart = 2 ** 40;

/** Plants each bug in its own copy of the sources and searches for a failing seed, one bug per core at a time. */
export async function runBank(options: BankOptions, onVerdict: (verdict: Verdict) => void): Promise<BankReport> {
  const startMs = performance.now();
  const from = options.from ?? randomInt(largestStart);
  const { budgetMs, maxSeeds, faultPhaseMs, stopsEarly } = options;
  // Space the starting seeds so that even the longest searches do not overlap.
  const distance = Math.max(maxSeeds, ...options.bugs.map((bug) => bug.maxSeeds ?? 0));
  const starts = Array.from({ length: options.starts }, (_, i) => from + i * distance);
  const plan: SearchPlan = { starts, maxSeeds, faultPhaseMs, budgetMs, stopsEarly };
  const verdicts: Verdict[] = [];
  const failing = new Map<Bug['mode'], Set<number>>();
  // Start with whole members, so that no core is left alone with a slow bug at the end.
  const slowFirst = options.bugs.toSorted((a, b) => Number(a.mode === undefined) - Number(b.mode === undefined));
  await runOnAllCores(slowFirst, async (bug) => {
    const { results, verdict } = await evaluate(bug, plan);
    const seeds = results.flatMap(({ caught }) => caught?.seed ?? []);
    failing.set(bug.mode, new Set([...(failing.get(bug.mode) ?? []), ...seeds]));
    verdicts.push(verdict);
    onVerdict(verdict);
  });
  const control = await runControl(failing, plan);
  return { from, verdicts, control, seconds: (performance.now() - startMs) / 1_000 };
}

/** Number of seeds that one process of the control runs. */
const controlBatch = 50;

/** Repeats the failing seeds of each mode without a planted bug. One that still fails has found a real bug. */
async function runControl(
  failing: ReadonlyMap<Bug['mode'], ReadonlySet<number>>,
  plan: SearchPlan,
): Promise<BankReport['control']> {
  const batches = [...failing].flatMap(([mode, seeds]) =>
    Array.from({ length: Math.ceil(seeds.size / controlBatch) }, (_, i) => ({
      mode,
      starts: [...seeds].slice(i * controlBatch, (i + 1) * controlBatch),
    })),
  );
  const failures: string[] = [];
  await runOnAllCores(batches, async ({ mode, starts }) => {
    const unpatched = { name: 'control', edits: [], ...(mode !== undefined && { mode }) };
    const everySeedOnce = { starts, maxSeeds: 1, budgetMs: Number.MAX_SAFE_INTEGER, stopsEarly: false };
    const results = await search(unpatched, { ...plan, ...everySeedOnce });
    for (const { caught } of results)
      if (caught !== null) failures.push(`seed ${caught.seed} (${mode ?? 'core alone'}): ${caught.message}`);
  });
  return { seeds: batches.reduce((sum, { starts }) => sum + starts.length, 0), failures };
}

async function runOnAllCores<T>(items: readonly T[], run: (item: T) => Promise<void>): Promise<void> {
  const remaining = items.values();
  await Promise.all(
    Array.from({ length: availableParallelism() }, async () => {
      for (const item of remaining) await run(item);
    }),
  );
}

async function evaluate(bug: Bug, plan: SearchPlan): Promise<{ results: SearchResult[]; verdict: Verdict }> {
  try {
    const results = await search(bug, plan);
    return { results, verdict: summarizeSearches(bug, results) };
  } catch (error) {
    const missed = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    return { results: [], verdict: { ...summarizeSearches(bug, []), missed } };
  }
}

/** Summarizes the finished searches. The bug counts as caught if more than half of them found it. */
export function summarizeSearches({ name }: Pick<Bug, 'name'>, results: readonly SearchResult[]): Verdict {
  const caught = results.filter((result) => result.caught !== null);
  const counts = new Map<string, number>();
  for (const result of caught) counts.set(result.caught?.by ?? '', (counts.get(result.caught?.by ?? '') ?? 0) + 1);
  const medianSeeds = medianOf(
    results.map((result) => (result.caught === null ? Number.POSITIVE_INFINITY : result.seeds)),
  );
  return {
    bug: name,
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
