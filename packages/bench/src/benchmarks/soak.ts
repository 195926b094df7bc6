// Checks that the members' memory and disk use level off under steady churn, with default settings.

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { readMemory } from '../harness/process-usage.ts';
import { enforceAccess, startProductionCluster } from '../harness/production-cluster.ts';
import { sum } from '../harness/statistics.ts';
import { Churn } from './soak-churn.ts';

/** How much the mean of the last third may differ from that of the middle third. */
const tolerance = 0.05;
const sampleCount = 360;
const mib = 2 ** 20;

export interface SoakOptions {
  readonly minutes: number;
  /** Writes of keys per second. */
  readonly rate: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

/** One resource of one member, sampled at equal intervals. */
export interface Series {
  readonly resource: 'resident memory' | 'anonymous memory' | 'disk';
  readonly member: number;
  readonly mib: readonly number[];
}

export interface SoakReport {
  readonly minutes: number;
  /** Completed operations by kind. */
  readonly operations: Readonly<Record<string, number>>;
  /** Failed operations by error message. */
  readonly errors: Readonly<Record<string, number>>;
  readonly series: readonly Series[];
  readonly met: boolean;
}

export async function measureSoak({ directory, minutes, progress, rate }: SoakOptions): Promise<SoakReport> {
  using runDirectory = new RunDirectory(directory);
  const grants = ['keys read,write soak/', 'locks hold soak/'];
  await using cluster = await startProductionCluster(runDirectory.path, 'soak', { tls: true });
  const { access } = await enforceAccess(cluster, grants);
  const gauges = cluster.ids.flatMap((member) => {
    const gauge = (resource: Series['resource'], read: () => number) => ({ resource, member, read });
    return [
      gauge('resident memory', () => readMemory(cluster.member(member).pid).residentBytes),
      gauge('anonymous memory', () => readMemory(cluster.member(member).pid).anonymousBytes),
      gauge('disk', () => directoryBytes(cluster.directoryOf(member))),
    ];
  });
  const samples: number[][] = [];
  await using churn = await Churn.start(access, rate);
  const startedMs = performance.now();
  while (samples.length < sampleCount) {
    await sleep(startedMs + ((samples.length + 1) * minutes * 60_000) / sampleCount - performance.now());
    const sample = gauges.map(({ read }) => Math.round(read() / mib));
    if (samples.push(sample) % 12 === 0) progress(`${samples.length} of ${sampleCount}: ${sample.join(' ')} MiB`);
  }
  const series = gauges.map(({ member, resource }, index) => ({
    resource,
    member,
    mib: samples.map((sample) => sample[index] as number),
  }));
  const { errors, operations } = churn;
  return { minutes, operations, errors, series, met: series.every(isLevel) && Object.keys(errors).length === 0 };
}

/** Skips files that LevelDB deletes meanwhile. */
function directoryBytes(directory: string): number {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return sum(names.map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0));
}

function thirdsOf({ mib: values }: Series): number[][] {
  return [0, 1, 2].map((third) => values.slice((third * values.length) / 3, ((third + 1) * values.length) / 3));
}

function growthOf(series: Series): number {
  const [, middle = [], last = []] = thirdsOf(series);
  return sum(last) / sum(middle) - 1;
}

function isLevel(series: Series): boolean {
  return Math.abs(growthOf(series)) <= tolerance;
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatSoak({ errors, minutes, operations, series }: SoakReport): string {
  const rows = series
    .toSorted((a, b) => b.resource.localeCompare(a.resource))
    .map((one) => [
      one.resource,
      `${one.member}`,
      ...thirdsOf(one).map((third) => `${formatNumber(sum(third) / third.length)} (${Math.max(...third)})`),
      `${formatNumber(100 * growthOf(one))}%`,
      formatVerdict(isLevel(one)),
    ]);
  const list = (counts: SoakReport['errors']): string =>
    Object.entries(counts)
      .map(([name, count]) => `${count.toLocaleString('en-US')} ${name}`)
      .join(', ');
  return [
    formatMarkdownTable(
      ['mean (peak), MiB', 'member', 'first third', 'middle third', 'last third', 'change', ''],
      rows,
    ),
    '',
    `- in ${minutes} minutes: ${list(operations)}`,
    `- errors: ${list(errors) || 'none'}`,
  ].join('\n');
}
