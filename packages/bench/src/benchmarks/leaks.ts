import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Client, connect } from '@conclave/client';
import { DevCluster } from '../harness/dev-cluster.ts';
import { formatNumber, formatTable, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';

const rounds = 10;
/** Heap growth during the first rounds is warm-up, not a leak. */
const warmupRounds = 2;
/** Leaking a single promise per operation would exceed this tenfold. */
const maxBytesPerOperation = 2;
const outstanding = 256;
const keys = 1_000;

export interface LeaksOptions {
  readonly operations: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface LeaksReport {
  readonly operations: number;
  readonly seconds: number;
  /** Heap size after each round and a full garbage collection. */
  readonly heapMiB: readonly number[];
  readonly bytesPerOperation: number;
  readonly unhandledRejections: number;
  /** Timers and sockets that `close()` failed to release. */
  readonly leftBehind: readonly string[];
  readonly met: boolean;
}

/** Runs a mix of operations on one client and checks for leaks. */
export async function measureLeaks({ directory, operations, progress }: LeaksOptions): Promise<LeaksReport> {
  using runDirectory = new RunDirectory(directory);
  await using cluster = await DevCluster.start(runDirectory.path);
  let unhandledRejections = 0;
  const countRejection = (): void => void unhandledRejections++;
  process.on('unhandledRejection', countRejection);
  const before = process.getActiveResourcesInfo();
  const client = await connect({ endpoints: cluster.endpoints });
  const { signal } = new AbortController();
  const heap: number[] = [];
  const startMs = performance.now();
  for (let round = 0; round < rounds; round++) {
    let remaining = Math.ceil(operations / rounds);
    const worker = async (workerId: number): Promise<void> => {
      while (remaining-- > 0) await operate(client, workerId, remaining, signal);
    };
    await Promise.all(Array.from({ length: outstanding }, async (_, i) => worker(i)));
    heap.push(await measureHeap());
    progress(
      `${Math.round(((round + 1) / rounds) * operations)} operations, ${formatNumber((heap.at(-1) ?? 0) / 2 ** 20)} MiB`,
    );
  }
  const seconds = (performance.now() - startMs) / 1_000;
  await client.close();
  await measureHeap();
  process.off('unhandledRejection', countRejection);
  const leftBehind = process.getActiveResourcesInfo();
  for (const resource of before) if (leftBehind.includes(resource)) leftBehind.splice(leftBehind.indexOf(resource), 1);
  const grownBytes = (heap.at(-1) ?? 0) - (heap[warmupRounds - 1] ?? 0);
  const bytesPerOperation = grownBytes / (operations * (1 - warmupRounds / rounds));
  return {
    operations,
    seconds,
    heapMiB: heap.map((bytes) => bytes / 2 ** 20),
    bytesPerOperation,
    unhandledRejections,
    leftBehind,
    met: bytesPerOperation <= maxBytesPerOperation && unhandledRejections === 0 && leftBehind.length === 0,
  };
}

/** Expensive operations run less often, so that each kind takes a similar share of the time. */
async function operate(client: Client, worker: number, iteration: number, signal: AbortSignal): Promise<void> {
  const key = `leaks/${iteration % keys}`;
  const kind = iteration % 100;
  if (kind < 50) await client.get(key, { signal });
  else if (kind < 80) await client.put(key, `${iteration}`, { signal });
  else if (kind < 90) await client.put(key, `${iteration}`, { ifRevision: 1 });
  else if (kind < 94) await client.txn({ then: [{ put: key, value: 'v' }, { get: key }] });
  else if (kind < 96) await client.withLock(`leaks/${worker}`, async (lock) => lock.assertHeld(), { signal });
  // Exercise cancellation and timeouts too.
  else if (kind < 98) await client.get(key, { signal: AbortSignal.abort() }).catch(() => {});
  else if (kind < 99) await client.put(key, 'late', { timeoutMs: 1 }).catch(() => {});
  else {
    const watcher = client.watch({ prefix: 'leaks/1' }, { initial: 'snapshot' });
    await watcher.next();
    await watcher.close();
  }
}

/** Collects twice, because objects finalized by the first collection are freed by the second. */
async function measureHeap(): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  for (let pass = 0; pass < 2; pass++) {
    await new Promise((resolve) => setImmediate(resolve));
    collect();
  }
  return process.memoryUsage().heapUsed;
}

export function formatLeaks(report: LeaksReport): string {
  const { bytesPerOperation, heapMiB, leftBehind, operations, seconds, unhandledRejections } = report;
  return [
    `${operations} operations of one client in ${Math.round(seconds)} s`,
    '',
    formatTable(
      ['after', 'heap MiB'],
      heapMiB.map((mib, i) => [`${((i + 1) * 100) / rounds}%`, formatNumber(mib)]),
    ),
    '',
    `${formatNumber(bytesPerOperation)} bytes retained per operation, at most ${maxBytesPerOperation}: ${formatVerdict(bytesPerOperation <= maxBytesPerOperation)}`,
    `${unhandledRejections} unhandled rejections: ${formatVerdict(unhandledRejections === 0)}`,
    `left behind by close(): ${leftBehind.join(', ') || 'nothing'}: ${formatVerdict(leftBehind.length === 0)}`,
  ].join('\n');
}
