import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { createToken, setRole } from '../admin.ts';
import type { Client } from '../client.ts';
import { type Episode, inspectLockActivity, listEpisodes, topLocks } from './lock-stats.ts';
import { setNamespace } from './namespaces.ts';

/** Longer than an episode needs to end. */
const quietMs = 33_000;

async function start(context: TestContext, members = 1) {
  const harness = await Harness.start(context, members);
  const { client: holder } = await harness.client({ metadata: { host: 'web-1' } });
  const { client } = await harness.client({ metadata: { host: 'web-2' } });
  return { client, harness, holder };
}

async function timeOut(client: Client, name: string, count = 1): Promise<void> {
  const attempt = async () => assert.rejects(client.lock(name, { timeoutMs: 100 }), { code: 'LOCK_BUSY' });
  await Promise.all(Array.from({ length: count }, attempt));
}

function summarize({ holder, longWaits, name, pattern, timeouts, waiting }: Episode): unknown[] {
  return [name, pattern, timeouts, longWaits, waiting, holder?.process, holder?.mode];
}

test('a hot tenant, a long reader and a full semaphore each make one dated episode', async (context) => {
  const { client, harness, holder } = await start(context);
  const [hot, other] = ['tenant:7:import', 'tenant:8:import'];
  for (const name of [hot, other]) await holder.lock(name);
  await holder.lock('catalog', { mode: 'shared' });
  await holder.semaphore('slots', { permits: 1 }).acquire();
  const startMs = harness.cluster.world.clock.wallMs();
  await timeOut(client, other);
  await timeOut(client, hot, 20);
  await timeOut(client, 'catalog');
  await assert.rejects(client.semaphore('slots', { permits: 1 }).acquire({ timeoutMs: 100 }));
  const endMs = harness.cluster.world.clock.wallMs();
  await harness.sleep(quietMs);
  const episodes = await listEpisodes(client, '');
  assert.deepEqual(episodes.map(summarize), [
    ['slots', null, 1, 0, 0, 'web-1', 'permits'],
    ['catalog', null, 1, 0, 0, 'web-1', 'shared'],
    [hot, 'tenant:*:import', 21, 0, 0, 'web-1', 'exclusive'],
  ]);
  for (const { isOngoing, since, until: end } of episodes)
    assert.ok(!isOngoing && +since >= startMs - 1 && +end <= endMs + 100, `from ${+since} to ${+end}`);
  assert.deepEqual((await inspectLockActivity(client, other)).episodes, episodes.slice(2));
});

test('a holder that hangs makes one episode while it lasts, also across a change of leader', async (context) => {
  const { client, harness, holder } = await start(context, 3);
  const stuck = await holder.lock('catalog');
  await timeOut(client, 'catalog');
  const waiters = Promise.all([1, 2].map(async () => client.withLock('catalog', async () => {})));
  await harness.sleep(12_000);
  await harness.cluster.member(harness.cluster.leader!)?.transferLeadership(null);
  await harness.sleep(quietMs);
  const ongoing = (await listEpisodes(client, '')).filter(({ isOngoing }) => isOngoing);
  assert.deepEqual(ongoing.map(summarize), [['catalog', null, 1, 0, 2, 'web-1', 'exclusive']]);
  await Promise.all([stuck.release(), waiters]);
  await harness.sleep(quietMs);
  const episodes = await listEpisodes(client, '');
  assert.deepEqual(episodes.map(summarize), [['catalog', null, 1, 2, 0, 'web-1', 'exclusive']]);
  assert.equal(episodes[0]?.isOngoing, false);
});

test('a timeout right after a change of leader starts no episode', async (context) => {
  const { client, harness, holder } = await start(context, 3);
  await holder.lock('catalog');
  await harness.cluster.member(harness.cluster.leader!)?.transferLeadership(null);
  for (const expected of [0, 1]) {
    await harness.sleep(200);
    await timeOut(client, 'catalog');
    await harness.sleep(5_000);
    assert.equal((await listEpisodes(client, '')).length, expected);
  }
});

