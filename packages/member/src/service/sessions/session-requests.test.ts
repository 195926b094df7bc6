import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Member, MemberId } from '@conclave/member';
import type { MemberCluster } from '@conclave/member/in-memory';
import type { SessionClaim } from '@conclave/protocol';
import { startMembers, type VirtualCluster } from '../../../testing/cluster.ts';
import { get, put, RawClient, someSecret } from '../../../testing/raw-client.ts';
import { PeerMessenger } from '../../peers/messenger.ts';
import { defaultTuning } from '../../tuning.ts';

async function setUp(context: TestContext): Promise<VirtualCluster> {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  return cluster;
}

async function clientOf(cluster: MemberCluster, id: MemberId): Promise<RawClient> {
  const client = new RawClient(cluster.member(id) as Member);
  await client.wait('welcome');
  // A claim fails immediately without a leader. This read waits until the member knows one.
  await client.call(get('k'));
  return client;
}

async function findFollower(cluster: MemberCluster): Promise<MemberId> {
  await clientOf(cluster, 1 as MemberId);
  return cluster.ids.find((id) => id !== cluster.leader) as MemberId;
}

/** Opens a session, and returns its first claim. */
async function openClaim(client: RawClient): Promise<SessionClaim> {
  const secret = someSecret();
  return { session: await client.openSession(15_000, secret), secret, epoch: 1 };
}

function loseNextForward(context: TestContext): void {
  const send = Reflect.get(PeerMessenger.prototype, 'send');
  const lossy = context.mock.method(
    PeerMessenger.prototype,
    'send',
    function (this: PeerMessenger, ...args: Parameters<typeof send>) {
      if (args[1].type === 'forward') lossy.mock.restore();
      else send.apply(this, args);
    },
  );
}

async function read(client: RawClient, key: string): Promise<string | null> {
  const result = await client.call(get(key));
  const value = result.type === 'range' ? result.entries[0]?.value : null;
  return value === null || value === undefined ? null : new TextDecoder().decode(value);
}

test('a session moves between members with its secret and a larger epoch, and each old connection is fenced', async (context) => {
  const cluster = await setUp(context);
  const secret = someSecret();
  let sequence = 0;
  let before: RawClient | null = null;
  let session = 0;
  for (let epoch = 0; epoch < 6; epoch++) {
    const here = await clientOf(cluster, cluster.ids[epoch % 3] as MemberId);
    if (epoch === 0) session = await here.openSession(60_000, secret);
    else {
      assert.equal(await here.resume({ session, secret: someSecret(), epoch }), null, 'a wrong secret is rejected');
      assert.equal(await here.resume({ session, secret, epoch }), 60_000);
      assert.equal(await here.resume({ session, secret, epoch }), null, 'an epoch can be claimed only once');
    }
    if (before !== null) {
      assert.equal((await before.wait('sessionEnded')).cause, 'fenced');
      const late = before.call(put('k', 'late'), { session, sequence: sequence + 1, epoch: epoch - 1 });
      await assert.rejects(late, /^Error: FENCED/);
    }
    await here.call(put('k', `${epoch}`), { session, sequence: ++sequence, epoch });
    before = here;
  }
  assert.equal(await read(before as RawClient, 'k'), '5');
});

test('a write that waits on an isolated member is not applied after its session has moved', async (context) => {
  const cluster = await setUp(context);
  const { leader } = cluster;
  const [cutOff, other] = cluster.ids.filter((id) => id !== leader) as [MemberId, MemberId];
  const secret = someSecret();
  const old = await clientOf(cluster, cutOff);
  const session = await old.openSession(60_000, secret);
  cluster.isolate(cutOff);
  const late = old.call(put('k', 'late'), { session, sequence: 1, epoch: 0 });
  const present = await clientOf(cluster, other);
  assert.equal(await present.resume({ session, secret, epoch: 1 }), 60_000);
  await present.call(put('k', 'present'), { session, sequence: 2, epoch: 1 });
  cluster.rejoin(cutOff);
  await assert.rejects(late, /^Error: FENCED/);
  assert.equal((await old.wait('sessionEnded')).cause, 'fenced');
  assert.equal(await read(present, 'k'), 'present');
});

test('a claim waits for a slow log, so that no retries pile up in it, but the claim of a hello fails fast', async (context) => {
  const cluster = await setUp(context);
  const follower = await findFollower(cluster);
  const client = await clientOf(cluster, follower);
  const [inHello, later] = [await openClaim(client), await openClaim(client)];
  const resumeDisks = cluster.ids.map((id) => cluster.stallDisk(id, 'log'));
  const newcomer = new RawClient(cluster.member(follower) as Member, {}, [inHello]);
  const resumed = client.resume(later);
  await cluster.sleep(defaultTuning.renewalTimeoutMs + 1_000);
  assert.match(JSON.stringify(newcomer.received), /no leader confirmed the sessions/);
  for (const resume of resumeDisks) resume();
  assert.equal(await resumed, 15_000);
});

test('a claim that is lost on its way to the leader fails in time for another one to save the session', async (context) => {
  const cluster = await setUp(context);
  const client = await clientOf(cluster, await findFollower(cluster));
  const claim = await openClaim(client);
  loseNextForward(context);
  await assert.rejects(client.resume(claim), /^Error: UNAVAILABLE/);
  assert.equal(await client.resume({ ...claim, epoch: 2 }), 15_000);
});

test('an open that is lost on its way to the leader is sent again', async (context) => {
  const cluster = await setUp(context);
  const client = await clientOf(cluster, await findFollower(cluster));
  loseNextForward(context);
  assert.equal(await client.resume(await openClaim(client)), 15_000);
});

test('a keepalive renews plain leases and attached sessions, and is fenced for other sessions', async (context) => {
  const cluster = await setUp(context);
  const [a, b] = [await clientOf(cluster, 1 as MemberId), await clientOf(cluster, 2 as MemberId)];
  const session = await a.openSession(60_000);
  const granted = await a.call({ type: 'leaseGrant', ttlMs: 9_000 });
  const lease = granted.type === 'leaseGrant' ? granted.lease : 0;
  await b.call(get('k'));
  for (const client of [a, b]) client.send({ type: 'keepalive', id: 99, leases: [session, lease], holds: [] });
  assert.deepEqual((await a.wait('keepaliveResponse')).leases, [
    { lease: session, ttlMs: 60_000 },
    { lease, ttlMs: 9_000 },
  ]);
  assert.deepEqual((await b.wait('keepaliveResponse')).leases, [{ lease, ttlMs: 9_000 }]);
  const fenced = b.received.find(({ type }) => type === 'sessionEnded');
  assert.ok(fenced?.type === 'sessionEnded' && fenced.session === session && fenced.cause === 'fenced');
  assert.ok(!a.received.some(({ type }) => type === 'sessionEnded'));
});

test('a repeated open on another connection does not take over a resumed session', async (context) => {
  const cluster = await setUp(context);
  const secret = someSecret();
  const first = await clientOf(cluster, 1 as MemberId);
  const session = await first.openSession(60_000, secret);
  assert.equal(await first.resume({ session, secret, epoch: 1 }), 60_000);
  const second = await clientOf(cluster, 2 as MemberId);
  assert.equal(await second.openSession(60_000, secret), session);
  await assert.rejects(second.call(put('k', '1'), { session, sequence: 1, epoch: 0 }), /^Error: FENCED/);
  await first.call(put('k', '2'), { session, sequence: 1, epoch: 1 });
  assert.ok(!first.received.some(({ type }) => type === 'sessionEnded'));
});
