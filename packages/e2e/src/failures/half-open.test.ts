import { test } from 'node:test';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';

test('a leader detects half-open connections to a follower and redials', {
  timeout: 120_000,
}, async () => {
  await using cluster = await ProcessCluster.start({ proxied: 'peers' });
  const leader = await cluster.leader();
  const [follower = 0] = await cluster.followers();
  const link = cluster.peerProxies.get(follower);
  await cluster.ready(follower);
  // The follower's side is reset. The leader's side stays open and swallows all data.
  link?.halfOpen('target', `${leader}`);
  await cluster.member(leader).line(/lost a peer connection/, waitTimeoutMs);
  // The follower has no leader until the link is redialed.
  await cluster.ready(follower);
});
