import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';

const timeout = 120_000;
const writesBetweenFaults = 50;

test('the history passes all checkers when the leader is killed under load', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using load = await RecordedLoad.start(cluster);
  await load.waitForProgress(writesBetweenFaults);
  const leader = await cluster.leader();
  const stranded = await load.strand(leader);
  await load.waitForProgress(writesBetweenFaults);
  await cluster.kill(leader);
  await stranded.acknowledged();
  await load.waitForProgress(writesBetweenFaults);
  assert.notEqual(await cluster.leader(), leader);
  cluster.run(leader);
  await cluster.ready(leader);
  await load.waitForProgress(writesBetweenFaults);
  await load.verify();
});

test('a partitioned leader acknowledges no write that is lost when it is killed', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start({ proxied: 'peers' });
  await using load = await RecordedLoad.start(cluster);
  await load.waitForProgress(writesBetweenFaults);
  const leader = await cluster.leader();
  const followers = await cluster.followers();
  const links = followers.map((id) => cluster.peerProxies.get(id));
  for (const link of links) link?.cut('forward');
  // The first put may have started before the cut. The second one certainly started after it.
  await load.waitForPuts(leader, 2);
  await cluster.kill(leader);
  // Discard the appends that the proxies held back.
  for (const link of links) {
    link?.drop();
    link?.heal();
  }
  await load.waitForWrites(writesBetweenFaults);
  await load.verify(followers);
  cluster.run(leader);
  await cluster.ready(leader);
});

test('the history passes all checkers when a follower is killed under load', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using load = await RecordedLoad.start(cluster);
  await load.waitForProgress(writesBetweenFaults);
  const [follower = 0] = await cluster.followers();
  const stranded = await load.strand(follower);
  await load.waitForProgress(writesBetweenFaults);
  await cluster.kill(follower);
  await stranded.acknowledged();
  await load.waitForProgress(writesBetweenFaults);
  cluster.run(follower);
  await cluster.ready(follower);
  await load.waitForProgress(writesBetweenFaults);
  await load.verify();
});

test('the history passes all checkers when all members are killed at once under load', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using load = await RecordedLoad.start(cluster);
  await load.waitForProgress(writesBetweenFaults);
  const leader = await cluster.leader();
  const stranded = await load.pace.atFullSpeed(async () => load.strand(leader));
  await cluster.kill(...cluster.ids);
  for (const id of cluster.ids) cluster.run(id);
  await stranded.acknowledged();
  await cluster.leader();
  await load.waitForProgress(writesBetweenFaults);
  for (const id of cluster.ids) await cluster.ready(id);
  await load.verify();
});
