// The result of a run, the rule that decides whether it passed, and its text format.
import type { Check } from './checks.ts';
import { formatCommand, type RunOptions } from './options.ts';

export interface Report {
  readonly options: RunOptions;
  rounds: number;
  readonly seconds: number;
  /** Counts by fault name. A fault is skipped if it is not possible at its planned time. */
  readonly faults: Record<string, { injected: number; skipped: number }>;
  readonly checks: Check[];
  readonly stats: Record<string, number>;
  /** Errors that aborted the run, such as a crashed member or a workload that made no progress. */
  readonly errors: string[];
  /** Coverage that this machine could not provide. */
  readonly warnings: string[];
  /** Location of the histories and logs, or `null` if they were deleted. */
  readonly directory: string | null;
}

// These limit only the printed report. failures.txt has everything.
const maxPrintedFailures = 5;
const maxLinesPerFailure = 45;

export function createReport(options: RunOptions): Report {
  return {
    options,
    rounds: 0,
    seconds: 0,
    faults: {},
    checks: [],
    stats: {},
    errors: [],
    warnings: [],
    directory: null,
  };
}

export function countInjected({ faults }: Report): number {
  return Object.values(faults).reduce((sum, { injected }) => sum + injected, 0);
}

/** Returns the reasons why the run failed. A run that injected no fault or checked nothing has failed too. */
export function listFailures(report: Report): string[] {
  const { checks, errors } = report;
  const violations = checks.flatMap((check) => check.violations.map((violation) => `${check.name}: ${violation}`));
  if (errors.length > 0) return [...errors, ...violations];
  return [
    ...violations,
    ...checks.filter(({ checked }) => checked === 0).map(({ name }) => `${name}: nothing was checked`),
    ...(checks.length === 0 ? ['no checker ran'] : []),
    ...(countInjected(report) === 0 ? ['no fault was injected'] : []),
  ];
}

export function formatReport(report: Report): string {
  const { checks, directory, faults, options, rounds, seconds, stats, warnings } = report;
  const failures = listFailures(report);
  const faultRows = Object.entries(faults).map(([name, { injected, skipped }]) => formatRow(name, injected, skipped));
  const checkRows = checks.map(({ checked, name, violations }) => formatRow(name, checked, violations.length));
  const statRows = Object.entries(stats).map(([label, value]) => formatRow(label, value));
  const sections = [
    [formatRow('FAULT', 'INJECTED', 'SKIPPED'), ...faultRows.toSorted()],
    [formatRow('MEASUREMENT', 'VALUE'), ...statRows],
    [formatRow('CHECK', 'CHECKED', 'VIOLATIONS'), ...checkRows],
    warnings.map((warning) => `warning: ${warning}`),
    ...failures.slice(0, maxPrintedFailures).map((failure) => `failure: ${failure}`.split('\n', maxLinesPerFailure)),
    failures.length > maxPrintedFailures ? [`… and ${failures.length - maxPrintedFailures} more in failures.txt`] : [],
    [
      `${failures.length === 0 ? 'PASSED' : 'FAILED'} after ${rounds} rounds in ${seconds.toFixed(1)} s`,
      `Repeat with: ${formatCommand(options)}`,
      ...(directory === null ? [] : [`Histories and logs: ${directory}`]),
    ],
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function formatRow(label: string, ...cells: readonly (string | number)[]): string {
  const texts = cells.map((cell) =>
    typeof cell === 'string' ? cell : cell.toLocaleString('en-US', { maximumFractionDigits: 1 }),
  );
  return label.padEnd(36) + texts.map((text) => text.padStart(12)).join('');
}
