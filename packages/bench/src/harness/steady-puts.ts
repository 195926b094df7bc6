import { setTimeout as sleep } from 'node:timers/promises';
import type { ConclaveCluster } from './conclave-cluster.ts';
import { formatNumber } from './format.ts';
import { type LoadReport, runLoad } from './load-generator.ts';
import { trackCpuPercent } from './process-usage.ts';
import { sum } from './statistics.ts';

const maxSeconds = 3_600;

/** A closed-loop background load whose throughput can be sampled over any interval. */
class SteadyPuts implements AsyncDisposable {
  readonly #stopping = new AbortController();
  readonly #report: Promise<LoadReport>;
  #operations = 0;

  constructor(cluster: ConclaveCluster, outstanding: number) {
    this.#report = runLoad({
      work: 'put',
      endpoints: cluster.endpoints,
      connect: cluster.clients(),
      outstanding,
      seconds: maxSeconds,
      keep: true,
      signal: this.#stopping.signal,
      onOperation: () => this.#operations++,
    });
    // stop() reports the error.
    this.#report.catch(() => {});
  }

  /** Returns the puts per second while `work` is pending. */
  async rateDuring(work: Promise<unknown>): Promise<number> {
    const [before, startMs] = [this.#operations, performance.now()];
    await work;
    return ((this.#operations - before) / (performance.now() - startMs)) * 1_000;
  }

  /** Rejects if the load failed. */
  async stop(): Promise<LoadReport> {
    this.#stopping.abort();
    return this.#report;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop().catch(() => {});
  }
}

export const backgroundOutstanding = 64;
const warmupMs = 3_000;

interface Puts {
  readonly perSecond: number;
  /** Combined CPU usage of the members, as a percentage of one core. */
  readonly memberPercent: number;
}

export interface PutImpact {
  readonly before: Puts;
  readonly during: Puts;
  readonly after: Puts;
  readonly errors: number;
  readonly workSeconds: number;
}

/** Measures put throughput before, during and after `work`. */
export async function measurePutImpact<T>(
  cluster: ConclaveCluster,
  seconds: number,
  progress: (text: string) => void,
  work: () => Promise<T>,
): Promise<PutImpact & { readonly result: T }> {
  await using puts = new SteadyPuts(cluster, backgroundOutstanding);
  await sleep(warmupMs);
  const before = await putsDuring(cluster, puts, sleep(seconds * 1_000));
  progress(`${formatNumber(before.perSecond)} puts/s before`);
  const startMs = performance.now();
  const working = work();
  const during = await putsDuring(cluster, puts, working);
  const workSeconds = (performance.now() - startMs) / 1_000;
  progress(`${formatNumber(during.perSecond)} puts/s during the next ${formatNumber(workSeconds)} s`);
  const after = await putsDuring(cluster, puts, sleep(seconds * 1_000));
  const { errors } = await puts.stop();
  return { before, during, after, errors, workSeconds, result: await working };
}

async function putsDuring(cluster: ConclaveCluster, puts: SteadyPuts, work: Promise<unknown>): Promise<Puts> {
  const percents = trackCpuPercent(cluster.pids);
  const perSecond = await puts.rateDuring(work);
  return { perSecond, memberPercent: sum(percents()) };
}

/** Returns the fraction of throughput retained. Averaging before and after cancels out drift in machine load. */
export function retainedThroughput({ after, before, during }: Pick<PutImpact, 'before' | 'during' | 'after'>): number {
  return (2 * during.perSecond) / (before.perSecond + after.perSecond);
}
