import assert from 'node:assert/strict';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect as connectTcp, createServer, type Server, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connect, type SecureContextOptions, type TLSSocket } from 'node:tls';
import type { Member, MemberId } from '@conclave/member';
import { pino } from 'pino';
import { clientAdmission } from '../../testing/admission.ts';
import { LivenessMonitor } from '../net/liveness.ts';
import { sendRequest } from '../net/outbound-request.ts';
import { DialFailures } from '../peers/dial-failures.ts';
import { OutboundConnection } from '../peers/peer-dialer.ts';
import { PeerLocator } from '../peers/peer-locator.ts';
import { dialerOptions } from '../peers/peer-tls.ts';
import { createAuthority, issueCertificate } from './certificates.ts';
import { HandshakeScreen } from './handshake-screen.ts';
import { TlsAcceptor } from './tls-acceptor.ts';

const host = '127.0.0.1';
const authority = await createAuthority('test', 1);
const ordinary = await issueCertificate(authority, [host], 1);
const refusal = /a certificate defines its own elliptic curve/;

const variants: readonly SecureContextOptions[] = [
  { maxVersion: 'TLSv1.2' },
  { ciphers: 'TLS_AES_128_GCM_SHA256' },
  { ciphers: 'TLS_AES_256_GCM_SHA384' },
  { ciphers: 'TLS_CHACHA20_POLY1305_SHA256' },
];

/** Returns `ordinary`, followed by a copy of its CA with a key that spells out its curve. */
function withOwnCurve(): typeof ordinary {
  const { publicKey, raw } = new X509Certificate(authority.cert);
  const format = { type: 'spki', format: 'der' } as const;
  const named = publicKey.export(format);
  const explicit = generateKeyPairSync('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' }).publicKey.export(
    format,
  );
  const at = raw.indexOf(named);
  const der = Buffer.concat([raw.subarray(0, at), explicit, raw.subarray(at + named.length)]);
  // The lengths of the certificate and of its signed part.
  for (const offset of [2, 6]) der.writeUInt16BE(der.readUInt16BE(offset) + explicit.length - named.length, offset);
  return { key: ordinary.key, cert: `${ordinary.cert}\n${new X509Certificate(der).toString()}` };
}

async function listen(context: TestContext, server: Server): Promise<number> {
  await once(server.listen(0, host), 'listening');
  context.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** Resolves to how a port that asks for certificates has ended the handshake of the client that `dial` starts. */
async function accept(context: TestContext, dial: (port: number) => { destroy(): void }): Promise<string> {
  const acceptor = new TlsAcceptor({ ...ordinary, requestCert: true, rejectUnauthorized: false });
  const server = createServer();
  const outcome = new Promise<string>((resolve) => {
    const onReady = (transport: Socket): void => {
      transport.destroy();
      resolve('ready');
    };
    server.on('connection', (socket) =>
      acceptor.accept(
        socket.on('error', () => {}),
        clientAdmission(),
        onReady,
        resolve,
      ),
    );
  });
  const client = dial(await listen(context, server));
  return outcome.finally(() => client.destroy());
}

test("a port refuses a client's certificate with its own curve, however the handshake is encrypted", async (context) => {
  for (const variant of variants) {
    const acceptWith = async (certificate: typeof ordinary): Promise<string> =>
      accept(context, (port) => {
        // A post-quantum key would make the ClientHello span several records too, and use up the handshake's bytes.
        const options = { ecdhCurve: 'X25519:P-256', ...variant, ...certificate };
        const socket = connect({ host, port, ca: authority.cert, ...options }).on('error', () => {});
        // The smallest size makes the certificates span several records.
        socket.setMaxSendFragment(512);
        return socket;
      });
    assert.equal(await acceptWith(ordinary), 'ready');
    assert.match(await acceptWith(withOwnCurve()), refusal);
  }
});

test('a curve definition is found even if each of its bytes has its own record', () => {
  const screen = new HandshakeScreen(new EventEmitter() as TLSSocket, 'CLIENT');
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' });
  const records = Array.from(publicKey.export({ type: 'spki', format: 'der' }), (byte) =>
    Buffer.of(22, 3, 3, 0, 1, byte),
  );
  assert.throws(() => {
    for (const record of records) screen.check(record);
  }, refusal);
});

test('a ClientHello that announces more than a handshake may take is refused before OpenSSL allocates it', async (context) => {
  const announcement = Buffer.from('160301000401020144', 'hex');
  const outcome = await accept(context, (port) => {
    const socket = connectTcp(port, host).on('error', () => {});
    socket.write(announcement);
    return socket;
  });
  assert.equal(outcome, 'the TLS handshake is too large');
});

test("an outbound request refuses a server's certificate with its own curve", async (context) => {
  for (const variant of variants) {
    const requestFrom = async (certificate: typeof ordinary): Promise<number | undefined> => {
      const server = createHttpsServer({ ...variant, ...certificate }, (_, response) => response.end());
      const url = new URL(`https://${host}:${await listen(context, server)}`);
      const request = { url, proxy: null, headers: {}, trust: { ca: authority.cert }, maxBodyBytes: 0 };
      return sendRequest({ ...request, signal: AbortSignal.timeout(60_000) }, async ({ statusCode }) => statusCode);
    };
    assert.equal(await requestFrom(ordinary), 200);
    await assert.rejects(requestFrom(withOwnCurve()), refusal);
  }
});

/** Resolves to the reason why the first attempt to connect to `server` as a peer has failed. */
async function dialAsPeer(context: TestContext, server: Server): Promise<string> {
  const [peer, log, tls] = [2 as MemberId, pino({ level: 'silent' }), dialerOptions(ordinary, 1 as MemberId)];
  const failures = new DialFailures(peer, log);
  const reason = new Promise<string>((resolve) => (failures.record = (_url, failure) => resolve(failure.reason)));
  const liveness = new LivenessMonitor({ pingIntervalMs: 60_000, silenceMs: 120_000 });
  const shared = { peer, log, tls, failures, liveness, locator: new PeerLocator(tls, () => {}) };
  const connection = new OutboundConnection('control', { ...shared, member: () => ({}) as Member });
  connection.setRoute({ id: peer, key: null, urls: [`ws://${host}:${await listen(context, server)}`] });
  return reason.finally(() => {
    connection.close();
    liveness.close();
  });
}

test("a stranger at a peer's address can send neither a certificate with its own curve nor much else", async (context) => {
  const withCurve = createHttpsServer(withOwnCurve(), (_, response) => response.end());
  assert.match(await dialAsPeer(context, withCurve), refusal);
  const talkative = createHttpsServer(ordinary, (_, response) => {
    for (let i = 0; i < 2_000; i++) response.writeProcessing();
    response.end();
  });
  assert.match(await dialAsPeer(context, talkative), /received more than \d+ bytes before the hello/);
});
