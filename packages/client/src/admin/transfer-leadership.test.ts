import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { transferLeadership } from '../admin.ts';

test('a transfer that the leader never answers has an unknown outcome, unlike an invalid one', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const follower = cluster.leader === 1 ? 2 : 1;
  const { client, network } = await harness.client({ endpoints: cluster.endpoints.slice(follower - 1, follower) });
  await client.get('k');
  await assert.rejects(transferLeadership(client, 9), { code: 'INVALID_ARGUMENT', outcome: 'not-applied' });
  // Keep the client at this member, so that the error is the member's own.
  network.filters.replace = (message) => (message.type === 'pong' ? { ...message, hasQuorum: true } : message);
  network.filters.toMember = ({ type }) => {
    if (type === 'transferLeadership') cluster.isolate(follower);
    return true;
  };
  await assert.rejects(transferLeadership(client), { code: 'UNAVAILABLE', outcome: 'unknown', retryable: false });
  assert.equal(network.connections.length, 1);
  await assert.rejects(transferLeadership(client), { code: 'UNAVAILABLE', outcome: 'not-applied' });
});
