import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { VirtualCluster } from '@conclave/member/testing/cluster.ts';
import type { Incident } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { addMember, compact, revokeLock, revokeToken, setAccessMode, setRole } from '../admin.ts';
import { createClient } from '../connect.ts';
import { listIncidents, listLostLocks } from './incidents.ts';
import { perform } from './perform.ts';

const ttlMs = 3_000;

for (const isBusy of [false, true]) {
  for (const cause of ['event loop was blocked', 'no member responded', 'no quorum']) {
    test(`${isBusy ? 'a busy' : 'an idle'} client explains its lost lock: ${cause}`, async (context) => {
      const harness = await Harness.start(context);
      const { client, network } = await harness.client({ metadata: { host: 'web-17' } });
      const { fence } = await client.lock('a', { ttlMs });
      await harness.sleep(500);
      // This renews the session but not the first hold, which then expires by itself.
      if (isBusy) await (await client.lock('b', { ttlMs })).release();
      if (cause === 'event loop was blocked') network.skippedMs += ttlMs - 200;
      else if (cause === 'no quorum') for (const id of [1, 2]) harness.cluster.isolate(id);
      else network.cutOff();
      await harness.sleep(10_000);
      for (const id of [1, 2]) harness.cluster.rejoin(id);
      network.down.clear();
      await harness.sleep(20_000);
      const [lost, ...others] = await listLostLocks(client);
      assert.deepEqual([lost?.fence, lost?.cause, lost?.process, others], [fence, 'expired', 'web-17', []]);
      assert.match(lost?.explanation ?? '', new RegExp(cause));
    });
  }
}

test('a principal sees only the losses of its locks, and who was involved if it may revoke', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const session = await admin.session({ metadata: { host: 'web-17' } });
  for (const name of ['shop/a', 'bank/a'])
    await revokeLock(admin, name, { fence: (await admin.lock(name, { session })).fence, reason: 'stuck' });
  const { client } = await harness.client({ credentials: (await issue()).token });
  const seenWith = async (grant: string): Promise<unknown> => {
    await setRole(admin, 'app', [grant]);
    const losses = await listLostLocks(client, { limit: 1 });
    return losses.flatMap(({ by, locks, owner, process, reason }) => [locks[0]?.name, owner, process, by, reason]);
  };
  assert.deepEqual(await seenWith('keys read *'), []);
  assert.deepEqual(await seenWith('locks read shop/'), ['shop/a', 'ana', null, null, null]);
  assert.deepEqual(await seenWith('locks read,revoke shop/'), ['shop/a', 'ana', 'web-17', 'ana', 'stuck']);
  await assert.rejects(listIncidents(client), { code: 'PERMISSION_DENIED' });
});

test('a waiter whose session ends in an outage has lost nothing, although it was granted the lock', async (context) => {
  const harness = await Harness.start(context);
  const [holder, waiter] = [await harness.client(), await harness.client()];
  const { fence } = await holder.client.lock('a', { ttlMs });
  const waiting = waiter.client.lock('a', { ttlMs }).catch(() => {});
  await harness.sleep(500);
  for (const id of [1, 2]) harness.cluster.isolate(id);
  await harness.sleep(10_000);
  waiter.network.cutOff();
  for (const id of [1, 2]) harness.cluster.rejoin(id);
  while ((await listLostLocks(holder.client)).length === 0) await harness.sleep(50);
  waiter.network.down.clear();
  await harness.sleep(20_000);
  await waiter.client.close();
  await waiting;
  assert.deepEqual(
    (await listLostLocks(holder.client)).map((loss) => loss.fence),
    [fence],
  );
});

test('a lost lock names the revoked token of its own client, whichever member served it', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const expected = new Map<string, string | null>([['crashed', null]]);
  const crashed = await harness.client({ credentials: (await issue()).token });
  await crashed.client.lock('crashed', { ttlMs });
  crashed.network.cutOff();
  for (const member of [1, 2, 3]) {
    const { id, token } = await issue();
    const options = { endpoints: [`wss://m${member}:1`], preferLeader: false, credentials: token };
    await (await harness.client(options)).client.lock(`${member}`, { ttlMs });
    await revokeToken(admin, id);
    expected.set(`${member}`, `access token ${id} of app was revoked`);
  }
  await harness.sleep(10_000);
  assert.deepEqual(
    new Map((await listLostLocks(admin)).map(({ locks, reason }) => [locks[0]!.name, reason])),
    expected,
  );
});

