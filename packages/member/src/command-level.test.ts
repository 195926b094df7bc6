import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import type { MemberCluster } from '@conclave/member/testing';
import { commandVersion } from '@conclave/protocol';
import { startMembers } from '../testing/cluster.ts';
import { bytes, put, RawClient } from '../testing/raw-client.ts';
import { until } from '../testing/until.ts';
import { type Commands, commandsOf } from './command-level.ts';
import type { Member } from './member.ts';

/** A later release, in which `put` requires the next level. */
const next = commandVersion + 1;
const later: Commands = { known: next, levelOf: (type) => (type === 'put' ? next : 1) };

async function connectTo(cluster: MemberCluster, id: number): Promise<RawClient> {
  await until(() => cluster.leader !== null);
  const client = new RawClient(cluster.member(id) as Member);
  await client.wait('welcome');
  return client;
}

const remove = { type: 'delete', range: { key: bytes('k'), end: null }, returnPrevious: false } as const;

test('the cluster level rises automatically when the last member is upgraded, and not before', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  const levels = (): number[] => cluster.ids.map((id) => cluster.member(id)?.status.level ?? 0);
  const upgrade = async (id: number): Promise<void> => {
    cluster.commands.set(id, later);
    await cluster.kill(id);
    await cluster.restart(id);
  };
  await until(() => cluster.leader !== null);
  await until(() => levels().every((level) => level === commandVersion));
  await upgrade(1);
  await upgrade(2);
  const [newer, older] = [await connectTo(cluster, 1), await connectTo(cluster, 3)];
  // Only an upgraded leader could raise the level too early.
  if (cluster.leader === 3) await cluster.member(3)?.transferLeadership(1 as MemberId);
  await until(() => cluster.leader === 1 || cluster.leader === 2);
  // Even with reports from all members, the oldest release determines the level.
  const allReported = (): boolean =>
    cluster.member(cluster.leader ?? 0)?.status.members.every(({ role }) => role !== 'unreachable') ?? false;
  for (let round = 0; round < 30; round++) {
    await until(allReported);
    await newer.call(remove);
  }
  assert.deepEqual(levels(), [commandVersion, commandVersion, commandVersion]);
  await assert.rejects(
    newer.call(put('k', '1')),
    new RegExp(`UNSUPPORTED_VERSION put needs a cluster at level ${next}, and this one is at ${commandVersion}`),
  );
  await older.call(put('k', 'as it was'));

  await upgrade(3);
  await until(() => levels().every((level) => level === next));
  for (const id of cluster.ids) await (await connectTo(cluster, id)).call(put('k', 'as it is now'));
  // The level survives a restart.
  await cluster.kill(2);
  await cluster.restart(2);
  await until(() => cluster.member(2)?.status.level === next);
});

test('a release refuses to start on a state with a higher level than it supports', async (context) => {
  const cluster = await startMembers(1);
  context.after(() => cluster.stop());
  cluster.commands.set(1, later);
  await cluster.kill(1);
  await cluster.restart(1);
  await until(() => cluster.member(1)?.status.level === next);
  // A backup forces a checkpoint, which moves the level from the log into the state store.
  const client = await connectTo(cluster, 1);
  client.send({ type: 'backupRead', id: 1, chunk: 0 });
  await client.wait('backupChunk');
  await cluster.kill(1);
  cluster.commands.delete(1);
  await assert.rejects(
    cluster.restart(1),
    new RegExp(
      `the cluster is at level ${next}, but this release supports up to level ${commandVersion}: run the release that wrote`,
    ),
  );
});

test('this release supports the levels of the commands that it proposes', () => {
  const { known, levelOf } = commandsOf({});
  for (const type of ['put', 'txn', 'clusterSet', 'clusterLevel'] as const) assert.ok(levelOf(type) <= known);
});
