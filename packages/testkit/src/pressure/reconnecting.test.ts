import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, connect, type Lock, type Session } from '@conclave/client';
import { Proxy } from '../processes/proxy.ts';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

const timeout = 120_000;
const count = 500;
const ttlMs = 10_000;

interface Holder {
  readonly client: Client;
  readonly session: Session;
  readonly lock: Lock;
}

test(`${count} clients lose their member at once, and it restarts: every session lives on, every lock is held under its fence, every write is there once`, {
  timeout,
}, async () => {
  await using cluster = await TestCluster.start();
  const [member = 0] = await cluster.followers();
  await using door = await Proxy.start({ targetPort: Number(new URL(cluster.endpoint(member)).port) });
  const holders = await Promise.all(
    Array.from({ length: count }, async (_, at) => holder(`ws://127.0.0.1:${door.port}`, at)),
  );
  const elsewhere = cluster.ids.find((id) => id !== member) ?? 0;
  await using reader = await connect({ endpoints: [cluster.endpoint(elsewhere)] });
  const versions = async (): Promise<readonly number[]> => {
    const { entries } = await reader.list({ prefix: 'k/' });
    return entries.map(({ version }) => version);
  };
  const write = async (): Promise<unknown> =>
    Promise.all(
      holders.map(async ({ client, lock }, at) => {
        const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: `k/${at}`, value: 'again' }] });
        assert.equal(ok, true, `holder ${at} was refused`);
      }),
    );
  await write();
  // Applied when the member dies, each of them, and answered to nobody: all are asked again elsewhere.
  door.cut('backward');
  const underWay = write();
  await waitFor(
    async () => (await versions()).every((version) => version === 2),
    waitTimeoutMs,
    () => 'not every write was applied',
  );
  // Before it dies, not after: Node 20 spins at its exit for ever when a socket is reset that was being shut down.
  door.drop({ refuse: true });
  await cluster.kill(member);
  cluster.run(member);
  await underWay;
  assert.deepEqual(new Set(await versions()), new Set([2]), 'what came again was applied again');
  await cluster.ready(member);
  await write();
  const found = await versions();
  assert.deepEqual([found.length, new Set(found)], [count, new Set([3])]);
  assert.deepEqual(new Set(holders.map(({ session }) => session.signal.aborted)), new Set([false]));
  const fences = holders.map(({ lock }) => lock.fence);
  assert.equal(new Set(fences).size, count);
  const away = (): number => holders.filter(({ client }) => client.state !== 'ready').length;
  await waitFor(
    () => away() === 0,
    waitTimeoutMs,
    () => `${away()} clients are not connected`,
  );
  await Promise.all(holders.map(async ({ client }) => client.close()));
});

async function holder(endpoint: string, at: number): Promise<Holder> {
  const client = await connect({ endpoints: [endpoint], timeoutMs: waitTimeoutMs });
  const session = await client.session({ ttlMs, timeoutMs: waitTimeoutMs });
  return { client, session, lock: await client.lock(`l/${at}`, { session }) };
}
