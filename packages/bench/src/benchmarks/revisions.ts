import { join } from 'node:path';
import { defaultConnections, runLoad } from '@conclave/cli/load';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { trackUsage } from '../harness/process-usage.ts';
import { conclave, ServerCluster } from '../harness/server-cluster.ts';
import { median, sum } from '../harness/statistics.ts';

const outstanding = 256;
const rounds = 3;
/** Minimum relative throughput with large revisions, allowing for run-to-run noise. */
const minRatio = 0.85;

type WorkloadName = 'put' | 'get';

export interface RevisionsOptions {
  /** Duration of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Speed {
  readonly perSecond: number;
  readonly memberMicrosPerOp: number;
}

interface Comparison {
  readonly work: WorkloadName;
  readonly small: Speed;
  readonly large: Speed;
  readonly ratio: number;
}

export interface RevisionsReport {
  readonly fileSystem: string;
  /** The first revision of the restored cluster. */
  readonly revision: number;
  readonly compared: readonly Comparison[];
  readonly minRatio: number;
  readonly met: boolean;
}

/**
 * Compares a new cluster with a restored one, whose revisions exceed 2^40. V8 cannot store those as small integers and
 * may allocate them on the heap.
 */
export async function measureRevisions({ directory, progress, seconds }: RevisionsOptions): Promise<RevisionsReport> {
  using runDirectory = new RunDirectory(directory);
  await using fresh = await ServerCluster.plan('fresh', runDirectory.path);
  await fresh.start();
  const file = join(runDirectory.path, 'empty.snapshot');
  await conclave('snapshot', 'save', file, '--endpoints', fresh.endpoints.join(','));
  await using restored = await ServerCluster.plan('restored', runDirectory.path);
  await Promise.all(
    restored.ids.map(async (id) => conclave('snapshot', 'restore', file, ...restored.identityFlags(id))),
  );
  await restored.start();
  await using client = await restored.connect();
  const { revision } = await client.put('first', '');
  const compared: Comparison[] = [];
  for (const work of ['put', 'get'] as const) {
    const runs: { readonly small: Speed[]; readonly large: Speed[] } = { small: [], large: [] };
    for (let round = 0; round < rounds; round++) {
      progress(`${work}, ${round + 1} of ${rounds}`);
      runs.small.push(await measureSpeed(fresh, work, seconds));
      runs.large.push(await measureSpeed(restored, work, seconds));
    }
    const [small, large] = [medianSpeed(runs.small), medianSpeed(runs.large)];
    compared.push({ work, small, large, ratio: large.perSecond / small.perSecond });
  }
  const met = compared.every(({ ratio }) => ratio >= minRatio);
  return { fileSystem: runDirectory.fileSystem, revision, compared, minRatio, met };
}

async function measureSpeed({ endpoints, pids }: ServerCluster, work: WorkloadName, seconds: number): Promise<Speed> {
  let readUsage = trackUsage([]);
  let memberMicros = Number.NaN;
  const { operations, opsPerSecond } = await runLoad({
    work,
    outstanding,
    connections: defaultConnections(outstanding),
    endpoints,
    seconds,
    warmupSeconds: seconds,
    onMeasuredTime: (edge) => {
      if (edge === 'begin') readUsage = trackUsage(pids);
      else memberMicros = sum(readUsage().map(({ cpuMicros }) => cpuMicros));
    },
  });
  return { perSecond: opsPerSecond, memberMicrosPerOp: memberMicros / operations };
}

function medianSpeed(runs: readonly Speed[]): Speed {
  return {
    perSecond: median(runs.map(({ perSecond }) => perSecond)),
    memberMicrosPerOp: median(runs.map(({ memberMicrosPerOp }) => memberMicrosPerOp)),
  };
}

export function formatRevisions({ compared, fileSystem, met, minRatio: limit, revision }: RevisionsReport): string {
  const rows = compared.map(({ large, ratio, small, work }) => [
    work,
    formatNumber(small.perSecond),
    formatNumber(large.perSecond),
    formatNumber(ratio),
    formatNumber(small.memberMicrosPerOp),
    formatNumber(large.memberMicrosPerOp),
  ]);
  return [
    `revisions starting at 1 and at ${revision}; ${outstanding} outstanding; file system ${fileSystem}`,
    '',
    formatTable(['work', 'small: /s', 'large: /s', 'ratio', 'small: members µs', 'large: members µs'], rows),
    '',
    `large revisions retain at least ${100 * limit}% of throughput: ${formatVerdict(met)}`,
  ].join('\n');
}
