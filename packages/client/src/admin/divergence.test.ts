// What clients and operators see when a member's state differs. The simulator covers the timing and the races.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Member } from '@conclave/member';
import { misapplyNextWrite } from '@conclave/member/testing/misapply.ts';
import { RawClient } from '@conclave/member/testing/raw-client.ts';
import { Harness, until } from '../../testing/harness.ts';
import { demoteMember, removeMember } from '../admin.ts';
import type { Client } from '../client.ts';
import { clusterHealth } from '../internal.ts';

interface Fixture {
  readonly harness: Harness;
  readonly cluster: Harness['cluster'];
  /** Like the command line, it has no session. */
  readonly operator: Client;
  readonly leader: number;
  readonly followers: readonly [number, number];
  readonly member: (id: number) => Member;
}

async function start(context: TestContext, size = 3, tuning = {}): Promise<Fixture> {
  const harness = await Harness.start(context, size, undefined, { tuning });
  const { cluster } = harness;
  cluster.mayQuarantine = true;
  const { client: operator } = await harness.client({ identity: 'idempotency-key' });
  await operator.put('k', 'first');
  await harness.settled();
  const leader = cluster.leader as number;
  const followers = cluster.ids.filter((id) => id !== leader) as unknown as [number, number];
  return { harness, cluster, operator, leader, followers, member: (id) => cluster.member(id) as Member };
}

async function alarmsOf(operator: Client, ...kinds: readonly string[]): Promise<string[]> {
  const { alarms } = await clusterHealth(operator);
  return alarms.flatMap(({ kind, member }) => (kinds.includes(kind) ? [`${kind} ${member}`] : [])).toSorted();
}

function quarantined({ cluster }: Fixture): string[] {
  return cluster.ids.flatMap((id) => {
    const { quarantine } = cluster.disk(id);
    return quarantine === null ? [] : [`${quarantine.cause} ${id}`];
  });
}

test('a leader whose wrong write was overwritten at once stops for good, and its successor says why', async (context) => {
  const fixture = await start(context);
  const { cluster, harness, leader, member, operator } = fixture;
  misapplyNextWrite(member(leader));
  await operator.put('k', 'wrong');
  await operator.put('k', 'right');
  await harness.sleep(5_000);
  assert.deepEqual(quarantined(fixture), [`diverged ${leader}`]);
  assert.deepEqual(await alarmsOf(operator, 'diverged', 'stateDisputed'), [`diverged ${leader}`]);
  await assert.rejects(cluster.restart(leader), { code: 'diverged' });
  await removeMember(operator, leader);
  await until(async () => (await alarmsOf(operator, 'diverged')).length === 0);
});

test('a learner that differs from the only voter stops, and the voter keeps serving', async (context) => {
  const fixture = await start(context, 2);
  const { followers, harness, member, operator } = fixture;
  await demoteMember(operator, followers[0]);
  await harness.sleep(2_000);
  misapplyNextWrite(member(followers[0]));
  await operator.put('k', 'wrong');
  await harness.sleep(5_000);
  assert.deepEqual(quarantined(fixture), [`diverged ${followers[0]}`]);
  await operator.put('k', 'next');
});

test('two voters that disagree serve only admin requests, until the operator removes one', async (context) => {
  const fixture = await start(context, 2);
  const { followers, harness, leader, member, operator } = fixture;
  misapplyNextWrite(member(leader));
  await operator.put('k', 'wrong');
  await harness.sleep(6_000);
  assert.deepEqual(quarantined(fixture), []);
  assert.deepEqual(await alarmsOf(operator, 'stateDisputed'), ['stateDisputed 1', 'stateDisputed 2']);
  assert.match(member(leader).unready ?? '', /no majority decides/);
  await assert.rejects(operator.get('k', { timeoutMs: 1_000, consistency: 'local' }));
  await assert.rejects(operator.put('k', 'refused', { timeoutMs: 1_000 }));
  const backup = new RawClient(member(leader));
  backup.send({ type: 'backupRead', id: 1, chunk: 0 });
  assert.match((await backup.wait('error')).error.message, /no majority decides/);

  await removeMember(operator, leader);
  await until(() => member(followers[0]).unready === null);
  await operator.put('k', 'served');
});

test('a voter that returns ends a dispute, and a watch then continues', async (context) => {
  const fixture = await start(context);
  const { cluster, followers, harness, member, operator } = fixture;
  const [wrong, absent] = followers;
  await cluster.kill(absent);
  await using watch = await operator.watch('k');
  await harness.sleep(1_000);
  misapplyNextWrite(member(wrong));
  await operator.put('k', 'wrong');
  await until(async () => (await alarmsOf(operator, 'stateDisputed')).length === 2);
  await cluster.restart(absent);
  const { revision } = await operator.put('k', 'served');
  await until(() => quarantined(fixture).length > 0);
  assert.deepEqual(quarantined(fixture), [`diverged ${wrong}`]);
  for await (const batch of watch) if (batch.revision >= revision) break;
});

test('three different states stop no member', async (context) => {
  const fixture = await start(context);
  const { followers, harness, member, operator } = fixture;
  for (const id of followers) misapplyNextWrite(member(id));
  await operator.put('k', 'wrong');
  await harness.sleep(10_000);
  assert.deepEqual(quarantined(fixture), []);
  assert.equal((await alarmsOf(operator, 'stateDisputed')).length, 3);
});

test('a member gives no backup of a write that it has just applied differently', async (context) => {
  const fixture = await start(context);
  const { leader, member, operator } = fixture;
  const backup = new RawClient(member(leader));
  misapplyNextWrite(member(leader));
  await operator.put('k', 'wrong');
  backup.send({ type: 'backupRead', id: 1, chunk: 0 });
  await until(() => quarantined(fixture).length > 0);
  assert.deepEqual(
    backup.received.filter(({ type }) => type === 'backupChunk'),
    [],
  );
});

test('a scrub waits for all voters, and then quarantines a damaged disk', async (context) => {
  const fixture = await start(context, 3, { scrubIntervalMs: 16_000 });
  const { cluster, followers, harness } = fixture;
  await cluster.kill(followers[1]);
  await harness.sleep(4_000);
  cluster.disk(followers[0]).latentDamage = 'a table is damaged';
  await harness.sleep(20_000);
  assert.deepEqual(quarantined(fixture), []);
  await cluster.restart(followers[1]);
  await until(() => quarantined(fixture).length > 0);
  assert.deepEqual(quarantined(fixture), [`corrupt ${followers[0]}`]);
});

test('a voter that the cluster needs raises an alarm about a damaged file, and keeps serving', async (context) => {
  const fixture = await start(context, 1, { scrubIntervalMs: 8_000 });
  const { cluster, operator } = fixture;
  cluster.disk(1).latentDamage = 'a table is damaged';
  await until(async () => (await alarmsOf(operator, 'diskDamaged')).length === 1);
  assert.deepEqual(quarantined(fixture), []);
  await operator.put('k', 'served');
});
