// Runs etcd's Go client against etcd and against Conclave's etcd API in turn.

import { cpus } from 'node:os';
import { alternate } from '../harness/alternate.ts';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import { jitSeconds, type RunResult, type RunSize } from '../harness/load.ts';
import { defaultConnections } from '../harness/load-generator.ts';
import { RunDirectory } from '../harness/machine.ts';
import { select } from '../harness/selection.ts';
import { sum } from '../harness/statistics.ts';
import { EtcdCluster, etcdVersion } from './etcd-cluster.ts';
import { EtcdLoad, etcdApiOf, type Flags } from './etcd-load.ts';
import { medianResult } from './loads.ts';
import { type MemberStart, measureMemberStarts } from './member-start.ts';
import { checkPackages, type SideBySideOptions } from './side-by-side.ts';

const systems = ['etcd', 'Conclave'] as const;
type System = (typeof systems)[number];

interface Workload {
  readonly name: string;
  readonly work: 'put' | 'get' | 'watch';
  readonly flags: Flags;
  /** Minimum ratio of Conclave's throughput to etcd's. */
  readonly target: number;
}

const inFlight = { out: 256, conns: defaultConnections(256) };
const watchers = { n: 10_000, conns: 100 };

/** The read comes last, because etcd must settle after the writes. */
const workloads: readonly Workload[] = [
  { name: 'puts, 256 in flight', work: 'put', flags: inFlight, target: 1 },
  { name: 'events, 10,000 watchers, 1 undelivered', work: 'watch', flags: { ...watchers, window: 1 }, target: 2 },
  { name: 'events, 10,000 watchers, 32 undelivered', work: 'watch', flags: { ...watchers, window: 32 }, target: 2 },
  { name: 'gets, 256 in flight', work: 'get', flags: inFlight, target: 1 },
];
const starts = 'start';

const valueBytes = 256;
const runSizes = {
  quick: { rounds: 2, startRounds: 3, seconds: 2, warmupSeconds: 1, keys: 4_000, valueBytes },
  full: { rounds: 5, startRounds: 15, seconds: 5, warmupSeconds: 2, keys: 100_000, valueBytes },
} as const;

/** The median results of one workload. */
interface Measurement {
  readonly name: string;
  readonly target: number;
  readonly results: Readonly<Record<System, RunResult>>;
  /** Failed operations in all runs. */
  readonly errors: number;
  readonly met: boolean;
}

export interface EtcdApiReport {
  readonly etcdVersion: string;
  readonly fileSystem: string;
  readonly measurements: readonly Measurement[];
  readonly starts: Readonly<Record<'plain' | 'etcd', MemberStart>> | null;
  readonly met: boolean;
}

/** @throws CannotRunError if a prerequisite is missing or `only` matches nothing. */
export async function measureEtcdApi(options: SideBySideOptions): Promise<EtcdApiReport> {
  const { directory, etcd, only, quick } = options;
  const names = select([...workloads.map(({ name }) => name), starts], only);
  checkPackages(etcd);
  using runDirectory = new RunDirectory(directory);
  const { fileSystem, path } = runDirectory;
  const size = quick ? runSizes.quick : runSizes.full;
  const selected = workloads.filter(({ name }) => names.includes(name));
  const measurements = selected.length === 0 ? [] : await measureWorkloads(selected, path, size, options);
  return {
    etcdVersion: await etcdVersion(etcd),
    fileSystem,
    measurements,
    starts: names.includes(starts) ? await measureMemberStarts(path, size.startRounds) : null,
    met: measurements.every(({ met }) => met),
  };
}

async function measureWorkloads(
  selected: readonly Workload[],
  directory: string,
  size: RunSize & { readonly rounds: number },
  { etcd: command, progress }: SideBySideOptions,
): Promise<Measurement[]> {
  progress('building the load generator and starting the servers');
  const generator = await EtcdLoad.build();
  await using etcd = await EtcdCluster.start(command, directory);
  await using cluster = await ConclaveCluster.start(directory, { etcd: true });
  const ours = etcdApiOf(cluster);
  for (const target of [etcd, ours]) await generator.fill(target, size.keys, valueBytes);

  const measurements: Measurement[] = [];
  for (const { flags, name, target, work } of selected) {
    progress(name);
    if (work === 'get') await etcd.settle();
    const targets = { etcd, Conclave: ours };
    const run = async (system: System): Promise<RunResult> => generator.measure(targets[system], work, size, flags);
    await generator.measure(ours, work, { ...size, seconds: jitSeconds }, flags);
    const runs = await alternate(systems, size.rounds, run);
    const results = { etcd: medianResult(runs.etcd), Conclave: medianResult(runs.Conclave) };
    const errors = sum(systems.flatMap((system) => runs[system].map((result) => result.errors)));
    const met = errors === 0 && results.Conclave.perSecond >= target * results.etcd.perSecond;
    measurements.push({ name, target, results, errors, met });
  }
  return measurements;
}

/** Formats the report as Markdown for docs/internals/benchmarks.md. */
export function formatEtcdApi(report: EtcdApiReport): string {
  const head = ['work', 'server', 'per second', 'ratio', 'p50 ms', 'p99 ms', 'server µs', 'client µs', 'target'];
  const rows = report.measurements.flatMap(({ met, name, results, target }) =>
    systems.map((system) => {
      const { clientMicrosPerOp, p50Ms, p99Ms, perSecond, serverMicrosPerOp } = results[system];
      const ratio = perSecond / results.etcd.perSecond;
      return [
        system === 'etcd' ? name : '',
        system,
        ...[perSecond, ratio, p50Ms, p99Ms, serverMicrosPerOp, clientMicrosPerOp].map(formatNumber),
        system === 'Conclave' ? `≥ ${formatNumber(target)}, ${formatVerdict(met)}` : '',
      ];
    }),
  );
  const formatStart = (flag: string, { readyMs, residentMiB }: MemberStart): string =>
    `- a member ${flag} is ready after ${formatNumber(readyMs)} ms and has ${formatNumber(residentMiB)} MiB resident`;
  return [
    ...(rows.length === 0 ? [] : [formatMarkdownTable(head, rows), '']),
    `- ${cpus().length} cores, Node.js ${process.versions.node}, ${report.etcdVersion}, ${report.fileSystem}`,
    `- failed operations: ${sum(report.measurements.map(({ errors }) => errors))}`,
    ...(report.starts === null
      ? []
      : [formatStart('without --etcd', report.starts.plain), formatStart('with --etcd', report.starts.etcd)]),
  ].join('\n');
}
