import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { admissionLimits } from '@conclave/member';
import { until } from '@conclave/member/testing/until.ts';
import { wireLimits } from '@conclave/protocol';
import { WebSocket, WebSocketServer } from 'ws';
import { clientAdmission } from '../../testing/admission.ts';
import { bounds } from '../bounds.ts';
import { flowOf } from '../net/flow.ts';
import { createWebSocketServer } from '../net/web-socket.ts';
import { respondToPings, SocketReader } from './input.ts';

/** A masked binary message without payload. */
const emptyMessage = Buffer.of(0x82, 0x80, 0, 0, 0, 0);
const floodSize = 100_000;
const flood = Buffer.alloc(floodSize * emptyMessage.length, emptyMessage);
const messagesPerPiece = Math.ceil(bounds.inputPieceBytes / emptyMessage.length);
const large = Buffer.alloc(4 * bounds.maxUnreservedBytes);

/** Both ends of a connection. The test plays the member. */
interface Connection {
  readonly client: WebSocket;
  /** The client's TCP socket. */
  readonly raw: Socket;
  readonly socket: WebSocket;
  readonly transport: Socket;
  readonly reader: SocketReader;
  /** Whether the member pauses the connection when it receives the next message. */
  pausesNext: boolean;
  received: number;
  error: string | null;
}

