// Measures what the recommended setup costs an application: TLS, a token, and a cluster that it shares with another.
import { fork } from 'node:child_process';
import { on } from 'node:events';
import { join } from 'node:path';
import { connect } from '@conclave/client';
import { alternate } from '../harness/alternate.ts';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatMarkdownRow, formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import { fillKeys, prefilledKeys } from '../harness/load.ts';
import { type LoadReport, runLoad } from '../harness/load-generator.ts';
import { RunDirectory } from '../harness/machine.ts';
import { addPrincipal } from '../harness/production-cluster.ts';
import { select } from '../harness/selection.ts';
import { median, sum } from '../harness/statistics.ts';

/** `target` is the minimum rate with TLS, tokens and the neighbor, relative to the plain rate. */
const workloads = [
  { name: 'lock cycles', work: 'lock', outstanding: 64, keys: 0, valueBytes: 0, target: 0.9 },
  { name: 'puts of 16 KB', work: 'put', outstanding: 64, keys: 2_000, valueBytes: 16_384, target: 0.9 },
  { name: 'gets of 2 KB', work: 'get', outstanding: 64, keys: 2_000, valueBytes: 2_048, target: 0.8 },
  { name: 'lists of 1 MB', work: 'list', outstanding: 4, keys: 500, valueBytes: 2_048, target: 0.65 },
] as const;

/** Load on each cluster before the first slice. */
const jitSeconds = 3;
/** Load at the start of each slice that does not count. */
const warmupSeconds = 0.2;

export interface SecurityOptions {
  readonly only: string;
  readonly rounds: number;
  /** The length of one slice. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface SecurityRow {
  readonly name: string;
  readonly plainPerSecond: number;
  /** For each round, the rate with TLS and tokens relative to the plain one. */
  readonly secureRatios: readonly number[];
  /** The same while the neighbor reads. */
  readonly sharedRatios: readonly number[];
  readonly neighborP50Ms: number;
  readonly errors: number;
  readonly target: number;
  readonly met: boolean;
}

export interface SecurityReport {
  readonly rows: readonly SecurityRow[];
  readonly met: boolean;
}

interface Neighbor extends Disposable {
  /** Reads for this long, and returns the time of each read in milliseconds. */
  read(seconds: number): Promise<number[]>;
}

interface Setup {
  readonly plain: ConclaveCluster;
  readonly secure: ConclaveCluster;
  readonly neighbor: Neighbor;
}

export async function measureSecurity(options: SecurityOptions): Promise<SecurityReport> {
  const names = workloads.map(({ name }) => name);
  const selected = select(names, options.only);
  using runDirectory = new RunDirectory(options.directory);
  await using plain = await ConclaveCluster.start(runDirectory.path);
  await using secure = await ConclaveCluster.start(runDirectory.path, { secure: true });
  using neighbor = await startNeighbor(secure);
  const rows: SecurityRow[] = [];
  options.progress(formatMarkdownRow(head));
  for (const workload of workloads.filter(({ name }) => selected.includes(name))) {
    const row = await measureRow(workload, { plain, secure, neighbor }, options);
    options.progress(formatMarkdownRow(toCells(row)));
    rows.push(row);
  }
  return { rows, met: rows.every(({ met }) => met) };
}

async function measureRow(
  { name, target, ...load }: (typeof workloads)[number],
  { neighbor, plain, secure }: Setup,
  { rounds, seconds }: SecurityOptions,
): Promise<SecurityRow> {
  const run = async (cluster: ConclaveCluster, runSeconds: number): Promise<LoadReport> =>
    runLoad({
      ...load,
      ...prefilledKeys,
      seconds: runSeconds,
      warmupSeconds,
      endpoints: cluster.endpoints,
      connect: async () => cluster.connectToLeader(),
    });
  for (const cluster of [plain, secure]) {
    if (load.work === 'get' || load.work === 'list') await fillKeys(cluster, load);
    await run(cluster, jitSeconds);
  }

  const neighborMs: number[] = [];
  // Both clusters get two slices, or V8 would optimize one of them sooner.
  const runs = await alternate(['secure', 'plain', 'shared', 'plainAgain'], rounds, async (variant) => {
    const [report, timesMs] = await Promise.all([
      run(variant.startsWith('plain') ? plain : secure, seconds),
      neighbor.read(variant === 'shared' ? warmupSeconds + seconds : 0),
    ]);
    neighborMs.push(...timesMs);
    return report;
  });
  const plainRates = runs.plain.map((first, round) => (first.opsPerSecond + runs.plainAgain[round]!.opsPerSecond) / 2);
  const toRatio = ({ opsPerSecond }: LoadReport, round: number): number => opsPerSecond / plainRates[round]!;
  const sharedRatios = runs.shared.map(toRatio);
  const errors = sum(Object.values(runs).flatMap((reports) => reports.map((report) => report.errors)));
  return {
    name,
    plainPerSecond: median(plainRates),
    secureRatios: runs.secure.map(toRatio),
    sharedRatios,
    neighborP50Ms: median(neighborMs),
    errors,
    target,
    met: errors === 0 && median(sharedRatios) >= target,
  };
}

async function startNeighbor({ access, adminAccess, endpoints }: ConclaveCluster): Promise<Neighbor> {
  await using admin = await connect(adminAccess);
  const credentials = await addPrincipal(admin, 'neighbor', ['keys read,write neighbor/']);
  const atLeader = { ...access, credentials, endpoints: endpoints.slice(0, 1) };
  const child = fork(join(import.meta.dirname, 'security.process.ts'), [JSON.stringify(atLeader)]);
  const messages: AsyncIterator<unknown[]> = on(child, 'message', { close: ['disconnect'] });
  const receive = async (): Promise<number[]> => {
    const next = await messages.next();
    if (next.done === true) throw new Error("the neighbor's process has exited");
    return next.value[0] as number[];
  };
  await receive();
  return {
    read: async (seconds) => {
      child.send(seconds);
      return receive();
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}

const head = [
  'Work',
  'Plain, per second',
  'TLS and tokens',
  'And a neighbor',
  "Neighbor's median, ms",
  'Errors',
  'Target',
];

function toCells(row: SecurityRow): string[] {
  return [
    row.name,
    formatNumber(row.plainPerSecond),
    formatRatios(row.secureRatios),
    formatRatios(row.sharedRatios),
    formatNumber(row.neighborP50Ms),
    `${row.errors}`,
    `≥ ${formatNumber(row.target)}, ${formatVerdict(row.met)}`,
  ];
}

function formatRatios(ratios: readonly number[]): string {
  const [middle, min, max] = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map(formatNumber);
  return `${middle} (${min} … ${max})`;
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatSecurity({ rows }: SecurityReport): string {
  return formatMarkdownTable(head, rows.map(toCells));
}
