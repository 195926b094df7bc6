import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import type { ConclaveError } from '@conclave/formats';
import { ProtocolError, toErrorBody } from '@conclave/protocol';
import { until } from '../../testing/harness.ts';
import { TestNetwork } from '../../testing/network.ts';
import { startSecured } from '../../testing/secured.ts';
import { createToken, revokeToken, setRole, whoami } from '../admin.ts';
import { createClient } from '../connect.ts';
import type { Environment, Socket } from '../platform/environment.ts';

const unauthenticated = { code: 'UNAUTHENTICATED' };

test('connect rejects missing, unknown and unobtainable credentials, even while a member is down', async (context) => {
  const { harness } = await startSecured(context);
  const network = new TestNetwork(harness.cluster);
  network.down.add(2);
  for (const [credentials, message] of [
    [undefined, /requires an access token.*Pass credentials.*CONCLAVE_TOKEN_FILE/],
    ['wrong', /unknown/],
    [async () => 'wrong', /unknown/],
    [() => assert.fail('vault is sealed'), /credentials function failed: vault is sealed/],
  ] as const) {
    await assert.rejects(createClient(network.environment, { endpoints: harness.cluster.endpoints, credentials }), {
      ...unauthenticated,
      message,
    });
    assert.equal(network.timersRunning, 0);
  }
  await assert.rejects(
    harness.client({ credentials: 'Bearer hunter2' }),
    (error: ConclaveError) => error.code === 'INVALID_ARGUMENT' && !inspect(error).includes('hunter2'),
  );
});

test('a slow credentials function gets the timeoutMs of connect', async (context) => {
  const { harness, issue } = await startSecured(context);
  const { token } = await issue();
  const { environment } = new TestNetwork(harness.cluster);
  const credentials = async (): Promise<string> =>
    new Promise((resolve) => environment.timers.after(15_000, () => resolve(token)));
  await using client = await createClient(environment, {
    endpoints: harness.cluster.endpoints,
    credentials,
    timeoutMs: 60_000,
  });
  assert.notEqual((await whoami(client)).principal, null);
});

test('after wss://, credentials do not go to an advertised loopback address', async (context) => {
  const { harness, issue } = await startSecured(context, ['wss://m1:1', 'ws://127.0.0.1:2', 'ws://127.0.0.1:3']);
  const { client, network } = await harness.client({ endpoints: ['wss://m1:1'], credentials: (await issue()).token });
  await network.kill(1);
  network.current?.cut();
  await assert.rejects(client.get('a', { timeoutMs: 3_000 }));
  assert.deepEqual(new Set(network.connections.map(({ url }) => url)), new Set(['wss://m1:1']));
});

test('credentials never travel in plain text beyond loopback, even to an advertised address', async (context) => {
  const { harness, issue } = await startSecured(context, ['ws://127.0.0.1:1', 'ws://m2:1', 'ws://m3:1']);
  const { token: credentials } = await issue();
  for (const host of ['m2:1', '127.0.0.1.example.com', 'localhost:1@example.com', '127.0.0.999']) {
    await assert.rejects(harness.client({ endpoints: [`ws://${host}`], credentials }), {
      message: /wss:\/\/ or loopback/,
    });
  }
  const { client, network } = await harness.client({ endpoints: ['ws://127.0.0.1:1'], credentials });
  await network.kill(1);
  network.current?.cut();
  await assert.rejects(client.get('a', { timeoutMs: 3_000 }));
  assert.deepEqual(
    network.connections.filter(({ url }) => url.startsWith('ws://m')),
    [],
  );
});

test("the environment's token goes only to the environment's endpoints", async (context) => {
  const { harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { env } = process;
  context.after(() => (process.env = env));
  process.env = { CONCLAVE_ENDPOINTS: 'wss://m1:1', CONCLAVE_TOKEN: (await issue()).token };
  await using client = await createClient(new TestNetwork(harness.cluster).environment, {});
  assert.equal((await whoami(client)).principal, 'app');
  await assert.rejects(harness.client(), unauthenticated);
});

test('renewal keeps the connection and its locks, even if the function fails or returns a bad token', async (context) => {
  const { harness, issue } = await startSecured(context);
  let calls = 0;
  const credentials = async (): Promise<string> => {
    if (++calls === 2) throw new Error('the provider is down');
    return calls === 4 ? 'wrong' : `${(await issue(4_000)).token}\n`;
  };
  const { client, network } = await harness.client({ credentials });
  const lock = await client.lock('a');
  await until(() => calls === 7);
  assert.deepEqual([network.used.length, lock.signal.aborted, network.errors.length], [1, false, 2]);
});

test('failover does not call the function, and a revoked token is replaced without a failed call', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const [first, second] = [await issue(), await issue()];
  const tokens = [first.token, second.token];
  const { client, network } = await harness.client({ credentials: () => tokens.shift() ?? second.token });
  client.on('unauthenticated', (error) => network.errors.push(error));
  network.current?.cut();
  assert.equal((await whoami(client)).tokenId, first.id);
  await revokeToken(admin, first.id);
  await client.put('a', '1');
  assert.deepEqual([(await whoami(client)).tokenId, network.errors], [second.id, []]);
});

