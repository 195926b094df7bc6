import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';

test('a client without a quorum announces one reconnect, and is ready when the quorum returns', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('k', '');
  const states: string[] = [];
  client.on('state', (state) => states.push(state));
  for (const id of [1, 2]) harness.cluster.isolate(id);
  await assert.rejects(client.get('k'), { code: 'DEADLINE_EXCEEDED' });
  assert.ok(network.connections.length > 3, 'the client must have tried the other members');
  assert.deepEqual([client.state, states], ['reconnecting', ['reconnecting']]);

  for (const id of [1, 2]) harness.cluster.rejoin(id);
  await until(() => client.state === 'ready');
  assert.deepEqual(states, ['reconnecting', 'ready']);
});