async function listen(context: TestContext) {
  const admission = clientAdmission();
  const port = createServer({ highWaterMark: admissionLimits.smallBytes }).listen(0, '127.0.0.1');
  const server = createWebSocketServer({ noServer: false, server: port });
  await once(server, 'listening');
  const connections: Connection[] = [];
  context.after(async () => {
    for (const { client, socket } of connections) for (const end of [client, socket]) end.terminate();
    await new Promise((resolve) => port.close(resolve));
  });
  const connect = async (name = 'ana'): Promise<Connection> => {
    const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`).on('error', () => {});
    const [accepted, upgraded] = await Promise.all([once(server, 'connection'), once(client, 'upgrade')]);
    const [socket, { socket: transport }] = accepted as [WebSocket, IncomingMessage];
    const [{ socket: raw }] = upgraded as [IncomingMessage];
    flowOf(transport).client = name;
    const reader = new SocketReader(admission, socket, transport);
    reader.welcomed();
    const connection: Connection = {
      client,
      raw,
      socket,
      transport,
      reader,
      pausesNext: false,
      received: 0,
      error: null,
    };
    socket.on('error', ({ message }) => (connection.error = message));
    socket.on('message', () => {
      connection.received++;
      if (connection.pausesNext) reader.pause();
      connection.pausesNext = false;
      reader.delivered();
    });
    connections.push(connection);
    return connection;
  };
  return { connect, ...admission.pools };
}

/** Sends most of a large message. Resolves once the server has either read that or paused the connection. */
async function startUpload({ client, raw, socket, transport }: Connection): Promise<void> {
  const expectedBytes = raw.bytesWritten + large.length;
  client.send(large, { fin: false });
  await until(() => socket.isPaused || (transport.bytesRead > expectedBytes && transport.readableLength === 0));
}

function finishUpload({ client }: Connection): void {
  client.send(Buffer.of(0), { fin: true });
}

/** Starts uploads on new connections of one client until one has to wait. */
async function fillShare(
  connect: () => Promise<Connection>,
  prepare: (connection: Connection) => Promise<void> = async () => {},
) {
  const admitted: Connection[] = [];
  for (;;) {
    const connection = await connect();
    await startUpload(connection);
    if (connection.socket.isPaused) return { admitted: admitted as [Connection, ...Connection[]], waiting: connection };
    await prepare(connection);
    admitted.push(connection);
  }
}

test('a pause takes effect within one piece, and all messages arrive after it', async (context) => {
  const { connect, input } = await listen(context);
  const connection = await connect();
  connection.pausesNext = true;
  connection.raw.write(flood);
  await once(connection.socket, 'message');
  assert.ok(connection.received <= messagesPerPiece, `${connection.received} messages were parsed`);
  connection.reader.resume();
  await until(() => connection.received === floodSize);
  assert.equal(input.used, 0);
});

test('messages and a close frame that arrive during a pause are read after it', async (context) => {
  const connection = await (await listen(context)).connect();
  const { client, reader, socket, transport } = connection;
  reader.pause();
  client.send('last');
  client.close(4000);
  await until(() => transport.readableLength > 0);
  reader.resume();
  const [code] = await once(socket, 'close');
  assert.deepEqual([code, connection.received], [4000, 1]);
});

for (const [end, maxBytes] of [
  ['close', bounds.maxUnreservedBytes + bounds.inputPieceBytes],
  ['terminate', 0],
] as const) {
  test(`little input is parsed after ${end}`, async (context) => {
    const connection = await (await listen(context)).connect();
    connection.socket.once('message', () => connection.socket[end]());
    connection.raw.write(flood);
    await once(connection.socket, 'close');
    const { received } = connection;
    assert.ok(received <= maxBytes / emptyMessage.length + messagesPerPiece, `${received} messages were parsed`);
  });
}

test('a client with many unfinished large messages waits without blocking other clients', async (context) => {
  const { connect, uploads } = await listen(context);
  const { admitted, waiting } = await fillShare(connect);
  assert.equal(uploads.used, admitted.length * wireLimits.maxClientFrameBytes);
  const other = await connect('bob');
  other.client.send(large);
  await until(() => other.received === 1);
  assert.equal(waiting.socket.isPaused, true);
  finishUpload(waiting);
  admitted[0].client.terminate();
  await until(() => waiting.received === 1);
  for (const connection of admitted.slice(1)) finishUpload(connection);
  await until(() => uploads.used === 0);
});

test('many more large messages than the pool holds all arrive', async (context) => {
  const { connect, input, uploads } = await listen(context);
  const connections: Connection[] = [];
  for (let i = 0; i < (4 * uploads.limits.total) / wireLimits.maxClientFrameBytes; i++)
    connections.push(await connect());
  for (const { client } of connections) for (const message of [large, 'small', large]) client.send(message);
  await until(() => connections.every(({ received }) => received === 3));
  assert.deepEqual([input.used, uploads.used], [0, 0]);
});

test('a large message keeps its room until the member has handled it', async (context) => {
  const { admitted, waiting } = await fillShare((await listen(context)).connect, async (connection) => {
    connection.pausesNext = true;
    finishUpload(connection);
    await until(() => connection.received === 1);
  });
  finishUpload(waiting);
  admitted[0].reader.resume();
  await until(() => waiting.received === 1);
});

test('a large message that does not arrive in time ends its connection, and a small one does not', async (context) => {
  const { connect, uploads } = await listen(context);
  const [slow, small, done] = [await connect(), await connect(), await connect()];
  context.mock.timers.enable({ apis: ['setTimeout'] });
  small.client.send(large.subarray(0, bounds.maxUnreservedBytes / 2), { fin: false });
  done.client.send(large);
  await startUpload(slow);
  await until(() => done.received === 1);
  context.mock.timers.tick(bounds.messageTimeoutMs);
  const reason = `a large message did not arrive within ${bounds.messageTimeoutMs} ms`;
  assert.deepEqual([slow.error, small.error, done.error], [reason, null, null]);
  await until(() => uploads.used === 0);
});

test('control frames are not part of a message, however many a client sends', async (context) => {
  const { connect, input, uploads } = await listen(context);
  const { client, socket } = await connect();
  const payload = Buffer.alloc(100);
  for (let sent = 0; sent < large.length; sent += payload.length) client.pong(payload);
  client.ping();
  await once(socket, 'ping');
  assert.deepEqual([input.used, uploads.used], [0, 0]);
});

test('a message that arrives one byte at a time counts by its pieces', async (context) => {
  const { connect, input } = await listen(context);
  const { raw, transport } = await connect();
  raw.setNoDelay().write(Buffer.of(0x82, 0xfe, 0xff, 0, 0, 0, 0, 0));
  for (let i = 0; i < 50; i++) {
    raw.write('a');
    await until(() => transport.bytesRead === raw.bytesWritten && transport.readableLength === 0);
  }
  assert.ok(input.used > 50 * 256, `${input.used} bytes are counted`);
});

test('when waiting input overdraws its pool, the client that has the most loses a connection', async (context) => {
  const { connect, input } = await listen(context);
  const [greedy, modest] = [await connect('eve'), await connect('ana')];
  for (const [{ client, reader, transport }, bytes] of [
    [greedy, large.length],
    [modest, admissionLimits.smallBytes],
  ] as const) {
    reader.pause();
    client.send(large.subarray(0, bytes));
    await until(() => transport.readableLength > admissionLimits.smallBytes);
  }
  // Stands for more of the same client's connections. It cannot be evicted.
  const rest = input.open({ client: 'eve', connection: 0 });
  rest.add(2 * input.limits.total);
  greedy.socket.once('error', () => rest.close());
  await once(greedy.client, 'close');
  assert.match(greedy.error ?? '', /the client has the most waiting input/);
  modest.reader.resume();
  await until(() => modest.received === 1);
  assert.equal(input.used, 0);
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

test('input that arrives during a pause is counted, even if little was waiting when the pause began', async (context) => {
  const { connect, input } = await listen(context);
  const connection = await connect();
  const { client, raw, reader, transport } = connection;
  // The first pause makes the scheduler read the next piece, outside of a `readable` event.
  reader.pause();
  raw.write(
    flood.subarray(0, Math.ceil((transport.readableHighWaterMark + 1) / emptyMessage.length) * emptyMessage.length),
  );
  await until(() => transport.readableLength > transport.readableHighWaterMark);
  connection.pausesNext = true;
  reader.resume();
  await until(() => connection.received > 0);
  const waitingBytes = transport.readableLength;
  const { used } = input;
  client.send(large);
  await until(() => transport.readableLength > waitingBytes);
  assert.equal(input.used - used, transport.readableLength - waitingBytes);
});

test('input that waits in several chunks is not parsed when its connection ends', async (context) => {
  const connection = await (await listen(context)).connect();
  const { raw, reader, socket, transport } = connection;
  reader.pause();
  for (const count of [1, 2]) {
    raw.write(emptyMessage);
    await until(() => transport.readableLength === count * emptyMessage.length);
  }
  socket.terminate();
  await once(socket, 'close');
  assert.equal(connection.received, 0);
});
