// Generates load through the SDK, in a closed loop: each worker starts an operation when its previous one has ended.
import { randomBytes, randomUUID } from 'node:crypto';
import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, ConclaveError, connect } from '@conclave/client';

const readShare = 0.9;
const lockTimeoutMs = 30_000;
/** Keeps immediate rejections from causing a retry storm. */
const pauseAfterErrorMs = 10;
/** Concurrent writes per connection while the keys are created. */
const fillOutstanding = 64;
/** The cleanup deletes in batches, to stay within the limits of one log entry. */
const keysPerDeletion = 5_000;
const bytesPerDeletion = 8_388_608;
const cleanupTimeoutMs = 30_000;

export interface LoadOptions {
  /**
   * `mixed` is 90% `get` and 10% `put`. `cas` updates an uncontended key by compare-and-set, `list` reads all keys, and
   * `lock` acquires and releases an uncontended lock.
   */
  readonly work: 'put' | 'get' | 'mixed' | 'cas' | 'list' | 'lock';
  readonly endpoints: readonly string[];
  /** Overrides how clients are created. */
  readonly connect?: () => Promise<Client>;
  /** Concurrent operations across all connections. */
  readonly outstanding: number;
  readonly connections?: number;
  readonly valueBytes?: number;
  /** Number of distinct keys. */
  readonly keys?: number;
  /** Length of the measurement window. */
  readonly seconds: number;
  /** Time under load before the window opens. Defaults to 1. */
  readonly warmupSeconds?: number;
  /** Prefix for keys and lock names. Defaults to a random one. */
  readonly prefix?: string;
  /** Leaves the keys in the cluster. */
  readonly keep?: boolean;
  /** Reuses the keys that an earlier run with the same `prefix` and `keys` has kept. */
  readonly filled?: boolean;
  /** Stops the run early with a partial report. */
  readonly signal?: AbortSignal;
  /** Called for each successful operation, warm-up included. */
  readonly onOperation?: () => void;
  /** Called when the measurement window opens and closes, for example to sample server CPU usage. */
  readonly onMeasuredTime?: (edge: 'begin' | 'end') => void;
}

export interface LoadReport {
  /** Operations acknowledged within the measurement window. */
  readonly operations: number;
  readonly opsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Failed operations, warm-up included. Retries inside the SDK do not count. */
  readonly errors: number;
  /** User and system CPU time of this process per measured operation. */
  readonly clientCpuMicrosPerOp: number;
}

/** Returns the default number of connections. The etcd comparison uses the same number for both systems. */
export function defaultConnections(outstanding: number): number {
  if (outstanding === 1) return 1;
  if (outstanding <= 64) return Math.min(outstanding, 8);
  return outstanding <= 256 ? 16 : 50;
}

/** Runs a workload against a cluster. Counts failed operations, and rejects if the setup or the cleanup fails. */
export async function runLoad(options: LoadOptions): Promise<LoadReport> {
  const { endpoints, outstanding, work, connections = defaultConnections(outstanding) } = options;
  const { prefix = `load/${randomUUID().slice(0, 8)}/`, valueBytes = 256 } = options;
  const keys = new Keys(prefix, options.keys ?? Math.max(outstanding, 10_000));
  const clients: Client[] = [];
  try {
    // Connect sequentially, to fail fast if the cluster is unreachable.
    for (let i = 0; i < connections; i++) clients.push(await (options.connect?.() ?? connect({ endpoints })));
    if (['get', 'mixed', 'list'].includes(work) && !options.filled) await keys.create(clients, valueBytes);
    const workers = Array.from({ length: outstanding }, (_, index) => {
      const client = clients[index % connections]!;
      if (work === 'lock') return lockWorker(client, `${prefix}lock-${index}`);
      if (work === 'list') return async () => keys.list(client);
      if (work === 'cas') return casWorker(client, `${prefix}cas-${randomUUID()}`, randomBytes(valueBytes));
      return keyWorker(client, keys, randomBytes(valueBytes), { put: 0, get: 1, mixed: readShare }[work]);
    });
    const report = await measure(workers, options);
    if (work !== 'lock' && !options.keep) await keys.delete(clients[0]!, valueBytes);
    return report;
  } finally {
    await Promise.all(clients.map(async (client) => client.close()));
  }
}

/** Performs one operation. */
type Worker = () => Promise<void>;

