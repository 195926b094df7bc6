import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { pino } from 'pino';
import { WebSocketServer } from 'ws';
import { clientAdmission } from '../../testing/admission.ts';
import { bounds } from '../bounds.ts';
import { HttpPort, type PortEvents } from './http-port.ts';
import { HttpStream } from './http-stream.ts';

async function open(context: TestContext, request: PortEvents['request'], upgrade?: PortEvents['upgrade']) {
  const sockets = new WebSocketServer({ noServer: true });
  const admission = clientAdmission();
  const events = { request, upgrade: upgrade ?? (() => {}) };
  const port = new HttpPort(admission, 100, sockets, pino({ level: 'silent' }), events);
  const number = await port.listen({ host: '127.0.0.1', port: 0 });
  context.after(async () => port.close());
  const dial = (): Socket => {
    const socket = connect(number, '127.0.0.1').on('error', () => {});
    context.after(() => socket.destroy());
    return socket;
  };
  return { admission, dial, port };
}

async function closed(socket: Socket): Promise<void> {
  await new Promise((resolve) => socket.once('close', resolve));
}

function get(path: string, more = ''): string {
  return `GET ${path} HTTP/1.1\r\nHost: a\r\n${more}\r\n`;
}

test('a request with too many headers is refused, instead of being served without the last ones', async (context) => {
  const { dial } = await open(context, async (_, response) => void response.end());
  const send = async (headers: number): Promise<string> => {
    const socket = dial();
    socket.write(get('/', `${'A: b\r\n'.repeat(headers - 2)}Connection: close\r\n`));
    return text(socket);
  };
  assert.match(await send(bounds.maxHeaders), /^HTTP.1.1 200/);
  assert.match(await send(bounds.maxHeaders + 1), /^HTTP.1.1 431.*more than 100 headers/s);
  assert.match(await send(990), /^HTTP.1.1 431/);
});

test('the headers of a request count as input until its response has ended', async (context) => {
  const responses: { end(): void }[] = [];
  const { admission, dial } = await open(context, async (_, response) => void responses.push(response));
  dial().write(get('/', `Cookie: ${'a'.repeat(12_000)}\r\n`));
  await until(() => responses.length > 0);
  assert.ok(admission.pools.input.used > 12_000);
  responses[0]?.end();
  await until(() => admission.pools.input.used === 0);
});

test('pipelined requests are handled one at a time, in order', async (context) => {
  let inProgress = 0;
  let most = 0;
  const { dial } = await open(context, async (request, response) => {
    most = Math.max(most, ++inProgress);
    await new Promise((resolve) => setImmediate(resolve));
    inProgress--;
    response.end(`<${request.url}>`);
  });
  const socket = dial();
  const paths = Array.from({ length: 100 }, (_, i) => `/${i}`);
  socket.write(paths.map((path) => get(path)).join('') + get('/end', 'Connection: close\r\n'));
  const responses = await text(socket);
  assert.deepEqual(
    [...responses.matchAll(/<(.+?)>/g)].map(([, path]) => path),
    [...paths, '/end'],
  );
  assert.equal(most, 1);
});

test('a request behind one that Node.js refuses by itself is handled only if its response can be sent', async (context) => {
  const handled: unknown[] = [];
  const { dial, port } = await open(context, async ({ url }, response) => void response.end(`<${handled.push(url)}>`));
  // As with TLS, a write ends in a later turn.
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its `this` below
  const write = HttpStream.prototype._write;
  context.mock.method(HttpStream.prototype, '_write', function (this: HttpStream, ...args: Parameters<typeof write>) {
    setTimeout(() => write.apply(this, args), 10);
  });
  const withoutHost = 'GET / HTTP/1.1\r\n\r\n';
  for (const refused of [withoutHost, get('/', 'Expect: nothing\r\n')]) {
    const socket = dial();
    socket.write(refused + get(refused === withoutHost ? '/lost' : '/sent', 'Connection: close\r\n'));
    await text(socket);
  }
  await until(() => port.connections.sockets.length === 0);
  assert.deepEqual(handled, ['/sent']);
});

test('a client that pipelines too many requests is disconnected', async (context) => {
  const { dial } = await open(context, async () => {});
  const socket = dial();
  socket.write(get('/').repeat(Math.ceil((2 * bounds.maxUnreservedBytes) / get('/').length)));
  await closed(socket);
});

