// Compares clusters that have had no load, so that V8 has optimized nothing. Many real clusters never get any warmer.

import { setTimeout as sleep } from 'node:timers/promises';
import { alternate } from '../harness/alternate.ts';
import type { ConclaveCluster } from '../harness/conclave-cluster.ts';
import type { RunResult, RunSize } from '../harness/load.ts';
import { readCpuNanos } from '../harness/process-usage.ts';
import { median, sum } from '../harness/statistics.ts';
import { load, rate } from './comparisons.ts';
import { type Context, withClusters } from './context.ts';
import { atLeast, atMost, evaluate } from './rows.ts';

/** The work of starting has ended after `startupSeconds`. */
const plans = {
  quick: { startupSeconds: 20, sliceSeconds: 2 },
  full: { startupSeconds: 60, sliceSeconds: 6 },
} as const;
/** Enough for the median to ignore a late garbage collection. */
const idleSlices = 5;
/** Makes five requests per second. */
const pauseMs = 200;

export async function compareFirstSeconds(context: Context): Promise<void> {
  const size = { ...context.size, warmupSeconds: 0 };
  for (const comparison of [
    load('put', 1, [atLeast(`put/s at 1, first ${size.seconds} s`, 1, rate)]),
    load('lock', 128, [atLeast(`lock+unlock/s with 128 clients, first ${size.seconds} s`, 1, rate)], 128),
  ]) {
    const [ours, etcd]: [RunResult[], RunResult[]] = [[], []];
    for (let round = 0; round < context.rounds; round++) {
      await withClusters(context, async (clusters) => {
        const systems = { ...clusters, generator: context.generator };
        etcd.push(await comparison.etcd(systems, size));
        ours.push(await comparison.ours(systems, size));
      });
    }
    context.record({ rows: evaluate(comparison.criteria, ours, etcd) });
  }
}

/** Measures both clusters at the same time. */
export async function compareIdleCpu(context: Context): Promise<void> {
  const { sliceSeconds, startupSeconds } = context.quick ? plans.quick : plans.full;
  await withClusters(context, async ({ etcd, ours }) => {
    await sleep(startupSeconds * 1_000);
    const percents = await Promise.all([cpuPercents(ours.pids, sliceSeconds), cpuPercents(etcd.pids, sliceSeconds)]);
    const criterion = atMost(`idle CPU of all members after ${startupSeconds} s, % of a core`, 1.5, Number);
    context.record({ rows: evaluate([criterion], ...percents) });
  });
}

async function cpuPercents(pids: readonly number[], sliceSeconds: number): Promise<number[]> {
  const readCpuMs = (): number => sum(pids.map(readCpuNanos)) / 1e6;
  const percents: number[] = [];
  while (percents.length < idleSlices) {
    const [startMs, startCpuMs] = [performance.now(), readCpuMs()];
    await sleep(sliceSeconds * 1_000);
    percents.push((100 * (readCpuMs() - startCpuMs)) / (performance.now() - startMs));
  }
  return percents;
}

export async function compareQuietPuts(context: Context): Promise<void> {
  const { generator, quick, record, rounds } = context;
  const { sliceSeconds, startupSeconds } = quick ? plans.quick : plans.full;
  const size = { ...context.size, seconds: sliceSeconds, warmupSeconds: 0 };
  await withClusters(context, async ({ etcd, ours }) => {
    await sleep(startupSeconds * 1_000);
    const runs = await alternate(['ours', 'etcd'], rounds, async (side) =>
      side === 'ours'
        ? quietPutMs(ours, size)
        : (await generator.measure(etcd, 'put', size, { pace: `${pauseMs}ms` })).p50Ms,
    );
    record({ rows: evaluate([atMost('put p50 ms at five puts per second', 1, Number)], runs.ours, runs.etcd) });
  });
}

async function quietPutMs(cluster: ConclaveCluster, { seconds, valueBytes }: RunSize): Promise<number> {
  await using client = await cluster.connectToLeader();
  const timesMs: number[] = [];
  for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs;) {
    await sleep(pauseMs);
    const startedMs = performance.now();
    await client.put('quiet', new Uint8Array(valueBytes));
    timesMs.push(performance.now() - startedMs);
  }
  return median(timesMs);
}
