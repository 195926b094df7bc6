import { readdirSync, statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatNumber, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { ServerCluster } from '../harness/server-cluster.ts';
import { SteadyPuts } from '../harness/steady-puts.ts';

/** Minimum fraction of put throughput retained during the snapshot transfer. */
const minRetainedThroughput = 0.5;
/**
 * Limit on a member's log size, in LevelDB write buffers of 64 MiB. Four tables accumulate before a compaction. The
 * entries retained for lagging members, the write-ahead log and the table being written take one each.
 */
const maxLogBytes = 7 * 67_108_864;
const outstanding = 256;
/** How long to keep measuring after the member has caught up. */
const measureAfterMs = 10_000;

export interface CatchUpOptions {
  /** Number of writes that the stopped member misses. */
  readonly writes: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface CatchUpReport {
  readonly writes: number;
  readonly fileSystem: string;
  readonly loadAverage: number;
  readonly putsPerSecond: { readonly down: number; readonly catchingUp: number; readonly after: number };
  readonly errors: number;
  readonly catchUpSeconds: number;
  /** Peak log size across all members. */
  readonly logBytes: number;
  readonly met: { readonly snapshot: boolean; readonly rate: boolean; readonly log: boolean };
}

/** Restarts a member under load after it has fallen so far behind that it needs a snapshot. */
export async function measureCatchUp({ directory, progress, writes }: CatchUpOptions): Promise<CatchUpReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await ServerCluster.plan('catch-up', runDirectory.path);
  await cluster.start();
  await using client = await cluster.connect();
  const { leader } = await client.status();
  const laggingId = cluster.ids.find((id) => id !== leader) as number;
  using log = new LogSizeMonitor(cluster.ids.map((id) => cluster.directoryOf(id)));
  await cluster.stop(laggingId);
  progress(`member ${laggingId} stopped; ${writes} puts with ${outstanding} outstanding`);
  await using puts = new SteadyPuts(cluster.endpoints, outstanding);
  const downRate = await puts.rateDuring(puts.waitForPuts(writes));
  progress(`${formatNumber(downRate)} puts/s; restarting the member`);
  const startMs = performance.now();
  cluster.run(laggingId);
  const catchingUp = await puts.rateDuring(cluster.ready(laggingId));
  const catchUpSeconds = (performance.now() - startMs) / 1_000;
  progress(`caught up in ${formatNumber(catchUpSeconds)} s at ${formatNumber(catchingUp)} puts/s`);
  const after = await puts.rateDuring(sleep(measureAfterMs));
  const { errors } = await puts.stop();
  // An installed snapshot creates a numbered state directory.
  const usedSnapshot = readdirSync(cluster.directoryOf(laggingId)).some((name) => /^state-\d+$/.test(name));
  return {
    writes,
    fileSystem: runDirectory.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    putsPerSecond: { down: downRate, catchingUp, after },
    errors,
    catchUpSeconds,
    logBytes: log.maxBytes,
    met: {
      snapshot: usedSnapshot,
      rate: catchingUp >= minRetainedThroughput * downRate && errors === 0,
      log: log.maxBytes <= maxLogBytes,
    },
  };
}

export function formatCatchUp(report: CatchUpReport): string {
  const { catchUpSeconds, logBytes, met, putsPerSecond, writes } = report;
  const { after, down, catchingUp } = putsPerSecond;
  return [
    `one member missed ${writes} puts; file system ${report.fileSystem}; load average ${formatNumber(report.loadAverage)}`,
    `caught up in ${formatNumber(catchUpSeconds)} s from a snapshot: ${formatVerdict(met.snapshot)}`,
    `puts/s: ${formatNumber(down)} while it was down, ${formatNumber(catchingUp)} while it caught up, ${formatNumber(after)} after; ${report.errors} failed`,
    `throughput retained: ${formatNumber((100 * catchingUp) / down)}%, at least ${100 * minRetainedThroughput}%: ${formatVerdict(met.rate)}`,
    `peak log size: ${formatNumber(logBytes / 2 ** 20)} MiB, at most ${maxLogBytes / 2 ** 20}: ${formatVerdict(met.log)}`,
  ].join('\n');
}

const sampleIntervalMs = 250;

/** Samples the on-disk size of the members' logs and tracks the peak. */
class LogSizeMonitor implements Disposable {
  maxBytes = 0;
  readonly #timer: NodeJS.Timeout;

  constructor(dataDirectories: readonly string[]) {
    const sample = (): void => {
      for (const directory of dataDirectories)
        this.maxBytes = Math.max(this.maxBytes, directorySize(join(directory, 'log')));
    };
    this.#timer = setInterval(sample, sampleIntervalMs);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

function directorySize(directory: string): number {
  return readdirSync(directory).reduce((total, name) => {
    // Compaction removes files at any time.
    return total + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0);
  }, 0);
}