async function startIdle(context: TestContext) {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  await harness.sleep(20_000);
  const leader = cluster.leader!;
  const [follower, other] = cluster.ids.filter((id) => id !== leader) as number[] as [number, number];
  const recorded = async (pattern: RegExp): Promise<Incident[]> => {
    await harness.sleep(10_000);
    return (await listIncidents((await harness.client()).client)).filter(({ kind }) => pattern.test(kind));
  };
  return { cluster, follower, harness, leader, other, recorded, startMs: cluster.world.clock.wallMs() };
}

function assertSpan(incidents: readonly Incident[], startMs: number, lengthMs: number): void {
  const errorsMs = incidents.flatMap(({ sinceMs, untilMs }) => [
    sinceMs - startMs,
    (untilMs ?? 0) - startMs - lengthMs,
  ]);
  assert.ok(incidents.length === 1 && errorsMs.every((ms) => Math.abs(ms) <= 2_000), JSON.stringify(errorsMs));
}

test('a new cluster has no incidents, and an idle one appends nothing', async (context) => {
  const { cluster, recorded } = await startIdle(context);
  const { applied } = cluster.member(1)!;
  assert.deepEqual(await recorded(/./), []);
  assert.equal(cluster.member(1)!.applied, applied);
});

test('an outage has its true times, although the next leader was down during it', async (context) => {
  const { cluster, follower, harness, leader, other, recorded, startMs } = await startIdle(context);
  const { client } = await harness.client({ endpoints: [cluster.endpoints[leader - 1]!] });
  // The survivor misses a write, so it cannot win.
  cluster.isolate(other);
  await client.put('k', 'v');
  for (const id of [leader, follower]) await cluster.kill(id);
  cluster.rejoin(other);
  await harness.sleep(30_000);
  assert.equal(cluster.member(other)!.stats.incidents.list(0)[0]?.untilMs, null);
  await cluster.restart(follower);
  const outages = await recorded(/outage|restart/);
  assert.equal(cluster.leader, follower);
  assertSpan(outages, startMs, 30_000);
  assert.match(outages[0]!.detail, new RegExp(`^Member ${other} could not reach member . or .$`));
});

test('a cluster whose members were all down dates that from its last write', async (context) => {
  const { cluster, harness, recorded, startMs } = await startIdle(context);
  await (await harness.client()).client.put('k', 'v');
  for (const id of cluster.ids) await cluster.kill(id);
  await harness.sleep(30_000);
  for (const id of cluster.ids) await cluster.restart(id);
  assertSpan(await recorded(/outage|restart/), startMs, 30_000);
});

test('a killed leader is a failover and one time of being down, even under two leaders', async (context) => {
  const { cluster, harness, leader, recorded, startMs } = await startIdle(context);
  await cluster.kill(leader);
  await harness.sleep(15_000);
  await cluster.member(cluster.leader!)!.transferLeadership(null);
  await harness.sleep(15_000);
  await cluster.restart(leader);
  assertSpan(await recorded(/memberDown|outage/), startMs, 30_000);
  assert.match((await recorded(/failover/))[0]!.detail, new RegExp(`leader, member ${leader},`));
});

test('two members that are killed in turn were both down, during the outage and after it', async (context) => {
  const { cluster, follower, harness, leader, other, recorded, startMs } = await startIdle(context);
  for (const id of [follower, other]) {
    await cluster.kill(id);
    await harness.sleep(15_000);
  }
  const during = cluster
    .member(leader)!
    .stats.incidents.list(0)
    .filter(({ kind }) => kind === 'memberDown');
  assert.deepEqual(
    during.map(({ member, untilMs }) => [member, untilMs]),
    [
      [follower, null],
      [other, null],
    ],
  );
  for (const id of [follower, other]) await cluster.restart(id);
  const down = await recorded(/memberDown/);
  assertSpan(
    down.filter(({ member }) => member === follower),
    startMs,
    30_000,
  );
  assertSpan(
    down.filter(({ member }) => member === other),
    startMs + 15_000,
    15_000,
  );
  assert.equal(down.length, 2);
});