test('a request is aborted when its client disconnects', async (context) => {
  let aborted: () => void = () => {};
  const stopped = new Promise<void>((resolve) => (aborted = resolve));
  const socket = await new Promise<Socket>((resolve) => {
    void open(context, async (_request, _response, signal) => {
      signal.addEventListener('abort', aborted);
      resolve(client);
    }).then(({ dial }) => {
      client = dial();
      client.write(get('/'));
    });
    let client: Socket;
  });
  socket.destroy();
  await stopped;
});

test('large bodies arrive whole, in chunks or not', async (context) => {
  const { dial } = await open(context, async (request, response) => {
    response.end(`<${(await text(request)).length}>`);
  });
  const body = 'x'.repeat(1_000_000);
  const next = get('/', 'Connection: close\r\n');
  for (const [header, sent] of [
    [`Content-Length: ${body.length}`, body],
    ['Transfer-Encoding: chunked', `${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`],
  ]) {
    const socket = dial();
    socket.write(`PUT / HTTP/1.1\r\nHost: a\r\n${header}\r\n\r\n${sent}${next}`);
    const responses = [...(await text(socket)).matchAll(/<(\d+)>/g)].map(([, length]) => Number(length));
    assert.deepEqual(responses, [body.length, 0]);
  }
});

for (const [what, sent] of [
  ['sends nothing', ''],
  ['never ends its headers', 'GET / HTTP/1.1\r\nHost: a\r\n'],
] as const) {
  test(`a connection that ${what} is closed`, async (context) => {
    context.mock.timers.enable({ apis: ['setTimeout'] });
    const { dial, port } = await open(context, async (_request, response) => void response.end('done'));
    const socket = dial();
    await once(socket, 'connect');
    socket.write(sent);
    await until(() => port.connections.sockets.length > 0);
    const end = closed(socket);
    context.mock.timers.tick(bounds.headersTimeoutMs);
    await end;
  });
}

test('an idle connection outlasts the pool of a proxy, but its next request must arrive in time', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const { dial } = await open(context, async (_request, response) => void response.end('done'));
  const [idle, slow] = [dial(), dial()];
  for (const pauseMs of [0, bounds.idleTimeoutMs - 1]) {
    context.mock.timers.tick(pauseMs);
    for (const socket of [idle, slow]) {
      socket.write(get('/'));
      await once(socket, 'data');
    }
  }
  slow.write('GET');
  // Requests are parsed in turn, so a later response shows that this input has reached the parser.
  for (let i = 0; i < 2; i++) {
    idle.write(get('/'));
    await once(idle, 'data');
  }
  context.mock.timers.tick(bounds.headersTimeoutMs);
  await closed(slow);
  context.mock.timers.tick(bounds.idleTimeoutMs);
  await closed(idle);
});

test('requests in every form of HTTP/1 share one connection, and other upgrades are ignored', async (context) => {
  const { dial } = await open(context, async (request, response) => {
    const body = `<${request.headers.host} ${request.url} ${await text(request)}>`;
    response.writeHead(200, { 'content-length': body.length }).end(body);
  });
  const socket = dial();
  let received = '';
  socket.on('data', (chunk) => (received += chunk));
  const offer = (protocol: string): string => `Host: a\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n`;
  const long = 'x'.repeat(100_000);
  for (const [sent, expected] of [
    [`GET /1 HTTP/1.1\r\n${offer('h2c')}\r\n`, 'a /1 '],
    [`PUT /2 HTTP/1.1\r\n${offer('h2c')}Content-Length: ${long.length}\r\n\r\n${long}`, `a /2 ${long}`],
    [`PUT /3 HTTP/1.1\r\n${offer('TLS/1.2')}Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n`, 'a /3 hi'],
    [`GET /4 HTTP/1.1\r\n${offer('websocket')}Content-Length: 2\r\n\r\nhi`, 'a /4 hi'],
    ['PUT /5 HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\nhi', 'a /5 hi'],
    ['GET /6 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n', 'undefined /6 '],
    [get('HTTP://b:1/7/../?q'), 'b:1 /7/../?q '],
    [get('https://b?8'), 'b /?8 '],
  ] as const) {
    socket.write(sent);
    await until(() => received.endsWith(`<${expected}>`));
  }
});

test('a client that does not read its response in time is disconnected', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const answered = new Promise<IncomingMessage>((resolve) => {
    void open(context, async (request, response) => {
      response.end(Buffer.alloc(33_554_432));
      resolve(request);
    }).then(({ dial }) => dial().pause().write(get('/')));
  });
  const { socket } = await answered;
  const end = closed(socket);
  context.mock.timers.tick(bounds.requestTimeoutMs);
  await end;
});

