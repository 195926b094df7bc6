// The members are processes, so that this process's heap and handles are the client's alone.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Client } from '@conclave/client';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const warmUpOperations = 30_000;
const [operations, timeout] = process.env['CONCLAVE_TEST_SOAK'] ? [1_000_000, 1_200_000] : [100_000, 300_000];
/** Leaves room for optimized code. One leaked promise per operation would exceed it. */
const maxGrowthBytes = 2 * 2 ** 20;
const workers = 256;

/** Expensive operations run less often, so that each kind takes a similar share of the time. */
async function operate(client: Client, worker: number, iteration: number, signal: AbortSignal): Promise<void> {
  const key = `leaks/${iteration % 1_000}`;
  const kind = iteration % 100;
  if (kind < 50) await client.get(key, { signal });
  else if (kind < 80) await client.put(key, `${iteration}`, { signal });
  else if (kind < 90) await client.put(key, `${iteration}`, { ifRevision: 1 });
  else if (kind < 94) await client.txn({ then: [{ put: key, value: 'v' }, { get: key }] });
  else if (kind < 96) await client.withLock(`leaks/${worker}`, async (lock) => lock.assertHeld(), { signal });
  else if (kind < 98) await client.get(key, { signal: AbortSignal.abort() }).catch(() => {});
  else if (kind < 99) await client.put(key, 'late', { timeoutMs: 1 }).catch(() => {});
  else {
    const watcher = await client.watch({ prefix: 'leaks/1' }, { initial: 'snapshot' });
    await watcher.next();
    await watcher.close();
  }
}

/** Runs `count` operations, and returns the size of the heap afterward. */
async function heapBytesAfter(client: Client, count: number, signal: AbortSignal): Promise<number> {
  let remaining = count;
  const work = async (worker: number): Promise<void> => {
    while (remaining-- > 0) await operate(client, worker, remaining, signal);
  };
  await Promise.all(Array.from({ length: workers }, async (_, worker) => work(worker)));
  // The second collection frees the objects that the first has finalized.
  for (let pass = 0; pass < 2; pass++) {
    await nextTurn();
    collect();
  }
  return process.memoryUsage().heapUsed;
}

test('a client retains nothing of finished, canceled or timed-out calls', { timeout }, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await cluster.connect();
  // A long-lived signal would collect any listener that a call forgets to remove.
  const { signal } = new AbortController();
  const before = await heapBytesAfter(client, warmUpOperations, signal);
  const growthBytes = (await heapBytesAfter(client, operations, signal)) - before;
  assert.ok(growthBytes < maxGrowthBytes, `the heap grew by ${growthBytes} bytes in ${operations} operations`);
});
