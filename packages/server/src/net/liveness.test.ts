import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { subprotocol } from '@conclave/protocol';
import { pino } from 'pino';
import { WebSocket, WebSocketServer } from 'ws';
import { ClientListener } from '../clients/client-listener.ts';
import { OriginPolicy } from '../config/origin-policy.ts';
import { startMember } from '../start-member.ts';
import { LivenessMonitor } from './liveness.ts';

const liveness = { pingIntervalMs: 50, silenceMs: 100 };

/** Opens a raw WebSocket connection that never answers pings. */
async function connectRaw(port: number): Promise<{ readonly socket: Socket; readonly closed: Promise<void> }> {
  const socket = connect(port, '127.0.0.1');
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  socket.on('error', () => {});
  const key = Buffer.alloc(16).toString('base64');
  const head = ['GET / HTTP/1.1', 'Host: 127.0.0.1', 'Upgrade: websocket', 'Connection: Upgrade'];
  const protocol = [`Sec-WebSocket-Key: ${key}`, 'Sec-WebSocket-Version: 13', `Sec-WebSocket-Protocol: ${subprotocol}`];
  socket.write(`${[...head, ...protocol].join('\r\n')}\r\n\r\n`);
  await new Promise<void>((resolve) => socket.once('data', () => resolve()));
  return { socket, closed };
}

