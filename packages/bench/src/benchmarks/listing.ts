import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fill, filledPrefix } from '../harness/dataset.ts';
import { formatNumber, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { readMemory } from '../harness/process-usage.ts';
import { runCommand } from '../harness/running-process.ts';
import { ServerCluster } from '../harness/server-cluster.ts';
import { SteadyPuts } from '../harness/steady-puts.ts';

const outstanding = 16;
/** Duration of the baseline measurement. */
const baselineMs = 5_000;
const sampleIntervalMs = 100;
/** Limit on each process's memory growth. Allows for a few hundred result pages that V8 has not collected yet. */
const maxGrownBytes = 128 * 2 ** 20;

/** The output of the reader process. */
export interface ReadResult {
  readonly keys: number;
  readonly bytes: number;
  /** The largest modification revision. */
  readonly newest: number;
  readonly seconds: number;
  /** Peak growth of resident memory. */
  readonly grownBytes: number;
}

export interface ListingOptions {
  readonly keys: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface ListingReport {
  readonly fileSystem: string;
  readonly loadAverage: number;
  readonly expectedKeys: number;
  readonly found: ReadResult;
  /** Peak growth of each member's anonymous memory. */
  readonly memberGrownBytes: readonly number[];
  readonly putsPerSecond: { readonly baseline: number; readonly during: number };
  readonly errors: number;
  readonly met: { readonly complete: boolean; readonly memory: boolean };
}

/** Checks that iterating over a huge range under write load uses bounded memory. */
export async function measureListing({ directory, keys, progress }: ListingOptions): Promise<ListingReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await ServerCluster.plan('listing', runDirectory.path);
  await cluster.start();
  await using client = await cluster.connect();
  progress(`writing ${keys} keys`);
  await fill(client, keys);
  const { revision } = await client.put('written-after-fill', '');
  await using puts = new SteadyPuts(cluster.endpoints, outstanding);
  await sleep(baselineMs);
  const baseline = await puts.rateDuring(sleep(baselineMs));
  progress(`${formatNumber(baseline)} puts/s; reading all keys`);
  using memory = new MemoryMonitor(cluster.pids);
  const reader = join(import.meta.dirname, 'listing.process.ts');
  const reading = runCommand(process.execPath, ['--import', 'tsx', reader, filledPrefix, ...cluster.endpoints]);
  const during = await puts.rateDuring(reading);
  const found = JSON.parse(await reading) as ReadResult;
  const { errors } = await puts.stop();
  const grown = [found.grownBytes, ...memory.grownBytes];
  return {
    fileSystem: runDirectory.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    expectedKeys: keys,
    found,
    memberGrownBytes: memory.grownBytes,
    putsPerSecond: { baseline, during },
    errors,
    met: {
      complete: found.keys === keys && found.newest < revision && errors === 0,
      memory: grown.every((bytes) => bytes <= maxGrownBytes),
    },
  };
}

/** Tracks peak memory growth. Excludes LevelDB's mapped files, which the kernel can evict. */
class MemoryMonitor implements Disposable {
  readonly #pids: readonly number[];
  readonly #before: readonly number[];
  readonly #peak: number[];
  readonly #timer: NodeJS.Timeout;

  constructor(pids: readonly number[]) {
    this.#pids = pids;
    this.#before = pids.map((pid) => readMemory(pid).anonymousBytes);
    this.#peak = [...this.#before];
    this.#timer = setInterval(() => {
      for (const [i, pid] of this.#pids.entries())
        this.#peak[i] = Math.max(this.#peak[i] ?? 0, readMemory(pid).anonymousBytes);
    }, sampleIntervalMs);
  }

  get grownBytes(): readonly number[] {
    return this.#peak.map((bytes, i) => bytes - (this.#before[i] ?? 0));
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

export function formatListing(report: ListingReport): string {
  const { errors, found, memberGrownBytes, met, putsPerSecond, expectedKeys } = report;
  const mib = (bytes: number): string => formatNumber(bytes / 2 ** 20);
  return [
    `${expectedKeys} keys read one by one in ${formatNumber(found.seconds)} s; file system ${report.fileSystem}; load average ${formatNumber(report.loadAverage)}`,
    `${found.keys} entries of one revision, ${mib(found.bytes)} MiB of values, none written after it; ${errors} puts failed: ${formatVerdict(met.complete)}`,
    `memory grew by ${mib(found.grownBytes)} MiB at the client, ${memberGrownBytes.map(mib).join(', ')} at the members, at most ${mib(maxGrownBytes)}: ${formatVerdict(met.memory)}`,
    `puts/s: ${formatNumber(putsPerSecond.baseline)} before, ${formatNumber(putsPerSecond.during)} during the read`,
  ].join('\n');
}
