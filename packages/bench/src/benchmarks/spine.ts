import { defaultConnections } from '@conclave/cli/load';
import { type BareAppend, measureBareAppend, measureBarePath } from '../harness/baselines.ts';
import { DevCluster } from '../harness/dev-cluster.ts';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { type ConclaveRunResult, loadConclave, type Task, warmUp } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';
import { countSyncs } from '../harness/process-usage.ts';
import { median } from '../harness/statistics.ts';

/** Targets for a two-core machine. */
const targets = { putsPerSecondAt256: 15_000, maxRatioToBareAppend: 3 } as const;

const putsOutstanding = [1, 64, 256, 1_000] as const;
const getsOutstanding = [64, 256, 1_000] as const;
const putRuns = 3;
const valueBytes = 256;
const keys = 10_000;
const syncSeconds = 2;

export interface SpineOptions {
  /** Duration of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface SpineRow {
  readonly work: string;
  readonly outstanding: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly errors: number;
  readonly clientMicrosPerOp: number;
  /** Leader first. */
  readonly memberMicrosPerOp: readonly number[];
  /** Total for all members. `null` for reads, or if the kernel does not report it. */
  readonly diskBytesPerOp: number | null;
}

export interface SpineReport {
  readonly fileSystem: string;
  readonly bareAppend: BareAppend;
  /** Median latency from `measureBarePath`. */
  readonly barePathMs: number;
  readonly rows: readonly SpineRow[];
  /** Sync rate of each member with 256 outstanding puts, under strace. */
  readonly syncsPerSecond: readonly (number | null)[];
  /** Puts per sync call in that same run. */
  readonly putsPerSync: number | null;
  readonly putsPerSecondAt256: number;
  readonly ratioToBareAppend: number;
  readonly targets: typeof targets;
  readonly met: boolean;
}

/** Measures the main write and read paths of a three-member cluster. */
export async function measureSpine({ directory, progress, seconds }: SpineOptions): Promise<SpineReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await DevCluster.start(runDirectory.path);
  progress('warming up');
  await warmUp(cluster);
  const warmupSeconds = Math.min(1, seconds / 2);
  const task = (work: Task['work'], outstanding: number): Task => {
    const connections = defaultConnections(outstanding);
    return { work, outstanding, connections, valueBytes, keys, seconds, warmupSeconds };
  };
  const appends: BareAppend[] = [];
  const barePathsMs: number[] = [];
  const rows: SpineRow[] = [];
  for (const outstanding of putsOutstanding) {
    const runs: ConclaveRunResult[] = [];
    for (let run = 1; run <= putRuns; run++) {
      progress(`put, ${outstanding} outstanding, run ${run} of ${putRuns}`);
      // Measure the baseline right before each run, because disk latency drifts on a shared machine.
      if (outstanding === 1) {
        appends.push(await measureBareAppend(runDirectory.path, Math.min(1, seconds)));
        barePathsMs.push((await measureBarePath(runDirectory.path, Math.min(1, seconds))).p50Ms);
      }
      runs.push(await loadConclave(cluster, task('put', outstanding)));
    }
    rows.push(buildRow(task('put', outstanding), runs));
  }
  for (const outstanding of getsOutstanding) {
    progress(`linearizable get, ${outstanding} outstanding`);
    rows.push(buildRow(task('get', outstanding), [await loadConclave(cluster, task('get', outstanding))]));
  }
  progress('syncs');
  const syncs = await countSyncs(cluster.pids, async () =>
    loadConclave(cluster, { ...task('put', 256), seconds: syncSeconds, warmupSeconds: 0 }),
  );
  return buildReport(runDirectory.fileSystem, appends, median(barePathsMs), rows, syncs);
}

function buildRow({ outstanding, work }: Task, runs: readonly ConclaveRunResult[]): SpineRow {
  const medianBy = (select: (run: ConclaveRunResult) => number): number => median(runs.map(select));
  const isWrite = work === 'put';
  const bytesPerOperation = (run: ConclaveRunResult): number =>
    run.members.reduce((total, { writtenBytes }) => total + (writtenBytes ?? Number.NaN), 0) / run.report.operations;
  const bytes = medianBy(bytesPerOperation);
  return {
    work,
    outstanding,
    perSecond: medianBy(({ perSecond }) => perSecond),
    p50Ms: medianBy(({ p50Ms }) => p50Ms),
    p99Ms: medianBy(({ p99Ms }) => p99Ms),
    errors: runs.reduce((total, { errors }) => total + errors, 0),
    clientMicrosPerOp: medianBy(({ clientMicrosPerOp }) => clientMicrosPerOp),
    memberMicrosPerOp: [0, 1, 2].map((index) =>
      medianBy(({ members, report }) => (members[index]?.cpuMicros ?? Number.NaN) / report.operations),
    ),
    diskBytesPerOp: isWrite && !Number.isNaN(bytes) ? bytes : null,
  };
}

