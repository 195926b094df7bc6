import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { pino } from 'pino';
import { WebSocketServer } from 'ws';
import { HttpPort, type PortEvents } from '../net/http-port.ts';
import { createAuthority, createSelfSigned, issueCertificate } from './certificates.ts';
import { TlsAcceptor } from './tls-acceptor.ts';

const host = '127.0.0.1';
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
  const listener: HttpPort = new HttpPort(100, sockets, pino({ level: 'silent' }), events, acceptor);
  const port = await listener.listen({ host, port: 0 });
  context.after(async () => listener.close());
  const dial = async (options: ConnectionOptions = {}): Promise<TLSSocket> => {
    const socket = connect({ host, port, ca: authority.cert, ...options });
    await once(socket, 'secureConnect');
    return socket;
  };
  return { dial, listener, port };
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
  while (listener.connections.sockets.length > 0) await new Promise((resolve) => setImmediate(resolve));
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
