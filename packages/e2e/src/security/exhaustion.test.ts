// Attacks in which a few cheap requests take far more of a member's memory or time than they are charged for.
import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { WatchFilter } from '@conclave/member/src/watch/watch-filter.ts';
import { bytes, someSecret } from '@conclave/member/testing/raw-client.ts';
import { grant, outcomeOf, SecureMembers, scope } from '@conclave/member/testing/secure-members.ts';
import { WatchWorld } from '@conclave/member/testing/watching.ts';
import { type ClientMessage, type Compare, encodeOperation, FairShare, limits } from '@conclave/protocol';
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { acquire, between, named, txn, write } from './access-requests.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const cluster = await SecureMembers.start(1);
after(async () => cluster.members.stop());

const ping = (id: number) => ({ type: 'ping', id }) as const;

function times<T>(length: number, build: (i: number) => T): T[] {
  return Array.from({ length }, (_, i) => build(i));
}

function valueCompare(operandBytes: number): Compare {
  return { target: 'value', key: bytes('a'), relation: '>', operand: new Uint8Array(operandBytes) };
}

/** Builds a read that waits until its deadline, because its revision never comes. */
function waitingRead(compares: readonly Compare[], deadlineMs: number): ClientMessage {
  const operation = encodeOperation(txn({ compares }));
  return { type: 'query', id: 1e6, consistency: 'local', minRevision: 2 ** 50, deadlineMs, operation };
}

function heapBytes(): number {
  collect();
  return process.memoryUsage().heapUsed;
}

function countMatches(context: TestContext): () => number {
  const { mock } = context.mock.method(WatchFilter.prototype, 'matches');
  return () => mock.callCount();
}

test('padded-frame: a large request fills the window even if its frame has many tiny messages', async () => {
  const { client } = await cluster.user(grant('keys read', 'a'));
  const padding = times(100, () => ({ type: 'watchCancel', watch: 1 }) as const);
  for (let i = 0; i < 16; i++) client.send(waitingRead([valueCompare(1_000_000)], 2_000), ...padding);
  await client.request(ping);
  assert.equal(client.received[1]?.type, 'error', 'the member read past 16 MB of pending requests');
  client.close();
});

test('decoding-bomb: waiting transactions take about as much memory as the window counts', async () => {
  const { client } = await cluster.user(grant('keys read', 'a'));
  const read = waitingRead(
    times(limits.maxTxnCompares, () => valueCompare(0)),
    3_600_000,
  );
  const before = heapBytes();
  for (let i = 0; i < 100; i++) client.send(read);
  await client.request(ping);
  const grown = heapBytes() - before;
  assert.ok(grown < 8_000_000, `1 MB of requests take ${grown} bytes`);
  client.close();
});

test('slow-compares: a transaction that compares much counts as large, although its response is small', () => {
  const world = new WatchWorld();
  world.do(write('a', { value: new Uint8Array(1_000_000) }));
  const compares = times(8, () => valueCompare(0));
  assert.equal(world.state.machine.estimateResponseBytes(txn({ compares })), limits.maxRangeBytes);
});

test('unlistable-sessions: metadata cannot make the list of sessions too large for an admin to read', async () => {
  const { client } = await cluster.user();
  for (const [fields, outcome] of [
    [64, 'result'],
    [65, 'TOO_LARGE'],
  ] as const) {
    const metadata = Object.fromEntries(times(fields, (i) => [`${i}`, '']));
    const open = (id: number) => ({ type: 'sessionOpen', id, ttlMs: 60_000, secret: someSecret(), metadata }) as const;
    assert.equal(await outcomeOf(client, open), outcome);
  }
});

test('long-keys: matching long keys against many watches is spread over several turns', (context) => {
  const world = new WatchWorld();
  const client = world.client();
  const prefix = `${'a'.repeat(4_000)}/`;
  for (let id = 1; id <= 50; id++) client.watch(id, { selectors: [scope(`${prefix}${id}`)] });
  const matches = countMatches(context);
  world.do(txn({ then: times(100, (i) => write(`${prefix}${i}`)) }));
  assert.ok(matches() < 2_500, `one turn compared ${matches()} keys`);
  world.settle();
  for (let id = 1; id <= 50; id++) assert.equal(client.transcript(id).length, 1);
});

test('silent-watches: watches that discard every event cannot hold up the log', (context) => {
  const world = new WatchWorld();
  const client = world.client();
  for (let id = 1; id <= 500; id++) client.watch(id, { selectors: [between('a', `b${id}`)], events: 'delete' });
  const matches = countMatches(context);
  for (let i = 0; i < 64; i++) world.hub.publish(world.state.do(write('a')).events ?? assert.fail('no events'));
  assert.ok(matches() < 17_000, `one turn checked ${matches()} filters`);
  context.mock.reset();
  world.do({ type: 'delete', range: scope('a'), returnPrevious: false });
  world.settle();
  for (let id = 1; id <= 500; id++) assert.deepEqual(client.transcript(id), ['66: -a']);
});

