import { mkdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defaultConnections } from '@conclave/load';
import { ConclaveCluster } from '../conclave-cluster.ts';
import { loadConclave, warmUp } from '../conclave-load.ts';
import { Workplace } from '../file-system.ts';
import { ticksPerSecond } from '../process-usage.ts';
import { median } from '../statistics.ts';
import { markdownTable, shown } from '../table.ts';
import { CostModel, type Predicted, type PutCost, perSecondApart, perSecondShared } from './cost-model.ts';

const outstanding = 256;
const keys = 10_000;
const runs = 3;

/** What the model is made of, and what it has to predict. Ordered by members: a cluster is started for each number of them. */
const points = [
  { members: 1, valueBytes: 256, isKnown: true },
  { members: 1, valueBytes: 16_384, isKnown: true },
  { members: 3, valueBytes: 256, isKnown: true },
  { members: 3, valueBytes: 1_024, isKnown: false },
  { members: 3, valueBytes: 4_096, isKnown: false },
  { members: 3, valueBytes: 16_384, isKnown: true },
  { members: 5, valueBytes: 256, isKnown: false },
  { members: 7, valueBytes: 256, isKnown: true },
] as const;

/** How far a prediction may be off. */
const maxError = 0.3;

export interface ScalingOptions {
  /** Of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly say: (text: string) => void;
}

interface Point {
  readonly isKnown: boolean;
  readonly perSecond: number;
  readonly cost: PutCost;
  readonly predicted: Predicted;
  readonly predictedPerSecond: number;
}

export interface ScalingReport {
  readonly fileSystem: string;
  readonly cores: number;
  readonly points: readonly Point[];
  /** With a machine for each member. */
  readonly apart: readonly { readonly members: number; readonly valueBytes: number; readonly perSecond: number }[];
  readonly maxError: number;
  readonly met: boolean;
}

/** What a put costs with more members and larger values, and whether a model of a few numbers says so beforehand. */
export async function measureScaling({ directory, say, seconds }: ScalingOptions): Promise<ScalingReport> {
  using workplace = new Workplace(directory);
  const measured: { readonly isKnown: boolean; readonly perSecond: number; readonly cost: PutCost }[] = [];
  for (const members of new Set(points.map((point) => point.members))) {
    say(`${members} ${members === 1 ? 'member' : 'members'}`);
    const place = join(workplace.directory, `${members}`);
    mkdirSync(place);
    await using cluster = await ConclaveCluster.start(place, { members });
    await warmUp(cluster);
    for (const { isKnown, valueBytes } of points.filter((point) => point.members === members)) {
      say(`  values of ${valueBytes} bytes`);
      measured.push({ isKnown, ...(await measure(cluster, members, valueBytes, seconds)) });
    }
  }
  const model = new CostModel(measured.filter(({ isKnown }) => isKnown).map(({ cost }) => cost));
  const cores = availableParallelism();
  const compared = measured.map((point): Point => {
    const predicted = model.predict(point.cost.members, point.cost.valueBytes);
    return { ...point, predicted, predictedPerSecond: perSecondShared(predicted, cores) };
  });
  const apart = [3, 5, 7].flatMap((members) =>
    [256, 4_096].map((valueBytes) => {
      return { members, valueBytes, perSecond: perSecondApart(model.predict(members, valueBytes)) };
    }),
  );
  const met = compared.every((point) => point.isKnown || errorOf(point) <= maxError);
  return { fileSystem: workplace.fileSystem, cores, points: compared, apart, maxError, met };
}

async function measure(
  cluster: ConclaveCluster,
  members: number,
  valueBytes: number,
  seconds: number,
): Promise<{ readonly perSecond: number; readonly cost: PutCost }> {
  const all: { readonly perSecond: number; readonly cost: PutCost }[] = [];
  const [leader = 0] = cluster.pids;
  const task = { work: 'put', outstanding, connections: defaultConnections(outstanding), valueBytes, keys } as const;
  for (let run = 0; run < runs; run++) {
    let mainMicros = 0;
    const result = await loadConclave(cluster, { ...task, seconds, warmupSeconds: seconds / 4 }, (edge) => {
      mainMicros = mainThreadMicros(leader) - (edge === 'begin' ? 0 : mainMicros);
    });
    const [first = Number.NaN, ...others] = result.members.map(({ cpuMicros }) => cpuMicros / result.report.operations);
    const cost = {
      members,
      valueBytes,
      leader: first,
      leaderMain: mainMicros / result.report.operations,
      follower: others.length === 0 ? null : others.reduce((sum, one) => sum + one, 0) / others.length,
      client: result.clientMicrosPerOp,
    };
    all.push({ perSecond: result.perSecond, cost });
  }
  const middle = median(all.map(({ perSecond }) => perSecond));
  return all.find(({ perSecond }) => perSecond === middle) ?? all[0]!;
}

/** Of a process, the thread that runs JavaScript. */
function mainThreadMicros(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return ((Number(fields[11]) + Number(fields[12])) / ticksPerSecond()) * 1_000_000;
}

function errorOf({ perSecond, predictedPerSecond }: Point): number {
  return Math.abs(predictedPerSecond / perSecond - 1);
}

export function scalingText({
  apart,
  cores,
  fileSystem,
  met,
  points: compared,
  maxError: limit,
}: ScalingReport): string {
  const rows = compared.map((point) => {
    const { cost, isKnown, perSecond, predictedPerSecond } = point;
    const costs = [cost.leader, cost.leaderMain, cost.follower, cost.client].map(shown);
    const verdict = isKnown ? 'part of the model' : `${shown(100 * errorOf(point))} % off`;
    return [`${cost.members}`, shown(cost.valueBytes), shown(perSecond), ...costs, shown(predictedPerSecond), verdict];
  });
  const head = [
    'members',
    'value bytes',
    'puts/s',
    'leader µs',
    'its main thread',
    'each follower',
    'client',
    'model: puts/s',
    '',
  ];
  const limits = apart.map((one) => [`${one.members}`, shown(one.valueBytes), shown(one.perSecond)]);
  return [
    `file system ${fileSystem}; ${cores} processors for all members and the client; ${outstanding} puts outstanding`,
    '',
    markdownTable(head, rows),
    '',
    `what was not part of the model is at most ${100 * limit} % off: ${met ? 'met' : 'MISSED'}`,
    '',
    'With a machine for each member, by the model:',
    '',
    markdownTable(['members', 'value bytes', 'puts/s at most'], limits),
  ].join('\n');
}
