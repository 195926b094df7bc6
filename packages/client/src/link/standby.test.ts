// A holder needs no handshake when its member fails. Time is virtual.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { type TestConnection, TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { setQuota } from '../admin.ts';
import { createClient } from '../connect.ts';
import { connectedMember } from '../internal.ts';
import type { Environment } from '../platform/environment.ts';

function listStandbys({ connections }: TestNetwork): TestConnection[] {
  return connections.filter(({ isOpen, isStandby }) => isOpen && isStandby);
}

async function startHolder(context: TestContext, isOnLeader: boolean) {
  const harness = await Harness.start(context);
  const { endpoints, ids, leader } = harness.cluster;
  const member = ids.find((id) => (id === leader) === isOnLeader) as number;
  const { client, network } = await harness.client({ endpoints: [endpoints[member - 1]!], preferLeader: false });
  const lock = await client.lock('held');
  await harness.sleep(6_000);
  return { client, harness, lock, member, network };
}

for (const isOnLeader of [true, false]) {
  const role = isOnLeader ? 'leader' : 'follower';

  test(`a holder keeps its lock if its ${role} is killed while handshakes take longer than the TTL`, async (context) => {
    const { harness, lock, member, network } = await startHolder(context, isOnLeader);
    network.acceptMs = 40_000;
    await network.kill(member);
    await harness.sleep(30_000);
    lock.assertHeld();
  });

  test(`a holder keeps its lock if its ${role} freezes while handshakes take longer than the TTL`, async (context) => {
    const { harness, lock, member, network } = await startHolder(context, isOnLeader);
    network.acceptMs = 40_000;
    network.current?.silence();
    harness.cluster.isolate(member);
    await harness.sleep(30_000);
    lock.assertHeld();
  });
}

test('a holder has one standby connection, at another member, and replaces it when it fails', async (context) => {
  const { client, harness, member, network } = await startHolder(context, true);
  const [first, ...others] = listStandbys(network);
  assert.deepEqual([first?.memberId === member, others.length], [false, 0]);
  first?.silence();
  await harness.sleep(90_000);
  assert.deepEqual([first?.isOpen, listStandbys(network).length, connectedMember(client)], [false, 1, member]);
});

test('a client without a lock has no standby connection', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('k', 'v');
  await client.withLock('brief', async () => {});
  await harness.sleep(60_000);
  assert.equal(network.connections.length, 1);
});

test('the quota of connections refuses a new client, but none that returns to its session', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const { token: credentials } = await issue();
  await setQuota(admin, { principal: 'app', connections: 1 });
  const join = async (url: string) => harness.client({ credentials, endpoints: [url], timeoutMs: 1_000 });
  const holders = await Promise.all(harness.cluster.endpoints.map(join));
  const locks = await Promise.all(holders.map(async ({ client }, i) => client.lock(`held/${i}`)));
  // The first holder has no standby connection yet.
  await holders[0]!.network.kill(1);
  await harness.sleep(30_000);
  for (const lock of locks) lock.assertHeld();
  assert.equal(listStandbys(holders[1]!.network).length, 1);
  await assert.rejects(join(harness.cluster.endpoints[1]!), /the quota is 1/);
});

test('a connection counts toward the quota once its session has ended', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const { client, network } = await harness.client({ credentials: (await issue()).token });
  const session = await client.session();
  await client.lock('held', { session });
  await until(() => listStandbys(network).length === 1);
  await setQuota(admin, { principal: 'app', connections: 0 });
  await session.close();
  await until(() => listStandbys(network).length === 0);
});

test('a member that is short of connections ends the standby ones, and no other', async (context) => {
  let excess = 0;
  const connections = { list: () => [], setCapped: () => {}, excess: () => excess };
  const harness = await Harness.start(context, 3, undefined, { connections });
  const { client, network } = await harness.client({ preferLeader: false });
  const lock = await client.lock('held');
  await until(() => listStandbys(network).length === 1);
  const [active, standby] = [network.current, listStandbys(network)[0]];
  excess = 10;
  await until(() => standby?.isOpen === false);
  await harness.sleep(30_000);
  assert.equal(network.current, active);
  lock.assertHeld();
});

test('after a failover, a holder leaves a third of its TTL to the handshakes of other clients', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ preferLeader: false });
  await client.lock('held', { ttlMs: 90_000 });
  await harness.sleep(35_000);
  network.current?.cut();
  await harness.sleep(29_000);
  assert.deepEqual([client.state, network.connections.length], ['ready', 2]);
  await harness.sleep(61_000);
  assert.equal(listStandbys(network).length, 1);
});

test('a holder without a standby connection keeps its lock if its load balancer picks a frozen member', async (context) => {
  const harness = await Harness.start(context);
  const network = new TestNetwork(harness.cluster);
  let frozenPicks = 1;
  const openSocket: Environment['openSocket'] = (url, events) =>
    url !== 'ws://balancer' || frozenPicks-- > 0
      ? { isProgressing: true, send: () => {}, close: () => {} }
      : network.environment.openSocket('ws://m1:1', events);
  await using client = await createClient({ ...network.environment, openSocket }, { endpoints: ['ws://balancer'] });
  const lock = await client.lock('held');
  frozenPicks = 2;
  network.current?.cut();
  await harness.sleep(30_000);
  lock.assertHeld();
});