/** Shrinks each client's share of the table with `limit` slots, because filling the real one takes minutes. */
function shrinkShare(context: TestContext, limit: number, share: number): void {
  context.mock.getter(FairShare.prototype, 'share', function (this: FairShare) {
    return this.limit === limit ? share : this.limit;
  });
}

test('unacknowledged-responses: a principal without grants cannot fill the response cache', async (context) => {
  shrinkShare(context, 2 ** 20, 100);
  const [{ client }, { client: other }] = [await cluster.user(), await cluster.user()];
  const [session, second] = [await client.openSession(60_000), await client.openSession(60_000)];
  const cancel = (sequence: number) => ({ type: 'lockCancel', sequence }) as const;
  for (let sequence = 1; sequence <= 50; sequence++) await client.call(cancel(500 + sequence), { session, sequence });
  await assert.rejects(client.call(cancel(1), { session, sequence: 51 }), /OVERLOADED/);
  await assert.rejects(client.call(cancel(500), { session: second, sequence: 1 }), /OVERLOADED/);
  await other.call(cancel(500), { session: await other.openSession(60_000), sequence: 1 });
  await client.call({ type: 'sessionClose', session }, { session: second, sequence: 1 });
  await client.call(cancel(500), { session: second, sequence: 2 });
});

test('hoarded-locks: locks count against a share of memory until they are free', async (context) => {
  shrinkShare(context, 2 ** 30, 100_000);
  const { client: first, token } = await cluster.user(grant('locks hold', 'a/'));
  const locks = (group: number) => acquire('lock', ...times(64, (i) => `a/${group}/${i}`));
  const session = await first.openSession(60_000);
  await first.call(locks(1), { session, sequence: 1 });
  await assert.rejects(first.call(locks(2), { session, sequence: 2 }), /LIMIT_EXCEEDED/);
  await first.call({ type: 'lockCancel', sequence: 1 }, { session, sequence: 3 });
  const hold = await first.call(locks(2), { session, sequence: 4 });
  await first.call({ type: 'leaseRevoke', lease: session });

  const client = cluster.connect({ credentials: token });
  const next = await client.openSession(60_000);
  await assert.rejects(client.call(locks(3), { session: next, sequence: 1 }), /LIMIT_EXCEEDED/);
  const fence = hold.type === 'lockAcquire' && hold.state === 'held' ? hold.fence : 0;
  await cluster.admin().call({ type: 'lockRevoke', name: named('lock', 'a/2/0'), fence, holder: null, now: true });
  await client.call(locks(3), { session: next, sequence: 2 });
});

test('abandoned-locks: expired holds count as memory until their lock delay ends, also after a restart', (context) => {
  const { mock } = context.mock.method(FairShare.prototype, 'take');
  const lockBytes = (): number =>
    mock.calls.map((call) => call.this as FairShare).findLast(({ limit }) => limit === 2 ** 30)?.taken ?? 0;
  const member = new MachineMember();
  member.do({ type: 'sessionOpen', ttlMs: 1_000, secretHash: new Uint8Array(32), metadata: {} });
  const identity = { by: 'session', session: 1, sequence: 1, acknowledgedBelow: 1, epoch: 0 } as const;
  member.do({ ...acquire('lock', 'a', 'b'), lockDelayMs: 60_000 }, { identity });
  const heldBytes = lockBytes();
  assert.notEqual(heldBytes, 0);
  member.do({ type: 'leaseExpire', lease: 1, term: 1 });
  assert.equal(lockBytes(), heldBytes);
  member.checkpoint();
  mock.resetCalls();
  member.restart();
  assert.equal(lockBytes(), heldBytes);
  member.do({ type: 'lockDelayEnd', session: 1, sequence: 1, term: 1 });
  assert.equal(lockBytes(), 0);
});

test("abandoned-locks: expired holds stay in their own client's share, also after a restart", (context) => {
  shrinkShare(context, 2 ** 30, 100_000);
  const member = new MachineMember();
  let session = 0;
  const takeLocks = (host: string): string | undefined => {
    const secretHash = new Uint8Array(32).fill(++session);
    member.do(
      { type: 'sessionOpen', ttlMs: 1_000, secretHash, metadata: {} },
      { flow: { client: host, connection: session } },
    );
    const identity = { by: 'session', session, sequence: 1, acknowledgedBelow: 1, epoch: 0 } as const;
    const locks = acquire('lock', ...times(64, (i) => `${session}/${i}`));
    const { response } = member.do({ ...locks, lockDelayMs: 60_000 }, { identity });
    return response?.type === 'error' ? response.code : response?.type;
  };
  assert.equal(takeLocks('@eve'), 'lockAcquire');
  member.do({ type: 'leaseExpire', lease: 1, term: 1 });
  assert.equal(takeLocks('@eve'), 'LIMIT_EXCEEDED');
  member.checkpoint();
  member.restart();
  assert.deepEqual([takeLocks('@eve'), takeLocks('@ana')], ['LIMIT_EXCEEDED', 'lockAcquire']);
  member.do({ type: 'lockDelayEnd', session: 1, sequence: 1, term: 1 });
  assert.equal(takeLocks('@eve'), 'lockAcquire');
});
