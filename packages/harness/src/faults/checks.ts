// The common result format of all checkers, and the adapter for the checkers in ../history.
import { type CheckOptions, checkHistory } from '../history/checkers.ts';
import type { HistoryRecord } from '../history/record.ts';

export interface Check {
  readonly name: string;
  /** Number of items examined. Zero fails the run, because such a check proves nothing. */
  readonly checked: number;
  readonly violations: readonly string[];
}

export interface Findings {
  readonly checks: readonly Check[];
  /** Measurements for the report, by label. They do not affect the result. */
  readonly stats: Readonly<Record<string, number>>;
}

export interface History {
  readonly records: readonly HistoryRecord[];
  readonly options?: CheckOptions;
  /** Checkers that have no input in this workload. All others must find records to check. */
  readonly unusedCheckers?: readonly string[];
}

/** Runs all history checkers. An aborted run lacks the final records, so its undecided checks are ignored. */
export function analyzeHistory({ options, records, unusedCheckers = [] }: History, isComplete: boolean): Findings {
  const checks = checkHistory(records, options).map(
    (verdict): Check => ({
      name: verdict.checker,
      checked: verdict.checked,
      violations: [
        ...verdict.violations.map(({ message, rule }) => `[${rule}] ${message}`),
        ...(isComplete ? verdict.undecided.map((question) => `[undecided] ${question}`) : []),
      ],
    }),
  );
  return {
    checks: checks.filter(({ name, violations }) => violations.length > 0 || !unusedCheckers.includes(name)),
    stats: countOutcomes(records),
  };
}

function countOutcomes(records: readonly HistoryRecord[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const record of records) {
    if (!('status' in record) || !('return_ns' in record)) continue;
    const label = `${record.op}: ${record.status}`;
    counts.set(label, (counts.get(label) ?? 0) + 1);
  }
  return Object.fromEntries([...counts].toSorted(([a], [b]) => a.localeCompare(b)));
}

/** Returns the nearest-rank percentile, or NaN if there are no values. */
export function percentile(values: readonly number[], percent: number): number {
  return values.toSorted((a, b) => a - b)[Math.ceil((values.length * percent) / 100) - 1] ?? Number.NaN;
}
