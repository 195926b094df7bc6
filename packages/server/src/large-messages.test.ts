import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import type { WebSocket } from 'ws';
import { bounds } from './bounds.ts';
import { LargeMessages } from './large-messages.ts';
import type { Reading } from './socket-reader.ts';

/** A WebSocket and its connection, on which a test decides what arrives. */
class FakeConnection {
  readonly transport: EventEmitter & { readonly remoteAddress: string };
  readonly socket: EventEmitter = new EventEmitter();
  readonly reading: Reading;
  isOpen = true;
  isPaused = false;

  constructor(messages: LargeMessages, remoteAddress: string) {
    this.transport = Object.assign(new EventEmitter(), { remoteAddress });
    const pauses = { pause: () => (this.isPaused = true), resume: () => (this.isPaused = false) };
    const socket = Object.assign(this.socket, { ...pauses, terminate: () => this.close() }) as unknown as WebSocket;
    this.reading = messages.watch(socket, this.transport as unknown as Socket, pauses);
  }

  receive(bytes: number): void {
    this.transport.emit('data', Buffer.alloc(bytes));
  }

  close(): void {
    this.isOpen = false;
    this.socket.emit('close');
  }
}

/** Continuations of promises that are resolved by now have run. */
async function settled(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

const large = bounds.smallMessageBytes + 1;

test('a client with many unfinished large messages is not read further, and takes no room from others', async () => {
  const messages = new LargeMessages();
  const greedy = Array.from({ length: bounds.maxLargeMessages }, () => new FakeConnection(messages, '10.0.0.1'));
  for (const one of greedy) one.receive(large);
  await settled();
  const read = greedy.filter(({ isPaused }) => !isPaused);
  assert.equal(read.length, bounds.maxLargeMessages / 2);
  const other = new FakeConnection(messages, '10.0.0.2');
  other.receive(large);
  await settled();
  assert.equal(other.isPaused, false);
  other.socket.emit('message');
  // One message is complete, and one connection closes: two others are read.
  read[0]?.socket.emit('message');
  read[1]?.close();
  await settled();
  assert.equal(greedy.filter(({ isOpen, isPaused }) => isOpen && !isPaused).length, read.length + 1);
  for (const one of greedy) one.close();
});

test('a large message that does not arrive in time ends its connection, and a small one does not', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const messages = new LargeMessages();
  const [slow, small, done] = [1, 2, 3].map(() => new FakeConnection(messages, '10.0.0.1'));
  slow?.receive(large);
  small?.receive(bounds.smallMessageBytes);
  done?.receive(large);
  done?.socket.emit('message');
  await settled();
  context.mock.timers.tick(bounds.messageTimeoutMs);
  assert.deepEqual([slow?.isOpen, small?.isOpen, done?.isOpen], [false, true, true]);
});

test('control frames are not part of a message, however many a client sends', async () => {
  const one = new FakeConnection(new LargeMessages(), '10.0.0.1');
  for (let pong = 0; pong < 10_000; pong++) {
    one.receive(100);
    one.socket.emit('pong', Buffer.alloc(94));
  }
  assert.equal(one.isPaused, false);
});

test('a large message keeps its slot until the member has handled it', async () => {
  const messages = new LargeMessages();
  const held = Array.from({ length: bounds.maxLargeMessages / 2 }, () => new FakeConnection(messages, '10.0.0.1'));
  for (const one of held) {
    one.receive(large);
    one.reading.pause();
    one.socket.emit('message');
  }
  const next = new FakeConnection(messages, '10.0.0.1');
  next.receive(large);
  await settled();
  assert.equal(next.isPaused, true);
  held[0]?.reading.resume();
  await settled();
  assert.equal(next.isPaused, false);
  next.close();
});
