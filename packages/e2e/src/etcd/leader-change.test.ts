// Streams on a follower, while the cluster changes its leader and then loses its quorum.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { until } from '@conclave/member/testing/until.ts';
import { Etcd3 } from 'etcd3';

test('streams outlast a change of leader, and those that need one fail without a quorum', {
  skip: requires('etcdctl'),
}, async (t) => {
  await using cluster = await ProcessCluster.start({ etcd: true });
  for (const id of cluster.ids) await cluster.ready(id);
  const [own, other] = (await cluster.followers()) as [number, number];
  const leader = await cluster.leader();
  const hosts = new URL(cluster.endpoint(own)).host;
  const client = new Etcd3({ hosts });
  t.after(() => client.close());
  const { ID } = await client.leaseClient.leaseGrant({ TTL: 60 });
  await client.put('leased').lease(ID);

  const failures: string[] = [];
  const ttls: string[] = [];
  const keepalives = await client.leaseClient.leaseKeepAlive();
  keepalives.on('error', ({ message }) => failures.push(message)).on('data', ({ TTL }) => ttls.push(TTL));
  const keys: string[] = [];
  const watch = await client.watchClient.watch();
  watch.on('error', ({ message }) => failures.push(message));
  watch.on('data', ({ events }) => keys.push(...events.map(({ kv }) => kv.key.toString())));
  watch.write({ create_request: { key: Buffer.from('a'), range_end: Buffer.from('z'), start_revision: 1 } });

  // The follower forwards the first keepalive to a leader that never responds.
  cluster.pause(leader);
  keepalives.write({ ID });
  keepalives.write({ ID: 123_456 });
  keepalives.write({ ID });
  await until(() => ttls.length === 3 || failures.length > 0);
  assert.deepEqual({ ttls, failures }, { ttls: ['60', '0', '60'], failures: [] });
  await client.put('next');
  await until(() => keys.length === 2);
  assert.deepEqual(keys, ['leased', 'next']);

  // `etcdctl watch` sends the metadata `hasleader`, and `etcd3` does not.
  await using etcdctl = new Child([`--endpoints=${hosts}`, 'watch', '--rev=1', 'next'], { program: 'etcdctl' });
  await etcdctl.line(/^next$/, waitTimeoutMs);
  await cluster.kill(leader, other);
  keepalives.write({ ID });
  await etcdctl.line(/etcdserver: no leader/, waitTimeoutMs);
  await until(() => failures.length > 0);
  assert.deepEqual(failures, ['14 UNAVAILABLE: etcdserver: no leader']);
});
