// Times uncontended locks that arrive independently of each other, as those of applications do.
import { randomUUID } from 'node:crypto';
import { programPath } from '@conclave/harness/processes/requires';
import { alternate } from '../harness/alternate.ts';
import { formatMarkdownTable, formatNumber } from '../harness/format.ts';
import { jitSeconds } from '../harness/load.ts';
import { randomArrivalsMs, runOpenLoop } from '../harness/open-loop.ts';
import { median, percentile } from '../harness/statistics.ts';
import { startBareRaft } from './bare-raft.ts';
import { type Context, type LockTimes, withClusters } from './context.ts';
import { type Locker, openConclaveLocker, openEtcd3Locker, openTransactionLocker, startRedlock } from './lockers.ts';
import { atMost, evaluate } from './rows.ts';

/** `target` limits Conclave's median, relative to that of etcd's one transaction. */
const rates = [
  { name: 'locks at 10/s', perSecond: 10, sliceSeconds: 1, target: 1 },
  { name: 'locks at 100/s', perSecond: 100, sliceSeconds: 0.4, target: 0.9 },
  { name: 'locks at 400/s', perSecond: 400, sliceSeconds: 0.25, target: null },
] as const;

export const lockComparisons: readonly string[] = rates.map(({ name }) => name);

const warmupPerSecond = 400;
const plans = {
  quick: { warmupSeconds: 2, slicesPerRound: 3 },
  full: { warmupSeconds: jitSeconds, slicesPerRound: 8 },
} as const;

export async function compareRandomLocks(
  context: Pick<Context, 'directory' | 'etcd' | 'isSelected' | 'quick' | 'record' | 'rounds'>,
): Promise<void> {
  const { directory, isSelected, quick, record, rounds } = context;
  const { slicesPerRound, warmupSeconds } = quick ? plans.quick : plans.full;
  const redis = programPath('redis');
  if (redis === undefined) record({ notes: ['Redlock was skipped, because redis-server is not on the PATH'] });

  await withClusters(context, async ({ etcd, ours }) => {
    await using conclave = await openConclaveLocker(ours);
    await using etcd3 = openEtcd3Locker(etcd);
    await using transaction = await openTransactionLocker(etcd);
    await using redlock = redis === undefined ? null : await startRedlock(redis, directory);
    await using bare = await startBareRaft(directory);
    const lockers = [conclave, etcd3, transaction, redlock, bare].filter((locker) => locker !== null);
    // A second at a time, so that a system that cannot keep up builds no long queue.
    await timeSlices(lockers, warmupSeconds, warmupPerSecond, 1);

    for (const { name, perSecond, sliceSeconds, target } of rates.filter((rate) => isSelected(rate.name))) {
      const slices = await timeSlices(lockers, rounds * slicesPerRound, perSecond, sliceSeconds);
      const criterion = atMost(`${name}, p50 ms, against one transaction`, target, median);
      record({
        locks: [summarize(perSecond, slices)],
        rows: evaluate([criterion], slices[conclave.name]!, slices[transaction.name]!),
      });
    }
  });
}

/** For the name of each locker, the times to acquire in each slice, in milliseconds. */
type Slices = Readonly<Record<string, readonly number[][]>>;

/** Gives every locker the same arrivals, in alternating slices. */
async function timeSlices(
  lockers: readonly Locker[],
  count: number,
  perSecond: number,
  seconds: number,
): Promise<Slices> {
  const byName = new Map(lockers.map((locker) => [locker.name, locker]));
  const arrivalsMs = Array.from({ length: count }, () => randomArrivalsMs(perSecond, seconds));
  return alternate([...byName.keys()], count, async (name, slice) =>
    runOpenLoop(arrivalsMs[slice]!, async () => timeAcquireMs(byName.get(name)!)),
  );
}

/** The time counts from the call, because the timer that starts it is only precise to a millisecond. */
async function timeAcquireMs(locker: Locker): Promise<number> {
  const name = `random/${randomUUID()}`;
  const startMs = performance.now();
  const lock = await locker.acquire(name);
  const elapsedMs = performance.now() - startMs;
  await lock.release();
  return elapsedMs;
}

function summarize(perSecond: number, slices: Slices): LockTimes {
  const pooled = Object.entries(slices).map(([name, timesMs]) => ({ name, timesMs: timesMs.flat() }));
  return {
    perSecond,
    samples: pooled[0]!.timesMs.length,
    systems: pooled.map(({ name, timesMs }) => ({ name, p50Ms: median(timesMs), p99Ms: percentile(timesMs, 99) })),
  };
}

export function formatLockTimes(locks: readonly LockTimes[]): string {
  const names = locks[0]?.systems.map(({ name }) => name) ?? [];
  const rows = locks.map(({ perSecond, samples, systems }) => [
    `${perSecond}`,
    ...systems.map(({ p50Ms, p99Ms }) => `${formatNumber(p50Ms)} / ${formatNumber(p99Ms)}`),
    `${samples}`,
  ]);
  const table = formatMarkdownTable(['Locks per second', ...names, 'Samples'], rows);
  return `Time to acquire, median / p99 in ms:\n\n${table}`;
}
