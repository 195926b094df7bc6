import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { type ErrorBody, encodeMetadata } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { getCore } from '../client-handle.ts';
import { perform } from '../internal.ts';
import { driftMarginMs, LocalLease, SessionTtl } from './local-lease.ts';

test('the deadline counts from when a confirmed request was sent, less a margin', () => {
  const lease = new LocalLease(new SessionTtl(10_000));
  assert.equal(lease.isExpired(1e12), false);
  lease.confirm(1_000);
  assert.equal(lease.deadlineMs, 11_000 - driftMarginMs(10_000));
  // A response to an earlier request arrives late.
  lease.confirm(500);
  assert.equal(lease.deadlineMs, 11_000 - driftMarginMs(10_000));
  assert.equal(lease.isInJeopardy(5_999), false);
  assert.equal(lease.isInJeopardy(6_000), true);
  assert.equal(lease.isExpired(10_880), true);
  lease.confirm(2_000);
  lease.suspect(3_000);
  assert.equal(lease.isInJeopardy(3_001), true);
  lease.confirm(2_900);
  assert.equal(lease.isInJeopardy(3_001), true);
  lease.confirm(3_000);
  assert.equal(lease.isInJeopardy(3_001), false);
});

test('a session survives reconnects, and closing it deletes its keys', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 1_000, metadata: { app: 'test' } });
  const states: string[] = [];
  session.on('state', (state) => states.push(state));
  await client.put('mine', 'x', { session });
  const keepalives = (): number => network.framesSent.flat().filter(({ type }) => type === 'keepalive').length;
  for (let n = 0; n < 8; n++) {
    network.current?.cut();
    await until(() => client.state === 'ready');
    const before = keepalives();
    await until(() => keepalives() > before);
    assert.equal(session.remainingMs() > 0, true);
  }
  assert.equal((await client.get('mine'))?.lease, session.id);
  const described = await perform(client, { type: 'lease', lease: session.id });
  assert.deepEqual(described.lease?.metadata, encodeMetadata({ app: 'test' }));
  await session.close();
  assert.equal(session.state, 'closed');
  assert.equal(session.signal.aborted, true);
  assert.equal(await client.get('mine'), null);
  await assert.rejects(client.lock('l', { session }), { code: 'SESSION_EXPIRED', outcome: 'not-applied' });
});

test('a call under a revoked session reports the cause', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const session = await client.session();
  await perform(client, { type: 'leaseRevoke', lease: session.id });
  await until(() => session.signal.aborted);
  const ended = { code: 'SESSION_EXPIRED', details: { cause: 'revoked' } };
  await assert.rejects(client.put('k', '', { session }), ended);
  await assert.rejects(client.lock('l', { session }), ended);
});

test('an unconfirmed session enters jeopardy and then expires by the local clock', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 1_000 });
  const states: string[] = [];
  session.on('state', (state, error) => states.push(error === null ? state : `${state} ${error.code}`));
  for (const id of harness.cluster.ids) network.down.add(id);
  network.current?.silence();
  await until(() => session.signal.aborted);
  assert.deepEqual(states, ['jeopardy', 'expired SESSION_EXPIRED']);
  assert.equal(ConclaveError.is(session.signal.reason, 'SESSION_EXPIRED'), true);
});

test('a suspend puts the session in jeopardy until it is confirmed', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 10_000 });
  const states: string[] = [];
  session.on('state', (state) => states.push(state));
  network.wallSkippedMs = 60_000;
  await until(() => states.length === 2);
  assert.deepEqual(states, ['jeopardy', 'active']);
});

test('a committed write confirms the session, from when it was sent; a read does not', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const session = await client.session({ ttlMs: 60_000 });
  network.framesSent.length = 0;
  network.skippedMs += 15_000;
  await client.get('k');
  assert.ok(session.remainingMs() < 45_000, `${session.remainingMs()} ms`);

  await client.put('k', 'v', { session });
  assert.ok(session.remainingMs() > 50_000, `${session.remainingMs()} ms`);

  const release = network.holdBack();
  const slow = client.put('k', 'w', { session });
  await until(async () => (await other.get('k'))?.text() === 'w');
  network.skippedMs += 12_000;
  release();
  await slow;
  assert.ok(session.remainingMs() <= 48_000, `${session.remainingMs()} ms: the TTL was counted from the response`);
  assert.ok(session.remainingMs() > 40_000, `${session.remainingMs()} ms`);
  // Only the writes can have confirmed the session.
  const kinds = new Set(network.framesSent.flat().map(({ type }) => type));
  assert.ok(!kinds.has('keepalive') && !kinds.has('hello') && !kinds.has('sessionResume'), [...kinds].join());
});

