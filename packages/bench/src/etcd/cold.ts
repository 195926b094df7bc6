// Compares clusters that have had no load, so that V8 has optimized nothing. Many real clusters never get any warmer.
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DevCluster } from '../harness/dev-cluster.ts';
import type { RunResult, RunSize } from '../harness/load.ts';
import { trackCpuPercent } from '../harness/process-usage.ts';
import { median, sum } from '../harness/statistics.ts';
import { load, rate, type Systems } from './comparisons.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import type { LoadsOptions } from './loads.ts';
import { atLeast, atMost, evaluate, type Row } from './rows.ts';

const firstSeconds = 'first seconds';
const idleAndQuiet = 'idle and quiet';
export const coldComparisons: readonly string[] = [firstSeconds, idleAndQuiet];

/** The work of starting has ended after this time. */
const startupMs = 60_000;
/** The length of one run. CPU time comes in ticks of 10 ms, so a shorter one would be imprecise. */
const runMs = 6_000;
/** Makes five requests per second. */
const pauseMs = 200;

type Options = Omit<LoadsOptions, 'slowSetupRounds'>;

export async function compareColdClusters(options: Options): Promise<Row[]> {
  return [
    ...(options.isSelected(firstSeconds) ? await compareFirstSeconds(options) : []),
    ...(options.isSelected(idleAndQuiet) ? await compareIdleAndQuiet(options) : []),
  ];
}

async function withNewClusters<T>(options: Options, work: (systems: Systems) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(options.directory, 'cold-'));
  await using etcd = await EtcdCluster.start(options.etcd, directory);
  await using ours = await DevCluster.start(directory);
  return await work({ ours, etcd, generator: options.generator });
}

async function compareFirstSeconds(options: Options): Promise<Row[]> {
  const size = { ...options.size, warmupSeconds: 0 };
  const rows: Row[] = [];
  for (const comparison of [
    load('put', 1, [atLeast(`put/s at 1, first ${size.seconds} s`, 1, rate)]),
    load('lock', 128, [atLeast(`lock+unlock/s with 128 clients, first ${size.seconds} s`, 1, rate)], 128),
  ]) {
    options.progress(`${firstSeconds}: ${comparison.name}`);
    const [ours, etcd]: [RunResult[], RunResult[]] = [[], []];
    for (let round = 0; round < options.rounds; round++) {
      await withNewClusters(options, async (systems) => {
        etcd.push(await comparison.etcd(systems, size));
        ours.push(await comparison.ours(systems, size));
      });
    }
    rows.push(...evaluate(comparison.criteria, ours, etcd));
  }
  return rows;
}

/** Idle CPU is measured on both clusters at the same time. Requests alternate. */
async function compareIdleAndQuiet(options: Options): Promise<Row[]> {
  options.progress(idleAndQuiet);
  const value = (measured: number): number => measured;
  const repeat = async (run: () => Promise<readonly [number, number]>): Promise<[number[], number[]]> => {
    const pairs: (readonly [number, number])[] = [];
    for (let round = 0; round < options.rounds; round++) pairs.push(await run());
    return [pairs.map(([ours]) => ours), pairs.map(([, etcd]) => etcd)];
  };
  return withNewClusters(options, async ({ etcd, generator, ours }) => {
    await sleep(startupMs);
    const idle = await repeat(async () => Promise.all([idlePercent(ours.pids), idlePercent(etcd.pids)]));
    const size = { ...options.size, seconds: runMs / 1_000, warmupSeconds: 0 };
    const quiet = await repeat(async () => [
      await quietPutMs(ours, size),
      (await generator.measure(etcd, 'put', size, { pace: `${pauseMs}ms` })).p50Ms,
    ]);
    return [
      ...evaluate([atMost('idle CPU of all members after a minute, % of a core', 1.5, value)], ...idle),
      ...evaluate([atMost('put p50 ms at five puts per second', 1, value)], ...quiet),
    ];
  });
}

async function idlePercent(pids: readonly number[]): Promise<number> {
  const read = trackCpuPercent(pids);
  await sleep(runMs);
  return sum(read());
}

async function quietPutMs(cluster: DevCluster, { seconds, valueBytes }: RunSize): Promise<number> {
  await using client = await cluster.clients()();
  const timesMs: number[] = [];
  for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs; ) {
    await sleep(pauseMs);
    const startedMs = performance.now();
    await client.put('quiet', new Uint8Array(valueBytes));
    timesMs.push(performance.now() - startedMs);
  }
  return median(timesMs);
}