test('short waits, single attempts and standby candidates write no episode', async (context) => {
  const { client, harness, holder } = await start(context);
  await holder.election('outbox').campaign('a');
  await holder.lock('taken');
  await assert.rejects(client.election('outbox').campaign('b', { timeoutMs: 8_000 }));
  assert.equal(await client.tryLock('taken'), null);
  await Promise.all([1, 2, 3].map(async () => client.withLock('orders/1', async () => harness.sleep(1_500))));
  await harness.sleep(2_000);
  assert.deepEqual(await listEpisodes(client, ''), []);
});

test('locks that suffer together make one episode, even if their names have no pattern', async (context) => {
  const { client, harness, holder } = await start(context);
  const names = Array.from({ length: 50 }, (_, i) => 'x'.repeat(i + 1));
  await Promise.all(names.map(async (name) => holder.lock(name)));
  await Promise.all(names.map(async (name) => timeOut(client, name)));
  await harness.sleep(2_000);
  const episodes = await listEpisodes(client, '');
  assert.deepEqual(
    episodes.map(({ pattern, timeouts }) => [pattern, timeouts]),
    [['**', 50]],
  );
});

test('a request for several locks counts once, for the lock that blocks it', async (context) => {
  const { client, harness, holder } = await start(context);
  await holder.lock('ledger');
  await assert.rejects(client.lockAll(['account', 'ledger', 'stock'], { timeoutMs: 100 }));
  await harness.sleep(2_000);
  assert.deepEqual((await listEpisodes(client, '')).map(summarize), [['ledger', null, 1, 0, 0, 'web-1', 'exclusive']]);
});

test('every member gives a principal the same answer after a restart, about only its own locks', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const { cluster } = harness;
  for (const name of ['shop', 'bank']) {
    await setNamespace(admin, `${name}/`, name);
    await admin.withLock(`${name}/orders/1`, async () => timeOut(admin, `${name}/orders/1`, 3));
  }
  await setRole(admin, 'app', ['locks read shop/']);
  const { token } = await issue();
  await harness.sleep(quietMs);
  await cluster.kill(3);
  await cluster.restart(3);
  const answers = [];
  for (const url of cluster.endpoints.toReversed()) {
    const { client } = await harness.client({ endpoints: [url], credentials: token });
    const [shop, bank] = await Promise.all(['shop/', 'bank/'].map(async (prefix) => listEpisodes(client, prefix)));
    const activity = await inspectLockActivity(client, 'shop/orders/1');
    answers.push({ top: await topLocks(client, { span: '1h' }), activity, shop, bank });
  }
  const [first, ...others] = answers;
  assert.deepEqual(others, [first, first]);
  assert.deepEqual(
    first?.top.locks.map(({ name, timeouts }) => [name, timeouts]),
    [['shop/orders/1', 3]],
  );
  assert.deepEqual(
    [first.shop?.map(summarize), first.bank],
    [[['shop/orders/1', null, 3, 0, 0, null, 'exclusive']], []],
  );
});

test("a flood of queries that a restarted member forwards does not hold up another principal's", async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const tokens = [(await issue()).token, (await createToken(admin, 'bo', { roles: ['viewer'] })).token];
  await harness.sleep(quietMs);
  await harness.cluster.kill(3);
  await harness.cluster.restart(3);
  const [flooder, other] = await Promise.all(
    tokens.map(async (credentials) => harness.client({ endpoints: ['wss://m3:1'], preferLeader: false, credentials })),
  );
  const query = { span: '1h', limit: 1 } as const;
  await Promise.all([flooder!, other!].map(async ({ client }) => topLocks(client, query)));
  let answered = 0;
  const flood = Array.from({ length: 100 }, async () => topLocks(flooder!.client, query).then(() => answered++));
  await flood[0];
  await topLocks(other!.client, query);
  assert.ok(answered < 25, `${answered} queries of the flood came first`);
  await Promise.all(flood);
});
