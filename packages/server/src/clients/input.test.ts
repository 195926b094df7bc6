import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';
import { webSocketServerOptions } from '../net/web-socket.ts';
import { type FlowControl, LargeMessages, respondToPings, SocketReader } from './input.ts';

/** A masked binary message without payload. */
const emptyMessage = Buffer.of(0x82, 0x80, 0, 0, 0, 0);
const floodSize = 100_000;
const messagesPerPiece = Math.ceil(bounds.inputPieceBytes / emptyMessage.length);
const timeout = 60_000;

interface Flooded {
  readonly socket: WebSocket;
  readonly flow: FlowControl;
  readonly received: () => number;
}

/** Returns the server's side of a connection whose client has just written all messages at once. */
async function flooded(context: TestContext): Promise<Flooded> {
  const server = new WebSocketServer({ ...webSocketServerOptions, host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [accepted, upgraded] = await Promise.all([once(server, 'connection'), once(client, 'upgrade')]);
  const [socket, request] = accepted as [WebSocket, IncomingMessage];
  const [response] = upgraded as [{ socket: Socket }];
  context.after(() => {
    for (const end of [client, socket]) end.terminate();
    server.close();
  });
  let received = 0;
  socket.on('message', () => received++);
  response.socket.write(Buffer.alloc(floodSize * emptyMessage.length, emptyMessage));
  return { socket, flow: new SocketReader().attach(socket, request.socket), received: () => received };
}

test('a pause takes effect within one piece, and all messages arrive after it', { timeout }, async (context) => {
  const { flow, received, socket } = await flooded(context);
  socket.once('message', () => flow.pause());
  await once(socket, 'message');
  assert.ok(received() <= messagesPerPiece, `${received()} messages were parsed`);
  flow.resume();
  while (received() < floodSize) await once(socket, 'message');
});

for (const [end, maxBytes] of [
  ['close', bounds.maxClosingBytes],
  ['terminate', 0],
] as const) {
  test(`little input is parsed after ${end}`, { timeout }, async (context) => {
    const { received, socket } = await flooded(context);
    socket.once('message', () => socket[end]());
    await once(socket, 'close');
    assert.ok(received() <= maxBytes / emptyMessage.length + messagesPerPiece, `${received()} messages were parsed`);
  });
}

/** A fake WebSocket and TCP socket whose input the test controls. */
class FakeConnection {
  readonly transport: EventEmitter & { readonly remoteAddress: string };
  readonly socket: EventEmitter = new EventEmitter().on('error', () => {});
  readonly flow: FlowControl;
  isOpen = true;
  isPaused = false;

  constructor(messages: LargeMessages, remoteAddress: string) {
    this.transport = Object.assign(new EventEmitter(), { remoteAddress });
    const pauses = { pause: () => (this.isPaused = true), resume: () => (this.isPaused = false) };
    const socket = Object.assign(this.socket, { ...pauses, terminate: () => this.close() }) as unknown as WebSocket;
    this.flow = messages.watch(socket, this.transport as unknown as Socket, pauses, () => remoteAddress);
  }

  receive(bytes: number): void {
    this.transport.emit('data', Buffer.alloc(bytes));
  }

  close(): void {
    this.isOpen = false;
    this.socket.emit('close');
  }
}

/** Waits for pending promise callbacks to run. */
async function settled(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

const large = bounds.smallMessageBytes + 1;

test('a client with many unfinished large messages is paused without blocking other clients', async () => {
  const messages = new LargeMessages();
  const greedy = Array.from({ length: bounds.maxLargeMessages }, () => new FakeConnection(messages, '10.0.0.1'));
  for (const connection of greedy) connection.receive(large);
  await settled();
  const read = greedy.filter(({ isPaused }) => !isPaused);
  assert.equal(read.length, bounds.maxLargeMessages / 2);
  const other = new FakeConnection(messages, '10.0.0.2');
  other.receive(large);
  await settled();
  assert.equal(other.isPaused, false);
  other.socket.emit('message');
  // Completing one message and closing one connection frees two slots.
  read[0]?.socket.emit('message');
  read[1]?.close();
  await settled();
  assert.equal(greedy.filter(({ isOpen, isPaused }) => isOpen && !isPaused).length, read.length + 1);
  for (const connection of greedy) connection.close();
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
  for (const connection of held) {
    connection.receive(large);
    connection.flow.pause();
    connection.socket.emit('message');
  }
  const next = new FakeConnection(messages, '10.0.0.1');
  next.receive(large);
  await settled();
  assert.equal(next.isPaused, true);
  held[0]?.flow.resume();
  await settled();
  assert.equal(next.isPaused, false);
  next.close();
});

for (const frame of ['ping', 'pong'] as const) {
  test(`a ping is answered, and a flood of ${frame}s closes the connection`, { timeout: 30_000 }, async (context) => {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0, autoPong: false });
    context.after(() => server.close());
    let exceeded = 0;
    server.on('connection', (socket) => respondToPings(socket, () => exceeded++));
    await once(server, 'listening');
    const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
    context.after(() => client.terminate());
    await once(client, 'open');
    client.ping('hello');
    assert.deepEqual(await once(client, 'pong'), [Buffer.from('hello')]);
    for (let i = 0; i < 10 * bounds.maxControlFramesPerSecond; i++) client[frame]();
    await once(client, 'close');
    assert.equal(exceeded, 1);
  });
}
