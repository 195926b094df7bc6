import { test } from 'node:test';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';

test('a leader whose connections to a follower are open and lead nowhere finds out and dials again', {
  timeout: 120_000,
}, async () => {
  await using cluster = await TestCluster.start({ proxied: 'peers' });
  const leader = await cluster.leader();
  const [follower = 0] = await cluster.followers();
  const link = cluster.peerProxies.get(follower);
  await cluster.ready(follower);
  // The follower's side is gone; the leader's stays open, and whatever is sent there is taken.
  link?.halfOpen('target', `${leader}`);
  await cluster.member(leader).line(/link lost/, waitTimeoutMs);
  // It has heard of no leader since, until it is dialled again.
  await cluster.ready(follower);
});