test('members that were only cut off from each other were not down', async (context) => {
  const { cluster, harness, recorded } = await startIdle(context);
  for (const id of cluster.ids) cluster.isolate(id);
  await harness.sleep(15_000);
  for (const id of cluster.ids) cluster.rejoin(id);
  assert.deepEqual(
    (await recorded(/memberDown|outage/)).map(({ kind }) => kind),
    ['outage'],
  );
});

test("a follower's alarm is recorded with its start and end", async (context) => {
  const { cluster, follower, harness, recorded } = await startIdle(context);
  const setLow = async (isLow: boolean): Promise<number> => {
    cluster.setDiskLow(follower, isLow);
    await until(() => cluster.member(follower)!.stats.alarms.length === Number(isLow));
    return cluster.world.clock.wallMs();
  };
  const startMs = await setLow(true);
  await harness.sleep(10_000);
  const endMs = await setLow(false);
  assertSpan(await recorded(/./), startMs, endMs - startMs);
});

test('reports that arrive late and together are no clock skew', async (context) => {
  const { cluster, follower, leader, startMs } = await startIdle(context);
  const { alarmMonitor } = cluster.member(leader)!.stats;
  for (let second = 15; second > 5; second--) alarmMonitor.observeClock(follower, startMs - second * 1_000, startMs);
  alarmMonitor.check(cluster.ids);
  assert.deepEqual(alarmMonitor.alarms, []);
});

test('a rolling restart leaves only notes', async (context) => {
  const { cluster, harness, recorded } = await startIdle(context);
  for (const id of cluster.ids) {
    cluster.member(id)!.announceStop();
    if (cluster.leader === id) await cluster.member(id)!.transferLeadership(null, 'shutdown');
    await harness.sleep(100);
    await cluster.kill(id);
    await harness.sleep(10_000);
    await cluster.restart(id);
    await harness.sleep(3_000);
  }
  const found = (await recorded(/./)).map(({ kind, severity }) => `${kind} ${severity}`);
  assert.deepEqual(new Set(found), new Set(['election note', 'memberDown note']));
});

test('a member that was added and has not started yet is only a note', async (context) => {
  const { harness, recorded } = await startIdle(context);
  await addMember((await harness.client()).client, { clientUrl: 'ws://m4:1', peerUrl: 'ws://m4:2' });
  const found = (await recorded(/memberDown/)).map(({ detail, severity }) => `${severity}: ${detail}`);
  assert.deepEqual(found, ['note: it had just been added, and had not started']);
});

test('a founder that never reached its peers is critical', async (context) => {
  const cluster = new VirtualCluster(['ws://m1:1', 'ws://m2:1', 'ws://m3:1']);
  context.after(() => cluster.stop());
  cluster.isolate(3);
  await cluster.start();
  await cluster.sleep(30_000);
  await using client = await createClient(new TestNetwork(cluster).environment, { endpoints: ['ws://m1:1'] });
  const incidents = await listIncidents(client);
  const found = incidents.filter(({ kind }) => kind === 'memberDown').map(({ member, severity }) => [member, severity]);
  assert.deepEqual(found, [[3, 'critical']]);
});

test('a repair is recorded with the damage', async (context) => {
  const { cluster, follower, leader, recorded } = await startIdle(context);
  await cluster.kill(follower);
  const repair = { member: follower, successor: 4, joinSecretHash: new Uint8Array(32), problem: 'bad log' };
  cluster.member(leader)!.service.writes.proposer.proposeInternal(() => ({ type: 'memberRepair', ...repair }));
  const details = (await recorded(/repair/i)).map(({ detail }) => detail);
  assert.deepEqual(details, [`it replaces the damaged member ${follower}: bad log`]);
});

test('an action names an author without credentials as unverified', async (context) => {
  const { admin, harness } = await startSecured(context);
  await setAccessMode(admin, 'observe');
  await harness.settled();
  const { client } = await harness.client({ author: 'ana' });
  await compact(client, 2);
  assert.match((await listIncidents(client))[0]!.detail, /^by ana \(unverified\): compact/);
});

test('a compaction through the etcd API, as Kubernetes makes every five minutes, is no incident', async (context) => {
  const { admin } = await startSecured(context);
  const before = await listIncidents(admin);
  await perform(admin, { type: 'compact', revision: 2, keepExtended: true }, {});
  assert.deepEqual(await listIncidents(admin), before);
});
