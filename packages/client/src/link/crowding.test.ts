// Moves away from a crowded member. Time is virtual.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { setQuota } from '../admin.ts';
import type { ConnectOptions } from '../connect.ts';
import { connectedMember } from '../internal.ts';

async function start(context: TestContext) {
  const harness = await Harness.start(context);
  const { endpoints, ids } = harness.cluster;
  const leader = harness.cluster.leader as number;
  const [follower, other] = ids.filter((id) => id !== leader) as number[] as [number, number];
  const join = async (member: number, options: ConnectOptions = {}) =>
    harness.client({ endpoints: [endpoints[member - 1] as string], ...options });
  /** Adds clients that never move. */
  const fill = async (member: number, length: number): Promise<unknown> =>
    Promise.all(Array.from({ length }, async () => join(member, { preferLeader: false })));
  return { harness, leader, follower, other, join, fill };
}

test('a crowded leader keeps a client that moved there because it is busy', async (context) => {
  const { fill, follower, harness, join, leader } = await start(context);
  await fill(leader, 1_001);
  const { client, network } = await join(follower);
  for (let i = 0; i < 100; i++, await harness.sleep(i % 20 === 0 ? 1_000 : 200)) await client.get('k');
  assert.deepEqual(
    network.used.map(({ memberId }) => memberId),
    [follower, leader],
  );
});

test('a crowded member sends no clients to a member that lags', async (context) => {
  const { fill, follower, harness, join, leader, other } = await start(context);
  const { client: writer } = await join(leader, { preferLeader: false });
  const { client, network } = await join(follower);
  const lock = await client.lock('held', { ttlMs: 5_000 });
  harness.cluster.stallDisk(other);
  await writer.put('k', 'v');
  await harness.sleep(3_000);
  await fill(follower, 1_001);
  await harness.sleep(15_000);
  lock.assertHeld();
  assert.deepEqual(
    network.used.map(({ memberId }) => memberId),
    [follower, leader],
  );
});

test('a crowded member sends no clients to a member that is stopping', async (context) => {
  const { fill, follower, harness, join, leader, other } = await start(context);
  const { network } = await join(follower);
  await join(leader);
  harness.cluster.member(other)?.announceStop();
  await fill(follower, 1_001);
  await harness.sleep(6_000);
  assert.equal(network.used[1]?.memberId, leader);
});

test('a client keeps its lock if the disk of its new member has only just stalled', async (context) => {
  const { fill, follower, harness, join, leader, other } = await start(context);
  const { client, network } = await join(follower);
  await join(leader);
  const lock = await client.lock('held', { ttlMs: 5_000 });
  await harness.sleep(6_000);
  harness.cluster.stallDisk(other);
  await fill(follower, 1_001);
  await harness.sleep(10_000);
  assert.equal(network.used[1]?.memberId, other);
  lock.assertHeld();
});

test('clients leave a crowded member if they use less than half of their watch quota', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const options = { endpoints: harness.cluster.endpoints.slice(0, 1), credentials: (await issue()).token };
  await setQuota(admin, { principal: 'app', watches: 5 });
  const { client } = await harness.client(options);
  for (const key of ['a', 'b']) await client.mirror(key);
  await Promise.all(Array.from({ length: 1_000 }, async () => harness.client({ ...options, preferLeader: false })));
  await harness.sleep(6_000);
  assert.notEqual(connectedMember(client), 1);
});