test('a session claim that fails without a leader is retried on the same connection', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 10_000 });
  // Reject the mutation with FENCED, and then the first claim with UNAVAILABLE.
  const rejections = { mutation: 1, claim: 1 };
  const error = (id: number, code: 'FENCED' | 'UNAVAILABLE') =>
    ({ type: 'error', id, error: { code, message: 'not now', outcome: 'not-applied', details: {} } }) as const;
  network.filters.replace = (message) => {
    if (message.type === 'result' && rejections.mutation-- > 0) return error(message.id, 'FENCED');
    if (message.type === 'sessionsResumed' && rejections.claim-- > 0) return error(message.id, 'UNAVAILABLE');
    return message;
  };
  network.framesSent.length = 0;
  await client.put('k', 'v', { session });
  const kinds = network.framesSent.flat().map(({ type }) => type);
  assert.equal(kinds.filter((type) => type === 'sessionResume').length, 2);
  assert.ok(!kinds.includes('hello'));
});

test('a response after the local deadline does not revive the session', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const session = await client.session({ ttlMs: 60_000 });
  const lock = await client.lock('l', { session });
  const release = network.holdBack();
  const put = client.put('k', 'v', { session });
  await until(async () => (await other.get('k')) !== null);
  network.skippedMs += 60_000;
  release();
  await put;
  assert.equal(session.state, 'expired');
  assert.equal(lock.signal.aborted, true);
});

test('after the local deadline, mutations in flight still get their result before the session closes', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const session = await client.session({ ttlMs: 60_000 });
  const lock = await client.lock('l', { session });
  network.filters.toClient = (message) => message.type !== 'result';
  const inFlight = client.put('k', 'v', { session, timeoutMs: 300_000 });
  await until(async () => (await other.get('k')) !== null);
  // The TTL passes on the client's clock only.
  network.skippedMs = 61_000;
  assert.throws(() => lock.assertHeld(), { code: 'LOCK_LOST' });
  network.filters = {};
  const { revision } = await inFlight;
  assert.equal((await other.get('k'))?.modRevision ?? revision, revision);
  await until(async () => (await other.get('k')) === null);
  assert.notEqual(await other.tryLock('l'), null);
});

test('at the local deadline, unsent mutations fail and those in flight continue', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const session = await client.session({ ttlMs: 60_000 });
  await client.lock('l', { session });
  network.filters.toClient = (message) => message.type !== 'result';
  const inFlight = client.put('k', 'v', { session, timeoutMs: 300_000 });
  await until(async () => (await other.get('k')) !== null);
  for (const id of [1, 2, 3]) network.down.add(id);
  network.current?.cut();
  await until(() => client.state === 'reconnecting');
  const unsent = client.put('unsent', 'v', { session, timeoutMs: 300_000 });
  const failed = assert.rejects(unsent, { code: 'SESSION_EXPIRED', outcome: 'not-applied' });
  network.skippedMs = 61_000;
  await failed;
  network.filters = {};
  network.down.clear();
  assert.ok((await inFlight).revision > 0);
  await until(async () => (await other.get('k')) === null);
  assert.notEqual(await other.tryLock('l'), null);
});

test('a client that can send but not receive does not renew an expired session with its hellos', {
  timeout: 30_000,
}, async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: next } = await harness.client();
  const session = await client.session({ ttlMs: 1_000 });
  const lock = await client.lock('l', { session });
  const granted = next.lock('l');
  let hellos = 0;
  network.filters.toMember = (message) => {
    if (message.type === 'hello') hellos++;
    return true;
  };
  network.filters.toClient = () => false;
  await until(() => lock.signal.aborted);
  const before = hellos;
  await granted;
  await until(() => hellos > before);
  // Once the network heals, close completes.
  network.filters = {};
  await session.close();
  assert.equal(session.state, 'expired');
});

test('a revoked session aborts its holds', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: operator } = await harness.client({ identity: 'idempotency-key' });
  const session = await client.session({ ttlMs: 60_000 });
  const lock = await client.lock('l', { session });
  await perform(operator, { type: 'leaseRevoke', lease: session.id });
  await until(() => lock.signal.aborted);
  assert.equal(session.state, 'expired');
});

