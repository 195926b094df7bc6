// One session holds a lock and keeps many writes in flight. Each must be applied exactly once, however often the
// client has to retry it, and the lock must survive every reconnect.
import { createClient, realEnvironment } from '@conclave/client/internal';
import type { Check } from '../checks.ts';
import type { Workload, WorkloadContext } from '../workload.ts';

const prefix = 'session/';
/** Writes cycle through this many keys, which bounds the size of the store in a long run. */
const keyCount = 100_000;
/** The SDK's default TTL, so that the lock and the writes share a session. */
const ttlMs = 15_000;
const timeoutMs = 60_000;

export async function startSessionWorkload({ clients: writers, cluster, scope }: WorkloadContext): Promise<Workload> {
  // Zero jitter disables the reconnect backoff, in which the client would otherwise spend most of the run.
  const environment = { ...realEnvironment, random: { ...realEnvironment.random, fraction: () => 0 } };
  const client = scope.use(await createClient(environment, { endpoints: cluster.advertisedEndpoints }));
  const lock = await client.lock('session', { ttlMs });
  let sent = 0;
  let acknowledged = 0;
  let reconnects = 0;
  client.on('state', (state) => {
    if (state === 'reconnecting') reconnects++;
  });
  const write = async (stopping: AbortSignal): Promise<void> => {
    while (!stopping.aborted) {
      const key = `${prefix}${sent++ % keyCount}`;
      const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: key, value: '' }] }, { timeoutMs });
      if (!ok) throw new Error(`the write to ${key} was rejected because the lock was lost`);
      acknowledged++;
    }
  };
  for (let writer = 0; writer < writers; writer++) scope.spawn(write);

  return {
    async waitForProgress() {
      // One response per writer may have arrived before the fault, so wait for more than that.
      const target = acknowledged + 2 * writers;
      await scope.waitFor(
        () => acknowledged >= target,
        () => `only ${acknowledged} of ${target} writes were acknowledged`,
      );
    },

    async finish() {
      await scope.stopTasks();
      const versions = new Map<string, number>();
      for await (const { key, version } of client.list({ prefix }, { keysOnly: true })) versions.set(key, version);
      const { ok: isHeld } = await client.txn({ if: [lock.guard()], then: [] });
      return {
        checks: [
          checkExactlyOnce(acknowledged, versions),
          { name: 'lock retained', checked: 1, violations: isHeld ? [] : ['the lock was lost'] },
        ],
        stats: { writes: acknowledged, reconnects },
      };
    },
  };
}

/** Compares the version of each key, which counts its applied writes, with the number of writes sent to it. */
function checkExactlyOnce(writes: number, versions: ReadonlyMap<string, number>): Check {
  const violations: string[] = [];
  for (let index = 0; index < Math.min(writes, keyCount); index++) {
    const key = `${prefix}${index}`;
    const expected = Math.ceil((writes - index) / keyCount);
    const applied = versions.get(key) ?? 0;
    if (applied !== expected) violations.push(`${key} was written ${applied} times, expected ${expected}`);
  }
  return { name: 'exactly once', checked: writes, violations };
}
