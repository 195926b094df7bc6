import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { decodeJoinToken } from '@conclave/protocol';
import { sha256 } from '@noble/hashes/sha2.js';
import { Harness } from '../../testing/harness.ts';
import { addMember, listMembers, removeMember } from './members.ts';
import { clusterHealth } from './stats.ts';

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

test('a repair ends even if its successor is the only member left', async (context) => {
  const harness = await Harness.start(context, 3, undefined, { hash: sha256 });
  const { cluster } = harness;
  await cluster.kill(3);
  const { client } = await harness.client();
  await client.put('a', 'there is a leader');
  const secret = new Uint8Array(32);
  const repair = { member: 3, successor: 4, joinSecretHash: sha256(secret), problem: 'bad log' };
  cluster.member(cluster.leader!)!.service.writes.proposeInternal(() => ({ type: 'memberRepair', ...repair }));
  await until(async () => (await listMembers(client)).length === 4);
  await cluster.join(4, secret);
  const resumeDisk = cluster.stallDisk(4);
  await until(async () => (await listMembers(client)).some(({ id, key }) => id === 4 && key !== null));
  for (const id of [1, 2]) await removeMember(client, id);
  resumeDisk();
  await until(() => cluster.leader === 4);
  await harness.sleep(5_000);
  const { alarms } = await clusterHealth((await harness.client()).client);
  assert.match(alarms.find(({ kind }) => kind === 'memberRepaired')?.detail ?? '', /it has replaced member 3/);
});
