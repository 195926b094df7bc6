import { alternate } from '../harness/alternate.ts';
import { formatNumber } from '../harness/format.ts';
import { fillKeys, jitSeconds, loadConclave, prefilledKeys, type RunResult, type RunSize } from '../harness/load.ts';
import { countSyncs } from '../harness/process-usage.ts';
import { median, sum } from '../harness/statistics.ts';
import { type Comparison, readComparisons, type Systems, writeComparisons } from './comparisons.ts';
import { type Context, withClusters } from './context.ts';
import { evaluate } from './rows.ts';

const syncs = 'syncs';
export const loadComparisons: readonly string[] = [
  ...[...writeComparisons, ...readComparisons].map(({ name }) => name),
  syncs,
];

/** Keeps both clusters running and alternates the load between them, so background noise affects both. */
export async function compareLoads(context: Context): Promise<void> {
  const { generator, isSelected, record, size } = context;
  await withClusters(context, async ({ etcd, ours }) => {
    const systems: Systems = { ours, etcd, generator };
    await generator.fill(etcd, size.keys, size.valueBytes);
    await fillKeys(ours, size);
    for (const comparisons of [writeComparisons, readComparisons]) {
      const selected = comparisons.filter(({ name }) => isSelected(name));
      if (comparisons === readComparisons && selected.length > 0) await etcd.settle();
      for (const comparison of selected) await compare(comparison, systems, context);
    }
    if (isSelected(syncs)) record({ notes: [await compareSyncs(systems, size)] });
  });
}

async function compare(comparison: Comparison, systems: Systems, context: Context): Promise<void> {
  const { criteria, hasSlowSetup, name, note } = comparison;
  const { record, size } = context;
  const rounds = hasSlowSetup === true ? context.slowSetupRounds : context.rounds;
  await comparison.ours(systems, { ...size, seconds: jitSeconds - size.warmupSeconds });
  const { etcd, ours } = await alternate(['etcd', 'ours'], rounds, async (side) => comparison[side](systems, size));
  record({
    rows: evaluate(criteria, ours, etcd),
    measurements: [{ name, ours: medianResult(ours), etcd: medianResult(etcd) }],
    errors: sum([...ours, ...etcd].map(({ errors }) => errors)),
  });
  if (note !== undefined) record({ notes: [await note(systems, size)] });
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
