import { setTimeout as sleep } from 'node:timers/promises';
import type { ConclaveCluster } from './conclave-cluster.ts';
import { type LoadOptions, type LoadReport, runLoad } from './load-generator.ts';
import { trackUsage, type Usage } from './process-usage.ts';
import { sum } from './statistics.ts';

/** The result of one run, in a form common to Conclave and etcd. */
export interface RunResult {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly errors: number;
  /** CPU of all members together, per operation. */
  readonly serverMicrosPerOp: number;
  readonly clientMicrosPerOp: number;
}

/** The duration and data size of a run. */
export interface RunSize {
  readonly valueBytes: number;
  readonly keys: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
}

/** A workload that both load generators implement. */
export interface Task extends RunSize {
  readonly work: LoadOptions['work'];
  readonly outstanding: number;
  readonly connections: number;
}

export interface ConclaveRunResult extends RunResult {
  readonly report: LoadReport;
  /** Resource usage of each member during the measurement window, leader first. */
  readonly members: readonly Usage[];
}

/** Options that reuse the keys from `fillKeys`, so that one run's cleanup does not disturb the next run. */
export const prefilledKeys = { prefix: 'bench/', keep: true, filled: true } as const;

/** Runs a workload through the SDK in this process and records the members' resource usage. */
export async function loadConclave(
  cluster: ConclaveCluster,
  task: Task & Partial<typeof prefilledKeys>,
  onMeasuredTime: (edge: 'begin' | 'end') => void = () => {},
): Promise<ConclaveRunResult> {
  let readUsage = trackUsage([]);
  let members: readonly Usage[] = [];
  const report = await runLoad({
    ...task,
    endpoints: cluster.endpoints,
    connect: cluster.clients(),
    onMeasuredTime: (edge) => {
      if (edge === 'begin') readUsage = trackUsage(cluster.pids);
      else members = readUsage();
      onMeasuredTime(edge);
    },
  });
  const cpuMicros = members.reduce((total, member) => total + member.cpuMicros, 0);
  return {
    perSecond: report.opsPerSecond,
    p50Ms: report.p50Ms,
    p99Ms: report.p99Ms,
    errors: report.errors,
    serverMicrosPerOp: cpuMicros / report.operations,
    clientMicrosPerOp: report.clientCpuMicrosPerOp,
    report,
    members,
  };
}

/** V8 needs this long to optimize the code of a workload. */
export const jitSeconds = 10;

const warmUpSeconds = 2;

/** Runs some load so that the JIT has compiled the members' hot paths. */
export async function warmUp(cluster: ConclaveCluster): Promise<void> {
  const load = { outstanding: 64, seconds: warmUpSeconds, warmupSeconds: 0, endpoints: cluster.endpoints };
  for (const work of ['put', 'get'] as const) await runLoad({ ...load, work, connect: cluster.clients() });
}

/** Writes every key once. */
export async function fillKeys(
  cluster: ConclaveCluster,
  { keys, valueBytes }: Pick<RunSize, 'keys' | 'valueBytes'>,
): Promise<void> {
  const shortest = { outstanding: 64, seconds: 0.01, warmupSeconds: 0 };
  const keyOptions = { ...prefilledKeys, filled: false };
  await runLoad({
    work: 'get',
    ...shortest,
    ...keyOptions,
    keys,
    valueBytes,
    endpoints: cluster.endpoints,
    connect: cluster.clients(),
  });
}

/** Measures throughput and CPU cost of a load that is already running. Calls `operations` once at the end. */
export async function measureFor(
  { pids }: Pick<ConclaveCluster, 'pids'>,
  seconds: number,
  operations: () => number,
): Promise<Pick<RunResult, 'perSecond' | 'serverMicrosPerOp' | 'clientMicrosPerOp'>> {
  const [startMs, readUsage] = [performance.now(), trackUsage([process.pid, ...pids])];
  await sleep(seconds * 1_000);
  const elapsedSeconds = (performance.now() - startMs) / 1_000;
  const count = operations();
  const [clientMicros = Number.NaN, ...memberMicros] = readUsage().map(({ cpuMicros }) => cpuMicros);
  return {
    perSecond: count / elapsedSeconds,
    serverMicrosPerOp: sum(memberMicros) / count,
    clientMicrosPerOp: clientMicros / count,
  };
}
