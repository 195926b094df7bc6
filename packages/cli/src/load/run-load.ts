import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { bounds } from './bounds.ts';
import { Keys } from './keys.ts';
import { Ledger, type StoredEntry } from './ledger.ts';
import { Measurement } from './measurement.ts';
import { type LoadOptions, type LoadSettings, resolveOptions } from './options.ts';
import type { LoadProgress, LoadReport, Verification } from './report.ts';
import { ClosedLoop, OpenLoop, type Schedule } from './schedule.ts';
import { createWorkload, type Run, type Worker, type Workload } from './workloads.ts';

/**
 * Runs a workload against a cluster. Failed operations are counted in the report. Rejects if the options are invalid
 * (`RangeError`), or if setup, verification or cleanup fails.
 */
export async function runLoad(options: LoadOptions): Promise<LoadReport> {
  const settings = resolveOptions(options);
  const openClient = options.connect ?? (async () => connect({ endpoints: options.endpoints }));
  const keys = new Keys(settings.prefix, settings.keys);
  const run: Run = { settings, keys, ledger: new Ledger(settings.keys) };
  const clients: Client[] = [];
  try {
    // Connect sequentially, to fail fast if the cluster is unreachable.
    for (let i = 0; i < settings.connections; i++) clients.push(await openClient());
    return await runPhases(clients, run, openClient, options);
  } finally {
    await Promise.all(clients.map(async (client) => client.close()));
  }
}

async function runPhases(
  clients: readonly Client[],
  run: Run,
  openClient: () => Promise<Client>,
  options: LoadOptions,
): Promise<LoadReport> {
  const { onProgress = () => {} } = options;
  const { settings } = run;
  const workload = createWorkload(settings.work, run);
  const workers = Array.from({ length: settings.outstanding }, (_, index): Worker => {
    const client = clients[index % clients.length] as Client;
    return { index, client, value: randomText(settings.valueBytes) };
  });
  const reportPhase = (phase: LoadProgress['phase']): void =>
    onProgress({ phase, elapsedMs: 0, operations: 0, opsPerSecond: 0, errors: 0 });
  if (workload.needsKeys && !settings.filled) {
    reportPhase('fill');
    await fill(run, workers);
  }
  await Promise.all(workers.map(async (worker) => workload.prepare?.(worker)));
  const report = await measure(workload, workers, settings, clients, options);
  if (!workload.writes && !workload.needsKeys) return report;
  // Verify through a new client, which shares no state with the writers.
  const verifier = await openClient();
  try {
    let verified: Verification | null = null;
    if (settings.verify && workload.writes) {
      reportPhase('verify');
      verified = await verify(verifier, run.keys, run.ledger);
    }
    if (!settings.keep) {
      reportPhase('cleanup');
      await cleanUp(verifier, run.keys, settings.valueBytes);
    }
    return { ...report, verified };
  } finally {
    await verifier.close();
  }
}

async function measure(
  workload: Workload,
  workers: readonly Worker[],
  settings: LoadSettings,
  clients: readonly Client[],
  { onMeasuredTime = () => {}, onProgress = () => {}, progressMs = bounds.progressMs, signal }: LoadOptions,
): Promise<LoadReport> {
  const startMs = performance.now();
  const measurement = new Measurement(startMs + settings.warmupSeconds * 1_000);
  const plannedEndMs = measurement.fromMs + settings.seconds * 1_000;
  let isOver = false;
  let failure: { readonly error: unknown } | null = null;
  const stopping = new AbortController();
  const stop = (): void => {
    isOver = true;
    stopping.abort();
  };
  signal?.addEventListener('abort', stop);
  if (signal?.aborted === true) stop();
  const schedule: Schedule =
    settings.rate === null
      ? new ClosedLoop(() => isOver)
      : new OpenLoop(settings.rate, startMs, plannedEndMs, () => isOver);
  const loops = Promise.all(
    workers.map(async (worker) => {
      try {
        await loop(worker, workload, schedule, measurement);
      } catch (error) {
        failure ??= { error };
        stop();
      }
    }),
  );
  const stopProgress = reportProgress(measurement, startMs, progressMs, onProgress);
  await pause(measurement.fromMs - performance.now(), stopping.signal);
  onMeasuredTime('begin');
  const cpu = process.cpuUsage();
  await pause(plannedEndMs - performance.now(), stopping.signal);
  const endMs = performance.now();
  const { system, user } = process.cpuUsage(cpu);
  onMeasuredTime('end');
  measurement.end(endMs);
  stop();
  signal?.removeEventListener('abort', stop);
  stopProgress();
  await drain(loops, clients);
  if (failure !== null) throw (failure as { readonly error: unknown }).error;
  return buildReport(settings, measurement, { startMs, endMs, schedule, cpuMicros: system + user });
}

/** Uses random letters, because highly compressible values would understate the disk cost. */
function randomText(bytes: number): Uint8Array {
  return Uint8Array.from({ length: bytes }, () => 0x61 + Math.floor(Math.random() * 26));
}

