import assert from 'node:assert/strict';
import { createCipheriv, createHmac, randomBytes, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { compose, Duplex, PassThrough } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { type ConnectionOptions, connect, TLSSocket } from 'node:tls';
import { until } from '@conclave/member/testing/until.ts';
import { pino } from 'pino';
import { WebSocketServer } from 'ws';
import { clientAdmission } from '../../testing/admission.ts';
import { HttpPort, type PortEvents } from '../net/http-port.ts';
import { createAuthority, createSelfSigned, issueCertificate } from './certificates.ts';
import { TlsAcceptor } from './tls-acceptor.ts';

const host = '127.0.0.1';
const highWaterMark = 4_096;
const authority = await createAuthority('test', 1);
const certificate = await issueCertificate(authority, [host], 1);

async function open(context: TestContext, acceptor: TlsAcceptor) {
  const events: PortEvents = {
    request: async (_request, response) => void response.end('served'),
    upgrade: (_request, transport) => {
      const { subject } = (transport as TLSSocket).getPeerCertificate();
      transport.end(`${String(subject.CN)} ${listener.connections.establish(transport)}`);
    },
  };
  const sockets = new WebSocketServer({ noServer: true });
  const admission = clientAdmission();
  const listener: HttpPort = new HttpPort(admission, 1_000, sockets, pino({ level: 'silent' }), events, acceptor);
  const port = await listener.listen({ host, port: 0 });
  context.after(async () => listener.close());
  const dial = async (options: ConnectionOptions = {}): Promise<TLSSocket> => {
    const socket = connect({ host, port, ca: authority.cert, ...options });
    await once(socket, 'secureConnect');
    return socket;
  };
  return { admission, dial, listener, port };
}

async function get(socket: Socket, headers = 'Connection: close'): Promise<string> {
  socket.write(`GET / HTTP/1.1\r\nHost: a\r\n${headers}\r\n\r\n`);
  return text(socket);
}

test('a TLS port selects HTTP/1.1, explains itself to plain text clients, and forgets closed connections', async (context) => {
  const { dial, listener, port } = await open(context, new TlsAcceptor(certificate));
  const socket = await dial({ ALPNProtocols: ['h2', 'http/1.1'] });
  assert.equal(socket.alpnProtocol, 'http/1.1');
  assert.match(await get(socket), /served$/);
  assert.match(await get(connectTcp(port, host)), /^HTTP\/1.1 400 .*requires TLS/s);
  await until(() => listener.connections.sockets.length === 0);
});

test('with plaintext, one port serves both', async (context) => {
  const { dial, port } = await open(context, new TlsAcceptor(certificate, { plaintext: true }));
  assert.match(await get(await dial()), /served$/);
  assert.match(await get(connectTcp(port, host)), /served$/);
});

test('a new certificate applies to new connections, and open ones survive', async (context) => {
  const acceptor = new TlsAcceptor(certificate);
  const { dial } = await open(context, acceptor);
  const next = await issueCertificate(authority, [host], 1);
  const before = await dial();
  acceptor.setCertificate(next);
  const after = await dial();
  assert.equal(after.getPeerCertificate().fingerprint256, new X509Certificate(next.cert).fingerprint256);
  for (const socket of [before, after]) assert.match(await get(socket), /served$/);
});

test('an upgrade receives the TLS socket, which the connection table recognizes', async (context) => {
  const acceptor = new TlsAcceptor({ ...certificate, requestCert: true, rejectUnauthorized: false });
  const { dial } = await open(context, acceptor);
  const socket = await dial(await createSelfSigned('peer'));
  assert.equal(await get(socket, 'Upgrade: websocket\r\nConnection: Upgrade'), 'peer true');
});

test('a TLS 1.2 client cannot renegotiate', async (context) => {
  const { dial } = await open(context, new TlsAcceptor(certificate));
  const socket = await dial({ maxVersion: 'TLSv1.2' });
  const outcome = await new Promise((resolve) => socket.on('error', resolve).resume().renegotiate({}, resolve));
  assert.match(String(outcome), /no renegotiation/);
  socket.destroy();
});

for (const [name, options] of Object.entries<ConnectionOptions>({
  'the first hello': { ecdhCurve: 'P-521' },
  'a second hello': { ecdhCurve: 'X25519:P-521' },
  'TLS 1.2': { ecdhCurve: 'P-521:P-256', maxVersion: 'TLSv1.2' },
})) {
  test(`a slow key exchange in ${name} runs inside a task, so that its time is counted`, async (context) => {
    const { admission, dial } = await open(context, new TlsAcceptor({ ...certificate, ecdhCurve: 'P-521:P-256' }));
    let isInTask = false;
    const task = admission.scheduler.task.bind(admission.scheduler);
    context.mock.method(admission.scheduler, 'task', (...[flow, kind, step]: Parameters<typeof task>) =>
      task(flow, kind, () => {
        isInTask = kind === admission.connectKind;
        const hasMore = step();
        isInTask = false;
        return hasMore;
      }),
    );
    // OpenSSL logs a secret at the moment it derives it.
    const derivedInTask = new Set<boolean>();
    context.mock.method(TLSSocket.prototype, 'once', function (this: TLSSocket, event: string, listener: () => void) {
      if (event === 'secure') this.on('keylog', () => derivedInTask.add(isInTask));
      return Duplex.prototype.once.call(this, event, listener);
    });
    assert.match(await get(await dial(options)), /served$/);
    assert.deepEqual([...derivedInTask], [true]);
  });
}

/** Encrypts records with TLS_AES_128_GCM_SHA256 (RFC 8446 §5.2 and §7). Node.js cannot send a key update itself. */
class RecordWriter {
  #secret: Buffer;
  #sequence = 0;

  constructor(secret: Buffer) {
    this.#secret = secret;
  }

  data(content: string): Buffer {
    return this.#encrypt(Buffer.from(`${content}\x17`));
  }

  keyUpdate(): Buffer {
    const record = this.#encrypt(Buffer.of(24, 0, 0, 1, 0, 0x16));
    this.#secret = this.#derive('traffic upd', 32);
    this.#sequence = 0;
    return record;
  }

  #encrypt(content: Buffer): Buffer {
    const nonce = this.#derive('iv', 12);
    nonce.writeUInt8(nonce.readUInt8(11) ^ this.#sequence++, 11);
    const header = Buffer.of(0x17, 3, 3, 0, content.length + 16);
    const cipher = createCipheriv('aes-128-gcm', this.#derive('key', 16), nonce).setAAD(header);
    return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()]);
  }

  #derive(name: string, length: number): Buffer {
    const label = Buffer.from(`tls13 ${name}`);
    const info = Buffer.of(0, length, label.length, ...label, 0, 1);
    return createHmac('sha256', this.#secret).update(info).digest().subarray(0, length);
  }
}

