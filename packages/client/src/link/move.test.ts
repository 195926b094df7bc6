import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { compact, saveSnapshot, transferLeadership } from '../admin.ts';
import type { Client } from '../client.ts';
import { type ConnectOptions, createClient } from '../connect.ts';
import { connectedMember } from '../internal.ts';

/** The harness runs in virtual time. */
async function sleep({ cluster }: Harness, delayMs: number): Promise<void> {
  await new Promise<void>((resolve) => cluster.world.timers.after(delayMs, resolve));
}

function followerUrl({ cluster }: Harness): string {
  return cluster.endpoints[cluster.leader === 1 ? 1 : 0] as string;
}

async function startOnFollower(context: TestContext, options: ConnectOptions = {}) {
  const harness = await Harness.start(context);
  return { harness, ...(await harness.client({ endpoints: [followerUrl(harness)], ...options })) };
}

async function repeat(harness: Harness, durationMs: number, call: () => Promise<unknown>): Promise<void> {
  const { clock } = harness.cluster.world;
  for (const endMs = clock.nowMs() + durationMs; clock.nowMs() < endMs; await sleep(harness, 50)) await call();
}

async function keepBusy(harness: Harness, client: Client, durationMs = 1_000): Promise<void> {
  await repeat(harness, durationMs, async () => client.get('k'));
}

function countSent(network: TestNetwork, type: string): number {
  return network.framesSent.flat().filter((message) => message.type === type).length;
}

test('a busy client moves to the leader, and its calls, watches and locks do not notice', async (context) => {
  const { client, harness, network } = await startOnFollower(context);
  const states: string[] = [];
  client.on('state', (state) => states.push(state));
  const seen: number[] = [];
  const watch = await client.watch('k', { progressMs: null });
  void (async () => {
    for await (const { revision } of watch) seen.push(revision);
  })();
  const session = await client.session({ ttlMs: 1_000 });
  session.on('state', (state) => states.push(state));
  const lock = await client.lock('held', { session });
  const written: number[] = [];
  let isMoved = false;
  const write = async (): Promise<void> => {
    for (; !isMoved; isMoved = connectedMember(client) === harness.cluster.leader) {
      written.push((await client.put('k', 'v')).revision);
      await lock.proof(`resource ${written.length}`);
    }
  };
  await Promise.all([write(), write(), write()]);
  await sleep(harness, 2_000);
  lock.assertHeld();
  assert.deepEqual(
    seen,
    written.toSorted((a, b) => a - b),
  );
  assert.equal(countSent(network, 'mutate'), written.length + 1, 'nothing was sent twice');
  assert.deepEqual([...states, ...network.errors], []);
  assert.deepEqual(
    network.used.map(({ isOpen }) => isOpen),
    [false, true],
  );
  await watch[Symbol.asyncDispose]();
});

test('a quiet watch survives a move after its last position was compacted', async (context) => {
  const { client, harness } = await startOnFollower(context);
  const next = (await client.watch('quiet', { progressMs: null }))[Symbol.asyncIterator]().next();
  for (let i = 0; i < 3; i++) await client.put('k', 'v');
  await compact(client, (await client.put('k', 'v')).revision);
  await keepBusy(harness, client);
  assert.equal(connectedMember(client), harness.cluster.leader);
  const { revision } = await client.put('quiet', 'v');
  assert.equal((await next).value?.revision, revision);
});

test('a grant and a contention notice arrive even if they happen between the two members', async (context) => {
  const { client, harness, network } = await startOnFollower(context);
  const { client: other } = await harness.client();
  const [held, wanted] = [await client.lock('held'), await other.lock('wanted')];
  const waiting = client.lock('wanted');
  const error = { code: 'UNAVAILABLE', message: 'not yet', outcome: 'not-applied', details: {} } as const;
  network.filters.reject = ({ type }) => (type === 'sessionResume' ? error : null);
  while (countSent(network, 'sessionResume') === 0) await keepBusy(harness, client, 1);
  const proof = held.proof('resource');
  const contender = other.lock('held');
  await wanted.release();
  await sleep(harness, 100);
  network.filters = {};
  await Promise.all([waiting, proof]);
  assert.equal(held.isContended, true);
  await held.release();
  await contender;
});

test('a client keeps its lock if its new member answers probes but does not resume the session', async (context) => {
  const { client, harness, network } = await startOnFollower(context);
  const lock = await client.lock('held', { ttlMs: 5_000 });
  // A member that lags, for example behind a slow link to the leader, still reports a quorum.
  network.filters = {
    replace: (message, { memberId }) =>
      message.type === 'sessionsResumed' && memberId === harness.cluster.leader
        ? { type: 'pong', id: 0xffff_ffff, hasQuorum: true }
        : message,
  };
  await keepBusy(harness, client);
  assert.equal(countSent(network, 'sessionResume'), 1);
  // The member then passes a probe before the next connection has opened.
  network.acceptMs = 1_000;
  await sleep(harness, 10_000);
  lock.assertHeld();
});

test('a client stays after a single burst, and while it only watches or reads locally', async (context) => {
  const { client, harness, network } = await startOnFollower(context);
  await client.watch('k');
  await Promise.all(Array.from({ length: 50 }, async () => client.get('k')));
  await repeat(harness, 1_000, async () => client.get('k', { consistency: 'local' }));
  assert.equal(network.connections.length, 1);
});

test('a client moves with four requests per second, but not with an occasional lock', async (context) => {
  const { client, harness, network } = await startOnFollower(context);
  for (let i = 0; i < 10; i++, await sleep(harness, 1_000))
    await client.withLock('job', async () => sleep(harness, 200));
  assert.equal(network.connections.length, 1);
  for (let i = 0; i < 10; i++, await sleep(harness, 230)) await client.get('k');
  assert.equal(connectedMember(client), harness.cluster.leader);
});