test('a session that ends for a cause from a newer release counts as expired', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const session = await client.session();
  getCore(client).sessions.handleMessage({ type: 'sessionEnded', session: session.id, cause: 'unknown' as never });
  assert.equal(session.state, 'expired');
});

test('an invalid TTL or an aborted signal is rejected', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await assert.rejects(client.session({ ttlMs: 10 }), { code: 'INVALID_ARGUMENT' });
  await assert.rejects(client.lock('l', { ttlMs: 1e9 }), { code: 'INVALID_ARGUMENT' });
  await assert.rejects(client.session({ signal: AbortSignal.abort() }), { code: 'CANCELLED' });
});

test('keepalives follow the shortest TTL among the sessions', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('k', 'under the session of 15 s');
  const keepalives = (): number => network.framesSent.flat().filter(({ type }) => type.startsWith('keepalive')).length;
  await until(() => keepalives() > 0);
  const before = keepalives();
  await using lock = await client.lock('l', { ttlMs: 1_000 });
  await until(() => lock.signal.aborted || keepalives() > before + 2);
  assert.equal(lock.signal.aborted, false);
});

const full: ErrorBody = {
  code: 'LIMIT_EXCEEDED',
  message: '100000 sessions, the limit is 100000',
  outcome: 'not-applied',
  details: { limit: 100_000 },
};

test('a permanent failure to open a session reaches the caller without a retry', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  network.filters = { reject: ({ type }) => (type === 'sessionOpen' ? full : null) };
  const rejected = { code: 'LIMIT_EXCEEDED', message: full.message, outcome: 'not-applied', details: full.details };
  await assert.rejects(client.put('k', 'v'), rejected);
  await assert.rejects(client.lock('l'), rejected);
  await assert.rejects(client.session(), rejected);
  assert.equal(network.framesSent.flat().filter(({ type }) => type === 'sessionOpen').length, 3);
  network.filters = {};
  assert.equal((await client.put('k', 'v')).ok, true);
});

test('invalid metadata or author is rejected with the name of the option', async (context) => {
  const harness = await Harness.start(context);
  const invalid = (message: RegExp) => ({ code: 'INVALID_ARGUMENT', message, outcome: 'not-applied' });
  await assert.rejects(harness.client({ metadata: { app: 'x'.repeat(2_000) } }), invalid(/metadata/));
  await assert.rejects(harness.client({ metadata: { pid: 5 as unknown as string } }), invalid(/metadata/));
  await assert.rejects(harness.client({ author: 'x'.repeat(129) }), invalid(/author.*128/));
  const { client } = await harness.client();
  await assert.rejects(client.session({ metadata: { app: 'x'.repeat(2_000) } }), { message: /metadata/ });
});

test('sessions that time out while opening do not count against the session limit', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  network.cutOff();
  network.current?.cut();
  await until(() => client.state !== 'ready');
  const late = { code: 'DEADLINE_EXCEEDED' };
  for (let nth = 0; nth < 300; nth++) await assert.rejects(client.session({ timeoutMs: 1 }), late);
  network.down.clear();
  await using session = await client.session();
  assert.equal(session.state, 'active');
});

test('a session is claimed on the new connection if the client reconnects while verifying a slow open', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  await until(() => cluster.leader !== null);
  const [first = 0, second = 0] = cluster.ids.filter((id) => id !== cluster.leader);
  const { client, network } = await harness.client({ endpoints: [`ws://m${first}:1`, `ws://m${second}:1`] });
  const onlyTo = (member: number): void => {
    network.down.clear();
    for (const id of cluster.ids) if (id !== member) network.down.add(id);
  };
  onlyTo(first);
  if (network.current?.memberId === second) network.current.cut();
  await client.get('k');
  // Keep the second member from applying the new session.
  const resumeDisk = cluster.stallDisk(second);
  let keepalives = 0;
  network.filters = {
    toClient: ({ type }) => {
      // Delay the response by more than half the TTL, so that the client verifies the session with a keepalive.
      if (type === 'result') network.skippedMs += 600;
      return true;
    },
    toMember: ({ type }) => {
      if (type !== 'keepalive' || keepalives++ > 0) return true;
      onlyTo(second);
      return false;
    },
  };
  await using session = await client.session({ ttlMs: 1_000 });
  network.filters.toClient = () => true;
  assert.equal(network.current?.memberId, second);
  resumeDisk();
  const before = keepalives;
  await until(() => keepalives > before + 2 || session.state !== 'active');
  assert.equal(session.state, 'active');
});
