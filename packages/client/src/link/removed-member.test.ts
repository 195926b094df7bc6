import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { removeMember } from '../admin.ts';
import type { Client } from '../client.ts';
import { createClient } from '../connect.ts';

async function remove({ cluster }: Harness, admin: Client, id: number): Promise<void> {
  await removeMember(admin, id);
  await until(() => typeof cluster.member(id)?.removed === 'string');
}

/** Changes the details of each `goodbye`. */
function changeDetails(network: TestNetwork, change: Readonly<Record<string, string>>): void {
  network.filters.replace = (sent) =>
    sent.type === 'goodbye'
      ? { ...sent, error: { ...sent.error, details: { ...sent.error.details, ...change } } }
      : sent;
}

const dialed = ({ connections }: TestNetwork): string[] => [...new Set(connections.map(({ url }) => url))];

test('a client whose only endpoint is a removed member connects to the others', async (context) => {
  const harness = await Harness.start(context);
  await remove(harness, (await harness.client()).client, 3);
  const { client } = await harness.client({ endpoints: ['ws://m3:1'] });
  await client.put('k', 'v');
});

test('a removed member names the others only to a client whose token it accepts', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const { token } = await issue();
  await remove(harness, admin, 3);
  const endpoints = ['wss://m3:1'];
  const { client } = await harness.client({ endpoints, credentials: token });
  await client.put('k', 'v');
  // The removed member cannot tell a wrong token from a newer one, so it must not answer with UNAUTHENTICATED.
  for (const credentials of [undefined, 'wrong', (await issue()).token]) {
    await assert.rejects(harness.client({ endpoints, credentials, timeoutMs: 5_000 }), (error: ConclaveError) => {
      assert.deepEqual([error.code, (error.cause as ConclaveError).details], ['DEADLINE_EXCEEDED', {}]);
      assert.match(error.message, /this member is not ready/);
      return true;
    });
  }
});

test('a client that was cut off reconnects to members that only the removed member knows', async (context) => {
  const harness = await Harness.start(context);
  const network = new TestNetwork(harness.cluster);
  network.filters.replace = (sent) =>
    'members' in sent && (sent.type === 'welcome' || sent.type === 'membersChanged')
      ? { ...sent, members: sent.members.slice(2) }
      : sent;
  await using client = await createClient(network.environment, { endpoints: ['ws://m3:1'] });
  network.cutOff();
  await remove(harness, (await harness.client()).client, 3);
  network.down.clear();
  await client.put('k', 'v');
});

test('the outdated addresses of a removed member do not replace those that the client knows', async (context) => {
  const harness = await Harness.start(context);
  await remove(harness, (await harness.client()).client, 3);
  const { client, network } = await harness.client({ endpoints: ['ws://m3:1'] });
  changeDetails(network, { members: 'ws://m9:1' });
  network.down.add(1).add(2);
  for (const connection of network.connections) connection.cut();
  await harness.sleep(5_000);
  network.down.clear();
  await client.put('k', 'v');
});

test('a removed member cannot send a client to plain text, or its token beyond loopback', async (context) => {
  for (const [first, second, removed] of [
    ['ws://127.0.0.1:1', 'ws://m2:1', 'wss://m3:1'],
    ['ws://m1:1', 'ws://m2:1', 'ws://127.0.0.1:3'],
  ] as const) {
    const { admin, harness, issue } = await startSecured(context, [removed, first, second]);
    const { token: credentials } = await issue();
    await remove(harness, admin, 1);
    const network = new TestNetwork(harness.cluster);
    await assert.rejects(createClient(network.environment, { endpoints: [removed], credentials }), /was removed/);
    assert.deepEqual(dialed(network), [removed]);
  }
});

test('a client does not enter another cluster that has taken over the addresses', async (context) => {
  const harness = await Harness.start(context);
  await remove(harness, (await harness.client()).client, 3);
  const network = new TestNetwork(harness.cluster);
  changeDetails(network, { clusterId: 'former' });
  await assert.rejects(createClient(network.environment, { endpoints: ['ws://m3:1'] }), /is cluster test, not former/);
});

test('a removed member gives no addresses to a client of another cluster', async (context) => {
  const harness = await Harness.start(context);
  const network = new TestNetwork(harness.cluster);
  network.filters.replace = (sent) => (sent.type === 'welcome' ? { ...sent, clusterId: 'other', members: [] } : sent);
  await harness.sleep(1_000);
  await using client = await createClient(network.environment, { endpoints: ['ws://m3:1'] });
  network.cutOff();
  await remove(harness, (await harness.client()).client, 3);
  network.down.clear();
  await assert.rejects(client.get('k', { timeoutMs: 10_000 }), /is cluster test, not other/);
  assert.deepEqual(dialed(network), ['ws://m3:1']);
});

test('removed members that name each other do not crowd out a member that was down', async (context) => {
  const harness = await Harness.start(context, 5);
  const { client: admin } = await harness.client({ endpoints: ['ws://m1:1'] });
  for (const id of [3, 4, 5]) await remove(harness, admin, id);
  const network = new TestNetwork(harness.cluster);
  network.filters.replace = (sent, { url }) => {
    if (sent.type !== 'goodbye') return sent;
    const members = `ws://m1:1 ${url === 'ws://m4:1' ? 'ws://m5:1' : 'ws://m4:1'}`;
    return { ...sent, error: { ...sent.error, details: { ...sent.error.details, members } } };
  };
  network.down.add(1);
  const connecting = createClient(network.environment, { endpoints: ['ws://m3:1'], timeoutMs: 60_000 });
  await harness.sleep(10_000);
  network.down.clear();
  await using client = await connecting;
  await client.put('k', 'v');
});