test('a crowded member sends quiet clients to the others, and they keep their locks', async (context) => {
  const { client: pinned, harness } = await startOnFollower(context, { preferLeader: false });
  const crowded = connectedMember(pinned);
  const join = async (): Promise<Client> => (await harness.client({ endpoints: [followerUrl(harness)] })).client;
  const first = await join();
  const lock = await first.lock('held');
  const clients = [first, ...(await Promise.all(Array.from({ length: 998 }, join)))];
  const countMoved = (): number => clients.filter((client) => connectedMember(client) !== crowded).length;
  await sleep(harness, 6_000);
  assert.equal(countMoved(), 0, '1,000 connections are no crowd');

  clients.push(...(await Promise.all(Array.from({ length: 200 }, join))));
  await sleep(harness, 5_000);
  const moved = countMoved();
  assert.ok(moved >= 200 && moved < 400, `${moved} clients moved`);
  assert.notEqual(connectedMember(first), crowded);
  assert.equal(connectedMember(pinned), crowded);
  lock.assertHeld();
  await sleep(harness, 3_000);
  assert.equal(countMoved(), moved, 'the moves have stopped');
});

test('a client with preferLeader: false stays', async (context) => {
  const { client, harness, network } = await startOnFollower(context, { preferLeader: false });
  await keepBusy(harness, client);
  assert.equal(network.connections.length, 1);
});

test('a client bypasses a proxy only with preferLeader: true', async (context) => {
  const { harness, network } = await startOnFollower(context);
  const { environment } = network;
  for (const preferLeader of [undefined, true]) {
    await using client = await createClient(
      {
        ...environment,
        openSocket: (url, events) => environment.openSocket(url === 'ws://proxy' ? followerUrl(harness) : url, events),
      },
      { endpoints: ['ws://proxy'], preferLeader },
    );
    await keepBusy(harness, client);
    assert.equal(connectedMember(client) === harness.cluster.leader, preferLeader === true);
  }
});

for (const [origin, connections] of [
  ['wss://127.0.0.1', 2],
  ['ws://127.0.0.1', 1],
] as const) {
  test(`a move ${connections === 1 ? 'never takes' : 'takes'} a token to an unlisted ${origin}`, async (context) => {
    const { harness, issue } = await startSecured(
      context,
      [1, 2, 3].map((port) => `${origin}:${port}`),
    );
    const options = { endpoints: [followerUrl(harness)], credentials: (await issue()).token, preferLeader: true };
    const { client, network } = await harness.client(options);
    await keepBusy(harness, client);
    assert.equal(network.connections.length, connections);
  });
}

const obstacles: Readonly<Record<string, TestNetwork['filters']>> = {
  'drops the connection': { toMember: ({ type }) => type !== 'hello' },
  'is silent': {
    toMember: ({ type }, connection) => {
      if (type === 'hello') connection.silence();
      return true;
    },
  },
  'leads to another member': { replace: (sent) => (sent.type === 'welcome' ? { ...sent, memberId: 9 } : sent) },
  'leads to a restored cluster': { replace: (sent) => (sent.type === 'welcome' ? { ...sent, incarnation: 9 } : sent) },
};
for (const [obstacle, filters] of Object.entries(obstacles)) {
  test(`a client keeps working if the leader's address ${obstacle}`, async (context) => {
    const { client, harness, network } = await startOnFollower(context);
    const lock = await client.lock('held', { ttlMs: 1_000 });
    network.filters = filters;
    await repeat(harness, 1_500, async () => client.put('k', 'v', { timeoutMs: 200 }));
    lock.assertHeld();
    assert.ok(countSent(network, 'hello') > 1, 'the client has tried');
    assert.equal(connectedMember(client), network.connections[0]?.memberId);
    await client.close();
    assert.ok(
      network.connections.every(({ isOpen }) => !isOpen),
      'all are closed',
    );
  });
}

test('a move gives up on a slow response, and the requests that it held back are sent', async (context) => {
  const { client, harness, network } = await startOnFollower(context);
  network.filters.replace = (sent) => (sent.type === 'status' ? { ...sent, id: 1_000_000 } : sent);
  const slow = assert.rejects(client.status({ timeoutMs: 1_000 }), { code: 'DEADLINE_EXCEEDED' });
  await Promise.all([slow, keepBusy(harness, client, 1_500)]);
  assert.deepEqual(
    network.connections.map(({ isOpen }) => isOpen),
    [true, false],
  );
});

test('a client moves only after its backup has finished', async (context) => {
  const { client, harness } = await startOnFollower(context);
  const chunks = saveSnapshot(client);
  await chunks.next();
  await keepBusy(harness, client);
  for await (const _ of chunks) assert.notEqual(connectedMember(client), harness.cluster.leader);
  await keepBusy(harness, client, 2_500);
  assert.equal(connectedMember(client), harness.cluster.leader);
});

test('after a leadership transfer, clients arrive one by one', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const endpoints = [cluster.endpoints[(cluster.leader ?? 0) - 1] as string];
  const all = await Promise.all(Array.from({ length: 40 }, async () => harness.client({ endpoints })));
  const leader = await transferLeadership((await harness.client({ endpoints })).client);
  const arrived = (): number => all.filter(({ client }) => connectedMember(client) === leader).length;
  const work = Promise.all(all.map(async ({ client }) => keepBusy(harness, client, 1_200)));
  await until(() => arrived() > 0);
  await sleep(harness, 100);
  assert.ok(arrived() <= 25, `${arrived()} arrived within 100 ms`);
  await work;
  assert.equal(arrived(), all.length);
});
