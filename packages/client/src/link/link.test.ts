import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMemberMessage, joinFrames, protocolVersion, type Welcome } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { bounds } from '../bounds.ts';
import type { Environment, SocketEvents } from '../platform/environment.ts';
import { realEnvironment } from '../platform/real-environment.ts';
import { CredentialSource } from './credentials.ts';
import { Link } from './link.ts';

/** An environment with a stopped clock and no events. */
const frozen: Environment = {
  clock: { nowMs: () => 0, wallMs: () => 0 },
  timers: { after: () => () => {}, soon: () => {} },
  random: { fraction: () => 0, bytes: () => new Uint8Array() },
  openSocket: () => ({ send: () => {}, close: () => {} }),
  report: assert.ifError,
};

const linkDefaults = {
  author: null,
  credentials: new CredentialSource(realEnvironment, undefined, () => assert.fail('nothing to renew')),
  unauthenticated: () => {},
  patienceMs: () => 2_000,
  liveSession: () => null,
  answered: () => {},
  isOverdue: () => false,
  beforeFrame: () => {},
  stateChanged: () => {},
  refused: () => {},
  lacksQuorum: () => false,
  rejected: () => {},
};

const welcome: Welcome = {
  type: 'welcome',
  level: null,
  version: protocolVersion,
  tracing: false,
  access: {
    principal: null,
    tokenId: null,
    sub: null,
    expiresAtMs: null,
    roles: [],
    grants: [],
    mode: 'off',
    rulesIndex: 0,
  },
  clusterId: 'c',
  incarnation: 1,
  memberId: 1,
  leaderId: 1,
  members: ['ws://a', 'ws://b'].map((clientUrl, i) => ({ id: i + 1, name: '', clientUrl })),
  revision: 0,
  windowRequests: 1,
  foundedAtMs: null,
  windowBytes: 1_024,
  maxFrameBytes: 1_024,
  sessions: [],
};

test('after a process pause, pending socket events are handled before an attempt times out', () => {
  for (const pending of ['welcome', 'open', 'both']) {
    const due: (() => void)[] = [];
    const soon: (() => void)[] = [];
    const sockets: SocketEvents[] = [];
    const environment: Environment = {
      ...frozen,
      timers: {
        after: (delayMs, run) => {
          if (delayMs <= bounds.attemptDelayMs) due.push(run);
          return () => void due.splice(0, due.length, ...due.filter((other) => other !== run));
        },
        soon: (run) => soon.push(run),
      },
      openSocket: (url, events) => {
        sockets.push(events);
        return frozen.openSocket(url, events);
      },
    };
    const link = new Link(environment, {
      endpoints: ['ws://a', 'ws://b'],
      ...linkDefaults,
    });
    link.start();
    due.shift()?.();
    const [first] = sockets;
    const greet = (): void => first?.received(joinFrames([encodeMemberMessage(welcome)]));
    if (pending === 'welcome') first?.opened();
    // Timers run before sockets are read.
    due.shift()?.();
    if (pending !== 'welcome') first?.opened();
    if (pending !== 'open') greet();
    while (soon.length > 0) soon.shift()?.();
    if (pending === 'open') greet();
    assert.deepEqual([link.isReady, sockets.length], [true, 1], pending);
  }
});

test('a connection attempt that is already due does not start after close', () => {
  const due: (() => void)[] = [];
  const environment: Environment = {
    ...frozen,
    timers: {
      ...frozen.timers,
      // Simulates a timer that is already firing and cannot be canceled.
      after: (_, run) => {
        due.push(run);
        return () => {};
      },
    },
    openSocket: () => assert.fail('opened a socket after close'),
  };
  const link = new Link(environment, { endpoints: ['ws://a'], ...linkDefaults });
  link.start();
  link.close();
  due.shift()?.();
  assert.deepEqual([link.state, due.length], ['closed', 0]);
});

test('the client fails over to a member that it discovered through the first', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ endpoints: ['ws://m1:1'] });
  await network.kill(1);
  assert.equal((await client.put('k', 'v')).ok, true);
  assert.notEqual(network.current?.memberId, 1);
});

