import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeMemberFrame,
  type KeepaliveResponse,
  ProtocolError,
  type WatchEvents,
  type WatchProgress,
  wireLimits,
} from '@conclave/protocol';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import type { Account } from '../admission/pool.ts';
import { bounds } from '../settings.ts';
import { Outbox, OutboxFlusher } from './outbox.ts';

/** A socket that sends at once, until its client stops reading. */
class Socket {
  readonly frames: Uint8Array[] = [];
  bufferedBytes = 0;
  isRead = true;

  send(frame: Uint8Array): void {
    this.frames.push(frame);
    if (!this.isRead) this.bufferedBytes += frame.length;
  }
}

interface Fixture {
  readonly outbox: Outbox;
  readonly output: Account;
  readonly socket: Socket;
  readonly frames: readonly Uint8Array[];
  readonly turn: () => void;
}

function setUp(): Fixture {
  const world = new AdmissionWorld();
  const { pools } = world.admission;
  const [socket, output] = [new Socket(), pools.output.open(world.flow())];
  const outbox = new Outbox(new OutboxFlusher(world.clock, world.timers), socket, output);
  return { outbox, output, socket, frames: socket.frames, turn: () => world.turn() };
}

const progress = (revision: number): WatchProgress => ({
  type: 'watchProgress',
  watches: [1],
  revision,
  hasQuorum: true,
});
const keepalive = (id: number): KeepaliveResponse => ({
  type: 'keepaliveResponse',
  lost: [],
  hasQuorum: true,
  defaultTtlMs: 15_000,
  id,
  leases: Array.from({ length: wireLimits.maxLeasesPerKeepalive }, (_, i) => ({
    lease: 2 ** 40 + i,
    ttlMs: 300_000,
  })),
});

test('all messages of one turn are sent in one frame, in order', () => {
  const { frames, outbox, turn } = setUp();
  for (const revision of [1, 2, 3]) outbox.add(progress(revision));
  assert.equal(frames.length, 0);
  turn();
  assert.equal(frames.length, 1);
  assert.deepEqual(decodeMemberFrame(frames[0] as Uint8Array), [progress(1), progress(2), progress(3)]);
});

test('a large event is encoded once for the clients whose watches have the same IDs', () => {
  const world = new AdmissionWorld();
  const { pools } = world.admission;
  const flusher = new OutboxFlusher(world.clock, world.timers);
  const event = { type: 'watchEvents', watches: [1], more: false, bytes: new Uint8Array(50_000).fill(1) } as const;
  const messages: readonly WatchEvents[] = [
    event,
    { ...event, watches: [2] },
    { ...event, watches: [1] },
    { ...event, more: true },
    { ...event, bytes: new Uint8Array(50_000).fill(2) },
  ];
  const sockets = messages.map((message) => {
    const socket = new Socket();
    new Outbox(flusher, socket, pools.output.open(world.flow())).add(message);
    return socket;
  });
  world.turn();
  const frames = sockets.flatMap((socket) => socket.frames);
  assert.deepEqual(frames.flatMap(decodeMemberFrame), messages);
  assert.equal(frames[2], frames[0]);
});

test('a very large turn is split into frames within the limits, and loses no message', () => {
  const { frames, outbox, turn } = setUp();
  for (let id = 1; id <= 600; id++) outbox.add(keepalive(id));
  for (let revision = 1; revision <= 3_000; revision++) outbox.add(progress(revision));
  turn();
  assert.ok(frames.every((frame) => frame.length <= bounds.clientFrameBytes));
  assert.equal(
    frames.reduce((count, frame) => count + decodeMemberFrame(frame).length, 0),
    3_600,
  );
});

test('a message that cannot be encoded throws in add, and the other messages are still sent', () => {
  const { frames, outbox, turn } = setUp();
  outbox.add(progress(1));
  assert.throws(() => outbox.add(progress(-1)), ProtocolError);
  turn();
  assert.deepEqual(decodeMemberFrame(frames[0] as Uint8Array), [progress(1)]);
});

test('a message counts as output from when it is added until the socket has sent it', () => {
  const { outbox, output, socket, turn } = setUp();
  outbox.add(progress(1));
  assert.ok(output.used > 0);
  turn();
  assert.equal(output.used, 0);

  socket.isRead = false;
  while (output.hasRoom(0)) outbox.add(keepalive(1));
  turn();
  assert.deepEqual([output.used, output.hasRoom(0)], [socket.bufferedBytes + 512 * (socket.frames.length - 1), false]);
  socket.bufferedBytes = 0;
  outbox.measure();
  assert.equal(output.used, 0);
});

test('a client that reads slowly is kept, and one that reads nothing for too long is reported', () => {
  const { maxClientStallMs } = bounds;
  const { outbox, socket, turn } = setUp();
  socket.isRead = false;
  for (let id = 1; id <= 10; id++) outbox.add(keepalive(id));
  turn();
  assert.equal(outbox.checkProgress(0), null);
  socket.bufferedBytes--;
  assert.equal(outbox.checkProgress(2 * maxClientStallMs), null);
  // New messages are not progress.
  outbox.add(progress(1));
  turn();
  assert.equal(outbox.checkProgress(3 * maxClientStallMs), null);
  assert.match(outbox.checkProgress(3 * maxClientStallMs + 1) ?? '', /^slow client: read none of \d+ bytes/);
});

test('a closed outbox sends nothing', () => {
  const { frames, outbox, turn } = setUp();
  outbox.add(progress(1));
  outbox.close();
  outbox.add(progress(2));
  turn();
  assert.deepEqual(frames, []);
});
