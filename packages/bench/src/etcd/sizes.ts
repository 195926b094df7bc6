// Compares values of the sizes that documents and Kubernetes objects have, through the SDK and through the etcd API.
import { measureFanOut } from '../benchmarks/fan-out.ts';
import { alternate } from '../harness/alternate.ts';
import { formatNumber } from '../harness/format.ts';
import { fillKeys, loadConclave, prefilledKeys, type RunResult, type RunSize } from '../harness/load.ts';
import { defaultConnections } from '../harness/load-generator.ts';
import { trackUsage } from '../harness/process-usage.ts';
import { sum } from '../harness/statistics.ts';
import { rate } from './comparisons.ts';
import { type Clusters, type Context, withClusters } from './context.ts';
import { etcdApiOf, type GrpcTarget } from './etcd-load.ts';
import { medianResult } from './loads.ts';
import { atLeast, evaluate } from './rows.ts';

const kib = 1_024;
const apis = ['SDK', 'etcd API'] as const;

/** At these rates, V8 keeps optimizing for 25 seconds. After ten, the etcd API still takes a third more time. */
const plans = {
  quick: { jitSeconds: 1.5, warmupSeconds: 0.3, seconds: 0.7 },
  full: { jitSeconds: 25, warmupSeconds: 0.5, seconds: 3 },
} as const;

interface Workload {
  readonly name: string;
  readonly work: 'put' | 'cas' | 'get' | 'list' | 'watch';
  readonly valueBytes: number;
  readonly keys?: number;
  /** Requests in flight, or watchers with a connection each. */
  readonly outstanding?: number;
}

const workloads: readonly Workload[] = [
  { name: 'puts of 256 bytes', work: 'put', valueBytes: 256 },
  { name: 'puts of 4 KB', work: 'put', valueBytes: 4 * kib },
  { name: 'puts of 16 KB', work: 'put', valueBytes: 16 * kib },
  { name: 'puts of 128 KB', work: 'put', valueBytes: 128 * kib, keys: 200, outstanding: 8 },
  { name: 'compare-and-sets of 2 KB', work: 'cas', valueBytes: 2 * kib },
  { name: 'gets of 2 KB', work: 'get', valueBytes: 2 * kib },
  { name: 'lists of 500 values of 2 KB', work: 'list', valueBytes: 2 * kib, keys: 500, outstanding: 4 },
  { name: 'deliveries of 50 KB to 1,000 clients', work: 'watch', valueBytes: 50 * kib, keys: 1, outstanding: 1_000 },
];

export const sizeComparisons: readonly string[] = workloads.map(({ name }) => `size: ${name}`);

/**
 * Gives each workload new clusters, so that it does not pay for the garbage of the previous one. A quick run shares
 * them, so that its short warm-ups add up.
 */
export async function compareSizes(context: Context): Promise<void> {
  const selected = workloads.filter(({ name }) => context.isSelected(`size: ${name}`));
  for (const group of context.quick ? [selected] : selected.map((workload) => [workload])) {
    await withClusters({ ...context, etcdApi: true }, async (clusters) => {
      for (const workload of group) await compare(workload, clusters, context);
    });
  }
}

async function compare(workload: Workload, { etcd, ours }: Clusters, context: Context): Promise<void> {
  const { keys = 2_000, name, outstanding = 64, valueBytes, work } = workload;
  const { generator, quick, record } = context;
  const { jitSeconds, ...times } = quick ? plans.quick : plans.full;
  const size = { ...times, keys, valueBytes };
  if (work === 'get' || work === 'list') {
    for (const target of [etcd, etcdApiOf(ours)]) await generator.fill(target, keys, valueBytes);
    await fillKeys(ours, size);
    await etcd.settle();
  }

  const connections = work === 'watch' ? outstanding : defaultConnections(outstanding);
  const overGrpc = (target: GrpcTarget) => async (run: RunSize) =>
    generator.measure(target, work, run, { out: outstanding, n: outstanding, conns: connections });
  const systems = {
    etcd: overGrpc(etcd),
    'etcd API': overGrpc(etcdApiOf(ours)),
    SDK: async (run: RunSize): Promise<RunResult> =>
      work === 'watch'
        ? measureFanOut(ours, { ...run, connections, watchers: outstanding, undelivered: 1 })
        : loadConclave(ours, { ...run, ...prefilledKeys, work, outstanding, connections }),
  };
  const readUsage = trackUsage(ours.pids);
  const firstRevision = await ours.revision();
  // A thousand TLS handshakes take seconds, so a quick run connects the watchers only once.
  const isSingleRun = quick && work === 'watch';
  if (!isSingleRun) for (const api of apis) await systems[api]({ ...size, seconds: jitSeconds, warmupSeconds: 0 });
  const runs = await alternate(['SDK', 'etcd', 'etcd API'], isSingleRun ? 1 : context.rounds, async (system) =>
    systems[system](
      isSingleRun ? { ...size, seconds: context.rounds * size.seconds, warmupSeconds: jitSeconds } : size,
    ),
  );
  const putBytes = ((await ours.revision()) - firstRevision) * valueBytes;
  const diskWrites = readUsage().map(({ writtenBytes }) => formatNumber(writtenBytes && writtenBytes / putBytes));
  record({
    rows: apis.flatMap((api) => evaluate([atLeast(`${name}, ${api}`, null, rate)], runs[api], runs.etcd)),
    measurements: apis.map((api) => ({
      name: `${name}, ${api}`,
      ours: medianResult(runs[api]),
      etcd: medianResult(runs.etcd),
    })),
    notes: work === 'put' && !quick ? [`${name}: the members write each byte ${diskWrites.join(', ')} times`] : [],
    errors: sum(Object.values(runs).flatMap((results) => results.map(({ errors }) => errors))),
  });
}
