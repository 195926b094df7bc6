import { join } from 'node:path';
import { defaultConnections, runLoad } from '@conclave/load';
import { Workplace } from '../file-system.ts';
import { usageFromNow } from '../process-usage.ts';
import { conclave, ServerCluster } from '../server-cluster.ts';
import { median, sum } from '../statistics.ts';
import { shown, table } from '../table.ts';

const outstanding = 256;
const rounds = 3;
/** What large revisions may cost of the rate, beside what the machine makes of two equal runs. */
const minRatio = 0.85;

type WorkloadName = 'put' | 'get';

export interface RevisionsOptions {
  /** Of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly say: (text: string) => void;
}

interface Speed {
  readonly perSecond: number;
  readonly memberMicrosPerOp: number;
}

interface Compared {
  readonly work: WorkloadName;
  readonly small: Speed;
  readonly large: Speed;
  readonly ratio: number;
}

export interface RevisionsReport {
  readonly fileSystem: string;
  /** The first that the restored cluster gave out. */
  readonly revision: number;
  readonly compared: readonly Compared[];
  readonly minRatio: number;
  readonly met: boolean;
}

/**
 * The same load on a new cluster and on one that was restored, whose revisions lie above 2^40: V8 keeps whole numbers beyond 2^31 in objects of their own, or
 * as floating-point numbers.
 */
export async function measureRevisions({ directory, say, seconds }: RevisionsOptions): Promise<RevisionsReport> {
  using workplace = new Workplace(directory);
  await using fresh = await ServerCluster.plan('fresh', workplace.directory);
  await fresh.start();
  const file = join(workplace.directory, 'empty.snapshot');
  await conclave('snapshot', 'save', file, '--endpoints', fresh.endpoints.join(','));
  await using restored = await ServerCluster.plan('restored', workplace.directory);
  await Promise.all(restored.ids.map(async (id) => conclave('snapshot', 'restore', file, ...restored.identityOf(id))));
  await restored.start();
  await using client = await restored.connect();
  const { revision } = await client.put('first', '');
  const compared: Compared[] = [];
  for (const work of ['put', 'get'] as const) {
    const runs: { readonly small: Speed[]; readonly large: Speed[] } = { small: [], large: [] };
    for (let round = 0; round < rounds; round++) {
      say(`${work}, ${round + 1} of ${rounds}`);
      runs.small.push(await speedOf(fresh, work, seconds));
      runs.large.push(await speedOf(restored, work, seconds));
    }
    const [small, large] = [middle(runs.small), middle(runs.large)];
    compared.push({ work, small, large, ratio: large.perSecond / small.perSecond });
  }
  const met = compared.every(({ ratio }) => ratio >= minRatio);
  return { fileSystem: workplace.fileSystem, revision, compared, minRatio, met };
}

async function speedOf({ endpoints, pids }: ServerCluster, work: WorkloadName, seconds: number): Promise<Speed> {
  let used = usageFromNow([]);
  let memberMicros = Number.NaN;
  const { operations, opsPerSecond } = await runLoad({
    work,
    outstanding,
    connections: defaultConnections(outstanding),
    endpoints,
    seconds,
    warmupSeconds: seconds,
    onMeasuredTime: (edge) => {
      if (edge === 'begin') used = usageFromNow(pids);
      else memberMicros = sum(used().map(({ cpuMicros }) => cpuMicros));
    },
  });
  return { perSecond: opsPerSecond, memberMicrosPerOp: memberMicros / operations };
}

function middle(runs: readonly Speed[]): Speed {
  return {
    perSecond: median(runs.map(({ perSecond }) => perSecond)),
    memberMicrosPerOp: median(runs.map(({ memberMicrosPerOp }) => memberMicrosPerOp)),
  };
}

export function revisionsText({ compared, fileSystem, met, minRatio: limit, revision }: RevisionsReport): string {
  const rows = compared.map(({ large, ratio, small, work }) => [
    work,
    shown(small.perSecond),
    shown(large.perSecond),
    shown(ratio),
    shown(small.memberMicrosPerOp),
    shown(large.memberMicrosPerOp),
  ]);
  return [
    `revisions from 1 on, and from ${revision} on; ${outstanding} outstanding; file system ${fileSystem}`,
    '',
    table(['work', 'small: /s', 'large: /s', 'ratio', 'small: members µs', 'large: members µs'], rows),
    '',
    `large revisions leave at least ${100 * limit} % of the rate: ${met ? 'met' : 'MISSED'}`,
  ].join('\n');
}
