import { existsSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { measureBareAppend } from '../harness/bare-append.ts';
import { formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import type { RunResult } from '../harness/load.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { coldComparisons, compareColdClusters } from './cold.ts';
import { readComparisons, writeComparisons } from './comparisons.ts';
import { etcdVersion } from './etcd-cluster.ts';
import { EtcdLoad } from './etcd-load.ts';
import { compareFailovers } from './failover.ts';
import { compareLargeStates } from './large-state.ts';
import { compareLoads, type Measurement, syncs } from './loads.ts';
import type { Row } from './rows.ts';
import { compareSizes, sizeComparisons } from './sizes.ts';

const valueBytes = 256;
const appendSeconds = 1;
const failover = 'failover';
const largeState = 'large state';
const loads: readonly string[] = [
  ...writeComparisons.map(({ name }) => name),
  ...readComparisons.map(({ name }) => name),
  syncs,
];

/** `warmupSeconds` lets the clients of one run connect and move to the leader. V8 gets `jitSeconds` before all runs. */
const runSizes = {
  quick: { rounds: 2, slowSetupRounds: 1, failovers: 1, seconds: 1.6, warmupSeconds: 1.5, keys: 4_000 },
  full: { rounds: 5, slowSetupRounds: 3, failovers: 3, seconds: 3, warmupSeconds: 2, keys: 100_000 },
} as const;

export interface SideBySideOptions {
  /** Uses shorter runs and skips the cold clusters and the large state. */
  readonly quick: boolean;
  /** Runs only the comparisons whose name contains this string. */
  readonly only: string;
  /** The path of the etcd binary. */
  readonly etcd: string;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface SideBySideReport {
  readonly quick: boolean;
  readonly etcdVersion: string;
  readonly fileSystem: string;
  /** One-minute load average before and after the run. */
  readonly loadAverages: readonly (number | undefined)[];
  readonly appendP50Ms: number;
  readonly rows: readonly Row[];
  readonly measurements: readonly Measurement[];
  readonly notes: readonly string[];
  readonly errors: number;
}

/** @throws CannotRunError if a prerequisite is missing or `only` matches nothing. */
export async function compareWithEtcd({
  directory,
  etcd,
  only,
  quick,
  progress,
}: SideBySideOptions): Promise<SideBySideReport> {
  const names = [...loads, ...sizeComparisons, failover, ...(quick ? [] : [...coldComparisons, largeState])];
  const isSelected = (name: string): boolean => names.includes(name) && name.includes(only);
  if (!names.some(isSelected)) throw new CannotRunError(`--only ${only} matches none of: ${names.join('; ')}`);
  checkPackages(etcd);
  using runDirectory = new RunDirectory(directory);
  const { slowSetupRounds, failovers, rounds, ...size } = { ...(quick ? runSizes.quick : runSizes.full), valueBytes };
  const [loadBefore] = loadavg();
  progress('building the etcd load generator');
  const generator = await EtcdLoad.build();
  const appendP50Ms = await measureBareAppend(runDirectory.path, appendSeconds);
  const shared = { directory: runDirectory.path, etcd, generator, progress };
  const rows: Row[] = [];
  const notes: string[] = [];
  const compared = loads.some(isSelected)
    ? await compareLoads({ ...shared, size, rounds, slowSetupRounds, isSelected })
    : null;
  const sizes = await compareSizes({ ...shared, size, rounds, isSelected });
  rows.push(...(compared?.rows ?? []), ...sizes.rows);
  notes.push(...(compared?.notes ?? []), ...sizes.notes);
  rows.push(...(await compareColdClusters({ ...shared, size, rounds, isSelected })));
  if (isSelected(failover)) rows.push(...(await compareFailovers({ ...shared, rounds: failovers })));
  if (isSelected(largeState)) {
    const large = await compareLargeStates(shared);
    rows.push(...large.rows);
    notes.push(...large.notes);
  }
  return {
    quick,
    etcdVersion: await etcdVersion(etcd),
    fileSystem: runDirectory.fileSystem,
    loadAverages: [loadBefore, loadavg()[0]],
    appendP50Ms,
    rows,
    measurements: [...(compared?.measurements ?? []), ...sizes.measurements],
    notes,
    errors: (compared?.errors ?? 0) + sizes.errors,
  };
}

/** Required Debian packages, each detected by one of its files. */
const packages = [
  { name: 'golang-go', file: '/usr/bin/go' },
  { name: 'golang-etcd-server-dev', file: '/usr/share/gocode/src/go.etcd.io/etcd/clientv3' },
] as const;

/** @throws CannotRunError if the etcd binary or a package is missing. */
export function checkPackages(etcd: string, exists: (file: string) => boolean = existsSync): void {
  if (!exists(etcd)) throw new CannotRunError(`${etcd} does not exist: install etcd-server, or set --etcd to its path`);
  const missing = packages.filter(({ file }) => !exists(file)).map(({ name }) => name);
  if (missing.length === 0) return;
  throw new CannotRunError(
    `missing Debian ${missing.length === 1 ? 'package' : 'packages'}: ${missing.join(', ')} (apt-get install ${missing.join(' ')})`,
  );
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatComparison(report: SideBySideReport): string {
  const { appendP50Ms, errors, fileSystem, loadAverages, measurements, notes, quick, rows } = report;
  const ratios = rows.map((row) => [
    row.work,
    formatNumber(row.ours),
    formatNumber(row.etcd),
    formatNumber(row.ratio),
    `${formatNumber(row.min)} … ${formatNumber(row.max)}`,
    `${row.better === 'higher' ? '≥' : '≤'} ${formatNumber(row.target)}`,
    formatVerdict(row.met),
  ]);
  const missed = rows.filter(({ met }) => !met).length;
  const formatPair = (ours: RunResult, etcd: RunResult, name: keyof RunResult): string =>
    `${formatNumber(ours[name])} / ${formatNumber(etcd[name])}`;
  const details = measurements.map(({ etcd, name, ours }) => [
    name,
    formatPair(ours, etcd, 'perSecond'),
    formatPair(ours, etcd, 'p50Ms'),
    formatPair(ours, etcd, 'p99Ms'),
    formatPair(ours, etcd, 'serverMicrosPerOp'),
    formatPair(ours, etcd, 'clientMicrosPerOp'),
  ]);
  const head = ['Conclave / etcd', 'ops/s', 'p50 ms', 'p99 ms', 'members, CPU µs/op', 'client, CPU µs/op'];
  return [
    formatMarkdownTable(['metric', 'Conclave', 'etcd', 'ratio', 'range', 'target', ''], ratios),
    ...(details.length === 0 ? [] : ['', formatMarkdownTable(head, details)]),
    '',
    `- ${quick ? 'quick' : 'full'} run on ${new Date().toISOString().slice(0, 10)}: ${cpus().length} cores, Node.js ${process.versions.node}, ${report.etcdVersion}; load average ${loadAverages.map((value) => formatNumber(value ?? null)).join(' before and ')} after`,
    `- file system ${fileSystem}; fdatasync of an append of 300 bytes: p50 ${formatNumber(appendP50Ms)} ms`,
    ...notes.map((note) => `- ${note}`),
    `- failed operations: ${errors}`,
    ...(missed === 0 ? [] : [`- ${missed} of ${rows.length} targets missed (see docs/internals/benchmarks.md)`]),
  ].join('\n');
}
