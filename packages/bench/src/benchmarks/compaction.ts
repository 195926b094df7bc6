import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Configuration, MemberId } from '@conclave/core';
import { initStorage, openStorage, type Storage } from '@conclave/storage';
import { ClassicLevel } from 'classic-level';
import { formatNumber, formatTable } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { type BatchTimes, Checkpoints, LogBatches } from '../harness/storage-load.ts';

const memberId = 1 as MemberId;
const clusterId = 'bench';
const configuration: Configuration = {
  voters: [memberId],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  leaseReads: false,
};
const mib = 1024 * 1024;
/** Mirrors the options that `packages/storage` uses for `state/`. */
const stateOptions = { compression: false, writeBufferSize: 16 * mib, cacheSize: 32 * mib, createIfMissing: false };
/** Sorts after every state key, since they all start with a letter. */
const endOfKeys = Buffer.from([0xff]);

export interface CompactionOptions {
  readonly keys: number;
  /** Duration of each scenario except the full compaction, which runs to completion. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface CompactionReport {
  readonly fileSystem: string;
  readonly keys: number;
  /** Size of `state/` before the compaction. */
  readonly stateBytes: number;
  readonly fillSeconds: number;
  readonly checkpointRecordsPerSecond: number;
  readonly compactionSeconds: number;
  readonly rows: readonly CompactionRow[];
  readonly maxP99Ms: number;
  readonly met: boolean;
}

/**
 * Measures log sync latency when idle, during checkpoints and during a full compaction of the state. These can
 * interfere because all LevelDB instances in a process share one background thread.
 */
export async function measureCompaction(options: CompactionOptions): Promise<CompactionReport> {
  const { directory, keys, progress, seconds } = options;
  using runDirectory = new RunDirectory(directory);
  const filledDirectory = join(runDirectory.path, 'filled');
  const rows: CompactionRow[] = [];

  const storage = await createStorage(filledDirectory);
  let fillSeconds: number;
  let checkpointRecordsPerSecond: number;
  try {
    const batches = new LogBatches(storage.log);
    // The checkpoints refer to index 1, so it must exist.
    await batches.measureWhile(once());
    const checkpoints = new Checkpoints(storage.state, configuration, keys);
    progress(`filling the state with ${keys} keys`);
    const startMs = performance.now();
    await checkpoints.fill();
    fillSeconds = (performance.now() - startMs) / 1_000;
    await waitForQuiet(join(filledDirectory, 'state'));

    progress('idle');
    for (const times of await batches.measureWhile(forSeconds(seconds))) rows.push({ background: 'nothing', ...times });
    progress('during checkpoints');
    const shouldContinue = forSeconds(seconds);
    const [times, rate] = await Promise.all([
      batches.measureWhile(shouldContinue),
      checkpoints.paceWhile(shouldContinue),
    ]);
    for (const batch of times) rows.push({ background: 'checkpoints', ...batch });
    checkpointRecordsPerSecond = rate;
  } finally {
    await storage.close();
  }

  const stateBytes = directorySize(join(filledDirectory, 'state'));
  progress('during a full compaction');
  const compactionSeconds = await measureDuringCompaction(
    join(filledDirectory, 'state'),
    join(runDirectory.path, 'other'),
    rows,
  );
  return {
    fileSystem: runDirectory.fileSystem,
    keys,
    stateBytes,
    fillSeconds,
    checkpointRecordsPerSecond,
    compactionSeconds,
    rows,
    maxP99Ms,
    met: findFailures(rows).length === 0,
  };
}

async function createStorage(directory: string): Promise<Storage> {
  const identity = { directory, clusterId, memberId, reserveBytes: 0 };
  await initStorage({ ...identity, configuration });
  return openStorage(identity);
}

/**
 * Storage does not expose its database, so this opens the filled state directly and writes to a second member's log.
 * Both still share the background thread, the disk and the event loop.
 */