/** Completes a handshake. Returns the accepted side, and the client's TCP socket for crafted records. */
async function connectRaw(context: TestContext) {
  const acceptor = new TlsAcceptor(certificate);
  const server = createServer({ allowHalfOpen: true, highWaterMark }, (socket) =>
    acceptor.accept(socket, clientAdmission(), (transport) => server.emit('ready', transport), assert.fail),
  );
  await once(server.listen(0, host), 'listening');
  const raw = connectTcp((server.address() as AddressInfo).port, host).on('error', () => {});
  const socket = compose(raw, new PassThrough());
  let secret = '';
  connect({ socket, host, ca: authority.cert, ciphers: 'TLS_AES_128_GCM_SHA256' })
    .on('keylog', (line) => (secret ||= /^CLIENT_TRAFFIC_SECRET_0 \w+ (\w+)/.exec(String(line))?.[1] ?? ''))
    .on('error', () => {});
  const [accepted] = (await once(server, 'ready')) as [Socket];
  context.after(() => {
    accepted.destroy();
    raw.destroy();
    server.close();
  });
  return { accepted, raw, records: new RecordWriter(Buffer.from(secret, 'hex')) };
}

test('the event loop keeps turning during a flood of key updates', async (context) => {
  const { accepted, raw, records } = await connectRaw(context);
  const seen: string[] = [];
  accepted.on('data', (data) => seen.push(String(data))).once('data', () => setImmediate(() => seen.push('next turn')));
  const first = records.data('first');
  const flood = Array.from({ length: 1_000 }, () => records.keyUpdate());
  raw.end(Buffer.concat([first, ...flood, records.data('last')]));
  await once(accepted, 'end');
  assert.deepEqual(seen, ['first', 'next turn', 'last']);
});

test('an accepted connection knows its remote address, and closes after an invalid record', async (context) => {
  const { accepted, raw, records } = await connectRaw(context);
  assert.deepEqual([accepted.remoteAddress, accepted.remotePort], [host, raw.localPort]);
  raw.write(records.data('damaged').fill(0, 5));
  await new Promise((resolve) => accepted.on('close', resolve));
});

