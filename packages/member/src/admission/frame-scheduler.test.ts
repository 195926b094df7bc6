import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientMessage, encodeClientFrame } from '@conclave/protocol';
import type { Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import { FrameQueue } from './frame-queue.ts';
import { FrameScheduler } from './frame-scheduler.ts';

/** Simulated time to handle one message. */
const messageMs = 0.02;

class World {
  nowMs = 0;
  /** Messages that the shared window and the quota still admit. */
  readonly room = { window: Number.POSITIVE_INFINITY, quota: Number.POSITIVE_INFINITY };
  readonly #clock = { nowMs: () => this.nowMs, wallMs: () => 0 };
  readonly #later: (() => void)[] = [];
  #soon: (() => void)[] = [];
  readonly #scheduler: FrameScheduler;

  constructor() {
    const timers: Timers = {
      after: (_, run) => {
        this.#later.push(run);
        return () => {};
      },
      soon: (run) => this.#soon.push(run),
    };
    this.#scheduler = new FrameScheduler(this.#clock, timers);
  }

  connection(client = 'a'): Connected {
    const handled: number[] = [];
    const calls: string[] = [];
    const handle = (message: ClientMessage): void => {
      this.nowMs += messageMs;
      this.room.window--;
      this.room.quota--;
      if ('id' in message) handled.push(message.id);
    };
    const socket = { pause: () => calls.push('pause'), resume: () => calls.push('resume') };
    const queue = new FrameQueue({
      clock: this.#clock,
      scheduler: this.#scheduler,
      socket,
      budget: { client, allows: () => this.room.quota > 0, charge: () => {} },
      window: { hasRoom: () => this.room.window > 0 },
      handle,
      failed: (error) => calls.push(String(error)),
    });
    return { queue, handled, calls };
  }

  /** Runs one turn of the event loop. */
  turn(): void {
    for (const run of this.#soon.splice(0)) run();
  }

  /** Fires all timers. */
  tick(): void {
    for (const run of this.#later.splice(0)) run();
    this.settle();
  }

  settle(): void {
    while (this.#soon.length > 0) this.turn();
  }
}

interface Connected {
  readonly queue: FrameQueue;
  /** IDs of the messages that were handled. */
  readonly handled: number[];
  readonly calls: string[];
}

function frame(count: number, from = 1): Uint8Array {
  return encodeClientFrame(Array.from({ length: count }, (_, i) => ({ type: 'statusRequest', id: from + i })));
}

test('frames are handled in order, and a socket is not read while its frames wait', () => {
  const world = new World();
  const { handled, queue, calls } = world.connection();
  for (let i = 0; i < 3; i++) queue.receive(frame(1_000, 1 + i * 1_000));
  assert.deepEqual(calls, ['pause']);
  assert.equal(handled.length < 1_000, true);
  world.settle();
  assert.deepEqual(
    handled,
    Array.from({ length: 3_000 }, (_, i) => i + 1),
  );
  assert.deepEqual(calls, ['pause', 'resume']);
});

test('flooding connections share a time slice, and a small frame from another is handled in the same turn', () => {
  const world = new World();
  const flooding = Array.from({ length: 24 }, () => world.connection());
  for (const { queue } of flooding) queue.receive(frame(1_000));
  // Let every flooding connection use some time.
  for (let turn = 0; turn < 10; turn++) world.turn();
  for (let turn = 0; turn < 10; turn++) {
    const other = world.connection();
    other.queue.receive(frame(1));
    const startedMs = world.nowMs;
    world.turn();
    assert.deepEqual(other.handled, [1]);
    assert.equal(world.nowMs - startedMs < 2 * bounds.frameSliceMs, true, `${world.nowMs - startedMs} ms`);
    for (const { queue } of flooding) queue.receive(frame(1_000));
  }
  const counts = flooding.map(({ handled }) => handled.length);
  world.settle();
  assert.equal(Math.min(...counts) > 0, true, 'each of them had its turn');
  assert.equal(
    flooding.every(({ handled }) => handled.length === 11_000),
    true,
  );
});

test('nothing is handled for a connection that has closed', () => {
  const world = new World();
  const { handled, queue, calls } = world.connection();
  queue.receive(frame(1_000));
  const { length } = handled;
  queue.close();
  queue.receive(frame(1));
  world.settle();
  assert.equal(handled.length, length);
  assert.deepEqual(calls, ['pause']);
});

test('a malformed frame fails its connection', () => {
  const world = new World();
  const { handled, queue, calls } = world.connection();
  queue.receive(Uint8Array.of(0xc1));
  assert.equal(calls.length, 1);
  assert.match(calls[0] ?? '', /ProtocolError/);
  assert.deepEqual(handled, []);
});

test('a client with a thousand flooding connections gets no more turns than a client with one', () => {
  const world = new World();
  for (let i = 0; i < 1_000; i++) world.connection().queue.receive(frame(500));
  const other = world.connection('b');
  other.queue.receive(frame(500));
  for (let turn = 0; turn < 12; turn++) world.turn();
  assert.equal(other.handled.length, 500);
});

for (const limit of ['window', 'quota'] as const) {
  test(`requests beyond the ${limit} wait without being rejected, and blocked connections take turns`, () => {
    const world = new World();
    world.room[limit] = 0;
    const connections = [world.connection(), world.connection(), world.connection()];
    for (const { queue } of connections) queue.receive(frame(2));
    for (const round of [[1], [1, 2]]) {
      for (const { handled } of connections) {
        world.room[limit] = 1;
        world.tick();
        assert.deepEqual(handled, round);
      }
    }
    for (const { calls } of connections) assert.deepEqual(calls, ['pause', 'resume']);
  });
}

test('frames that were blocked for too long end their connection, and are never handled', () => {
  const world = new World();
  world.room.window = 0;
  const { handled, queue, calls } = world.connection();
  queue.receive(frame(1));
  world.nowMs += bounds.maxFrameWaitMs + 1;
  world.room.window = 1;
  world.tick();
  assert.deepEqual(handled, []);
  assert.match(calls.at(-1) ?? '', /could not be started within 60000 ms/);
});

test('a large frame is decoded a message at a time, and handling stops at a malformed one', () => {
  const world = new World();
  const { handled, queue, calls } = world.connection();
  queue.receive(frame(1_000).subarray(0, -1));
  queue.receive(frame(1));
  world.settle();
  assert.equal(handled.length, 999);
  assert.match(calls.at(-1) ?? '', /frame: \[999\]/);
});
