import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMemberMessage, joinFrame, protocolVersion, type Welcome } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import type { Environment, SocketEvents } from '../environment.ts';
import { Link } from './link.ts';

/** No time passes in it, and nothing happens by itself. */
const still: Environment = {
  clock: { nowMs: () => 0, wallMs: () => 0 },
  timers: { after: () => () => {}, soon: () => {} },
  random: { fraction: () => 0, bytes: () => new Uint8Array() },
  openSocket: () => ({ send: () => {}, close: () => {} }),
  report: assert.fail,
};

const nobody = { author: null, claims: () => [], arriving: () => {}, stateChanged: () => {}, refused: () => {} };

const welcome: Welcome = {
  type: 'welcome',
  version: protocolVersion,
  tracing: false,
  clusterId: 'c',
  incarnation: 1,
  memberId: 1,
  leaderId: 1,
  members: [],
  revision: 0,
  windowRequests: 1,
  windowBytes: 1_024,
  maxFrameBytes: 1_024,
  sessions: [],
};

test('what lay in the socket while this process stood still is read before a member is given up', () => {
  for (const lay of ['the welcome', 'that it took the connection', 'both']) {
    const due: (() => void)[] = [];
    const soon: (() => void)[] = [];
    const sockets: SocketEvents[] = [];
    const environment: Environment = {
      ...still,
      timers: {
        after: (_, run) => {
          due.push(run);
          return () => void due.splice(0, due.length, ...due.filter((one) => one !== run));
        },
        soon: (run) => soon.push(run),
      },
      openSocket: (url, events) => {
        sockets.push(events);
        return still.openSocket(url, events);
      },
    };
    const link = new Link(environment, { endpoints: ['ws://a', 'ws://b'], patienceMs: () => 5_000, ...nobody });
    link.start();
    due.shift()?.();
    const [first] = sockets;
    const greet = (): void => first?.received(joinFrame([encodeMemberMessage(welcome)]));
    if (lay === 'the welcome') first?.opened();
    // Timers run before sockets are read.
    due.shift()?.();
    if (lay !== 'the welcome') first?.opened();
    if (lay !== 'that it took the connection') greet();
    while (soon.length > 0) soon.shift()?.();
    if (lay === 'that it took the connection') greet();
    assert.deepEqual([link.isReady, sockets.length], [true, 1], lay);
  }
});

test('an attempt that is due while the application closes the client is not made', () => {
  const due: (() => void)[] = [];
  const environment: Environment = {
    ...still,
    timers: {
      ...still.timers,
      // It cannot be cancelled any more: it is being called.
      after: (_, run) => {
        due.push(run);
        return () => {};
      },
    },
    openSocket: () => assert.fail('it connects'),
  };
  const link = new Link(environment, { endpoints: ['ws://a'], patienceMs: () => 5_000, ...nobody });
  link.start();
  link.close();
  due.shift()?.();
  assert.deepEqual([link.state, due.length], ['closed', 0]);
});

test('a member that stops is left for another one at once, and the others are known from the first', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client({ endpoints: ['ws://m1:1'] });
  await network.kill(1);
  assert.equal((await client.put('k', 'v')).ok, true);
  assert.notEqual(network.current?.memberId, 1);
});

test('a member that answers nothing is left in time for its sessions', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 3_000 });
  const silent = network.current;
  silent?.silence();
  await until(() => network.connections.length > 1 && client.state === 'ready');
  assert.equal(session.state === 'active' || session.state === 'jeopardy', true);
  assert.equal(session.signal.aborted, false);
});

test('a member without a quorum is left for one that has it', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await client.session({ ttlMs: 6_000 });
  const alone = network.current?.memberId ?? 0;
  harness.cluster.isolate(alone);
  assert.equal((await client.put('k', 'v')).ok, true);
  assert.notEqual(network.current?.memberId, alone);
});
