import { mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { CostModel, type Predicted, type PutCost, perSecondDedicated, perSecondShared } from '../harness/cost-model.ts';
import { formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import { loadConclave, warmUp } from '../harness/load.ts';
import { defaultConnections } from '../harness/load-generator.ts';
import { RunDirectory } from '../harness/machine.ts';
import { ticksPerSecond } from '../harness/process-usage.ts';
import { median } from '../harness/statistics.ts';

const outstanding = 256;
const keys = 10_000;
const runs = 3;

/** The model is fitted to the training points and validated against the others. */
const points = [
  { members: 1, valueBytes: 256, isTraining: true },
  { members: 1, valueBytes: 16_384, isTraining: true },
  { members: 3, valueBytes: 256, isTraining: true },
  { members: 3, valueBytes: 1_024, isTraining: false },
  { members: 3, valueBytes: 4_096, isTraining: false },
  { members: 3, valueBytes: 16_384, isTraining: true },
  { members: 5, valueBytes: 256, isTraining: false },
  { members: 7, valueBytes: 256, isTraining: true },
] as const;

/** Maximum relative error of a prediction. */
const maxError = 0.3;

/** Target for the main thread's CPU time per small put in a cluster of one, which bounds the rate of any leader. */
const maxMainThreadMicros = 9;

export interface ScalingOptions {
  /** Duration of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Point {
  readonly isTraining: boolean;
  readonly perSecond: number;
  readonly cost: PutCost;
  readonly predicted: Predicted;
  readonly predictedPerSecond: number;
}

export interface ScalingReport {
  readonly fileSystem: string;
  readonly cores: number;
  readonly points: readonly Point[];
  /** Predicted throughput with one machine per member. */
  readonly dedicated: readonly { readonly members: number; readonly valueBytes: number; readonly perSecond: number }[];
  readonly maxError: number;
  readonly met: { readonly mainThread: boolean; readonly model: boolean };
}

/** Measures how the cost of a put scales with cluster and value size, and validates the cost model. */
export async function measureScaling({ directory, progress, seconds }: ScalingOptions): Promise<ScalingReport> {
  using runDirectory = new RunDirectory(directory);
  const measured: { readonly isTraining: boolean; readonly perSecond: number; readonly cost: PutCost }[] = [];
  for (const members of new Set(points.map((point) => point.members))) {
    progress(`${members} ${members === 1 ? 'member' : 'members'}`);
    const path = join(runDirectory.path, `${members}`);
    mkdirSync(path);
    await using cluster = await ConclaveCluster.start(path, { members });
    await warmUp(cluster);
    for (const { isTraining, valueBytes } of points.filter((point) => point.members === members)) {
      progress(`  values of ${valueBytes} bytes`);
      measured.push({ isTraining, ...(await measure(cluster, members, valueBytes, seconds)) });
    }
  }
  const model = new CostModel(measured.filter(({ isTraining }) => isTraining).map(({ cost }) => cost));
  const cores = availableParallelism();
  const compared = measured.map((point): Point => {
    const predicted = model.predict(point.cost.members, point.cost.valueBytes);
    return { ...point, predicted, predictedPerSecond: perSecondShared(predicted, cores) };
  });
  const dedicated = [3, 5, 7].flatMap((members) =>
    [256, 4_096].map((valueBytes) => {
      return { members, valueBytes, perSecond: perSecondDedicated(model.predict(members, valueBytes)) };
    }),
  );
  const met = {
    mainThread: mainThreadCost(compared) <= maxMainThreadMicros,
    model: compared.every((point) => point.isTraining || relativeError(point) <= maxError),
  };
  return { fileSystem: runDirectory.fileSystem, cores, points: compared, dedicated, maxError, met };
}

async function measure(
  cluster: ConclaveCluster,
  members: number,
  valueBytes: number,
  seconds: number,
): Promise<{ readonly perSecond: number; readonly cost: PutCost }> {
  const samples: { readonly perSecond: number; readonly cost: PutCost }[] = [];
  const [leader = 0] = cluster.pids;
  const task = { work: 'put', outstanding, connections: defaultConnections(outstanding), valueBytes, keys } as const;
  for (let run = 0; run < runs; run++) {
    let mainMicros = 0;
    const result = await loadConclave(cluster, { ...task, seconds, warmupSeconds: seconds / 4 }, (edge) => {
      mainMicros = mainThreadMicros(leader) - (edge === 'begin' ? 0 : mainMicros);
    });
    const [leaderMicros = Number.NaN, ...followerMicros] = result.members.map(
      ({ cpuMicros }) => cpuMicros / result.report.operations,
    );
    const cost = {
      members,
      valueBytes,
      leader: leaderMicros,
      leaderMain: mainMicros / result.report.operations,
      follower:
        followerMicros.length === 0
          ? null
          : followerMicros.reduce((sum, value) => sum + value, 0) / followerMicros.length,
      client: result.clientMicrosPerOp,
    };
    samples.push({ perSecond: result.perSecond, cost });
  }
  const medianRate = median(samples.map(({ perSecond }) => perSecond));
  return samples.find(({ perSecond }) => perSecond === medianRate) ?? samples[0]!;
}

/** Returns the CPU time of a process's main thread. */
function mainThreadMicros(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[11]) + Number(fields[12])) / ticksPerSecond()) * 1_000_000;
}

/** The first point is a cluster of one with small values. */
function mainThreadCost([first]: readonly Point[]): number {
  return first?.cost.leaderMain ?? Number.NaN;
}

function relativeError({ perSecond, predictedPerSecond }: Point): number {
  return Math.abs(predictedPerSecond / perSecond - 1);
}

export function formatScaling({
  dedicated,
  cores,
  fileSystem,
  met,
  points: compared,
  maxError: limit,
}: ScalingReport): string {
  const rows = compared.map((point) => {
    const { cost, isTraining, perSecond, predictedPerSecond } = point;
    const costs = [cost.leader, cost.leaderMain, cost.follower, cost.client].map(formatNumber);
    const verdict = isTraining ? 'training point' : `${formatNumber(100 * relativeError(point))}% off`;
    return [
      `${cost.members}`,
      formatNumber(cost.valueBytes),
      formatNumber(perSecond),
      ...costs,
      formatNumber(predictedPerSecond),
      verdict,
    ];
  });
  const head = [
    'members',
    'value bytes',
    'puts/s',
    'leader µs',
    'leader main thread',
    'each follower',
    'client',
    'model: puts/s',
    '',
  ];
  const limits = dedicated.map((row) => [`${row.members}`, formatNumber(row.valueBytes), formatNumber(row.perSecond)]);
  return [
    `file system ${fileSystem}; ${cores} processors for all members and the client; ${outstanding} puts outstanding`,
    '',
    formatMarkdownTable(head, rows),
    '',
    `main thread per small put with one member: ${formatNumber(mainThreadCost(compared))} µs, target ${maxMainThreadMicros}: ${formatVerdict(met.mainThread)}`,
    `predictions are within ${100 * limit}%: ${formatVerdict(met.model)}`,
    '',
    'Predicted with one machine per member:',
    '',
    formatMarkdownTable(['members', 'value bytes', 'puts/s at most'], limits),
  ].join('\n');
}
