// A client changes members only if that helps, and keeps its lock meanwhile. Time is virtual.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { createClient } from '../connect.ts';
import { connectedMember, perform } from '../internal.ts';
import type { Environment } from '../platform/environment.ts';

/** Returns a holder at a follower, once it has its standby connection. */
async function startHolder(context: TestContext) {
  const harness = await Harness.start(context);
  const { endpoints, ids, leader } = harness.cluster;
  const member = ids.find((id) => id !== leader) as number;
  const { client, network } = await harness.client({ endpoints: [endpoints[member - 1]!], preferLeader: false });
  const lock = await client.lock('held');
  await harness.sleep(6_000);
  return { client, harness, lock, member, network };
}

test('a holder stays if all members are slow, although its own is the slowest', async (context) => {
  const { harness, lock, member, network } = await startHolder(context);
  network.filters.delay = (_, { memberId }) => (memberId === member ? 2_400 : 900);
  await harness.sleep(60_000);
  lock.assertHeld();
  assert.deepEqual([network.used.length, network.connections.length], [1, 2]);
});

test('a holder stops probing a member whose renewals are steadily late', async (context) => {
  const { harness, network } = await startHolder(context);
  network.filters.delay = () => 2_000;
  await harness.sleep(15_000);
  network.framesSent.length = 0;
  await harness.sleep(30_000);
  assert.deepEqual(new Set(network.framesSent.flat().map(({ type }) => type)), new Set(['keepalive']));
});

test('a holder sends fewer keepalives to a cluster that has fallen behind', async (context) => {
  const { harness, lock, network } = await startHolder(context);
  network.filters.delay = () => 3_000;
  await harness.sleep(15_000);
  network.framesSent.length = 0;
  await harness.sleep(60_000);
  lock.assertHeld();
  assert.equal(network.framesSent.flat().filter(({ type }) => type === 'keepalive').length, 9);
});

test('a holder leaves if only its own member is slow', async (context) => {
  const { client, harness, lock, member, network } = await startHolder(context);
  network.filters.delay = (_, { memberId }) => (memberId === member ? 2_400 : 0);
  await harness.sleep(15_000);
  lock.assertHeld();
  assert.notEqual(connectedMember(client), member);
  assert.equal(client.state, 'ready');
});

test('a holder leaves a frozen member, although the others are slow', async (context) => {
  const { harness, lock, network } = await startHolder(context);
  network.filters.delay = () => 2_500;
  network.current?.silence();
  await harness.sleep(60_000);
  lock.assertHeld();
});

test("a holder renews its lock while its claim waits behind another client's large value", async (context) => {
  const { harness, lock, network } = await startHolder(context);
  const { cluster } = harness;
  const { client: importer } = await harness.client({ endpoints: [cluster.endpoints[cluster.leader! - 1]!] });
  await importer.put('small', '');
  cluster.throttlePeers(50_000);
  const imported = importer.put('large', cluster.virtualTime.random.source().bytes(1_500_000), { timeoutMs: 60_000 });
  await harness.sleep(100);
  network.current?.cut();
  await imported;
  lock.assertHeld();
  await lock.release();
});

/** Returns a holder whose leader is about to fail, while one follower lacks 30 seconds' worth of data. */
async function startBehindImport(context: TestContext) {
  const started = await startHolder(context);
  const { cluster } = started.harness;
  const { client: importer } = await started.harness.client({ endpoints: [cluster.endpoints[cluster.leader! - 1]!] });
  await started.network.kill(started.member);
  await importer.put('large', cluster.virtualTime.random.source().bytes(1_500_000));
  cluster.throttlePeers(50_000);
  await started.network.restart(started.member);
  return { ...started, importer };
}

test("a holder keeps its lock while a new leader's first entry waits behind a large value", async (context) => {
  const { harness, importer, lock, network } = await startBehindImport(context);
  await network.kill(harness.cluster.leader!);
  await importer.put('small', '', { timeoutMs: 60_000 });
  lock.assertHeld();
  await lock.release();
});

test('a revoked holder that a new leader has reprieved stops before the next one gets the lock', async (context) => {
  const { harness, importer, lock, network } = await startBehindImport(context);
  network.filters.replace = (message) => (message.type === 'revoked' ? [] : message);
  const name = { kind: 'lock', name: new TextEncoder().encode('held') } as const;
  await perform(importer, { type: 'lockRevoke', name, fence: lock.fence, holder: null, now: false });
  await network.kill(harness.cluster.leader!);
  await importer.lock('held', { timeoutMs: 90_000 });
  assert.equal(lock.signal.aborted, true);
});

