// Compares values of the sizes that documents and Kubernetes objects have, through the SDK and through the etcd API.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { measureFanOut } from '../benchmarks/fan-out.ts';
import { DevCluster } from '../harness/dev-cluster.ts';
import { formatNumber } from '../harness/format.ts';
import { fillKeys, loadConclave, prefilledKeys, type RunResult, type RunSize } from '../harness/load.ts';
import { defaultConnections } from '../harness/load-generator.ts';
import { trackUsage } from '../harness/process-usage.ts';
import { sum } from '../harness/statistics.ts';
import { rate } from './comparisons.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import type { GrpcTarget } from './etcd-load.ts';
import { startFloor } from './floor/floor.ts';
import { type LoadsOptions, type LoadsReport, medianResult } from './loads.ts';
import { atLeast, evaluate } from './rows.ts';

const kib = 1_024;
const apis = ['SDK', 'etcd API'] as const;
type Api = (typeof apis)[number];

const floorKinds = { put: 'write', cas: 'write', get: 'read', list: 'read', watch: 'watch' } as const;
/** Each run needs only to connect, because all systems are warmed up once. */
const warmupSeconds = 0.5;
/** At these rates, V8 keeps optimizing for this long. After ten seconds, the etcd API still takes a third more time. */
const steadySeconds = 25;
/** The floor has little code for V8 to optimize. */
const floorJitSeconds = 2;

interface Workload {
  readonly name: string;
  readonly work: keyof typeof floorKinds;
  readonly valueBytes: number;
  readonly keys: number;
  /** Requests in flight, or watchers with a connection each. */
  readonly outstanding: number;
  /** Minimum ratios to etcd's throughput. */
  readonly targets: Readonly<Record<Api, number>>;
}

function workload(
  name: string,
  work: Workload['work'],
  valueBytes: number,
  [sdk, api]: readonly [number, number],
  { keys = 2_000, outstanding = 64 } = {},
): Workload {
  return { name, work, valueBytes, keys, outstanding, targets: { SDK: sdk, 'etcd API': api } };
}

const workloads: readonly Workload[] = [
  workload('puts of 256 bytes', 'put', 256, [2.2, 1.2]),
  workload('puts of 4 KB', 'put', 4 * kib, [1.8, 1.1]),
  workload('puts of 16 KB', 'put', 16 * kib, [1.2, 1]),
  workload('puts of 128 KB', 'put', 128 * kib, [1.2, 1], { keys: 200, outstanding: 8 }),
  workload('compare-and-sets of 2 KB', 'cas', 2 * kib, [2, 1.1]),
  workload('gets of 2 KB', 'get', 2 * kib, [3.5, 1.2]),
  workload('lists of 500 values of 2 KB', 'list', 2 * kib, [1.5, 1], { keys: 500, outstanding: 4 }),
  workload('deliveries of 50 KB to 1,000 clients', 'watch', 50 * kib, [1, 1], { keys: 1, outstanding: 1_000 }),
];

export const sizeComparisons: readonly string[] = workloads.map(({ name }) => `size: ${name}`);

type SizesOptions = Omit<LoadsOptions, 'slowSetupRounds'>;

/** Each workload gets new clusters, so that it does not pay for the garbage of the previous one. */
export async function compareSizes(options: SizesOptions): Promise<LoadsReport> {
  const reports: LoadsReport[] = [];
  for (const selected of workloads.filter(({ name }) => options.isSelected(`size: ${name}`))) {
    const directory = join(options.directory, 'sizes');
    options.progress(selected.name);
    await mkdir(directory);
    reports.push(await compare(selected, { ...options, directory }));
    await rm(directory, { recursive: true });
  }
  return {
    rows: reports.flatMap(({ rows }) => rows),
    measurements: reports.flatMap(({ measurements }) => measurements),
    notes: reports.flatMap(({ notes }) => notes),
    errors: sum(reports.map(({ errors }) => errors)),
  };
}

async function compare(selected: Workload, options: SizesOptions): Promise<LoadsReport> {
  const { keys, name, outstanding, targets, valueBytes, work } = selected;
  const { directory, generator, rounds } = options;
  const size = { ...options.size, keys, valueBytes, warmupSeconds };
  await using etcd = await EtcdCluster.start(options.etcd, directory);
  await using ours = await DevCluster.start(directory, { flags: ['--etcd'] });
  await using floor = await startFloor(directory, valueBytes, work === 'list' ? keys : 1);
  const adapter = { endpoints: ours.endpoints.map((url) => new URL(url).host), pids: ours.pids };
  if (work === 'get' || work === 'list') {
    for (const target of [etcd, adapter]) await generator.fill(target, keys, valueBytes);
    await fillKeys(ours, size);
    await etcd.settle();
  }

  const connections = work === 'watch' ? outstanding : defaultConnections(outstanding);
  const overGrpc = (target: GrpcTarget) => async (run: RunSize) =>
    generator.measure(target, work, run, { out: outstanding, n: outstanding, conns: connections });
  const systems = {
    etcd: overGrpc(etcd),
    'etcd API': overGrpc(adapter),
    SDK: async (run: RunSize): Promise<RunResult> =>
      work === 'watch'
        ? measureFanOut(ours, { ...run, connections, watchers: outstanding, undelivered: 1 })
        : loadConclave(ours, { ...run, ...prefilledKeys, work, outstanding, connections }),
    'etcd API floor': overGrpc(floor),
    'SDK floor': async (run: RunSize) => floor.load({ ...run, kind: floorKinds[work], outstanding, connections }),
  };
  const floors = apis.map((api) => `${api} floor` as const);
  const readUsage = trackUsage(ours.pids);
  const firstRevision = await ours.revision();
  for (const api of apis) await systems[api]({ ...size, seconds: steadySeconds, warmupSeconds: 0 });
  for (const system of floors) await systems[system]({ ...size, seconds: floorJitSeconds, warmupSeconds: 0 });
  const order = ['etcd', ...apis, ...floors] as const;
  const runs = {} as Record<keyof typeof systems, RunResult[]>;
  for (let round = 0; round < rounds; round++) {
    for (const system of order) (runs[system] ??= []).push(await systems[system](size));
  }
  const putBytes = ((await ours.revision()) - firstRevision) * valueBytes;
  const diskWrites = readUsage().map(({ writtenBytes }) => formatNumber(writtenBytes && writtenBytes / putBytes));
  const floorRatios = floors.map((system) =>
    formatNumber(medianResult(runs[system]).perSecond / medianResult(runs.etcd).perSecond),
  );
  return {
    rows: apis.flatMap((api) => evaluate([atLeast(`${name}, ${api}`, targets[api], rate)], runs[api], runs.etcd)),
    measurements: apis.map((api) => ({
      name: `${name}, ${api}`,
      ours: medianResult(runs[api]),
      etcd: medianResult(runs.etcd),
    })),
    notes: [
      `${name}: the floors of the SDK and the etcd API reach ${floorRatios.join(' and ')} times etcd's rate`,
      ...(work === 'put' ? [`${name}: the members write each byte ${diskWrites.join(', ')} times`] : []),
    ],
    errors: sum(Object.values(runs).flatMap((results) => results.map(({ errors }) => errors))),
  };
}
