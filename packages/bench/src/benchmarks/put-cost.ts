import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { CannotRunError } from '../harness/machine.ts';
import { runProgram } from '../harness/programs.ts';
import { median, percentile } from '../harness/statistics.ts';

const maxAddedPercent = 2;
const workloads = ['state machine', 'client and three members'] as const;
const thisTree = join(import.meta.dirname, '../../../..');

export type Workload = (typeof workloads)[number];
/** Microseconds per put in each of two trees. */
export type PutTimes = [number, number];

export interface PutCostOptions {
  /** Another working copy, which must be built. A copy of this one shows the noise. */
  readonly baseline: string;
  /** Number of processes for each workload. */
  readonly rounds: number;
  /** Length of each process's run. */
  readonly seconds: number;
  readonly progress: (text: string) => void;
}

interface Comparison {
  readonly workload: Workload;
  readonly baselineMicros: number;
  readonly micros: number;
  /** The quartiles of the difference between the trees within one process. */
  readonly addedPercent: Readonly<Record<'p25' | 'p50' | 'p75', number>>;
}

export interface PutCostReport {
  readonly comparisons: readonly Comparison[];
  readonly met: boolean;
}

/**
 * Compares the cost of a put with that in another tree, without disks or sockets. The compiler optimizes differently in
 * each process, so there are many, and each tree is loaded first in half of them.
 */
export async function measurePutCost({ baseline, progress, rounds, seconds }: PutCostOptions): Promise<PutCostReport> {
  if (!existsSync(join(baseline, 'packages/testing/bundle')))
    throw new CannotRunError(`--baseline must be a built working copy, got ${baseline}`);
  const program = [...process.execArgv, join(import.meta.dirname, 'put-cost.process.ts')];
  const comparisons: Comparison[] = [];
  for (const workload of workloads) {
    progress(`${workload}: ${rounds} processes`);
    const runs: PutTimes[] = [];
    for (let round = 0; round < rounds; round++) {
      const inTurn = <T>([a, b]: [T, T]): [T, T] => (round % 2 === 0 ? [a, b] : [b, a]);
      const args = [...program, workload, `${seconds}`, ...inTurn([resolve(baseline), thisTree])];
      runs.push(inTurn(JSON.parse(await runProgram(args)) as PutTimes));
    }
    const added = runs.map(([before, after]) => 100 * (after / before - 1));
    comparisons.push({
      workload,
      baselineMicros: median(runs.map(([before]) => before)),
      micros: median(runs.map(([, after]) => after)),
      addedPercent: { p25: percentile(added, 25), p50: median(added), p75: percentile(added, 75) },
    });
  }
  // The state machine is a small part of a put. Its row only shows where a difference comes from.
  const whole = comparisons.at(-1) as Comparison;
  return { comparisons, met: whole.addedPercent.p50 <= maxAddedPercent };
}

export function formatPutCost({ comparisons, met }: PutCostReport): string {
  const rows = comparisons.map(({ addedPercent: { p25, p50, p75 }, baselineMicros, micros, workload }) => [
    workload,
    ...[baselineMicros, micros, p50, p25, p75].map(formatNumber),
  ]);
  return [
    formatTable(['put', 'baseline µs', 'this tree µs', 'added %', 'p25', 'p75'], rows),
    `at most ${maxAddedPercent}% added to a whole put: ${formatVerdict(met)}`,
  ].join('\n');
}
