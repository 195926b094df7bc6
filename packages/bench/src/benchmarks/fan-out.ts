import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, EventsBatch } from '@conclave/client';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { formatMarkdownTable, formatNumber } from '../harness/format.ts';
import { measureFor, type RunResult } from '../harness/load.ts';
import { RunDirectory } from '../harness/machine.ts';

const connections = 100;

const sizes = [1_000, 10_000, 100_000] as const;
const windows = [1, 32] as const;

export interface FanOutScalingOptions {
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface FanOutScalingReport {
  readonly fileSystem: string;
  readonly results: readonly (RunResult & { readonly watchers: number; readonly undelivered: number })[];
  /** This benchmark has no target. */
  readonly met: true;
}

/** Measures how event delivery scales with the number of watchers on one key. */
export async function measureFanOutScaling({
  directory,
  progress,
  seconds,
}: FanOutScalingOptions): Promise<FanOutScalingReport> {
  using runDirectory = new RunDirectory(directory);
  const results: FanOutScalingReport['results'][number][] = [];
  for (const watchers of sizes) {
    for (const undelivered of windows) {
      progress(`${watchers} watchers, ${undelivered} undelivered`);
      const path = join(runDirectory.path, `${watchers}-${undelivered}`);
      mkdirSync(path);
      await using cluster = await ConclaveCluster.start(path);
      const options = { connections, watchers, undelivered, valueBytes: 256, seconds, warmupSeconds: seconds };
      results.push({ watchers, undelivered, ...(await measureFanOut(cluster, options)) });
    }
  }
  return { fileSystem: runDirectory.fileSystem, results, met: true };
}

export function formatFanOutScaling({ results, fileSystem }: FanOutScalingReport): string {
  const rows = results.map((result) => [
    formatNumber(result.watchers),
    `${result.undelivered}`,
    ...[result.perSecond, result.p50Ms, result.serverMicrosPerOp, result.clientMicrosPerOp].map(formatNumber),
  ]);
  const head = ['watchers', 'undelivered', 'events/s', 'delay p50 ms', 'members µs/event', 'client µs/event'];
  return `${connections} connections; file system ${fileSystem}\n\n${formatMarkdownTable(head, rows)}`;
}

const key = 'fan-out';
/** A thousand TLS handshakes at once would all time out. */
const maxHandshakes = 24;

export interface FanOutOptions {
  readonly connections: number;
  /** Total across all connections. */
  readonly watchers: number;
  /** Maximum number of changes that have not yet reached every watcher. */
  readonly undelivered: number;
  readonly valueBytes: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
}

/** Measures event throughput, and the latency from `put()` to each watcher's `for await` loop. */
export async function measureFanOut(cluster: ConclaveCluster, options: FanOutOptions): Promise<RunResult> {
  const openClient = cluster.clients();
  const writer = await openClient();
  const clients: Client[] = [];
  while (clients.length < options.connections) {
    const length = Math.min(maxHandshakes, options.connections - clients.length);
    clients.push(...(await Promise.all(Array.from({ length }, openClient))));
  }
  const { revision } = await writer.put(key, '');
  const fanOut = new FanOut(writer, options);
  const following = Promise.all(
    Array.from({ length: options.watchers }, async (_, i) =>
      fanOut.follow(clients[i % clients.length] as Client, revision + 1),
    ),
  ).then(() => {
    throw new Error('the watches ended unexpectedly');
  });
  try {
    return await Promise.race([fanOut.measure(cluster), following]);
  } finally {
    await Promise.all([writer, ...clients].map(async (client) => client.close()));
    // Closing the clients ends the watches.
    await following.catch(() => {});
  }
}

interface Change {
  readonly writtenMs: number;
  /** Number of watchers that have not received the change yet. */
  pendingWatchers: number;
  readonly reachedAll: () => void;
}

class FanOut {
  readonly #writer: Client;
  readonly #options: FanOutOptions;
  #count = 0;
  readonly #byNumber = new Map<number, Change>();
  /** Partly delivered changes, cached so that each value is parsed only once. */
  readonly #byRevision = new Map<number, Change>();
  /** Latencies in microseconds, or `null` outside the measurement window. */
  #delays: RecordableHistogram | null = null;
  #stopping = false;

  constructor(writer: Client, options: FanOutOptions) {
    this.#writer = writer;
    this.#options = options;
  }

  async follow(client: Client, from: number): Promise<void> {
    for await (const batch of await client.watch(key, { from, progressMs: null })) {
      if (batch.type === 'events') this.#onBatch(batch);
    }
  }

  #onBatch(batch: EventsBatch): void {
    const change = this.#byRevision.get(batch.revision) ?? this.#parseChange(batch);
    this.#delays?.record(Math.max(1, Math.round((performance.now() - change.writtenMs) * 1_000)));
    if (--change.pendingWatchers > 0) return;
    this.#byRevision.delete(batch.revision);
    change.reachedAll();
  }

  #parseChange({ events: [event], revision }: EventsBatch): Change {
    const number = event?.type === 'put' ? new DataView(event.entry.value.buffer).getUint32(0) : Number.NaN;
    const change = this.#byNumber.get(number);
    if (change === undefined) throw new Error(`unexpected or duplicate event at revision ${revision}`);
    this.#byNumber.delete(number);
    this.#byRevision.set(revision, change);
    return change;
  }

  async measure(cluster: ConclaveCluster): Promise<RunResult> {
    const { seconds, undelivered, warmupSeconds } = this.#options;
    // Delivering one change confirms that every watch is established.
    await this.#writeChange();
    const writing = Promise.all(Array.from({ length: undelivered }, async () => this.#writeUntilStopped()));
    await sleep(warmupSeconds * 1_000);
    const delays = createHistogram();
    this.#delays = delays;
    const measured = await measureFor(cluster, seconds, () => delays.count);
    this.#delays = null;
    this.#stopping = true;
    await writing;
    return { ...measured, p50Ms: delays.percentile(50) / 1_000, p99Ms: delays.percentile(99) / 1_000, errors: 0 };
  }

  async #writeUntilStopped(): Promise<void> {
    while (!this.#stopping) await this.#writeChange();
  }

  /** Writes one change and waits until every watcher has received it. */
  async #writeChange(): Promise<void> {
    const number = ++this.#count;
    const { valueBytes, watchers } = this.#options;
    const reached = new Promise<void>((reachedAll) => {
      this.#byNumber.set(number, { writtenMs: performance.now(), pendingWatchers: watchers, reachedAll });
    });
    // Random bytes have neither a small difference nor a compressed form.
    const value = randomBytes(valueBytes);
    value.writeUInt32BE(number);
    await this.#writer.put(key, value);
    await reached;
  }
}
