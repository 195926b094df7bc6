import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { bounds } from './bounds.ts';
import { webSocketServerOptions } from './close-web-socket.ts';
import { type Reading, SocketReader } from './socket-reader.ts';

/** A masked binary message without payload. */
const emptyMessage = Buffer.of(0x82, 0x80, 0, 0, 0, 0);
const messages = 100_000;
const messagesPerPiece = Math.ceil(bounds.inputPieceBytes / emptyMessage.length);
const timeout = 60_000;

interface Flooded {
  readonly socket: WebSocket;
  readonly reading: Reading;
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
    for (const one of [client, socket]) one.terminate();
    server.close();
  });
  let received = 0;
  socket.on('message', () => received++);
  response.socket.write(Buffer.alloc(messages * emptyMessage.length, emptyMessage));
  return { socket, reading: new SocketReader().attach(socket, request.socket), received: () => received };
}

test('a pause takes effect within one piece, and all messages arrive after it', { timeout }, async (context) => {
  const { reading, received, socket } = await flooded(context);
  socket.once('message', () => reading.pause());
  await once(socket, 'message');
  assert.ok(received() <= messagesPerPiece, `${received()} messages were parsed`);
  reading.resume();
  while (received() < messages) await once(socket, 'message');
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
