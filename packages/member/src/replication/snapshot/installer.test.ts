import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Member } from '@conclave/member';
import type { MemberCluster } from '@conclave/member/in-memory';
import { decodeStatsResult, encodeStatsQuery, type SnapshotDelivery } from '@conclave/protocol';
import { ChunkedExport } from '@conclave/storage/src/snapshot/chunked-export.ts';
import { StorageError } from '@conclave/storage/src/storage-error.ts';
import { startMembers } from '../../../testing/cluster.ts';
import { get, put, RawClient } from '../../../testing/raw-client.ts';
import { until } from '../../../testing/until.ts';

/** Starts three members that keep only five entries of their log. */
async function startCluster(context: TestContext): Promise<MemberCluster> {
  const cluster = await startMembers(3, undefined, {
    tuning: { raft: { keptLogEntries: 5, keptLogBytes: 1_000_000 } },
  });
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  return cluster;
}

function leaderOf(cluster: MemberCluster): Member {
  return cluster.member(cluster.leader ?? 0) as Member;
}

async function write(client: RawClient, from: number, to: number): Promise<void> {
  for (let n = from; n < to; n++) await client.call(put(`k/${n % 10}`, `${n}`));
}

/** Waits until `member` has truncated its log past `index`. */
async function untilTruncated(member: Member, index: number): Promise<void> {
  await until(() => member.raft.base.index > index);
}

test('a member that was down while the log was truncated catches up from a snapshot under load', async (context) => {
  const cluster = await startCluster(context);
  const lagging = cluster.ids.find((id) => id !== cluster.leader) ?? 0;
  const client = new RawClient(leaderOf(cluster));
  await client.wait('welcome');
  await write(client, 0, 20);
  await until(() => (cluster.member(lagging)?.raft.applied ?? 0) >= 20);
  const before = cluster.member(lagging)?.raft.applied ?? 0;
  await cluster.kill(lagging);
  await write(client, 20, 120);
  await untilTruncated(leaderOf(cluster), before);

  await cluster.restart(lagging);
  const load = { isOver: false };
  const writing = (async () => {
    for (let n = 120; !load.isOver; n++) await client.call(put(`k/${n % 10}`, `${n}`));
  })();
  await until(() => (cluster.member(lagging)?.raft.base.index ?? 0) > before);
  await until(() => (cluster.member(lagging)?.raft.applied ?? 0) > before + 100);
  load.isOver = true;
  await writing;

  const { applied } = leaderOf(cluster).raft;
  const member = cluster.member(lagging) as Member;
  await until(() => member.raft.applied >= applied);
  const reader = new RawClient(member);
  await reader.wait('welcome');
  for (const key of ['k/0', 'k/9']) assert.deepEqual(await reader.call(get(key)), await client.call(get(key)));
});

test('an installed snapshot survives a restart, and replication continues after it', async (context) => {
  const cluster = await startCluster(context);
  const lagging = cluster.ids.find((id) => id !== cluster.leader) ?? 0;
  const client = new RawClient(leaderOf(cluster));
  await client.wait('welcome');
  await cluster.kill(lagging);
  await write(client, 0, 60);
  await untilTruncated(leaderOf(cluster), 10);
  await cluster.restart(lagging);
  await until(() => (cluster.member(lagging)?.raft.base.index ?? 0) > 10);
  await cluster.kill(lagging);
  await cluster.restart(lagging);
  await client.call(put('last', 'one'));
  const reader = new RawClient(cluster.member(lagging) as Member);
  await reader.wait('welcome');
  const result = await reader.call(get('last'));
  assert.equal(result.type === 'range' && result.entries.length, 1);
});

test('a member redirects its clients while it installs a snapshot, and serves again afterward', async (context) => {
  const cluster = await startCluster(context);
  const lagging = cluster.ids.find((id) => id !== cluster.leader) ?? 0;
  const client = new RawClient(leaderOf(cluster));
  await client.wait('welcome');
  await write(client, 0, 10);
  const member = cluster.member(lagging) as Member;
  await until(() => member.raft.applied >= 10);
  const attached = new RawClient(member);
  await attached.wait('welcome');
  cluster.isolate(lagging);
  await write(client, 10, 80);
  await untilTruncated(leaderOf(cluster), 30);
  cluster.rejoin(lagging);
  const { error } = await attached.wait('goodbye');
  assert.equal(error.code, 'UNAVAILABLE');
  assert.match(error.message, /snapshot/);
  assert.match(member.unready ?? '', /catching up from a snapshot/);
  assert.equal((await new RawClient(member).wait('goodbye')).error.code, 'UNAVAILABLE', 'new clients are rejected too');
  await until(() => member.raft.applied > 30);
  await until(() => member.unready === null);
  const again = new RawClient(member);
  await again.wait('welcome');
  const result = await again.call(get('k/9'));
  assert.equal(result.type === 'range' && result.entries.length, 1);
});

test('the progress of a snapshot can be queried through another follower', async (context) => {
  const cluster = await startCluster(context);
  const [lagging = 0, follower = 0] = cluster.ids.filter((id) => id !== cluster.leader);
  const client = new RawClient(leaderOf(cluster));
  await client.wait('welcome');
  await cluster.kill(lagging);
  await write(client, 0, 60);
  await untilTruncated(leaderOf(cluster), 10);
  const operator = new RawClient(cluster.member(follower) as Member);
  await operator.wait('welcome');
  let id = 1_000;
  const deliveries = async (): Promise<readonly SnapshotDelivery[]> => {
    const query = encodeStatsQuery({ about: 'snapshots' });
    operator.send({ type: 'statsRequest', id: ++id, query });
    const response = await operator.wait('statsResponse', (message) => message.id === id);
    const result = decodeStatsResult(response.result);
    return result.about === 'snapshots' ? result.deliveries : [];
  };
  assert.deepEqual(await deliveries(), []);
  const resume = cluster.stallDisk(lagging);
  const restarted = cluster.restart(lagging);
  while ((await deliveries())[0]?.member !== lagging);
  resume();
  await restarted;
  while ((await deliveries()).length > 0);
});

test('damage that a snapshot finds is quarantined, and the next leader sends the snapshot', async (context) => {
  const cluster = await startCluster(context);
  cluster.mayQuarantine = true;
  const damaged = leaderOf(cluster);
  const disk = cluster.disk(damaged.raft.id);
  const lagging = cluster.ids.find((id) => id !== cluster.leader) ?? 0;
  const client = new RawClient(damaged);
  await client.wait('welcome');
  await cluster.kill(lagging);
  await write(client, 0, 50);
  await untilTruncated(damaged, 20);
  disk.latentDamage = 'a table is damaged';
  const { mock } = context.mock.method(ChunkedExport.prototype, 'chunks', () => {
    throw new StorageError('corrupt', 'A value is damaged');
  });
  await cluster.restart(lagging);
  // The voter is less than two seconds behind, so it counts as healthy. Otherwise the leader would keep running.
  await until(() => disk.quarantine?.cause === 'corrupt');
  mock.restore();
  await until(() => (cluster.member(lagging)?.applied ?? 0) > 20);
});
