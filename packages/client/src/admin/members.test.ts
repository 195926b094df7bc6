import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeJoinToken } from '@conclave/protocol';
import { Harness } from '../../testing/harness.ts';
import { addMember, removeMember } from './members.ts';

test('a join token omits a removed member that still leads, if another can let the new one in', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const leader = harness.cluster.leader ?? assert.fail('there is no leader');
  await removeMember(client, leader);
  network.filters.replace = (message) => (message.type === 'status' ? { ...message, leader } : message);
  const { token } = await addMember(client, { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' });
  assert.deepEqual(
    decodeJoinToken(token).members.map(({ id }) => id),
    [1, 2, 3].filter((id) => id !== leader),
  );
});
