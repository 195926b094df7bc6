import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import type { ClientState } from './status.ts';

test('a client keeps its lock on a slow member while new connections take 7 seconds', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ preferLeader: false });
  const lock = await client.lock('job');
  network.acceptMs = 7_000;
  network.filters.delay = () => 3_000;
  await harness.sleep(60_000);
  lock.assertHeld();
  assert.equal(client.state, 'ready');
});

test('a client renews through a member that lags until another connection has opened', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ preferLeader: false });
  const lock = await client.lock('job');
  await client.mirror('k');
  const lagging = network.current;
  network.acceptMs = 30_000;
  network.filters.replace = (message, connection) =>
    'hasQuorum' in message && connection === lagging ? { ...message, hasQuorum: false } : message;
  await until(() => network.used.length === 2 && client.state === 'ready');
  lock.assertHeld();
  assert.equal(lagging?.isOpen, false);
});

test('calls and watches that begin during the search go on when the slow member responds', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ preferLeader: false });
  await client.put('k', 'old');
  const states: ClientState[] = [];
  client.on('state', (state) => states.push(state));
  network.acceptMs = 7_000;
  const deliver = network.holdBack();
  await until(() => client.state === 'reconnecting');
  const pending = Promise.all([client.mirror('k'), client.put('k', 'new')]);
  await harness.sleep(1_000);
  deliver();
  const [mirror, { revision }] = await pending;
  await mirror.waitFor(revision);
  await harness.sleep(10_000);
  assert.deepEqual(states, ['reconnecting', 'ready']);
  assert.equal(network.used.length, 1);
  assert.equal(network.connections.filter(({ isOpen }) => isOpen).length, 1);
});

test('a write is not sent to a member that the client is leaving, so its outcome is known', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('k', 'old');
  network.cutOff();
  await until(() => client.state === 'reconnecting');
  await assert.rejects(client.put('k', 'new', { timeoutMs: 1_000 }), { outcome: 'not-applied' });
});

test('a late result does not make a client ready that is still leaving its member', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ preferLeader: false });
  network.acceptMs = 7_000;
  network.filters.delay = ({ type }) => (type === 'pong' ? 60_000 : 3_000);
  await client.get('k');
  assert.equal(client.state, 'reconnecting');
});

test('the search goes on if the slow connection breaks', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ preferLeader: false });
  const lock = await client.lock('job');
  const slow = network.current;
  network.acceptMs = 3_000;
  slow?.silence();
  await until(() => client.state === 'reconnecting');
  slow?.cut();
  await client.put('k', 'v');
  lock.assertHeld();
  assert.equal(network.used.length, 2);
});
