import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { transferLeader } from '@conclave/client/admin';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { ServerCluster, waitForCatchUp } from '../harness/server-cluster.ts';
import { longestGapAfter, percentile } from '../harness/statistics.ts';

const maxGapMs = 100;
/** Ignores outliers, because virtual disks occasionally stall for over 100 ms even without a transfer. */
const targetPercentile = 90;
const outstanding = 64;
const warmupMs = 3_000;
/** How long to observe writes after each event. */
const windowMs = 1_000;
/** Pause after a restarted member has caught up. */
const pauseMs = 1_000;

/** The event that starts each window. `nothing` is the control. */
const events = ['nothing', 'leader transfer', 'SIGTERM of the leader'] as const;
type Event = (typeof events)[number];

export interface TransferOptions {
  /** Repetitions of each event. */
  readonly rounds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface TransferReport {
  readonly fileSystem: string;
  readonly loadAverage: number;
  /** The longest time without an acknowledged write in each window. */
  readonly gapsMs: Readonly<Record<Event, readonly number[]>>;
  readonly maxGapMs: number;
  readonly met: boolean;
}

/** Measures write downtime during graceful leadership changes. */
export async function measureTransfers({ directory, rounds, progress }: TransferOptions): Promise<TransferReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await ServerCluster.plan('transfer', runDirectory.path);
  await cluster.start();
  await using operator = await cluster.connect();
  await using writers = await Writers.start(cluster.endpoints);
  await sleep(warmupMs);
  const gapsMs: Record<Event, number[]> = { nothing: [], 'leader transfer': [], 'SIGTERM of the leader': [] };
  for (let round = 1; round <= rounds; round++) {
    progress(`round ${round} of ${rounds}`);
    for (const event of events) {
      const startMs = performance.now();
      const triggered = trigger(event, cluster, operator);
      // Avoid an unhandled rejection. The promise is awaited below.
      triggered.catch(() => {});
      await sleep(windowMs);
      gapsMs[event].push(longestGapAfter(writers.acknowledgedMs, startMs, performance.now()));
      const stopped = await triggered;
      // Keep only the last acknowledgement, where the next window's first gap starts.
      writers.acknowledgedMs.splice(0, writers.acknowledgedMs.length - 1);
      if (stopped === null) continue;
      cluster.run(stopped);
      await cluster.ready(stopped);
      await waitForCatchUp(operator, stopped);
      await sleep(pauseMs);
    }
  }
  await writers.stop();
  return {
    fileSystem: runDirectory.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    gapsMs,
    maxGapMs,
    met: events.every((event) => event === 'nothing' || percentile(gapsMs[event], targetPercentile) < maxGapMs),
  };
}

/** Returns the ID of the member that the event stopped, if any. */
async function trigger(event: Event, cluster: ServerCluster, operator: Client): Promise<number | null> {
  if (event === 'nothing') return null;
  if (event === 'leader transfer') {
    await transferLeader(operator);
    return null;
  }
  const { leader } = await operator.status();
  if (leader === null) throw new Error('the cluster has no leader');
  await cluster.stop(leader);
  return leader;
}

export function formatTransfers({ fileSystem, gapsMs, loadAverage, met }: TransferReport): string {
  return [
    `${outstanding} puts outstanding during leadership transfers; file system ${fileSystem}; load average ${formatNumber(loadAverage)}`,
    '',
    formatTable(
      [`longest gap in ${windowMs} ms after`, 'count', 'median ms', 'p90 ms', 'longest ms', `below ${maxGapMs} ms`],
      events.map((event) => {
        const gaps = gapsMs[event];
        const below = gaps.filter((ms) => ms < maxGapMs).length;
        const figures = [50, 90, 100].map((percent) => formatNumber(percentile(gaps, percent)));
        return [event, `${gaps.length}`, ...figures, `${below}`];
      }),
    ),
    '',
    `p90 gap after a transfer or SIGTERM, target below ${maxGapMs} ms: ${formatVerdict(met)}`,
  ].join('\n');
}

const connections = 8;

/** A closed-loop put load that records the time of every acknowledgement. */
class Writers implements AsyncDisposable {
  readonly acknowledgedMs: number[] = [];
  readonly #clients: readonly Client[];
  readonly #loops: Promise<unknown>;
  #isStopped = false;

  static async start(endpoints: readonly string[]): Promise<Writers> {
    const clients: Client[] = [];
    for (let i = 0; i < connections; i++) clients.push(await connect({ endpoints }));
    return new Writers(clients);
  }

  private constructor(clients: readonly Client[]) {
    this.#clients = clients;
    const loops = Array.from({ length: outstanding }, async (_, i) =>
      this.#write(clients[i % clients.length] as Client, `writer/${i}`),
    );
    this.#loops = Promise.all(loops);
    // stop() reports the error.
    this.#loops.catch(() => {});
  }

  async #write(client: Client, key: string): Promise<void> {
    const value = 'x'.repeat(256);
    while (!this.#isStopped) {
      await client.put(key, value);
      this.acknowledgedMs.push(performance.now());
    }
  }

  /** Rejects when a put failed. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#loops;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#clients.map(async (client) => client.close()));
  }
}
