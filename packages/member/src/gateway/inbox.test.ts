import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientMessage, encodeClientFrame } from '@conclave/protocol';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { admissionLimits } from '../admission/limits.ts';
import { type Account, Pool } from '../admission/pool.ts';
import { bounds } from '../settings.ts';
import { Inbox } from './inbox.ts';

const { requestOverheadBytes, turnMs } = admissionLimits;
/** Handling a hundred messages uses up a turn. */
const messageMs = turnMs / 100;

/** An inbox that records what it does. */
class Connection {
  readonly inbox: Inbox;
  readonly requests: Account;
  /** The ID of each handled message, or its type if it has none. */
  readonly handled: (number | string)[] = [];
  /** The calls of the socket, and the failure. */
  readonly events: string[] = [];
  onResume = (): void => {};
  onMessage = (_bytes: number, _arrivedMs: number | null): void => {};

  constructor(world: AdmissionWorld, pool: Pool = world.admission.pools.requests) {
    const resume = (): void => {
      this.events.push('resume');
      this.onResume();
    };
    this.requests = pool.open(world.flow());
    this.inbox = new Inbox({
      clock: world.clock,
      scheduler: world.admission.scheduler,
      socket: { pause: () => this.events.push('pause'), resume },
      requests: this.requests,
      handle: (message, bytes, arrivedMs) => {
        world.work(messageMs);
        this.handled.push('id' in message ? message.id : message.type);
        this.onMessage(bytes, arrivedMs);
      },
      failed: (error) => this.events.push(String(error)),
    });
  }

  /** Fills the account with pending requests. Returns the function that completes them. */
  fillWindow(): () => void {
    const bytes = 2 * admissionLimits.windowBytes;
    this.requests.add(bytes);
    return () => this.requests.add(-bytes);
  }
}

function ids(count: number, from = 1): number[] {
  return Array.from({ length: count }, (_, i) => from + i);
}

function frame(count: number, from = 1): Uint8Array {
  return encodeClientFrame(ids(count, from).map((id) => ({ type: 'ping', id })));
}

test('an idle member handles a frame on arrival, without pausing the socket', () => {
  const { events, handled, inbox } = new Connection(new AdmissionWorld());
  inbox.receive(frame(3));
  assert.deepEqual([handled, events], [[1, 2, 3], []]);
});

test('frames are handled in order, and the socket is not read while they wait', () => {
  const world = new AdmissionWorld();
  const { events, handled, inbox } = new Connection(world);
  for (const from of [1, 1_001, 2_001]) inbox.receive(frame(1_000, from));
  assert.deepEqual([handled.length < 1_000, events], [true, ['pause']]);
  world.settle();
  assert.deepEqual([handled, events], [ids(3_000), ['pause', 'resume']]);
});

test('nothing is handled after the inbox has closed', () => {
  const world = new AdmissionWorld();
  const connection = new Connection(world);
  connection.onMessage = () => connection.inbox.close();
  connection.inbox.receive(frame(2));
  connection.inbox.receive(frame(1, 3));
  world.settle();
  assert.deepEqual([connection.handled, connection.events], [[1], []]);
});

test('a malformed frame fails its connection', () => {
  const { events, handled, inbox } = new Connection(new AdmissionWorld());
  inbox.receive(Uint8Array.of(0xc1));
  assert.match(events.join(), /^ProtocolError/);
  assert.deepEqual(handled, []);
});

test('a large frame is decoded a message at a time, and handling stops at a malformed one', () => {
  const world = new AdmissionWorld();
  const { events, handled, inbox } = new Connection(world);
  inbox.receive(frame(1_000).subarray(0, -1));
  inbox.receive(frame(1));
  world.settle();
  assert.deepEqual(handled, ids(999));
  assert.match(events.at(-1) ?? '', /frame: \[999\]/);
});