test('a client stays with a leader whose disk is behind with a large write', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const { client } = await harness.client({ endpoints: [cluster.endpoints[cluster.leader! - 1]!] });
  await client.put('small', '');
  const states: string[] = [];
  client.on('state', (state) => states.push(state));
  const resumeDisk = cluster.stallDisk(cluster.leader!);
  const written = client.put('large', cluster.virtualTime.random.source().bytes(1_500_000));
  await harness.sleep(2_700);
  resumeDisk();
  await written;
  assert.deepEqual(states, []);
});

test('a renewal waits for the end of an election, and is not refused and repeated', async (context) => {
  const { harness, lock, network } = await startHolder(context);
  const { cluster } = harness;
  const other = cluster.ids.find((id) => id !== cluster.leader && id !== network.current?.memberId) as number;
  const errors: unknown[] = [];
  network.filters.replace = (message) => {
    if (message.type === 'error') errors.push(message);
    return message;
  };
  // The next keepalive is due in three seconds.
  await harness.sleep(1_500);
  await network.kill(other);
  await network.kill(cluster.leader!);
  await harness.sleep(2_000);
  await network.restart(other);
  await harness.sleep(15_000);
  lock.assertHeld();
  assert.deepEqual(errors, []);
});

test('a holder replaces its standby connection only once the cluster has time for a handshake', async (context) => {
  const { harness, network } = await startHolder(context);
  network.filters.delay = () => 700;
  network.connections.find(({ isStandby }) => isStandby)?.cut();
  await harness.sleep(60_000);
  assert.equal(network.connections.length, 2);
  network.filters = {};
  await harness.sleep(10_000);
  assert.equal(network.connections.length, 3);
});

test('a holder that has just lost a connection sends no probe while its lock has time left', async (context) => {
  const { harness, lock, member, network } = await startHolder(context);
  network.connections.find(({ isStandby }) => isStandby)?.cut();
  network.filters.delay = (_, { memberId }) => (memberId === member ? 60_000 : 0);
  network.framesSent.length = 0;
  while (lock.remainingMs() > 4_500 && network.used.length === 1) await harness.sleep(100);
  assert.deepEqual(new Set(network.framesSent.flat().map(({ type }) => type)), new Set(['keepalive']));
  await harness.sleep(30_000);
  lock.assertHeld();
});

test('a holder whose standby connection is silent too makes no handshake while its lock has time left', async (context) => {
  const { harness, lock, network } = await startHolder(context);
  network.filters.delay = () => 5_500;
  await harness.sleep(12_000);
  lock.assertHeld();
  assert.equal(network.connections.length, 2);
});

test('a holder that has left a slow member makes no handshake if the next one is slow too', async (context) => {
  const { client, harness, lock, member, network } = await startHolder(context);
  network.filters.delay = (_, { memberId }) => (memberId === member ? 4_000 : 0);
  await until(() => connectedMember(client) !== member && client.state === 'ready');
  network.filters.delay = () => 4_000;
  await harness.sleep(12_000);
  lock.assertHeld();
  assert.equal(network.connections.length, 2);
});

test('a holder keeps its lock if its member and that of its standby connection freeze together', async (context) => {
  const { harness, lock, network } = await startHolder(context);
  for (const connection of network.connections) connection.silence();
  await harness.sleep(30_000);
  lock.assertHeld();
});

test('a prompt renewal ends that patience', async (context) => {
  const { harness, lock, network } = await startHolder(context);
  network.connections.find(({ isStandby }) => isStandby)?.cut();
  await harness.sleep(15_000);
  network.current?.silence();
  let leastMs = Number.POSITIVE_INFINITY;
  for (let i = 0; i < 100; i++, await harness.sleep(100)) leastMs = Math.min(leastMs, lock.remainingMs());
  assert.ok(leastMs > 7_000, `the lock had only ${leastMs} ms left`);
});

test('a holder of the killed leader is ready right after the election, without a handshake', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({
    endpoints: [harness.cluster.endpoints[harness.cluster.leader! - 1]!],
  });
  await client.lock('held');
  await harness.sleep(6_000);
  await network.kill(harness.cluster.leader!);
  await harness.sleep(3_000);
  assert.deepEqual([client.state, network.connections.length], ['ready', 2]);
});

test('a holder whose proxy always picks the same member stops trying for a standby connection', async (context) => {
  const harness = await Harness.start(context);
  const network = new TestNetwork(harness.cluster);
  const openSocket: Environment['openSocket'] = (url, events) => {
    if (url === 'ws://proxy') return network.environment.openSocket('ws://m1:1', events);
    network.environment.timers.soon(() => events.closed('connect ECONNREFUSED'));
    return { send: () => {}, close: () => {} };
  };
  await using client = await createClient({ ...network.environment, openSocket }, { endpoints: ['ws://proxy'] });
  await client.lock('held');
  await harness.sleep(600_000);
  assert.equal(network.connections.length, 4);
});
