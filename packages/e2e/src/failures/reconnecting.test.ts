import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, connect, type Lock, type Session } from '@conclave/client';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { Proxy } from '@conclave/harness/processes/proxy';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 120_000;
const count = 500;
/** For the locks. Writes use the client's own session, which has the default TTL and must survive the failover too. */
const ttlMs = 30_000;

interface Holder {
  readonly client: Client;
  readonly session: Session;
  readonly lock: Lock;
}

test(`${count} clients keep their sessions and locks when their member dies, and each write applies once`, {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const [member = 0] = await cluster.followers();
  await using proxy = await Proxy.start({ targetPort: Number(new URL(cluster.endpoint(member)).port) });
  const holders = await Promise.all(
    Array.from({ length: count }, async (_, index) => connectHolder(`ws://127.0.0.1:${proxy.port}`, index)),
  );
  const elsewhere = cluster.ids.find((id) => id !== member) ?? 0;
  await using reader = await connect({ endpoints: [cluster.endpoint(elsewhere)], preferLeader: false });
  const readVersions = async (): Promise<readonly number[]> => {
    const { entries } = await reader.list({ prefix: 'k/' });
    return entries.map(({ version }) => version);
  };
  const write = async (): Promise<unknown> =>
    Promise.all(
      holders.map(async ({ client, lock }, index) => {
        const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: `k/${index}`, value: 'again' }] });
        assert.equal(ok, true, `the guard of holder ${index} failed`);
      }),
    );
  await write();
  // These writes are applied but not acknowledged, so every client must retry after the failover.
  proxy.cut('backward');
  const inFlight = write();
  await waitFor(
    async () => (await readVersions()).every((version) => version === 2),
    waitTimeoutMs,
    () => 'not every write was applied',
  );
  // Reset before the kill: Node.js never exits by itself after a socket is reset while it is shutting down.
  proxy.drop({ refuse: true });
  await cluster.kill(member);
  cluster.run(member);
  await inFlight;
  assert.deepEqual(new Set(await readVersions()), new Set([2]), 'a retried write was applied twice');
  await cluster.ready(member);
  await write();
  const found = await readVersions();
  assert.deepEqual([found.length, new Set(found)], [count, new Set([3])]);
  assert.deepEqual(new Set(holders.map(({ session }) => session.signal.aborted)), new Set([false]));
  const fences = holders.map(({ lock }) => lock.fence);
  assert.equal(new Set(fences).size, count);
  const countDisconnected = (): number => holders.filter(({ client }) => client.state !== 'ready').length;
  await waitFor(
    () => countDisconnected() === 0,
    waitTimeoutMs,
    () => `${countDisconnected()} clients are not connected`,
  );
  await Promise.all(holders.map(async ({ client }) => client.close()));
});

async function connectHolder(endpoint: string, index: number): Promise<Holder> {
  const client = await connect({ endpoints: [endpoint], preferLeader: false, timeoutMs: waitTimeoutMs });
  const session = await client.session({ ttlMs, timeoutMs: waitTimeoutMs });
  return { client, session, lock: await client.lock(`l/${index}`, { session }) };
}
