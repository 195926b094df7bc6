import { setTimeout as sleep } from 'node:timers/promises';
import { type LoadReport, runLoad } from '@conclave/cli/load';
import { type Client, connect } from '@conclave/client';
import { DevCluster } from '../harness/dev-cluster.ts';
import { formatNumber, formatVerdict } from '../harness/format.ts';
import { warmUp } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';
import { trackCpuPercent } from '../harness/process-usage.ts';
import { type DeliveryStats, monotonicMs, WatcherGroup } from '../harness/watcher-group.ts';

const key = 'watched';
const changesPerSecond = 20;
const outstanding = 256;
const pollMs = 50;
const catchUpMs = 120_000;
/** Limits on how much the watchers may degrade put throughput and latency. */
const minRetainedThroughput = 0.97;
const maxP99Factor = 2;

export interface WatchersOptions {
  readonly connections: number;
  readonly watches: number;
  /** Puts per second. */
  readonly rate: number;
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

type Puts = Pick<LoadReport, 'opsPerSecond' | 'p50Ms' | 'p99Ms' | 'errors'>;

export interface WatchersReport {
  readonly watchers: number;
  readonly connections: number;
  readonly seconds: number;
  readonly fileSystem: string;
  readonly changes: number;
  readonly changesPerSecond: number;
  /** Results of the healthy connections. */
  readonly seen: DeliveryStats;
  /** Results of the stalled connection after it resumed. */
  readonly stopped: DeliveryStats;
  readonly caughtUpMs: number;
  readonly baseline: Puts;
  readonly withWatchers: Puts;
  /** CPU usage as a percentage of one core, leader first. */
  readonly memberPercents: { readonly baseline: readonly number[]; readonly withWatchers: readonly number[] };
  readonly met: { readonly everyChange: boolean; readonly caughtUp: boolean; readonly puts: boolean };
}

/** Measures the effect of many watchers, some on a stalled connection, on an unrelated put load. */
export async function measureWatchers(options: WatchersOptions): Promise<WatchersReport> {
  const { connections, directory, rate, progress, seconds, watches } = options;
  using runDirectory = new RunDirectory(directory);
  await using cluster = await DevCluster.start(runDirectory.path);
  await warmUp(cluster);
  progress(`baseline: ${rate} puts/s for ${seconds} s`);
  const baseline = await load(cluster, rate, seconds);
  await using writer = await connect({ endpoints: cluster.endpoints });
  const { revision } = await writer.put(key, '0 0');
  const groupOptions = { key, from: revision + 1, watches, endpoints: cluster.endpoints };
  progress(`${connections * watches} watchers over ${connections} connections`);
  using group = await WatcherGroup.start({ ...groupOptions, connections: connections - 1 });
  using stalled = await WatcherGroup.start({ ...groupOptions, connections: 1 });
  const changeWriter = new ChangeWriter(writer);
  await waitUntil(group, () => changeWriter.count > 0);
  await group.query('begin');
  stalled.stopReading();
  progress(`repeating the load with watchers, ${watches} of them on a stalled connection`);
  const [countBefore, loadStartMs] = [changeWriter.count, performance.now()];
  const withWatchers = await load(cluster, rate, seconds);
  const achievedRate = (changeWriter.count - countBefore) / ((performance.now() - loadStartMs) / 1_000);
  await changeWriter.stop();
  const waitForDelivery = async (): Promise<DeliveryStats> =>
    waitUntil(group, async () => (await group.query('status')).slowest >= changeWriter.count);
  const seen = await waitForDelivery();
  const startMs = performance.now();
  stalled.resumeReading();
  const stopped = await waitUntil(stalled, async () => (await stalled.query('status')).slowest >= changeWriter.count);
  const caughtUpMs = performance.now() - startMs;
  return {
    watchers: connections * watches,
    connections,
    seconds,
    fileSystem: runDirectory.fileSystem,
    changes: changeWriter.count,
    changesPerSecond: achievedRate,
    seen,
    stopped,
    caughtUpMs,
    baseline: baseline.puts,
    withWatchers: withWatchers.puts,
    memberPercents: { baseline: baseline.memberPercents, withWatchers: withWatchers.memberPercents },
    met: {
      everyChange: seen.outOfOrder === 0 && seen.slowest === changeWriter.count,
      caughtUp: stopped.outOfOrder === 0 && stopped.slowest === changeWriter.count,
      puts:
        withWatchers.puts.opsPerSecond >= minRetainedThroughput * baseline.puts.opsPerSecond &&
        withWatchers.puts.p99Ms <= maxP99Factor * baseline.puts.p99Ms,
    },
  };
}

/** Periodically writes a sequence number and timestamp. Skips a tick if the previous put is still in flight. */
class ChangeWriter {
  count = 0;
  readonly #writer: Client;
  readonly #timer: NodeJS.Timeout;
  #inFlight: Promise<void> | null = null;

