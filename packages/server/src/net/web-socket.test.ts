import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { WebSocket, WebSocketServer } from 'ws';
import { rejectUpgrade, sendFrame } from './web-socket.ts';

interface End {
  readonly socket: WebSocket;
  readonly transport: Socket;
}

async function pair(context: TestContext): Promise<{ readonly accepting: End; readonly dialing: End }> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0, perMessageDeflate: false });
  context.after(() => server.close());
  await once(server, 'listening');
  const socket = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`, {
    perMessageDeflate: false,
    generateMask: (mask) => mask.fill(0),
  });
  context.after(() => socket.terminate());
  const upgraded = once(socket, 'upgrade');
  const [accepted, request] = await once(server, 'connection');
  const [{ socket: transport }] = await upgraded;
  if (socket.readyState !== socket.OPEN) await once(socket, 'open');
  return { accepting: { socket: accepted, transport: request.socket }, dialing: { socket, transport } };
}

/** The boundaries at which the header grows or ws takes over. */
const lengths = [0, 1, 125, 126, 16_384, 16_385, 70_000];

test('frames of any length arrive intact and in order in both directions, interleaved with pings', async (context) => {
  const { accepting, dialing } = await pair(context);
  for (const [from, to, dialed] of [
    [accepting, dialing, false],
    [dialing, accepting, true],
  ] as const) {
    const received: Buffer[] = [];
    const pings: number[] = [];
    const done = new Promise<void>((resolve) => {
      to.socket.on('message', (data: Buffer) => {
        received.push(data);
        if (received.length === lengths.length) resolve();
      });
    });
    to.socket.on('ping', () => pings.push(received.length));
    const payloads = lengths.map((length, i) => Buffer.alloc(length, i + 1));
    for (const payload of payloads) {
      sendFrame(from.socket, from.transport, payload, dialed);
      from.socket.ping();
    }
    await done;
    assert.deepEqual(received, payloads);
    assert.deepEqual(pings.slice(0, 6), [1, 2, 3, 4, 5, 6]);
  }
});

test('a small frame takes one write, and nothing is sent after a close', async (context) => {
  const { accepting } = await pair(context);
  const { socket, transport } = accepting;
  const write = context.mock.method(transport, 'write');
  sendFrame(socket, transport, Buffer.from('answer'));
  assert.equal(write.mock.callCount(), 1);
  socket.close();
  const closed = write.mock.callCount();
  sendFrame(socket, transport, Buffer.from('too late'));
  assert.equal(write.mock.callCount(), closed);
});

/** Returns both ends of a connection that allows half-open sockets. */
async function halfOpenPair(context: TestContext): Promise<{ readonly member: Socket; readonly client: Socket }> {
  const server = createServer({ allowHalfOpen: true });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  client.on('error', () => {});
  const [member] = (await once(server, 'connection')) as [Socket];
  context.after(() => {
    client.destroy();
    member.destroy();
    server.close();
  });
  return { member, client };
}

test('a rejected client gets the response and is disconnected without closing its side', {
  timeout: 10_000,
}, async (context) => {
  const { member, client } = await halfOpenPair(context);
  let waited = false;
  member.once('timeout', () => {
    waited = true;
  });
  rejectUpgrade(member, 403, 'no');
  await once(member, 'close');
  assert.equal(waited, false);
  assert.match(await text(client), /^HTTP\/1\.1 403 Forbidden\r\n[^]*\r\n\r\nno\n$/);
});

test('a rejected client that does not read is disconnected after a timeout', { timeout: 10_000 }, async (context) => {
  const { member, client } = await halfOpenPair(context);
  client.pause();
  member.write(Buffer.alloc(33_554_432));
  rejectUpgrade(member, 403, 'no');
  await once(member, 'close');
  assert.equal(member.writableFinished, false, 'the response was never flushed');
});