function lockWorker(client: Client, name: string): Worker {
  return async () => (await client.lock(name, { timeoutMs: lockTimeoutMs })).release();
}

function casWorker(client: Client, key: string, value: Uint8Array): Worker {
  let ifRevision = 0;
  return async () => {
    const { ok, revision } = await client.put(key, value, { ifRevision });
    if (!ok) throw new Error(`key ${key} has changed`);
    ifRevision = revision;
  };
}

function keyWorker(client: Client, keys: Keys, value: Uint8Array, reads: number): Worker {
  return async () => {
    const key = keys.random();
    if (Math.random() >= reads) await client.put(key, value);
    else if ((await client.get(key)) === null) throw new Error(`key ${key} is missing`);
  };
}

/**
 * Throughput counts operations that finish within the window. Latency counts those that start within it, so that slow
 * operations still in flight at the end are not omitted.
 */
async function measure(workers: readonly Worker[], options: LoadOptions): Promise<LoadReport> {
  const { onMeasuredTime, onOperation, seconds, signal, warmupSeconds = 1 } = options;
  const latencyMicros = createHistogram();
  const window = { fromMs: Number.POSITIVE_INFINITY, isOver: false };
  let operations = 0;
  let errors = 0;
  const loop = async (operate: Worker): Promise<void> => {
    while (!window.isOver) {
      const startMs = performance.now();
      try {
        await operate();
      } catch (error) {
        if (!ConclaveError.is(error) || error.code === 'INVALID_ARGUMENT' || error.code === 'TOO_LARGE') throw error;
        errors++;
        await sleep(pauseAfterErrorMs);
        continue;
      }
      const nowMs = performance.now();
      if (nowMs >= window.fromMs && !window.isOver) operations++;
      if (startMs >= window.fromMs) latencyMicros.record(Math.max(1, Math.round((nowMs - startMs) * 1_000)));
      onOperation?.();
    }
  };
  const loops = Promise.all(workers.map(loop));
  const failed = new AbortController();
  loops.catch(() => failed.abort());
  const stopped = AbortSignal.any(signal === undefined ? [failed.signal] : [failed.signal, signal]);
  await sleep(warmupSeconds * 1_000, undefined, { signal: stopped }).catch(() => {});
  onMeasuredTime?.('begin');
  window.fromMs = performance.now();
  const cpu = process.cpuUsage();
  await sleep(seconds * 1_000, undefined, { signal: stopped }).catch(() => {});
  window.isOver = true;
  const measuredMs = performance.now() - window.fromMs;
  const { system, user } = process.cpuUsage(cpu);
  onMeasuredTime?.('end');
  await loops;
  return {
    operations,
    opsPerSecond: (operations / measuredMs) * 1_000,
    p50Ms: latencyMicros.percentile(50) / 1_000,
    p99Ms: latencyMicros.percentile(99) / 1_000,
    errors,
    clientCpuMicrosPerOp: operations === 0 ? 0 : (system + user) / operations,
  };
}

class Keys {
  readonly #prefix: string;
  readonly #count: number;

  constructor(prefix: string, count: number) {
    this.#prefix = prefix;
    this.#count = count;
  }

  random(): string {
    return this.#name(Math.floor(Math.random() * this.#count));
  }

  async list(client: Client): Promise<void> {
    const { entries } = await client.list({ from: this.#name(0), to: this.#name(this.#count) });
    if (entries.length !== this.#count) throw new Error(`listed ${entries.length} of ${this.#count} keys`);
  }

  async create(clients: readonly Client[], valueBytes: number): Promise<void> {
    const value = randomBytes(valueBytes);
    let next = 0;
    const write = async (client: Client): Promise<void> => {
      while (next < this.#count) await client.put(this.#name(next++), value);
    };
    await Promise.all(clients.flatMap((client) => Array.from({ length: fillOutstanding }, async () => write(client))));
  }

  async delete(client: Client, valueBytes: number): Promise<void> {
    const size = Math.min(keysPerDeletion, Math.floor(bytesPerDeletion / (valueBytes + this.#name(0).length)));
    for (let from = 0; from < this.#count; from += size)
      await client.delete({ from: this.#name(from), to: this.#name(from + size) }, { timeoutMs: cleanupTimeoutMs });
  }

  /** Pads the number, so that names sort numerically. */
  #name(key: number): string {
    return this.#prefix + String(key).padStart(7, '0');
  }
}
