import assert from 'node:assert/strict';
import { test } from 'node:test';
import { demoteMember, setQuota, transferLeadership } from '@conclave/client/src/admin.ts';
import type { Client } from '@conclave/client/src/client.ts';
import { clusterHealth, listIncidents, memberStats } from '@conclave/client/src/internal.ts';
import { Harness, until } from '@conclave/client/testing/harness.ts';
import { findProblems, type Problem } from './problems.ts';

async function problemsOf(client: Client): Promise<Problem[]> {
  return findProblems(await client.status(), (await clusterHealth(client)).alarms);
}

async function listProblems(client: Client): Promise<string[]> {
  return (await problemsOf(client)).map(({ kind, member }) => `${kind} ${member}`);
}

test('a lost quorum names the members that are down, although no leader can raise an alarm', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const { client } = await harness.client({ endpoints: cluster.endpoints.slice(0, 1), preferLeader: false });
  cluster.setDiskLow(1, true);
  await until(async () => (await listProblems(client)).join() === 'diskLow 1');
  await cluster.kill(2);
  await cluster.kill(3);
  await harness.sleep(10_000);
  assert.deepEqual(await listProblems(client), ['noLeader 1', 'memberDown 2', 'memberDown 3', 'diskLow 1']);
});

test('rejected connections and writes over a quota are counted, and raise an alarm that clears', async (context) => {
  const harness = await Harness.start(context, 1, ['wss://m1:1']);
  const { client } = await harness.client();
  await setQuota(client, { prefix: 'small/', keys: 1 });
  await client.put('small/a', '');
  await assert.rejects(client.put('small/b', ''), { code: 'LIMIT_EXCEEDED' });
  for (let attempt = 0; attempt < 5; attempt++)
    await assert.rejects(harness.client({ credentials: 'wrong' }), { code: 'UNAUTHENTICATED' });
  await harness.sleep(16_000);
  const rejected = (await memberStats(client)).reduce((sum, { refused }) => sum + refused, 0);
  assert.equal(rejected, 6);
  assert.deepEqual(
    (await problemsOf(client)).map(({ detail, kind }) => [kind, detail]),
    [['clientsRejected', '5 UNAUTHENTICATED, 1 LIMIT_EXCEEDED in 15 s']],
  );
  await harness.sleep(15_000);
  assert.deepEqual(await problemsOf(client), []);
});

test('each leadership transfer records its reason, and none counts as a lost leader', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const { client } = await harness.client();
  const causeOf = async (provoke: (leader: number) => unknown): Promise<string> => {
    await harness.sleep(3_000);
    await provoke(cluster.leader ?? 0);
    await harness.sleep(3_000);
    return (await listIncidents(client)).find(({ kind }) => kind === 'election')?.detail ?? '';
  };
  assert.match(await causeOf(async () => transferLeadership(client)), /request$/);
  assert.match(await causeOf((leader) => cluster.setDiskLow(leader, true)), /nearly full/);
  for (const id of cluster.ids) cluster.setDiskLow(id, false);
  const stall = async (leader: number): Promise<void> => {
    const resume = cluster.stallDisk(leader);
    const write = client.put('k', 'v');
    await until(() => cluster.leader !== leader);
    resume();
    await write;
  };
  assert.match(await causeOf(stall), /stalled/);
  assert.match(await causeOf(async (leader) => demoteMember(client, leader)), /left the voters/);
  assert.deepEqual(await problemsOf(client), []);
});

test('a cluster that keeps losing its leader has a problem, even while all members are up', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const { client } = await harness.client();
  for (let lost = 0; lost < 4; lost++) {
    await harness.sleep(3_000);
    assert.deepEqual(await problemsOf(client), []);
    const leader = cluster.leader ?? 0;
    await cluster.kill(leader);
    await until(() => cluster.leader !== null);
    await cluster.restart(leader);
  }
  await harness.sleep(3_000);
  assert.deepEqual(await listProblems(client), [`leaderChanges ${cluster.leader}`]);
});