test('an upgrade keeps the bytes sent after the request', async (context) => {
  const { dial } = await open(
    context,
    async () => {},
    (_request, transport, head) => {
      transport.end(`got ${head.toString()}`);
    },
  );
  const socket = dial();
  const more = 'y'.repeat(2 * bounds.maxParsedBytes);
  socket.write(get('/', 'Upgrade: websocket\r\nConnection: Upgrade\r\n') + more);
  assert.equal(await text(socket), `got ${more}`);
});

test('garbage gets a 400 and is closed', async (context) => {
  const { dial } = await open(context, async () => {});
  const socket = dial();
  socket.write('\0\0\0\0');
  assert.match(await text(socket), /^HTTP\/1\.1 400 /);
});

test('a body that waits to be read is dropped with its connection when the input pool is overdrawn', async (context) => {
  const { admission, dial } = await open(context, async () => {});
  const { input } = admission.pools;
  const socket = dial().resume();
  socket.write(`PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2000000\r\n\r\n${'x'.repeat(1_000_000)}`);
  await until(() => input.used >= bounds.maxUnreservedBytes);
  input.open({ client: 'other', connection: 1 }).add(2 * input.limits.total);
  await closed(socket);
  assert.equal(input.used, 2 * input.limits.total);
});

// Node.js never emits `close` for the second response, so its signal would never abort (nodejs/node#62534).
test('a request behind a response that closes the connection is not handled', async (context) => {
  const handled: (string | undefined)[] = [];
  const { dial, port } = await open(context, async ({ url }, response) => {
    handled.push(url);
    response.writeHead(200, { connection: 'close' }).end();
  });
  const socket = dial().resume();
  socket.write(get('/first') + get('/second'));
  await closed(socket);
  await until(() => port.connections.sockets.length === 0);
  assert.deepEqual(handled, ['/first']);
});

test('a body counts as input until it is read, even if it has passed the parser', async (context) => {
  let request = null as IncomingMessage | null;
  const { admission, dial } = await open(context, async (received) => void (request = received));
  const { input } = admission.pools;
  const socket = dial();
  const bytes = bounds.maxUnreservedBytes / 2;
  socket.write(`PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n\r\n`);
  await until(() => request !== null);
  socket.write(Buffer.alloc(bytes));
  await until(() => request?.readableLength === bytes);
  const headBytes = input.used - bytes;
  assert.ok(headBytes >= 0 && headBytes < 1_000);
  socket.write(Buffer.alloc(bytes));
  await until(() => request?.socket.readableLength === bytes);
  assert.equal(input.used, headBytes + 2 * bytes);
  request?.resume();
  socket.write('more');
  await until(() => input.used === 0);
});

/** Resolves to how much of a response of `bytes` arrives, if its client reads only after the member has closed. */
async function readAfterClose(context: TestContext, bytes: number, restrict: 'never' | 'before' | 'after') {
  let isSent = false;
  const { dial, port } = await open(context, async (_, response) => {
    response.end(Buffer.alloc(bytes), () => (isSent = true));
  });
  if (restrict === 'before') port.connections.setCapped(true);
  const socket = dial().pause();
  socket.write(get('/'));
  await until(() => isSent);
  if (restrict === 'after') port.connections.setCapped(true);
  await port.close();
  await closed(socket.resume());
  return socket.bytesRead;
}

test('while memory is short, the kernel keeps no unread output of a closed connection', {
  skip: process.platform !== 'linux',
}, async (context) => {
  const bytes = 1_000_000;
  assert.ok((await readAfterClose(context, bytes, 'never')) > bytes);
  assert.ok((await readAfterClose(context, bytes, 'before')) < bytes);
  assert.ok((await readAfterClose(context, bytes, 'after')) < bytes);
});

test('a connection that is reset while it sends its FIN still closes', async (context) => {
  const { dial, port } = await open(
    context,
    async () => {},
    (_, transport) => {
      transport.end('bye');
      process.nextTick(() => transport.destroy());
    },
  );
  port.connections.setCapped(true);
  const socket = dial().resume();
  socket.write(get('/', 'Connection: upgrade\r\nUpgrade: websocket\r\n'));
  await closed(socket);
  await until(() => port.connections.sockets.length === 0);
});
