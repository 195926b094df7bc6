import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientUrlOf } from '@conclave/member/in-memory';
import { until } from '@conclave/member/testing/until.ts';
import { countVoters, decodeJoinToken } from '@conclave/protocol';
import { sha256 } from '@noble/hashes/sha2.js';
import { Harness } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import { addMember, demoteMember, listMembers, removeMember } from './members.ts';
import { clusterHealth } from './stats.ts';

/** Kills member 3, and has the leader log the removals without its check, as if they had come just before the crash. */
async function strand(harness: Harness, removed: readonly number[]): Promise<Client> {
  const { cluster } = harness;
  await cluster.kill(3);
  const { client } = await harness.client();
  await client.put('a', 'there is a leader');
  await harness.sleep(5_000);
  const { writes } = cluster.member(cluster.leader!)!.service;
  for (const member of removed)
    writes.proposer.proposeInternal(() => ({ type: 'memberRole', member, role: 'removed' }));
  await harness.sleep(15_000);
  return client;
}

test('a removal or demotion that cannot proceed is refused, and changes nothing', async (context) => {
  const harness = await Harness.start(context);
  const client = await strand(harness, []);
  // The follower forwards the request, and passes on the leader's refusal.
  const follower = await harness.client({ endpoints: [clientUrlOf(3 - harness.cluster.leader!)], preferLeader: false });
  await assert.rejects(removeMember(follower.client, 1), { code: 'INVALID_ARGUMENT' });
  for (const change of [removeMember, demoteMember])
    await assert.rejects(change(client, 2), {
      code: 'INVALID_ARGUMENT',
      outcome: 'not-applied',
      message: /start or replace member 3 first/,
    });
  assert.deepEqual(
    (await listMembers(client)).map(({ role }) => role),
    ['voter', 'voter', 'voter'],
  );
  assert.deepEqual([await removeMember(client, 3), await removeMember(client, 2)], [true, true]);
});

test('a removal that is stuck raises an alarm, and its member still counts as a voter', async (context) => {
  const harness = await Harness.start(context);
  const client = await strand(harness, [2]);
  const findAlarm = async (): Promise<string | undefined> =>
    (await clusterHealth(client)).alarms.find(({ kind }) => kind === 'membershipStuck')?.detail;
  assert.match((await findAlarm()) ?? '', /^without member 2, .*start or replace member 3$/);
  assert.deepEqual(countVoters((await client.status()).members), { voters: 3, reachable: 2, needed: 2 });
  await removeMember(client, 3);
  await harness.sleep(5_000);
  assert.deepEqual([await findAlarm(), (await client.status()).members.length], [undefined, 1]);
});

test('a join token lists the leaving members, even while the one that stays seems to be up', async (context) => {
  const harness = await Harness.start(context);
  await strand(harness, [1, 2]);
  const { client, network } = await harness.client();
  network.filters.replace = (message) =>
    message.type === 'status'
      ? {
          ...message,
          status: {
            ...message.status,
            members: message.status.members.map((member) => ({ ...member, role: 'follower' })),
          },
        }
      : message;
  const { token } = await addMember(client, { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' });
  assert.deepEqual(
    decodeJoinToken(token).members.map(({ id }) => id),
    [1, 2, 3],
  );
});

test('a join token lists no removed member', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await removeMember(client, 2);
  await harness.sleep(5_000);
  const { token } = await addMember(client, { clientUrl: 'ws://new:1', peerUrl: 'ws://new:2' });
  assert.deepEqual(
    decodeJoinToken(token).members.map(({ id }) => id),
    [1, 3],
  );
});

test('a repair ends even if its successor is the only member left', async (context) => {
  const harness = await Harness.start(context, 3, undefined, { hash: sha256 });
  const { cluster } = harness;
  await cluster.kill(3);
  const { client } = await harness.client();
  await client.put('a', 'there is a leader');
  const secret = new Uint8Array(16);
  const repair = { member: 3, successor: 4, joinSecretHash: sha256(secret), problem: 'bad log' };
  cluster.member(cluster.leader!)!.service.writes.proposer.proposeInternal(() => ({ type: 'memberRepair', ...repair }));
  await until(async () => (await listMembers(client)).length === 4);
  await cluster.join(4, secret);
  const resumeDisk = cluster.stallDisk(4);
  await until(async () => (await listMembers(client)).some(({ id, key }) => id === 4 && key !== null));
  const { writes } = cluster.member(cluster.leader!)!.service;
  for (const member of [1, 2]) writes.proposer.proposeInternal(() => ({ type: 'memberRole', member, role: 'removed' }));
  resumeDisk();
  await until(() => cluster.leader === 4);
  await harness.sleep(5_000);
  const { alarms } = await clusterHealth((await harness.client()).client);
  assert.match(alarms.find(({ kind }) => kind === 'memberRepaired')?.detail ?? '', /it has replaced member 3/);
});
