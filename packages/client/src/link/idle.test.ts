// A client that holds a lock and mirrors a key, but makes no calls. Time is virtual.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness } from '../../testing/harness.ts';

async function startIdle(context: TestContext, ttlMs: number) {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const lock = await client.lock('held', { ttlMs });
  await client.mirror('limits');
  return { harness, network, lock };
}

test('an idle client exchanges few messages', async (context) => {
  const { harness, network } = await startIdle(context, 15_000);
  const counts: Record<string, number> = {};
  const count = ({ type }: { readonly type: string }): boolean => (counts[type] = (counts[type] ?? 0) + 1) > 0;
  network.filters = { toMember: count, toClient: count };
  await harness.sleep(60_000);
  const total = Object.values(counts).reduce((sum, n) => sum + n);
  assert.ok(total <= 75, `too many messages in a minute: ${JSON.stringify(counts)}`);
});

for (const ttlMs of [1_000, 3_000, 15_000]) {
  test(`a lock with a TTL of ${ttlMs} ms outlasts a silent member, whenever the silence begins`, async (context) => {
    const { harness, lock, network } = await startIdle(context, ttlMs);
    const [keepaliveMs, phases] = [ttlMs / 3, 8];
    for (let phase = 0; phase < phases; phase++) {
      await new Promise<void>((renewed) => {
        network.filters.toClient = ({ type }) => {
          if (type === 'keepaliveResponse') renewed();
          return true;
        };
      });
      await harness.sleep((keepaliveMs * phase) / phases);
      network.current?.silence();
      await harness.sleep(ttlMs);
      lock.assertHeld();
    }
  });
}

test('a client stays with a member that has regained its quorum', async (context) => {
  const { harness, network } = await startIdle(context, 6_000);
  await harness.sleep(500);
  // A failed keepalive makes the client probe, and the pong is from the middle of an election.
  let pongs = 0;
  network.filters.replace = (sent) => (sent.type === 'pong' ? { ...sent, hasQuorum: pongs++ > 0 } : sent);
  const error = { code: 'UNAVAILABLE', message: 'no leader', outcome: 'not-applied', details: {} } as const;
  network.filters.reject = ({ type }) => (type === 'keepalive' && pongs === 0 ? error : null);
  await harness.sleep(15_000);
  assert.ok(pongs > 0, 'the client probed');
  assert.equal(network.used.length, 1);
});

test('a client leaves a follower whose disk has stalled, and keeps its lock', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const follower = cluster.leader === 1 ? 2 : 1;
  const { client } = await harness.client({ endpoints: [cluster.endpoints[follower - 1] as string] });
  const { client: writer } = await harness.client({
    endpoints: [cluster.endpoints[(cluster.leader ?? 0) - 1] as string],
  });
  const lock = await client.lock('held');
  cluster.stallDisk(follower);
  await writer.put('k', 'v');
  await harness.sleep(30_000);
  lock.assertHeld();
});

test('a client leaves a follower whose messages are slow to reach the leader, and keeps its lock', async (context) => {
  const harness = await Harness.start(context);
  const { endpoints, leader, world } = harness.cluster;
  const follower = leader === 1 ? 2 : 1;
  const { client } = await harness.client({ endpoints: [endpoints[follower - 1] as string] });
  const lock = await client.lock('held');
  const { carry } = world;
  context.mock.method(world, 'carry', (path: string, deliver: () => void, frame: Uint8Array) => {
    if (path === `${follower}>${leader}`) world.timers.after(4_000, deliver);
    else carry(path, deliver, frame);
  });
  await harness.sleep(30_000);
  lock.assertHeld();
});

test('a client stays with a slow leader, because every other member would be slower', async (context) => {
  const harness = await Harness.start(context);
  const { endpoints, leader, world } = harness.cluster;
  const { client, network } = await harness.client({ endpoints: [endpoints[(leader ?? 0) - 1] as string] });
  const lock = await client.lock('held');
  const { carry } = world;
  let delayMs = 0;
  context.mock.method(world, 'carry', (path: string, deliver: () => void, frame: Uint8Array) => {
    if (new RegExp(`^\\d>${leader}$`).test(path)) world.timers.after(delayMs, deliver);
    else carry(path, deliver, frame);
  });
  const reads: Promise<unknown>[] = [];
  for (let round = 0; round < 150; round++) {
    // A sudden delay would cost the leader its quorum.
    delayMs = Math.min(delayMs + 100, 2_500);
    reads.push(client.get('k'));
    await harness.sleep(200);
  }
  assert.equal(network.used.length, 1);
  lock.assertHeld();
  await Promise.all(reads);
});