async function measureDuringCompaction(
  stateDirectory: string,
  logDirectory: string,
  rows: CompactionRow[],
): Promise<number> {
  const storage = await createStorage(logDirectory);
  const level = new ClassicLevel<Uint8Array, Uint8Array>(stateDirectory, { keyEncoding: 'view', ...stateOptions });
  try {
    await level.open();
    const batches = new LogBatches(storage.log);
    await batches.measureWhile(once());
    const startMs = performance.now();
    let compacting = true;
    const compaction = level.compactRange(new Uint8Array(), endOfKeys).finally(() => {
      compacting = false;
    });
    for (const times of await batches.measureWhile(() => compacting))
      rows.push({ background: 'full compaction', ...times });
    await compaction;
    return (performance.now() - startMs) / 1_000;
  } finally {
    await level.close();
    await storage.close();
  }
}

const quietMs = 500;
const maxSettleMs = 20_000;

/** Waits until the set of files stops changing, which means that background compaction has finished. */
async function waitForQuiet(stateDirectory: string): Promise<void> {
  const untilMs = performance.now() + maxSettleMs;
  for (let previousFiles = ''; performance.now() < untilMs;) {
    const files = readdirSync(stateDirectory).toSorted().join();
    if (files === previousFiles) return;
    previousFiles = files;
    await setTimeout(quietMs);
  }
}

function once(): () => boolean {
  let remaining = 1;
  return () => remaining-- > 0;
}

function forSeconds(seconds: number): () => boolean {
  const endMs = performance.now() + seconds * 1_000;
  return () => performance.now() < endMs;
}

function directorySize(directory: string): number {
  return readdirSync(directory).reduce((sum, file) => sum + statSync(join(directory, file)).size, 0);
}

export function formatCompaction(report: CompactionReport): string {
  const { checkpointRecordsPerSecond, compactionSeconds, fileSystem, fillSeconds, keys, rows, stateBytes } = report;
  const head = ['background work', 'entries', 'batches', 'p50 ms', 'p99 ms', 'max ms'];
  const body = rows.map(({ batches, background, entries, maxMs, p50Ms, p99Ms }) => [
    background,
    String(entries),
    String(batches),
    formatNumber(p50Ms),
    formatNumber(p99Ms),
    formatNumber(maxMs),
  ]);
  return [
    `file system ${fileSystem}; a state of ${keys} keys, ${formatNumber(stateBytes / mib)} MiB, filled in ${formatNumber(fillSeconds)} s`,
    'latency of one synced log batch with 300-byte entries:',
    '',
    formatTable(head, body),
    '',
    `checkpoints: ${formatNumber(checkpointRecordsPerSecond)} records/s; the full compaction took ${formatNumber(compactionSeconds)} s`,
    summarize(rows),
  ].join('\n');
}

/** Above this latency, the state store would have to move to a separate process. */
const maxP99Ms = 50;

export interface CompactionRow extends BatchTimes {
  /** The background work during the measurement. */
  readonly background: string;
}

/** Returns the rows that exceed the limit or have no samples (NaN). */
export function findFailures(rows: readonly CompactionRow[]): readonly CompactionRow[] {
  return rows.filter(({ p99Ms }) => !(p99Ms <= maxP99Ms));
}

export function summarize(rows: readonly CompactionRow[]): string {
  const worst = Math.max(...rows.map(({ p99Ms }) => p99Ms));
  const failed = findFailures(rows);
  if (failed.length === 0) {
    return `p99 at most ${worst.toFixed(2)} ms, the limit is ${maxP99Ms} ms: log and state can stay in one process`;
  }
  const details = failed.map(
    ({ background, entries, p99Ms }) => `${background}, ${entries} entries: ${p99Ms.toFixed(2)} ms`,
  );
  return `p99 above ${maxP99Ms} ms (${details.join('; ')}): the state must move to a separate process`;
}