async function loop(worker: Worker, workload: Workload, schedule: Schedule, measurement: Measurement): Promise<void> {
  for (;;) {
    const intendedMs = await schedule.next();
    if (intendedMs === null) return;
    try {
      await workload.operate(worker);
      measurement.recordSuccess(intendedMs, performance.now());
    } catch (error) {
      measurement.recordFailure(error);
      await sleep(bounds.pauseAfterErrorMs);
    }
  }
}

/** Waits for in-flight operations. After `drainMs`, closes the clients to fail the remaining ones. */
async function drain(loops: Promise<unknown>, clients: readonly Client[]): Promise<void> {
  const stopping = new AbortController();
  const isDrained = await Promise.race([
    loops.then(() => true),
    pause(bounds.drainMs, stopping.signal).then(() => false),
  ]);
  stopping.abort();
  if (isDrained) return;
  await Promise.all(clients.map(async (client) => client.close()));
  await loops;
}

/** Sleeps, but resolves early if the signal aborts. */
async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(Math.max(0, ms), undefined, { signal }).catch(() => {});
}

function reportProgress(
  measurement: Measurement,
  startMs: number,
  progressMs: number,
  onProgress: (progress: LoadProgress) => void,
): () => void {
  let last = { acknowledged: 0, atMs: startMs };
  const timer = setInterval(() => {
    const nowMs = performance.now();
    const { acknowledged, errors } = measurement;
    onProgress({
      phase: nowMs < measurement.fromMs ? 'warm-up' : 'measure',
      elapsedMs: nowMs - startMs,
      operations: acknowledged,
      opsPerSecond: ((acknowledged - last.acknowledged) / (nowMs - last.atMs)) * 1_000,
      errors,
    });
    last = { acknowledged, atMs: nowMs };
  }, progressMs);
  return () => clearInterval(timer);
}

interface RunTiming {
  readonly startMs: number;
  readonly endMs: number;
  readonly schedule: Schedule;
  readonly cpuMicros: number;
}

function buildReport({ work }: LoadSettings, measurement: Measurement, timing: RunTiming): LoadReport {
  const { errors, errorsByCode, fromMs, gap, latency, measured, unknown } = measurement;
  const { cpuMicros, endMs, schedule, startMs } = timing;
  const measuredMs = endMs - fromMs;
  return {
    work,
    opsPerSecond: measuredMs > 0 ? round((measured / measuredMs) * 1_000) : 0,
    p50Ms: round(latency.percentileMs(50)),
    p90Ms: round(latency.percentileMs(90)),
    p99Ms: round(latency.percentileMs(99)),
    maxMs: round(latency.maxMs),
    operations: measured,
    errors,
    errorsByCode: Object.fromEntries(errorsByCode),
    unknown,
    longestGapMs: round(gap.longestMs(startMs, endMs)),
    notStarted: schedule.notStarted(endMs),
    clientCpuMicrosPerOp: measured > 0 ? round(cpuMicros / measured) : 0,
    verified: null,
  };
}

function round(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}

/** Writes every key once, through the client of the worker that owns it. */
async function fill({ keys, ledger, settings }: Run, workers: readonly Worker[]): Promise<void> {
  const { connections, outstanding, valueBytes } = settings;
  const writers = Math.min(keys.count, connections * bounds.fillOutstanding);
  await Promise.all(
    Array.from({ length: writers }, async (_, writer) => {
      const value = new Uint8Array(valueBytes);
      for (let key = writer; key < keys.count; key += writers) {
        const sequence = ledger.begin(key, value);
        await workers[key % outstanding]?.client.put(keys.name(key), value);
        ledger.acknowledge(key, sequence);
      }
    }),
  );
}

/** Reads all keys linearizably at one revision and checks them against the ledger. */
async function verify(client: Client, keys: Keys, ledger: Ledger): Promise<Verification> {
  const stored = new Map<number, StoredEntry>();
  const range = { from: keys.name(0), to: keys.name(keys.count) };
  for await (const { key, value, version } of client.list(range, { timeoutMs: bounds.verifyTimeoutMs })) {
    stored.set(keys.parse(key), { value: value.subarray(0, bounds.minVerifiableBytes), version });
  }
  return ledger.compare(stored);
}

/** Deletes the run's keys in batches that fit in one log entry. */
async function cleanUp(client: Client, keys: Keys, valueBytes: number): Promise<void> {
  const byBytes = Math.floor(bounds.bytesPerDeletion / (valueBytes + keys.name(0).length));
  const batchSize = Math.max(1, Math.min(bounds.keysPerDeletion, byBytes));
  for (let from = 0; from < keys.count; from += batchSize) {
    const to = Math.min(keys.count, from + batchSize);
    await client.delete({ from: keys.name(from), to: keys.name(to) }, { timeoutMs: bounds.cleanupTimeoutMs });
  }
}
