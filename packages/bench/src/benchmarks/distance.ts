import { join } from 'node:path';
import { connect } from '@conclave/client';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { formatMarkdownTable, formatNumber, formatVerdict } from '../harness/format.ts';
import { defaultConnections, runLoad } from '../harness/load-generator.ts';
import { RunDirectory } from '../harness/machine.ts';

const oneWayDelaysMs = [1, 10, 50];
const smallValueBytes = 256;
const loads = [smallValueBytes, 65_536].flatMap((valueBytes) =>
  [1, 64, 256].map((outstanding) => ({ valueBytes, outstanding })),
);
const keys = 1_000;

/** Median latency beyond one round trip for small puts, which includes syncs and the proxy's late timers. */
const maxOverheadMs = { single: 5, concurrent: 20 };

export interface DistanceOptions {
  /** Duration of each run. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

interface Point {
  readonly delayMs: number;
  readonly valueBytes: number;
  readonly outstanding: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly errors: number;
}

export interface DistanceReport {
  readonly fileSystem: string;
  readonly points: readonly Point[];
  readonly met: { readonly single: boolean; readonly concurrent: boolean; readonly errors: boolean };
}

/**
 * Measures puts with a delay between the members. The clients are next to the leader.
 *
 * The delay comes from TCP proxies in this process, which need neither privileges nor netem. They take CPU time from
 * the load, and hide the delay from TCP's congestion control.
 */
export async function measureDistance({ directory, progress, seconds }: DistanceOptions): Promise<DistanceReport> {
  using runDirectory = new RunDirectory(directory);
  const directoryOf = (id: number): string => join(runDirectory.path, `member-${id}`);
  await using cluster = await ProcessCluster.start({
    proxied: 'peers',
    heartbeatMs: 100,
    electionMs: 1_000,
    directoryOf,
  });
  const measure = async (delayMs: number, valueBytes: number, outstanding: number): Promise<Point> => {
    for (const proxy of cluster.peerProxies.values()) proxy.set({ delayMs });
    const endpoints = [cluster.endpoint(await cluster.leader())];
    const { errors, opsPerSecond, p50Ms, p99Ms } = await runLoad({
      work: 'put',
      endpoints,
      connect: async () => connect({ endpoints }),
      connections: defaultConnections(outstanding),
      outstanding,
      valueBytes,
      keys,
      keep: true,
      seconds,
      warmupSeconds: 0.5,
    });
    return { delayMs, valueBytes, outstanding, perSecond: opsPerSecond, p50Ms, p99Ms, errors };
  };
  progress('warming up');
  await measure(0, smallValueBytes, 64);
  const points: Point[] = [];
  // Large values come last, because LevelDB is still compacting them during the next run.
  for (const { outstanding, valueBytes } of loads) {
    progress(`values of ${valueBytes} bytes, ${outstanding} outstanding`);
    for (const delayMs of oneWayDelaysMs) points.push(await measure(delayMs, valueBytes, outstanding));
  }
  const small = points.filter(({ valueBytes }) => valueBytes === smallValueBytes);
  const met = {
    single: small.every((point) => point.outstanding > 1 || overheadMs(point) <= maxOverheadMs.single),
    concurrent: small.every((point) => overheadMs(point) <= maxOverheadMs.concurrent),
    errors: points.every(({ errors, perSecond }) => errors === 0 && perSecond > 0),
  };
  return { fileSystem: runDirectory.fileSystem, points, met };
}

function overheadMs({ delayMs, p50Ms }: Point): number {
  return p50Ms - 2 * delayMs;
}

export function formatDistance({ fileSystem, met, points }: DistanceReport): string {
  const rows = points.map(({ delayMs, outstanding, p50Ms, p99Ms, perSecond, valueBytes }) => [
    ...[valueBytes, outstanding, delayMs].map(String),
    ...[perSecond, p50Ms, p99Ms].map(formatNumber),
  ]);
  return [
    `file system ${fileSystem}; three members behind delaying proxies; clients on the leader`,
    '',
    formatMarkdownTable(['value bytes', 'outstanding', 'one way, ms', 'puts/s', 'p50 ms', 'p99 ms'], rows),
    '',
    `a single small put takes at most a round trip plus ${maxOverheadMs.single} ms: ${formatVerdict(met.single)}`,
    `concurrent ones take at most a round trip plus ${maxOverheadMs.concurrent} ms: ${formatVerdict(met.concurrent)}`,
    `every run completed puts, and none failed: ${formatVerdict(met.errors)}`,
  ].join('\n');
}
