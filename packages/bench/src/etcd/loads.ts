import { DevCluster } from '../harness/dev-cluster.ts';
import { formatNumber } from '../harness/format.ts';
import { fillKeys, jitSeconds, loadConclave, prefilledKeys, type RunResult, type RunSize } from '../harness/load.ts';
import { countSyncs } from '../harness/process-usage.ts';
import { median } from '../harness/statistics.ts';
import { type Comparison, readComparisons, type Systems, writeComparisons } from './comparisons.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import type { EtcdLoad } from './etcd-load.ts';
import { evaluate, type Row } from './rows.ts';

export interface LoadsOptions {
  readonly directory: string;
  readonly etcd: string;
  readonly generator: EtcdLoad;
  readonly size: RunSize;
  readonly rounds: number;
  readonly slowSetupRounds: number;
  readonly isSelected: (name: string) => boolean;
  readonly progress: (text: string) => void;
}

/** The median results of one comparison. */
export interface Measurement {
  readonly name: string;
  readonly ours: RunResult;
  readonly etcd: RunResult;
}

export interface LoadsReport {
  readonly rows: readonly Row[];
  readonly measurements: readonly Measurement[];
  readonly notes: readonly string[];
  readonly errors: number;
}

/** Keeps both clusters running and alternates the load between them, so background noise affects both. */
export async function compareLoads(options: LoadsOptions): Promise<LoadsReport> {
  const { slowSetupRounds, directory, size, generator, rounds, progress, isSelected } = options;
  await using etcd = await EtcdCluster.start(options.etcd, directory);
  await using ours = await DevCluster.start(directory);
  const systems: Systems = { ours, etcd, generator };
  const notes: string[] = [];
  progress('writing the keys');
  await generator.fill(etcd, size.keys, size.valueBytes);
  await fillKeys(ours, size);
  const rows: Row[] = [];
  const measurements: Measurement[] = [];
  let errors = 0;
  for (const comparisons of [writeComparisons, readComparisons]) {
    const selected = comparisons.filter(({ name }) => isSelected(name));
    if (comparisons === readComparisons && selected.length > 0) await etcd.settle();
    for (const comparison of selected) {
      progress(comparison.name);
      const runs = await runAlternating(
        comparison,
        systems,
        size,
        comparison.hasSlowSetup === true ? slowSetupRounds : rounds,
      );
      errors += [...runs.ours, ...runs.etcd].reduce((total, run) => total + run.errors, 0);
      rows.push(...evaluate(comparison.criteria, runs.ours, runs.etcd));
      measurements.push({ name: comparison.name, ours: medianResult(runs.ours), etcd: medianResult(runs.etcd) });
      if (comparison.note !== undefined) notes.push(await comparison.note(systems, size));
    }
  }
  if (isSelected(syncs)) {
    progress(syncs);
    notes.push(await compareSyncs(systems, size));
  }
  return { rows, measurements, notes, errors };
}

export const syncs = 'syncs';

async function runAlternating(
  comparison: Comparison,
  systems: Systems,
  size: RunSize,
  rounds: number,
): Promise<{ readonly ours: readonly RunResult[]; readonly etcd: readonly RunResult[] }> {
  const runs: { readonly ours: RunResult[]; readonly etcd: RunResult[] } = { ours: [], etcd: [] };
  await comparison.ours(systems, { ...size, seconds: jitSeconds - size.warmupSeconds });
  for (let round = 0; round < rounds; round++) {
    runs.etcd.push(await comparison.etcd(systems, size));
    runs.ours.push(await comparison.ours(systems, size));
  }
  return runs;
}

export function medianResult(runs: readonly RunResult[]): RunResult {
  const pick = (name: keyof RunResult): number => median(runs.map((run) => run[name]));
  return {
    perSecond: pick('perSecond'),
    p50Ms: pick('p50Ms'),
    p99Ms: pick('p99Ms'),
    errors: pick('errors'),
    serverMicrosPerOp: pick('serverMicrosPerOp'),
    clientMicrosPerOp: pick('clientMicrosPerOp'),
  };
}

async function compareSyncs({ etcd, generator, ours }: Systems, size: RunSize): Promise<string> {
  const load = { outstanding: 256, connections: 16 };
  const conclaveSyncs = await countSyncs(ours.pids, async () =>
    loadConclave(ours, { ...size, ...load, ...prefilledKeys, work: 'put' }),
  );
  const etcdSyncs = await countSyncs(etcd.pids, async () =>
    generator.measure(etcd, 'put', size, { out: load.outstanding, conns: load.connections }),
  );
  const formatRates = ({ perSecond }: typeof conclaveSyncs | typeof etcdSyncs): string =>
    perSecond.map((value) => formatNumber(value)).join(', ');
  return `syncs per second of each member, leader first, ${load.outstanding} puts outstanding, under strace: Conclave ${formatRates(conclaveSyncs)}; etcd ${formatRates(etcdSyncs)}`;
}