  constructor(writer: Client) {
    this.#writer = writer;
    this.#timer = setInterval(() => {
      this.#inFlight ??= this.#change().finally(() => (this.#inFlight = null));
    }, 1_000 / changesPerSecond);
  }

  async #change(): Promise<void> {
    await this.#writer.put(key, `${this.count + 1} ${monotonicMs()}`);
    this.count++;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#inFlight;
  }
}

async function waitUntil(group: WatcherGroup, condition: () => boolean | Promise<boolean>): Promise<DeliveryStats> {
  const untilMs = performance.now() + catchUpMs;
  while (!(await condition()) && performance.now() < untilMs) await sleep(pollMs);
  return group.query('status');
}

async function load(
  cluster: DevCluster,
  rate: number,
  seconds: number,
): Promise<{ readonly puts: Puts; readonly memberPercents: readonly number[] }> {
  let percents = trackCpuPercent([]);
  let memberPercents: readonly number[] = [];
  const { errors, opsPerSecond, p50Ms, p99Ms } = await runLoad({
    work: 'put',
    endpoints: cluster.endpoints,
    connect: cluster.clients(),
    rate,
    outstanding,
    // No cleanup is needed, because the cluster is discarded.
    keep: true,
    keys: 1_000,
    seconds,
    warmupSeconds: 1,
    onMeasuredTime: (edge) => {
      if (edge === 'begin') percents = trackCpuPercent(cluster.pids);
      else memberPercents = percents();
    },
  });
  return { puts: { errors, opsPerSecond, p50Ms, p99Ms }, memberPercents };
}

export function formatWatchers(report: WatchersReport): string {
  const { baseline, withWatchers, caughtUpMs, changes, memberPercents, met, seen, stopped } = report;
  const puts = ({ errors, opsPerSecond, p50Ms, p99Ms }: Puts): string =>
    `${formatNumber(opsPerSecond)}/s, p50 ${formatNumber(p50Ms)} ms, p99 ${formatNumber(p99Ms)} ms, ${errors} errors`;
  const percents = (values: readonly number[]): string => values.map((value) => formatNumber(value)).join(' + ');
  return [
    `${report.watchers} watchers of one key over ${report.connections} connections, ${changes} changes, ${formatNumber(report.changesPerSecond)}/s; file system ${report.fileSystem}`,
    `every watcher sees every change, in order: ${seen.outOfOrder} out of order, the slowest is at ${seen.slowest} of ${changes}: ${formatVerdict(met.everyChange)}`,
    `put-to-watcher latency: p50 ${seen.p50Ms} ms, p99 ${seen.p99Ms} ms, ${seen.delivered} deliveries`,
    `the connection that stopped reading: caught up in ${formatNumber(caughtUpMs)} ms, ${stopped.outOfOrder} out of order: ${formatVerdict(met.caughtUp)}`,
    `puts without watchers: ${puts(baseline)}`,
    `puts with watchers: ${puts(withWatchers)}; throughput retained, p99 at most doubled: ${formatVerdict(met.puts)}`,
    `CPU, % of one core, leader + followers: baseline ${percents(memberPercents.baseline)}; with watchers ${percents(memberPercents.withWatchers)}`,
  ].join('\n');
}
