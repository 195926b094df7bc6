import assert from 'node:assert/strict';
import { defaultMaxListeners, once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { test } from 'node:test';
import { type Direction, Proxy } from './proxy.ts';
import { stablePorts } from './stable-ports.ts';
import { waitFor } from './wait-for.ts';

const waitTimeoutMs = 5_000;

interface Echo extends AsyncDisposable {
  readonly port: number;
  readonly received: () => number;
  /** Returns the number of open connections. */
  readonly open: () => number;
}

async function startEchoServer(): Promise<Echo> {
  const sockets = new Set<Socket>();
  let received = 0;
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    socket.on('close', () => sockets.delete(socket));
    socket.on('data', (bytes) => {
      received += bytes.length;
      socket.write(bytes);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  assert.ok(address !== null && typeof address === 'object');
  return {
    port: address.port,
    received: () => received,
    open: () => sockets.size,
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}

class Client implements Disposable {
  readonly socket: Socket;
  text = '';
  error: NodeJS.ErrnoException | undefined;
  closed = false;

  constructor(port: number) {
    this.socket = connect({ port, host: '127.0.0.1' });
    this.socket.setEncoding('utf8');
    this.socket.on('data', (chunk: string) => {
      this.text += chunk;
    });
    this.socket.on('error', (error) => {
      this.error = error;
    });
    this.socket.on('close', () => {
      this.closed = true;
    });
  }

  async waitForText(text: string): Promise<void> {
    await waitFor(
      () => this.text === text,
      waitTimeoutMs,
      () => `read ${JSON.stringify(this.text.slice(0, 80))}`,
    );
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}

test('a healthy proxy forwards data and the end of the stream', async () => {
  await using server = await startEchoServer();
  await using proxy = await Proxy.start({ targetPort: server.port });
  using client = new Client(proxy.port);
  client.socket.write('hello');
  await client.waitForText('hello');
  assert.equal(proxy.connections, 1);
  client.socket.end();
  await waitFor(
    () => client.closed && proxy.connections === 0,
    waitTimeoutMs,
    () => `${proxy.connections} connections`,
  );
});

for (const direction of ['forward', 'backward'] satisfies Direction[]) {
  test(`a ${direction} cut silently holds back that direction only, and healing delivers in order`, async () => {
    await using server = await startEchoServer();
    await using proxy = await Proxy.start({ targetPort: server.port });
    using client = new Client(proxy.port);
    client.socket.write('1');
    await client.waitForText('1');
    proxy.cut(direction);
    client.socket.write('2');
    client.socket.write('3');
    if (direction === 'backward')
      await waitFor(
        () => server.received() === 3,
        waitTimeoutMs,
        () => 'not received',
      );
    // A round trip through a second proxy gives the held bytes time to arrive if the cut leaks.
    await using healthy = await Proxy.start({ targetPort: server.port });
    using other = new Client(healthy.port);
    other.socket.write('x');
    await other.waitForText('x');
    assert.equal(client.text, '1');
    assert.equal(client.closed, false);
    assert.equal(server.received(), direction === 'forward' ? 2 : 4);
    proxy.heal();
    await client.waitForText('123');
  });
}

test('a delay applies in each direction', async () => {
  await using server = await startEchoServer();
  await using proxy = await Proxy.start({ targetPort: server.port, random: () => 1 });
  using client = new Client(proxy.port);
  client.socket.write('a');
  await client.waitForText('a');
  proxy.set({ delayMs: 30, jitterMs: 20 });
  const started = performance.now();
  client.socket.write('b');
  await client.waitForText('ab');
  assert.ok(performance.now() - started >= 99);
});

test('a bandwidth limit slows the stream without losing data', async () => {
  await using server = await startEchoServer();
  await using proxy = await Proxy.start({ targetPort: server.port });
  proxy.set({ bytesPerSecond: 400_000 }, 'backward');
  using client = new Client(proxy.port);
  const text = 'x'.repeat(100_000);
  const started = performance.now();
  client.socket.write(text);
  await client.waitForText(text);
  // The proxy waits after each chunk, so the last chunk adds no time.
  assert.ok(performance.now() - started >= 180);
});

test('a cut link applies backpressure instead of buffering without limit', async () => {
  await using server = await startEchoServer();
  await using proxy = await Proxy.start({ targetPort: server.port });
  using client = new Client(proxy.port);
  client.socket.write('1');
  await client.waitForText('1');
  proxy.cut('forward');
  // More than the proxy holds and the kernel buffers.
  const size = 64 * 1024 * 1024;
  client.socket.write(Buffer.alloc(size, 'y'));
  let before = -1;
  await waitFor(
    () => {
      const stuck = before === client.socket.bytesWritten && client.socket.writableLength > 0;
      before = client.socket.bytesWritten;
      return stuck;
    },
    waitTimeoutMs,
    () => 'the sender never blocked',
  );
  assert.equal(server.received(), 1);
});

test('drop() resets existing connections and refuses new ones until heal()', async () => {
  await using server = await startEchoServer();
  await using proxy = await Proxy.start({ targetPort: server.port });
  using client = new Client(proxy.port);
  client.socket.write('1');
  await client.waitForText('1');
  proxy.drop({ refuse: true });
  await waitFor(
    () => client.error?.code === 'ECONNRESET',
    waitTimeoutMs,
    () => `${client.error?.code}`,
  );
  using refused = new Client(proxy.port);
  await waitFor(
    () => refused.closed,
    waitTimeoutMs,
    () => 'still open',
  );
  proxy.heal();
  using accepted = new Client(proxy.port);
  accepted.socket.write('2');
  await accepted.waitForText('2');
});

test('the connection closes if the target is not listening', async () => {
  await using proxy = await Proxy.start({ targetPort: (await stablePorts(1))[0] ?? 0 });
  using client = new Client(proxy.port);
  await waitFor(
    () => client.closed && proxy.connections === 0,
    waitTimeoutMs,
    () => `${proxy.connections} connections`,
  );
});

for (const side of ['caller', 'target'] as const) {
  test(`halfOpen() resets the ${side} side and leaves the other side open and silent`, async () => {
    await using server = await startEchoServer();
    await using proxy = await Proxy.start({ targetPort: server.port });
    using client = new Client(proxy.port);
    client.socket.write('1');
    await client.waitForText('1');
    proxy.halfOpen(side);
    await waitFor(
      () => (side === 'caller' ? client.closed : server.open() === 0),
      waitTimeoutMs,
      () => 'still open',
    );
    using other = new Client(proxy.port);
    client.socket.write('lost');
    other.socket.write('x');
    await other.waitForText('x');
    assert.equal(client.text, '1');
    assert.equal(server.received(), 2);
    assert.equal(client.closed, side === 'caller');
    assert.equal(server.open(), side === 'caller' ? 2 : 1);
  });
}

test('setFor() affects only one caller, starting with the bytes that identify it', async () => {
  await using server = await startEchoServer();
  const identifyCaller = (sent: Buffer): string | null => /^i am (\w+)\n/.exec(sent.toString('utf8'))?.[1] ?? null;
  await using proxy = await Proxy.start({ targetPort: server.port, identifyCaller });
  proxy.setFor('ada', { forward: { cut: true }, backward: {} });
  using ada = new Client(proxy.port);
  using bob = new Client(proxy.port);
  // These bytes do not identify the caller yet.
  ada.socket.write('i am ');
  await ada.waitForText('i am ');
  ada.socket.write('ada\n');
  bob.socket.write('i am bob\n');
  await bob.waitForText('i am bob\n');
  bob.socket.write('hello\n');
  await bob.waitForText('i am bob\nhello\n');
  assert.equal(ada.text, 'i am ');
  proxy.drop({ caller: 'bob' });
  await waitFor(
    () => bob.closed,
    waitTimeoutMs,
    () => 'bob is still connected',
  );
  assert.equal(ada.closed, false);
  proxy.heal();
  await ada.waitForText('i am ada\n');
});

test('healing many faults at once closes a connection without a warning about its listeners', async (t) => {
  const emitWarning = t.mock.method(process, 'emitWarning', () => {});
  const targetPort = (await stablePorts(1))[0] ?? 0;
  await using proxy = await Proxy.start({ targetPort });
  proxy.cut();
  using client = new Client(proxy.port);
  await once(client.socket, 'connect');
  // Once a later connection has failed, the cut is holding back the failure of the first one.
  await using healthy = await Proxy.start({ targetPort });
  using other = new Client(healthy.port);
  await once(other.socket, 'close');

  for (let fault = 0; fault <= defaultMaxListeners; fault++) proxy.heal();

  await once(client.socket, 'close');
  assert.equal(emitWarning.mock.callCount(), 0);
});
