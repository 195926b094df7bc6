// Times every feature through every interface, at a usual size and at ten times that.
import { join } from 'node:path';
import { programPath } from '@conclave/harness/processes/requires';
import { formatNumber, formatTable } from '../harness/format.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { select } from '../harness/selection.ts';
import { median } from '../harness/statistics.ts';
import { Browser } from './browser.ts';
import { type Cost, type Costs, findSteep, type Resource } from './growth.ts';
import { takeSample } from './sample.ts';
import type { Case, Scenario } from './scenario.ts';
import { scenarios } from './scenarios.ts';
import { Stage } from './stage.ts';

export interface FeaturesOptions {
  readonly directory: string;
  readonly only: string;
  /** Samples of each case at each size. With `null`, a quick case gets more than a slow one. */
  readonly rounds: number | null;
  readonly progress: (text: string) => void;
}

interface FeatureRow {
  readonly name: string;
  readonly work: number;
  readonly usual: Cost;
  readonly large: Cost;
  /** The resources whose use grows faster than the work. */
  readonly steep: readonly Resource[];
}

export interface FeaturesReport {
  readonly rows: readonly FeatureRow[];
  readonly met: boolean;
}

const growth = 10;

/** How long a case is measured. It starts no further round after `budgetMs`. */
interface Effort {
  readonly rounds: number;
  readonly budgetMs: number;
}

const firstEffort: Effort = { rounds: 3, budgetMs: 1_000 };
/** One garbage collection can double a sample, so a cost that looks steep gets more of them. */
const secondEffort: Effort = { rounds: 11, budgetMs: 10_000 };

export async function measureFeatures({ directory, only, progress, rounds }: FeaturesOptions): Promise<FeaturesReport> {
  const names = select(
    scenarios.flatMap((scenario) => scenario.cases.map((entry) => nameOf(scenario, entry))),
    only,
  );
  if (names.some((name) => name.startsWith('dashboard ')) && programPath('chromium') === undefined)
    throw new CannotRunError("the dashboard's cases need chromium: install it, or pass --only 'sdk |cli |http |etcd '");
  using run = new RunDirectory(directory);
  await using browser = new Browser(join(run.path, 'chromium'));
  const rows: FeatureRow[] = [];
  for (const scenario of scenarios) {
    const cases = scenario.cases.filter((entry) => names.includes(nameOf(scenario, entry)));
    if (cases.length === 0) continue;
    progress(`preparing ${sizesOf(scenario)}`);
    const options = { browser, directory: run.path, isEnforced: scenario.isEnforced ?? false };
    await using usual = await Stage.start({ ...options, size: scenario.size });
    await using large = await Stage.start({ ...options, size: scenario.size * growth });
    await Promise.all([scenario.prepare?.(usual), scenario.prepare?.(large)]);
    for (const entry of cases) {
      const measure = async (effort: Effort): Promise<Costs> =>
        alternate(entry, [usual, large], browser, rounds === null ? effort : { rounds, budgetMs: Infinity });
      const measurements = [await measure(firstEffort)];
      if (findSteep(entry.work, measurements).length > 0) measurements.push(await measure(secondEffort));
      const costs = measurements.at(-1)!;
      const steep = findSteep(entry.work, measurements);
      rows.push({ name: nameOf(scenario, entry), work: entry.work, usual: costs[0], large: costs[1], steep });
      progress(`[${rows.length}/${names.length}] ${summarize(rows.at(-1)!)}`);
    }
  }
  return { rows, met: rows.every(({ steep }) => steep.length === 0) };
}

/** Takes samples on the two clusters in turn, so that background noise affects both, and returns their medians. */
async function alternate(
  entry: Case,
  [usual, large]: readonly [Stage, Stage],
  browser: Browser,
  { budgetMs, rounds }: Effort,
): Promise<Costs> {
  const samples: Costs[] = [];
  const deadlineMs = performance.now() + budgetMs;
  do samples.push([await takeSample(entry, usual, browser), await takeSample(entry, large, browser)]);
  while (samples.length < rounds && performance.now() < deadlineMs);
  const medianAt = (side: 0 | 1): Cost => {
    const of = (field: keyof Cost): number => median(samples.map((costs) => costs[side][field]));
    return { membersMs: of('membersMs'), clientMs: of('clientMs'), requests: of('requests'), wallMs: of('wallMs') };
  };
  return [medianAt(0), medianAt(1)];
}

function nameOf(scenario: Scenario, { name }: Case): string {
  return `${name}, ${sizesOf(scenario)}`;
}

function sizesOf({ size, unit }: Scenario): string {
  return `${size.toLocaleString('en-US')}/${(size * growth).toLocaleString('en-US')} ${unit}`;
}

const titles: Readonly<Record<keyof Cost, string>> = {
  membersMs: 'members CPU ms',
  clientMs: 'client CPU ms',
  requests: 'requests',
  wallMs: 'wall ms',
};
const fields = Object.keys(titles) as (keyof Cost)[];

function formatPair({ large, usual }: FeatureRow, field: keyof Cost): string {
  return `${formatNumber(usual[field])} / ${formatNumber(large[field])}`;
}

function summarize(row: FeatureRow, shown: readonly (keyof Cost)[] = fields): string {
  return `${row.name}: ${shown.map((field) => `${titles[field]} ${formatPair(row, field)}`).join(', ')}`;
}

export function formatFeatures({ met, rows }: FeaturesReport): string {
  const table = formatTable(
    ['case', 'work', ...Object.values(titles)],
    rows.map((row) => [row.name, `x${row.work}`, ...fields.map((field) => formatPair(row, field))]),
  );
  const steep = rows.filter((row) => row.steep.length > 0).map((row) => `  ${summarize(row, row.steep)}`);
  const verdict = met ? 'No cost grows faster than its work.' : 'These costs grow faster than their work:';
  return [table, '', verdict, ...steep].join('\n');
}
