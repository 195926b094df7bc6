// Attacks in which a few cheap requests take far more of a member's memory or time than they are charged for.
import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { WatchFilter } from '@conclave/member/src/watch/watch-filter.ts';
import { bytes } from '@conclave/member/testing/raw-client.ts';
import { grant, SecureMembers, scope } from '@conclave/member/testing/secure-members.ts';
import { WatchWorld } from '@conclave/member/testing/watching.ts';
import { type ClientMessage, type Compare, encodeMetadata, encodeOperation, limits } from '@conclave/protocol';
import { estimateMemory } from '@conclave/state-machine';
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { acquire, between, txn, write } from './access-requests.ts';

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

test('numeric-metadata: a session takes no more memory than it is charged, whatever its labels are called', async () => {
  const metadata = encodeMetadata({ 1000: '', 1530: '', 3320: '' });
  const member = new MachineMember();
  collect();
  const before = process.memoryUsage().heapUsed;
  for (let i = 0; i < 2_000; i++)
    member.do({ type: 'sessionOpen', ttlMs: 60_000, secretHash: bytes(`${i}`.padEnd(32)), metadata });
  member.checkpoint();
  collect();
  const usedBytes = process.memoryUsage().heapUsed - before;
  const { liveBytes } = estimateMemory(member.machine.memoryCounts);
  assert.ok(usedBytes < liveBytes, `the sessions take ${usedBytes} bytes, and are charged ${liveBytes}`);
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

test('a principal that may only read gets no session, lease or idempotency key', async () => {
  const { client, name } = await cluster.user(grant('keys read', 'a'), 'viewer');
  const denied = new RegExp(`PERMISSION_DENIED ${name} lacks the permission to write any key or hold any lock`);
  await assert.rejects(client.openSession(60_000), denied);
  await assert.rejects(client.call({ type: 'leaseGrant', ttlMs: 60_000 }), denied);
  await assert.rejects(client.call({ type: 'lockCancel', sequence: 1, loss: null }), denied);
});

test('abandoned-locks: expired holds are charged until their lock delay ends, also after a restart', () => {
  const member = new MachineMember();
  const chargedBytes = (): number => member.machine.memoryCounts.shares.sessionMemory.heldBy('@eve');
  const open = {
    type: 'sessionOpen',
    ttlMs: 1_000,
    secretHash: new Uint8Array(32),
    metadata: encodeMetadata({}),
  } as const;
  member.do(open, { flow: { client: '@eve', connection: 1 } });
  const sessionBytes = chargedBytes();
  const identity = { by: 'session', session: 1, sequence: 1, acknowledgedBelow: 1, epoch: 0 } as const;
  member.do({ ...acquire('lock', 'a', 'b'), lockDelayMs: 60_000 }, { identity });
  const lockBytes = chargedBytes() - sessionBytes;
  assert.notEqual(lockBytes, 0);
  member.do({ type: 'leaseExpire', lease: 1, term: 1 });
  assert.equal(chargedBytes(), lockBytes);
  member.checkpoint();
  member.restart();
  assert.equal(chargedBytes(), lockBytes);
  member.do({ type: 'lockDelayEnd', session: 1, sequence: 1, term: 1 });
  assert.equal(chargedBytes(), 0);
});