test('after a revocation, calls, lock waits and mirrors fail instead of waiting forever', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const { id, token } = await issue();
  const { client, network } = await harness.client({ credentials: token });
  let events = 0;
  client.on('unauthenticated', () => events++);
  await admin.lock('taken');
  const waiting = assert.rejects(client.lock('taken', { ttlMs: 1_000 }), unauthenticated);
  const held = await client.lock('free', { ttlMs: 1_000 });
  const mirror = await client.mirror('a');
  await revokeToken(admin, id);
  await waiting;
  await assert.rejects(client.put('a', '1'), { ...unauthenticated, outcome: 'not-applied' });
  await admin.lock('free');
  assert.deepEqual([events, held.signal.aborted, mirror.signal.reason.code], [1, true, 'UNAUTHENTICATED']);
  assert.deepEqual(network.errors, [mirror.signal.reason]);
});

test('a token of another principal is refused, and mirrors resume once there is a valid one', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const first = await issue();
  let current = first;
  const { client } = await harness.client({ credentials: () => current.token });
  const mirror = await client.mirror('a');
  current = await createToken(admin, 'other', { roles: ['app'] });
  await revokeToken(admin, first.id);
  await assert.rejects(client.get('a'), { ...unauthenticated, message: /must be for app, got other/ });
  const { revision } = await admin.put('a', '1');
  current = await issue();
  await mirror.waitFor(revision);
});

for (const code of ['UNAUTHENTICATED', 'PERMISSION_DENIED']) {
  test(`an applied write whose retry gets ${code} has an unknown outcome`, async (context) => {
    const { admin, harness, issue } = await startSecured(context);
    const { id, token } = await issue();
    const { client, network } = await harness.client({ credentials: token, identity: 'idempotency-key' });
    network.current?.silence('to-client');
    const put = assert.rejects(client.put('a', '1'), { code, outcome: 'unknown' });
    await until(async () => (await admin.get('a')) !== null);
    await (code === 'UNAUTHENTICATED' ? revokeToken(admin, id) : setRole(admin, 'app', []));
    await put;
  });
}

test('a new token works at a member that has not applied it yet', async (context) => {
  const { harness, issue } = await startSecured(context);
  const { cluster } = harness;
  const lagging = cluster.leader === 3 ? 2 : 3;
  cluster.isolate(lagging);
  const { token } = await issue();
  const { client, network } = await harness.client({
    endpoints: [`wss://m${lagging}:1`],
    credentials: token,
    waitForReady: false,
  });
  const identity = whoami(client);
  await until(() => network.connections.length > 1);
  cluster.rejoin(lagging);
  assert.equal((await identity).principal, 'app');
});

/** Delays every attempt to connect to member 1. */
function withSlowMember({ environment }: TestNetwork, delayMs: number, onAttempt = (): void => {}): Environment {
  const openSlowly: Environment['openSocket'] = (url, events) => {
    onAttempt();
    let socket: Socket | undefined;
    const cancel = environment.timers.after(delayMs, () => (socket = environment.openSocket(url, events)));
    return { send: (frame) => socket?.send(frame), close: () => (socket === undefined ? cancel() : socket.close()) };
  };
  return {
    ...environment,
    openSocket: (url, events) => (url === 'wss://m1:1' ? openSlowly(url, events) : environment.openSocket(url, events)),
  };
}

test('a refusal by one member is not reported while a slower one may still accept the token', async (context) => {
  const { harness, issue } = await startSecured(context, ['wss://m1:1', 'wss://m2:1']);
  const network = new TestNetwork(harness.cluster);
  const error = toErrorBody(new ProtocolError('UNAUTHENTICATED', 'the token has expired by this clock'));
  network.filters.replace = (message) =>
    message.type === 'welcome' && message.memberId === 2 ? { type: 'goodbye', error, retryAfterMs: null } : message;
  const options = { endpoints: harness.cluster.endpoints, credentials: (await issue()).token };
  await using client = await createClient(withSlowMember(network, 600), options);
  assert.equal((await whoami(client)).principal, 'app');
  // The event loop is blocked for longer than the slow member's grace period.
  const block = (): void => void (network.skippedMs += 2_200);
  await using _blocked = await createClient(withSlowMember(network, 600, block), options);
  await assert.rejects(createClient(withSlowMember(network, 60_000), options), unauthenticated);
});
