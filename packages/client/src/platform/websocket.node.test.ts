import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { WebSocketServer } from 'ws';
import { connect } from '../connect.ts';
import { openSocket } from './websocket.node.ts';

/** Starts a server that rejects every WebSocket upgrade with an HTTP response. Returns its URL. */
async function startRejectingServer(
  context: TestContext,
  respond: (response: ServerResponse) => void,
): Promise<string> {
  // Without an `upgrade` listener, Node.js treats the upgrade as an ordinary request.
  const server = createServer((_, response) => respond(response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  context.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const text = { 'Content-Type': 'text/plain; charset=utf-8' };
/** Long enough that `connect` must fail for another reason. */
const timeoutMs = 60_000;

test('connect fails at once with the reason for a permanent rejection', async (context) => {
  const url = await startRejectingServer(context, (response) =>
    response.writeHead(403, text).end('Host "db" is not allowed\nmore\n'),
  );
  await assert.rejects(connect({ endpoints: [url], timeoutMs }), {
    code: 'INVALID_ARGUMENT',
    message: `connect: every endpoint rejected this client (${url}: HTTP 403 Forbidden: Host "db" is not allowed)`,
  });
});

test('connect retries a transient rejection and reports its reason on timeout', async (context) => {
  let requests = 0;
  const url = await startRejectingServer(context, (response) => {
    requests++;
    response.writeHead(503, text).end('12000 client connections are the limit\n');
  });
  await assert.rejects(connect({ endpoints: [url], timeoutMs: 1_000 }), {
    code: 'DEADLINE_EXCEEDED',
    message: /HTTP 503 Service Unavailable: 12000 client connections are the limit/,
  });
  assert.equal(requests > 1, true, `${requests} requests`);
});

test('the error omits HTML bodies, and connect does not wait for an unfinished body', async (context) => {
  const page = await startRejectingServer(context, (response) => {
    response.writeHead(401, { 'Content-Type': 'text/html' }).end('<html><body>Log in</body></html>');
  });
  const endless = await startRejectingServer(context, (response) => void response.writeHead(403, text).write('no end'));
  await assert.rejects(connect({ endpoints: [page, endless], timeoutMs }), ({ message }: Error) => {
    assert.match(message, /HTTP 401 Unauthorized/);
    assert.match(message, /HTTP 403 Forbidden: no end/);
    assert.doesNotMatch(message, /html/);
    return true;
  });
});

test('connect fails at once for an invalid URL', async () => {
  await assert.rejects(connect({ endpoints: ['ws://127.0.0.1:99999'], timeoutMs }), { code: 'INVALID_ARGUMENT' });
});

test('plain-text frames are masked unless the URL names a loopback address', async (context) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  context.after(() => server.close());
  const maskSentTo = async (host: string): Promise<number> => {
    const socket = openSocket(`ws://${host}:${(server.address() as AddressInfo).port}`, {
      opened: () => socket.send(Uint8Array.of(1)),
      received: () => {},
      closed: (reason) => assert.fail(reason),
    });
    const [, request] = await once(server, 'connection');
    const [frame] = (await once(request.socket, 'data')) as [Buffer];
    socket.close();
    return frame.readUInt32BE(2);
  };
  assert.equal(await maskSentTo('127.0.0.1'), 0);
  // This address reaches the local machine, but the client does not treat it as loopback.
  assert.notEqual(await maskSentTo('0.0.0.0'), 0);
});
