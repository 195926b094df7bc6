import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberMessage } from '@conclave/protocol';
import { Harness } from '../../testing/harness.ts';
import { type TestConnection, TestNetwork } from '../../testing/network.ts';
import { createClient } from '../connect.ts';

const endpoints = ['ws://m1:1', 'ws://m2:1'];
const mixed = /ws:\/\/m\d:1 and ws:\/\/m\d:1 belong to different clusters/;

/** Makes each member claim to be the only one of its cluster. */
function splitCluster(network: TestNetwork, difference: (member: number) => object): void {
  network.filters.replace = (sent: MemberMessage, { memberId, url }: TestConnection) =>
    sent.type === 'welcome'
      ? { ...sent, ...difference(memberId), members: [{ id: memberId, name: '', clientUrl: url }] }
      : sent;
}

for (const [field, difference] of Object.entries({
  IDs: (member: number) => ({ clusterId: member === 1 ? 'test' : 'other' }),
  'founding times': (member: number) => ({ foundedAtMs: member }),
})) {
  test(`connect fails if the endpoints lead to clusters with different ${field}`, async (context) => {
    const { cluster } = await Harness.start(context);
    for (let round = 0; round < 5; round++) {
      const network = new TestNetwork(cluster);
      splitCluster(network, difference);
      await assert.rejects(createClient(network.environment, { endpoints }), {
        code: 'INVALID_ARGUMENT',
        message: mixed,
      });
    }
  });
}

test('an endpoint of another cluster that answers late is reported to onError', async (context) => {
  const harness = await Harness.start(context);
  // No news of the founding may overtake the late welcome.
  await harness.sleep(1_000);
  const network = new TestNetwork(harness.cluster);
  splitCluster(network, (member) => ({ foundedAtMs: member }));
  let welcomes = 0;
  network.filters.delay = ({ type }) => (type === 'welcome' && welcomes++ > 0 ? 3_000 : 0);
  await using _client = await createClient(network.environment, { endpoints });
  await harness.sleep(5_000);
  assert.match(String(network.errors[0]), mixed);
});

test('other names of one cluster are accepted, and its own addresses are not checked', async (context) => {
  const harness = await Harness.start(context);
  const own = await harness.client({ endpoints });
  assert.equal(own.network.connections.length, 1);
  const network = new TestNetwork(harness.cluster);
  splitCluster(network, () => ({}));
  await using _client = await createClient(network.environment, { endpoints });
  assert.deepEqual(
    network.connections.map(({ isOpen }) => isOpen),
    [true, false],
  );
});

test('a holder reports an endpoint of another cluster that was down at first', async (context) => {
  const harness = await Harness.start(context);
  await harness.sleep(1_000);
  const network = new TestNetwork(harness.cluster);
  splitCluster(network, (member) => ({ foundedAtMs: member }));
  network.down.add(2);
  await using client = await createClient(network.environment, { endpoints, preferLeader: false });
  await client.lock('held');
  await harness.sleep(20_000);
  network.down.clear();
  await harness.sleep(20_000);
  assert.equal(network.errors.length, 1);
  assert.match(String(network.errors[0]), mixed);
});

test('a silent endpoint does not make a short connect fail', async (context) => {
  const network = new TestNetwork((await Harness.start(context)).cluster);
  splitCluster(network, () => ({}));
  let welcomes = 0;
  network.filters.delay = ({ type }) => (type === 'welcome' && welcomes++ > 0 ? 3_000 : 0);
  await using client = await createClient(network.environment, { endpoints, timeoutMs: 800 });
  assert.equal(client.state, 'ready');
});