test('a long chain of client certificates ends the connection, but a large request does not', async (context) => {
  const acceptor = new TlsAcceptor({ ...certificate, requestCert: true, rejectUnauthorized: false });
  const { dial } = await open(context, acceptor);
  const { cert, key } = await createSelfSigned('peer');
  assert.equal(
    await dial({ cert: cert.repeat(10), key })
      .then(get)
      .catch(() => ''),
    '',
  );
  assert.match(await get(await dial({ cert, key }), `Connection: close\r\nA: ${'a'.repeat(8_000)}`), /served$/);
});

/** Returns the first record that a TLS client sends. */
async function clientHello(): Promise<Buffer> {
  return new Promise((write) => connect({ socket: new Duplex({ read: () => {}, write }) }));
}

test('many handshakes from one address all finish, and release what they held', async (context) => {
  // On a busy machine, the clients in this process could miss the timeouts.
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const { admission, dial } = await open(context, new TlsAcceptor(certificate));
  const responses = await Promise.all(
    Array.from({ length: 5 * admission.handshakes.limits.total }, async () => get(await dial())),
  );
  for (const response of responses) assert.match(response, /served$/);
  assert.deepEqual([admission.handshakes.used, admission.pools.input.used], [0, 0]);
});

test('a handshake waits while its client has no share, and never starts if the client leaves', async (context) => {
  const { admission, dial, listener, port } = await open(context, new TlsAcceptor(certificate));
  const { handshakes } = admission;
  const others = handshakes.open({ client: host, connection: 0 });
  others.add(handshakes.limits.total);
  const turns = context.mock.method(handshakes, 'open');
  const leaving = connectTcp(port, host);
  leaving.write(await clientHello());
  const staying = dial();
  await until(() => turns.mock.callCount() === 2);
  leaving.end();
  await until(() => listener.connections.sockets.length === 1);
  assert.equal(listener.connections.sockets[0]?.bytesWritten, 0);
  others.close();
  assert.match(await get(await staying), /served$/);
  assert.equal(handshakes.used, 0);
});

test("a handshake does not wait behind another client's flood", async (context) => {
  const { admission, dial } = await open(context, new TlsAcceptor(certificate));
  const flood = { client: '10.0.0.1', connection: 1 };
  let isFlooding = true;
  for (let i = 0; i < 2_000; i++) {
    void admission.handshakes.open(flood).acquire(1);
    admission.scheduler.task(flood, admission.connectKind, () => isFlooding).wake();
  }
  context.after(() => (isFlooding = false));
  assert.match(await get(await dial()), /served$/);
});

test('a slow reader receives all records in order, and then the end', async (context) => {
  const acceptor = new TlsAcceptor(certificate);
  const admission = clientAdmission();
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    acceptor.accept(socket, admission, (transport) => server.emit('ready', transport), assert.fail),
  );
  await once(server.listen(0, host), 'listening');
  context.after(() => server.close());
  const client = connect({ host, port: (server.address() as AddressInfo).port, ca: authority.cert }).resume();
  const [accepted] = (await once(server, 'ready')) as [Socket];
  accepted.pause();
  const sent = randomBytes(2_000_000);
  client.end(sent);
  // The records that wait for the reader count as input.
  await until(() => accepted.readableLength >= accepted.readableHighWaterMark && admission.pools.input.used > 0);
  assert.ok(sent.equals(await buffer(accepted)));
  assert.equal(admission.pools.input.used, 0);
});

// The member releases the output of a connection at `drain`, which only follows a write above the mark.
test('a TLS connection has the high-water marks of its TCP socket', async (context) => {
  const { accepted } = await connectRaw(context);
  assert.deepEqual([accepted.readableHighWaterMark, accepted.writableHighWaterMark], [highWaterMark, highWaterMark]);
});

test('output of any size arrives intact, and reaches the socket a piece at a time', async (context) => {
  const chunks = ['é'.repeat(20_000), randomBytes(3), randomBytes(1_000_000), 'end'];
  let largestWrite = 0;
  const server = createServer((socket) => {
    const write = socket.write.bind(socket);
    socket.write = (bytes: Uint8Array, done?: never): boolean => {
      largestWrite = Math.max(largestWrite, bytes.length);
      return write(bytes, done);
    };
    const send = (transport: Socket): void => {
      for (const chunk of chunks) transport.write(chunk);
      transport.end();
    };
    new TlsAcceptor(certificate).accept(socket, clientAdmission(), send, assert.fail);
  }).listen(0, host);
  context.after(() => server.close());
  await once(server, 'listening');
  const received = await buffer(connect({ host, port: (server.address() as AddressInfo).port, ca: authority.cert }));
  assert.ok(received.equals(Buffer.concat(chunks.map((chunk) => Buffer.from(chunk)))));
  assert.ok(largestWrite < 270_000, `one write had ${largestWrite} bytes`);
});