test('a silent client is dropped, but not one that responds to pings or sends a frame slowly', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-silence-'));
  const running = await startMember({
    directory: join(directory, 'member'),
    id: 1,
    cluster: 'silence',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  const policy = new OriginPolicy(() => [], {});
  // Both ends share this process, so on a busy machine two checks can run before a pong is read.
  const patient = { pingIntervalMs: 50, silenceMs: 500 };
  const listener = new ClientListener(running.member, policy, pino({ level: 'silent' }), { liveness: patient });
  try {
    const port = await listener.listen({ host: '127.0.0.1', port: 0 });
    const responsive = new WebSocket(`ws://127.0.0.1:${port}`, subprotocol);
    const slow = await connectRaw(port);
    // Send the header of a 60,000-byte frame, then one byte at a time.
    slow.socket.write(Buffer.from([0x82, 0xfe, 0xea, 0x60, 0, 0, 0, 0]));
    const drip = setInterval(() => slow.socket.write(Buffer.from([0])), 10);
    const dead = await connectRaw(port);
    await dead.closed;
    for (let ping = 0; ping < 4; ping++) await new Promise((resolve) => responsive.once('ping', resolve));
    assert.deepEqual([responsive.readyState, slow.socket.destroyed], [WebSocket.OPEN, false]);
    clearInterval(drip);
    await slow.closed;
    responsive.terminate();
  } finally {
    await listener.close();
    await running.stop();
    await rm(directory, { recursive: true });
  }
});

/** A monitored WebSocket whose outgoing data is limited to `bytesPerSecond`. Responses are not delayed. */
class SlowLink {
  bytesPerSecond = Number.POSITIVE_INFINITY;
  readonly near: WebSocket;
  readonly far: WebSocket;
  readonly watch: LivenessMonitor;
  /** Pings sent by the near end. Tests reset this. */
  pings = 0;

  static async open(context: TestContext): Promise<SlowLink> {
    const watch = new LivenessMonitor(liveness);
    const sockets = new WebSocketServer({ port: 0, host: '127.0.0.1' });
    await once(sockets, 'listening');
    const proxy = createServer();
    proxy.listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const { port } = proxy.address() as AddressInfo;
    const far = new WebSocket(`ws://127.0.0.1:${port}`);
    const [out] = (await once(proxy, 'connection')) as [Socket];
    const back = connect((sockets.address() as AddressInfo).port, '127.0.0.1');
    const accepted = once(sockets, 'connection') as Promise<[WebSocket, IncomingMessage]>;
    out.pipe(back);
    const slow = { link: null as SlowLink | null };
    let lastMs = performance.now();
    const drip = setInterval(() => {
      const elapsedMs = performance.now() - lastMs;
      lastMs += elapsedMs;
      const due = Math.floor(((slow.link?.bytesPerSecond ?? Number.POSITIVE_INFINITY) * elapsedMs) / 1_000);
      const bytes = back.read(Math.min(due, back.readableLength)) as Buffer | null;
      if (bytes !== null) out.write(bytes);
    }, 5);
    back.once('close', () => out.destroy());
    context.after(() => {
      clearInterval(drip);
      watch.close();
      for (const socket of [far, ...sockets.clients]) socket.terminate();
      for (const socket of [out, back]) socket.destroy();
      sockets.close();
      proxy.close();
    });
    const [near, { socket }] = await accepted;
    slow.link = new SlowLink(near, far, watch);
    if (far.readyState !== far.OPEN) await once(far, 'open');
    watch.watch(near, socket);
    return slow.link;
  }

  private constructor(near: WebSocket, far: WebSocket, watch: LivenessMonitor) {
    this.watch = watch;
    this.near = near;
    this.far = far;
    const ping = near.ping.bind(near);
    near.ping = (data: Buffer) => {
      this.pings++;
      ping(data);
    };
  }
}

test('a slow link survives while data is in flight, and then has the normal timeout', {
  timeout: 20_000,
}, async (context) => {
  const link = await SlowLink.open(context);
  link.bytesPerSecond = 200_000;
  link.near.send(Buffer.alloc(393_216));
  await once(link.far, 'message');
  assert.ok(link.pings > 10, `only ${link.pings} pings: the transfer should outlast the normal timeout`);
  assert.equal(link.near.readyState, WebSocket.OPEN);
  await once(link.near, 'pong');
  link.bytesPerSecond = 0;
  link.pings = 0;
  await once(link.near, 'error');
  assert.ok(link.pings < 10, `terminated after ${link.pings} pings with nothing in flight`);
});

test('a stalled bulk transfer is detected once its next ping is overdue', {
  timeout: 20_000,
}, async (context) => {
  const link = await SlowLink.open(context);
  link.bytesPerSecond = 200_000;
  let pongs = 0;
  link.near.on('pong', () => pongs++);
  const pieces = 60;
  const sendBulk = (): void => {
    for (let piece = 0; piece < pieces; piece++) {
      link.near.send(Buffer.alloc(6_553));
      link.watch.sent(link.near);
    }
  };
  const taken = new Promise<void>((resolve) => {
    let received = 0;
    link.far.on('message', () => {
      if (++received === pieces) resolve();
    });
  });
  sendBulk();
  await taken;
  assert.equal(link.near.readyState, WebSocket.OPEN, 'a slow link stays open');
  // Wait for all pongs, because a leftover ping would shorten the timeout by itself.
  do await once(link.near, 'pong');
  while (pongs < link.pings);
  link.bytesPerSecond = 0;
  sendBulk();
  link.pings = 0;
  await once(link.near, 'error');
  // Two normal checks, plus the time for about three pieces. Waiting for all pieces would take 60.
  assert.ok(link.pings <= 6, `dead after ${link.pings} pings`);
});

test('a stalled link is terminated once its data would have arrived at the minimum rate', {
  timeout: 20_000,
}, async (context) => {
  const link = await SlowLink.open(context);
  link.bytesPerSecond = 0;
  link.near.send(Buffer.alloc(131_072));
  await once(link.near, 'error');
  // One second at the minimum rate, plus the two normal checks.
  assert.ok(link.pings >= 20 && link.pings < 30, `dead after ${link.pings} pings`);
});

/** Monitors a fake socket that records its calls. `check` advances time by one ping interval. */
function watchFakeSocket(context: TestContext): {
  readonly socket: EventEmitter;
  readonly transport: { bytesRead: number };
  readonly calls: readonly string[];
  readonly check: () => void;
} {
  context.mock.timers.enable({ apis: ['setInterval', 'setImmediate'] });
  const watch = new LivenessMonitor(liveness);
  context.after(() => watch.close());
  const check = (): void => {
    context.mock.timers.tick(liveness.pingIntervalMs);
    context.mock.timers.tick(0);
  };
  const transport = { bytesRead: 0, bytesWritten: 0 };
  const calls: string[] = [];
  const socket = Object.assign(
    new EventEmitter().on('error', () => {}),
    {
      OPEN: WebSocket.OPEN,
      readyState: WebSocket.OPEN,
      isPaused: false,
      ping: () => calls.push('ping'),
      terminate: () => calls.push('terminate'),
    },
  );
  watch.watch(socket as unknown as WebSocket, transport as Socket);
  return { socket, transport, calls, check };
}

test('an active socket is not pinged, and gets the normal timeout once it falls silent', (context) => {
  const { calls, check, transport } = watchFakeSocket(context);
  for (let checks = 0; checks < 10; checks++) {
    transport.bytesRead++;
    check();
  }
  assert.deepEqual(calls, []);
  check();
  assert.deepEqual(calls, ['ping']);
  check();
  assert.deepEqual(calls, ['ping', 'terminate']);
});

test('a pong with an invalid offset does not change the timeout', (context) => {
  const { calls, check, socket } = watchFakeSocket(context);
  for (const offset of [-1e9, 1e9, Number.POSITIVE_INFINITY, Number.NaN]) {
    const data = Buffer.alloc(8);
    data.writeDoubleBE(offset);
    socket.emit('pong', data);
  }
  for (let checks = 0; checks < 3; checks++) check();
  assert.deepEqual(calls, ['ping', 'terminate']);
});