test('requests without room wait instead of being rejected, and their connections take turns', () => {
  const world = new AdmissionWorld();
  const roomForOne = new Pool(world.timers, { total: requestOverheadBytes });
  const connections = [1, 2, 3].map(() => new Connection(world, roomForOne));
  const pending: Connection[] = [];
  for (const [i, connection] of connections.entries()) {
    connection.onMessage = (bytes) => {
      connection.requests.add(bytes + requestOverheadBytes);
      pending.push(connection);
    };
    connection.inbox.receive(frame(i === 0 ? 3 : 2));
  }
  for (const { requests } of pending) {
    requests.add(-requests.used);
    world.settle();
  }
  const served = pending.map((connection) => connections.indexOf(connection));
  assert.deepEqual([served, roomForOne.used], [[0, 0, 1, 2, 0, 1, 2], 0]);
  for (const { events } of connections) assert.deepEqual(events, ['pause', 'resume']);
});

test('a message without an ID needs no room, but does not overtake a request that waits for it', () => {
  const world = new AdmissionWorld();
  const connection = new Connection(world);
  const complete = connection.fillWindow();
  const cancel: ClientMessage = { type: 'watchCancel', watch: 1 };
  connection.inbox.receive(encodeClientFrame([cancel, { type: 'ping', id: 1 }, cancel]));
  world.settle();
  assert.deepEqual(connection.handled, ['watchCancel']);
  complete();
  world.settle();
  assert.deepEqual([connection.handled, connection.requests.used], [['watchCancel', 1, 'watchCancel'], 0]);
});

test('a hello waits for room for its decoded sessions, although its bytes are within the guarantee', () => {
  const world = new AdmissionWorld();
  const pool = world.admission.pools.requests;
  const others = pool.open(world.flow());
  others.add(pool.limits.total);
  const connection = new Connection(world);
  const sessions = ids(256).map((session) => ({ session, secret: new Uint8Array(16), epoch: 1 }));
  const anonymous = { author: null, clusterId: null, credentials: null };
  const hello = encodeClientFrame([{ type: 'hello', minVersion: 1, maxVersion: 1, sessions, ...anonymous }]);
  assert.ok(hello.length + requestOverheadBytes < pool.limits.guaranteed);
  connection.inbox.receive(hello);
  world.settle();
  assert.deepEqual(connection.handled, []);
  others.close();
  world.settle();
  assert.deepEqual(connection.handled, ['hello']);
});

test('the deadlines of frames that wait for their turn count from their arrival', () => {
  const world = new AdmissionWorld();
  const connection = new Connection(world);
  const arrivals: (number | null)[] = [];
  connection.onMessage = (_, arrivedMs) => arrivals.push(arrivedMs);
  world.admission.scheduler.pause(1_000);
  connection.inbox.receive(frame(2));
  world.advance(500);
  assert.deepEqual(arrivals, []);
  world.advance(1_000);
  assert.deepEqual(arrivals, [0, 0]);
});

test('frames that have waited too long fail their connection, and are never handled', () => {
  const world = new AdmissionWorld();
  const connection = new Connection(world);
  const complete = connection.fillWindow();
  connection.inbox.receive(frame(1));
  connection.inbox.sweep(bounds.maxClientStallMs);
  assert.deepEqual(connection.events, ['pause']);
  connection.inbox.sweep(bounds.maxClientStallMs + 1);
  complete();
  world.settle();
  assert.deepEqual(connection.handled, []);
  assert.match(connection.events.at(-1) ?? '', /could not be started within \d+ ms/);
});

test('a frame that the socket delivers while it resumes is handled', () => {
  const world = new AdmissionWorld();
  const connection = new Connection(world);
  const buffered = [frame(1, 2)];
  connection.onResume = () => {
    for (const next of buffered.splice(0)) connection.inbox.receive(next);
  };
  world.fillTurn();
  connection.inbox.receive(frame(1));
  world.settle();
  assert.deepEqual([connection.handled, connection.events.at(-1)], [[1, 2], 'resume']);
});
