import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as endOfTurn } from 'node:timers/promises';
import { until } from '@conclave/member/testing/until.ts';
import { subprotocol } from '@conclave/protocol';
import { pino } from 'pino';
import { WebSocket, WebSocketServer } from 'ws';
import { ClientListener } from '../clients/client-listener.ts';
import { OriginPolicy } from '../config/origin-policy.ts';
import { type RunningMember, startMember } from '../start-member.ts';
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

async function startSingleMember(): Promise<{ readonly directory: string; readonly running: RunningMember }> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-liveness-'));
  const running = await startMember({
    directory: join(directory, 'member'),
    id: 1,
    cluster: 'liveness',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  return { directory, running };
}

test('a connection that the member has ended keeps no large output, even after a FIN', async (context) => {
  const { directory, running } = await startSingleMember();
  const connectClient = context.mock.method(running.member, 'connectClient');
  const { socket } = await connectRaw(running.clientPort);
  try {
    const [accepted] = connectClient.mock.calls[0]!.arguments;
    socket.pause();
    accepted.send(new Uint8Array(50_000_000));
    const ending = context.mock.method(Socket.prototype, 'end');
    socket.end();
    await until(() => ending.mock.callCount() >= 2);
    accepted.close();
    await endOfTurn();
    await endOfTurn();
    assert.ok((ending.mock.calls[1]!.this as Socket).destroyed, 'the member has destroyed its socket');
  } finally {
    socket.destroy();
    await running.stop();
    await rm(directory, { recursive: true });
  }
});

test('a silent client is dropped, but not one that responds to pings or sends a frame slowly', async () => {
  const { directory, running } = await startSingleMember();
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

/**
 * A monitored WebSocket whose outgoing data is limited to `bytesPerSecond`. Responses are not delayed. The sockets are
 * real, but time passes only in `runUntil`.
 */
class SlowLink {
  bytesPerSecond = 0;
  readonly near: WebSocket;
  readonly watch: LivenessMonitor;
  /** Pings sent by the near end. Tests reset this. */
  pings = 0;
  pongs = 0;
  /** Messages that have reached the far end. */
  messages = 0;
  hasFailed = false;
  readonly #context: TestContext;
  readonly #sockets: LinkSockets;
  /** Data that the proxy has not yet passed to the far end. */
  #queued = Buffer.alloc(0);

  static async open(context: TestContext): Promise<SlowLink> {
    const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
    await once(server, 'listening');
    const proxy = createServer({ noDelay: true });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const far = new WebSocket(`ws://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    const [out] = (await once(proxy, 'connection')) as [Socket];
    const back = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true });
    context.after(() => {
      for (const socket of [far, ...server.clients]) socket.terminate();
      for (const socket of [out, back]) socket.destroy();
      server.close();
      proxy.close();
    });
    out.pipe(back);
    back.once('data', (handshake: Buffer) => out.write(handshake));
    const [[near, { socket: nearEnd }], [{ socket: farEnd }]] = (await Promise.all([
      once(server, 'connection'),
      once(far, 'upgrade'),
    ])) as [[WebSocket, IncomingMessage], [IncomingMessage]];
    return new SlowLink(context, near, far, { nearEnd, back, out, farEnd });
  }

  private constructor(context: TestContext, near: WebSocket, far: WebSocket, sockets: LinkSockets) {
    this.#context = context;
    this.#sockets = sockets;
    this.near = near.on('pong', () => this.pongs++).on('error', () => (this.hasFailed = true));
    far.on('message', () => this.messages++);
    sockets.back.on('data', (data: Buffer) => (this.#queued = Buffer.concat([this.#queued, data])));
    const ping = near.ping.bind(near);
    near.ping = (data: Buffer) => {
      this.pings++;
      ping(data);
    };
    context.mock.timers.enable({ apis: ['setInterval'] });
    this.watch = new LivenessMonitor(liveness);
    context.after(() => this.watch.close());
    this.watch.watch(near, sockets.nearEnd);
  }

  /** Runs one check after another. Before each, the link delivers one interval's data and the responses to it. */
  async runUntil(condition: () => boolean): Promise<void> {
    const { back, farEnd, nearEnd, out } = this.#sockets;
    while (!condition()) {
      assert.ok(!this.hasFailed, `terminated after ${this.pings} pings`);
      await until(() => back.bytesRead === nearEnd.bytesWritten);
      const dueBytes = (this.bytesPerSecond * liveness.pingIntervalMs) / 1_000;
      out.write(this.#queued.subarray(0, dueBytes));
      this.#queued = this.#queued.subarray(dueBytes);
      await until(() => farEnd.bytesRead === out.bytesWritten && nearEnd.bytesRead === farEnd.bytesWritten);
      if (condition()) return;
      this.#context.mock.timers.tick(liveness.pingIntervalMs);
      await endOfTurn();
    }
  }
}

/** The TCP sockets from the near end through the proxy to the far end. */
type LinkSockets = Readonly<Record<'nearEnd' | 'back' | 'out' | 'farEnd', Socket>>;

test('a slow link survives while data is in flight, and then has the normal timeout', async (context) => {
  const link = await SlowLink.open(context);
  link.bytesPerSecond = 200_000;
  link.near.send(Buffer.alloc(393_216));
  await link.runUntil(() => link.messages === 1);
  assert.ok(link.pings > 10, `only ${link.pings} pings: the transfer should outlast the normal timeout`);
  assert.equal(link.near.readyState, WebSocket.OPEN);
  await link.runUntil(() => link.pongs > 0);
  link.bytesPerSecond = 0;
  link.pings = 0;
  await link.runUntil(() => link.hasFailed);
  assert.ok(link.pings < 10, `terminated after ${link.pings} pings with nothing in flight`);
});

test('a stalled bulk transfer is detected once its next ping is overdue', async (context) => {
  const link = await SlowLink.open(context);
  link.bytesPerSecond = 200_000;
  const pieces = 60;
  const sendBulk = (): void => {
    for (let piece = 0; piece < pieces; piece++) {
      link.near.send(Buffer.alloc(6_553));
      link.watch.sent(link.near);
    }
  };
  sendBulk();
  await link.runUntil(() => link.messages === pieces);
  assert.equal(link.near.readyState, WebSocket.OPEN, 'a slow link stays open');
  // Wait for all pongs, because a leftover ping would shorten the timeout by itself.
  await link.runUntil(() => link.pongs === link.pings);
  link.bytesPerSecond = 0;
  sendBulk();
  link.pings = 0;
  await link.runUntil(() => link.hasFailed);
  // Two normal checks, plus the time for about three pieces. Waiting for all pieces would take 60.
  assert.ok(link.pings <= 6, `dead after ${link.pings} pings`);
});

test('a stalled link is terminated once its data would have arrived at the minimum rate', async (context) => {
  const link = await SlowLink.open(context);
  link.near.send(Buffer.alloc(131_072));
  await link.runUntil(() => link.hasFailed);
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

test('a socket that never finishes closing is terminated', (context) => {
  const { calls, check, socket } = watchFakeSocket(context);
  Object.assign(socket, { readyState: WebSocket.CLOSING });
  for (let checks = 0; checks < 3; checks++) check();
  assert.deepEqual(calls, ['terminate']);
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
