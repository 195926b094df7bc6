import { existsSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { measureBareAppend } from '../harness/bare-append.ts';
import { formatMarkdownRow, formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import type { RunResult } from '../harness/load.ts';
import { CannotRunError, RunDirectory } from '../harness/machine.ts';
import { select } from '../harness/selection.ts';
import { sum } from '../harness/statistics.ts';
import { compareFirstSeconds, compareIdleCpu, compareQuietPuts } from './cold.ts';
import type { Context, Findings } from './context.ts';
import { etcdVersion } from './etcd-cluster.ts';
import { EtcdLoad } from './etcd-load.ts';
import { compareFailovers } from './failover.ts';
import { compareLargeStates } from './large-state.ts';
import { compareLoads, loadComparisons } from './loads.ts';
import { compareRandomLocks, formatLockTimes, lockComparisons } from './random-locks.ts';
import type { Row } from './rows.ts';
import { compareSizes, sizeComparisons } from './sizes.ts';

const valueBytes = 256;
const appendSeconds = 1;

interface Part {
  /** The names by which `--only` selects its workloads. */
  readonly names: readonly string[];
  readonly compare: (context: Context) => Promise<void>;
}

const quickParts: readonly Part[] = [
  { names: lockComparisons, compare: compareRandomLocks },
  { names: ['idle'], compare: compareIdleCpu },
  { names: sizeComparisons, compare: compareSizes },
];

const parts: readonly Part[] = [
  ...quickParts,
  { names: loadComparisons, compare: compareLoads },
  { names: ['first seconds'], compare: compareFirstSeconds },
  { names: ['quiet'], compare: compareQuietPuts },
  { names: ['failover'], compare: compareFailovers },
  { names: ['large state'], compare: compareLargeStates },
];

/** `warmupSeconds` lets the clients of one run connect and move to the leader. V8 gets `jitSeconds` before all runs. */
const runSizes = {
  quick: { rounds: 2, slowSetupRounds: 1, seconds: 1.6, warmupSeconds: 1.5, keys: 4_000 },
  full: { rounds: 5, slowSetupRounds: 3, seconds: 3, warmupSeconds: 2, keys: 100_000 },
} as const;

export interface SideBySideOptions {
  /** Uses shorter runs. Without `only`, it also runs fewer workloads. */
  readonly quick: boolean;
  /** Runs only the comparisons whose name contains this string. */
  readonly only: string;
  /** Overrides the number of alternating runs. */
  readonly rounds?: number | null;
  /** The path of the etcd binary. */
  readonly etcd: string;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface SideBySideReport extends Findings {
  readonly quick: boolean;
  readonly etcdVersion: string;
  readonly fileSystem: string;
  /** One-minute load average before and after the run. */
  readonly loadAverages: readonly (number | undefined)[];
  readonly appendP50Ms: number;
  readonly met: boolean;
}

/** Returns the names of the workloads to run, in their order. */
export function selectWorkloads({ only, quick }: Pick<SideBySideOptions, 'only' | 'quick'>): string[] {
  const candidates = (quick && only === '' ? quickParts : parts).flatMap(({ names }) => names);
  return select(candidates, only);
}

/** @throws CannotRunError if a prerequisite is missing or `only` matches nothing. */
export async function compareWithEtcd(options: SideBySideOptions): Promise<SideBySideReport> {
  const { etcd, progress, quick } = options;
  const selected = selectWorkloads(options);
  checkPackages(etcd);
  using runDirectory = new RunDirectory(options.directory);
  const { rounds, slowSetupRounds, ...size } = quick ? runSizes.quick : runSizes.full;
  const [loadBefore] = loadavg();
  const found: Partial<Findings>[] = [];
  progress('building the etcd load generator');
  const context: Context = {
    ...options,
    directory: runDirectory.path,
    generator: await EtcdLoad.build(),
    size: { ...size, valueBytes },
    rounds: options.rounds ?? rounds,
    slowSetupRounds,
    isSelected: (name) => selected.includes(name),
    record: (findings) => {
      found.push(findings);
      progress(formatFindings(findings));
    },
  };
  const appendP50Ms = await measureBareAppend(runDirectory.path, appendSeconds);
  progress(formatMarkdownRow(rowHead));
  for (const { compare, names } of parts) if (names.some(context.isSelected)) await compare(context);
  const rows = found.flatMap((findings) => findings.rows ?? []);
  return {
    rows,
    locks: found.flatMap(({ locks = [] }) => locks),
    measurements: found.flatMap(({ measurements = [] }) => measurements),
    notes: found.flatMap(({ notes = [] }) => notes),
    errors: sum(found.map(({ errors = 0 }) => errors)),
    quick,
    etcdVersion: await etcdVersion(etcd),
    fileSystem: runDirectory.fileSystem,
    loadAverages: [loadBefore, loadavg()[0]],
    appendP50Ms,
    met: rows.every(({ met }) => met),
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

const rowHead = ['metric', 'Conclave', 'etcd', 'ratio', 'range', 'target', ''];

function toCells({ better, etcd, max, met, min, ours, ratio, target, work }: Row): string[] {
  return [
    work,
    ...[ours, etcd, ratio].map(formatNumber),
    `${formatNumber(min)} … ${formatNumber(max)}`,
    ...(target === null
      ? ['', '']
      : [`${better === 'higher' ? '≥' : '≤'} ${formatNumber(target)}`, formatVerdict(met)]),
  ];
}

function formatFindings({ locks = [], notes = [], rows = [] }: Partial<Findings>): string {
  const lockTimes = locks
    .flatMap(({ systems }) => systems)
    .map(({ name, p50Ms, p99Ms }) => `${name}: median ${formatNumber(p50Ms)} ms, p99 ${formatNumber(p99Ms)} ms`);
  return [...rows.map(toCells).map(formatMarkdownRow), ...[...lockTimes, ...notes].map((line) => `  ${line}`)].join(
    '\n',
  );
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatComparison(report: SideBySideReport): string {
  const { appendP50Ms, errors, fileSystem, loadAverages, measurements, notes, quick, rows } = report;
  const targets = rows.filter(({ target }) => target !== null).length;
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
    ...(report.locks.length === 0 ? [] : [formatLockTimes(report.locks), '']),
    formatMarkdownTable(rowHead, rows.map(toCells)),
    ...(details.length === 0 ? [] : ['', formatMarkdownTable(head, details)]),
    '',
    `- ${quick ? 'quick' : 'full'} run on ${new Date().toISOString().slice(0, 10)}: ${cpus().length} cores, Node.js ${process.versions.node}, ${report.etcdVersion}; load average ${loadAverages.map((value) => formatNumber(value ?? null)).join(' before and ')} after`,
    `- file system ${fileSystem}; fdatasync of an append of 300 bytes: p50 ${formatNumber(appendP50Ms)} ms`,
    ...notes.map((note) => `- ${note}`),
    `- failed operations: ${errors}`,
    ...(missed === 0 ? [] : [`- ${missed} of ${targets} targets missed (see docs/internals/benchmarks.md)`]),
  ].join('\n');
}