test('the client leaves a silent member before its sessions expire', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 3_000 });
  const silent = network.current;
  silent?.silence();
  await until(() => network.connections.length > 1 && client.state === 'ready');
  assert.equal(session.state === 'active' || session.state === 'jeopardy', true);
  assert.equal(session.signal.aborted, false);
});

test('the client leaves a member that has no quorum', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.session({ ttlMs: 6_000 });
  const alone = network.current?.memberId ?? 0;
  harness.cluster.isolate(alone);
  assert.equal((await client.put('k', 'v')).ok, true);
  assert.notEqual(network.current?.memberId, alone);
});

test('without a quorum, every timeout says so, and blames no address', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await client.put('k', 'v');
  // A survivor that has applied nothing could not even show that it belongs to this cluster.
  await harness.settled();
  for (const id of [1, 2]) await harness.cluster.kill(id);
  await assert.rejects(client.get('k', { timeoutMs: 20_000 }));
  for (let timeoutMs = 300; timeoutMs < 20_000; timeoutMs *= 2) {
    const calls = [client.get('k', { timeoutMs }), client.put('k', 'w', { timeoutMs }), client.session({ timeoutMs })];
    await Promise.all(calls.map(async (call) => assert.rejects(call, /^(?!.*ws:).*no leader/)));
  }
});

test('a timeout names the lost quorum if only the refusal of a hello shows it', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('k', 'v');
  await harness.settled();
  const survivor = harness.cluster.ids.find((id) => id !== network.current?.memberId);
  network.cutOff();
  network.current?.cut();
  for (const id of harness.cluster.ids) if (id !== survivor) await harness.cluster.kill(id);
  await harness.sleep(3_000);
  network.down.delete(survivor as number);
  await assert.rejects(client.get('k', { timeoutMs: 2_000 }), /^(?!.*ws:).*there is no leader/);
});

test('a lasting outage is reported to onError with its reason, ever more rarely, and a short one is not', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const sleep = async (delayMs: number): Promise<void> =>
    new Promise((resolve) => void network.environment.timers.after(delayMs, resolve));
  const outage = async (durationMs: number): Promise<void> => {
    await harness.cluster.kill(1);
    await sleep(durationMs);
    await harness.cluster.restart(1);
    await until(() => client.state === 'ready');
    await sleep(4 * bounds.outageReportMs);
  };
  await outage(bounds.outageReportMs / 2);
  assert.equal(network.errors.length, 0);
  await outage(6 * bounds.outageReportMs);
  assert.equal(network.errors.length, 2);
  assert.match(String(network.errors[0]), /ws:\/\/m1:1: \w+/);
});

test('a client that only watches reports each lasting loss of the quorum once (etcd#8980)', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await using _watch = await client.watch('k');
  const sleep = async (delayMs: number): Promise<void> =>
    new Promise((resolve) => void network.environment.timers.after(delayMs, resolve));
  const outage = async (durationMs: number): Promise<void> => {
    for (const id of [1, 2]) await harness.cluster.kill(id);
    await sleep(durationMs);
    for (const id of [1, 2]) await harness.cluster.restart(id);
    await sleep(bounds.outageReportMs);
  };
  await outage(bounds.outageReportMs / 2);
  assert.equal(network.errors.length, 0);
  await outage(4 * bounds.outageReportMs);
  await outage(2 * bounds.outageReportMs);
  assert.deepEqual(network.errors.map(String), Array(2).fill('ConclaveError: the member has no quorum'));
});

test('a client without a quorum announces one reconnect, and is ready when the quorum returns', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.put('k', '');
  const states: string[] = [];
  client.on('state', (state) => states.push(state));
  for (const id of [1, 2]) harness.cluster.isolate(id);
  await assert.rejects(client.get('k'), { code: 'DEADLINE_EXCEEDED' });
  assert.ok(network.connections.length > 3, 'the client must have tried the other members');
  assert.deepEqual([client.state, states], ['reconnecting', ['reconnecting']]);

  for (const id of [1, 2]) harness.cluster.rejoin(id);
  await until(() => client.state === 'ready');
  assert.deepEqual(states, ['reconnecting', 'ready']);
});