function buildReport(
  fileSystem: string,
  appends: readonly BareAppend[],
  barePathMs: number,
  rows: readonly SpineRow[],
  syncs: { readonly perSecond: readonly (number | null)[]; readonly result: ConclaveRunResult },
): SpineReport {
  const medianBy = (select: (append: BareAppend) => number): number => median(appends.map(select));
  const bareAppend: BareAppend = {
    file: { p50Ms: medianBy(({ file }) => file.p50Ms), p99Ms: medianBy(({ file }) => file.p99Ms) },
    level: { p50Ms: medianBy(({ level }) => level.p50Ms), p99Ms: medianBy(({ level }) => level.p99Ms) },
  };
  const putsPerSecondAt256 =
    rows.find(({ outstanding, work }) => work === 'put' && outstanding === 256)?.perSecond ?? 0;
  const singlePutRow = rows.find(({ outstanding, work }) => work === 'put' && outstanding === 1);
  const ratioToBareAppend = (singlePutRow?.p50Ms ?? Number.NaN) / bareAppend.file.p50Ms;
  const [leaderSyncs = null] = syncs.perSecond;
  const met = putsPerSecondAt256 >= targets.putsPerSecondAt256 && ratioToBareAppend < targets.maxRatioToBareAppend;
  return {
    fileSystem,
    bareAppend,
    barePathMs,
    rows,
    syncsPerSecond: syncs.perSecond,
    putsPerSync: leaderSyncs === null ? null : syncs.result.perSecond / leaderSyncs,
    putsPerSecondAt256,
    ratioToBareAppend,
    targets,
    met,
  };
}

export function formatSpine(report: SpineReport): string {
  const {
    bareAppend,
    barePathMs,
    fileSystem,
    putsPerSecondAt256,
    putsPerSync,
    ratioToBareAppend,
    rows,
    syncsPerSecond,
  } = report;
  const micros = (row: SpineRow): string => row.memberMicrosPerOp.map((value) => formatNumber(value)).join(' + ');
  const head = [
    'work',
    'outstanding',
    '/s',
    'p50 ms',
    'p99 ms',
    'errors',
    'leader + followers µs',
    'client µs',
    'disk B/op',
  ];
  const body = rows.map((row) => [
    row.work,
    String(row.outstanding),
    formatNumber(row.perSecond),
    formatNumber(row.p50Ms),
    formatNumber(row.p99Ms),
    String(row.errors),
    micros(row),
    formatNumber(row.clientMicrosPerOp),
    formatNumber(row.diskBytesPerOp),
  ]);
  return [
    `file system ${fileSystem}; one bare append of 300 bytes and fdatasync: p50 ${formatNumber(bareAppend.file.p50Ms)} ms, p99 ${formatNumber(bareAppend.file.p99Ms)} ms;`,
    `one synced LevelDB put: p50 ${formatNumber(bareAppend.level.p50Ms)} ms, p99 ${formatNumber(bareAppend.level.p99Ms)} ms;`,
    `replicated LevelDB put over raw TCP: p50 ${formatNumber(barePathMs)} ms, ${formatNumber(barePathMs / bareAppend.file.p50Ms)} bare appends`,
    '',
    formatTable(head, body),
    '',
    `syncs per second of each member, leader first, 256 puts outstanding, under strace: ${syncsPerSecond.map((value) => formatNumber(value)).join(', ')}; puts per sync: ${formatNumber(putsPerSync)}`,
    `put/s at 256 outstanding: ${formatNumber(putsPerSecondAt256)}, target at least ${formatNumber(targets.putsPerSecondAt256)}: ${formatVerdict(putsPerSecondAt256 >= targets.putsPerSecondAt256)}`,
    `p50 of a put at 1 outstanding, relative to one bare append: ${formatNumber(ratioToBareAppend)}, target below ${targets.maxRatioToBareAppend}: ${formatVerdict(ratioToBareAppend < targets.maxRatioToBareAppend)}`,
  ].join('\n');
}
