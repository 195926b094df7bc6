import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type ConnectionOptions, connect, createServer, type TLSSocket } from 'node:tls';
import { encodePublicKey } from '../peers/member-key.ts';
import { describeConnection } from '../peers/peer-tls.ts';
import { createSelfSigned } from './certificates.ts';
import { readClientCertificate } from './client-certificate.ts';
import { presentedCertificate } from './presented-certificate.ts';

const host = '127.0.0.1';
const own = await createSelfSigned('member');
const stranger = await createSelfSigned('stranger');

async function handshake(context: TestContext, options: ConnectionOptions): Promise<[TLSSocket, TLSSocket]> {
  const server = createServer({ ...own, requestCert: true, rejectUnauthorized: false }).listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect({ host, port, rejectUnauthorized: false, ...options }).on('error', () => {});
  const [[accepted]] = await Promise.all([once(server, 'secureConnection'), once(client, 'secureConnect')]);
  context.after(() => {
    for (const socket of [client, accepted]) socket.destroy();
    server.close();
  });
  return [accepted, client];
}

test("each end gets the other's first certificate, as often as it asks", async (context) => {
  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
    const [accepted, client] = await handshake(context, {
      ...stranger,
      cert: `${stranger.cert}\n${own.cert}`,
      maxVersion,
    });
    const subjects = [accepted, accepted, client, client].map((socket) => presentedCertificate(socket)?.subject);
    assert.deepEqual(subjects, ['CN=stranger', 'CN=stranger', 'CN=member', 'CN=member']);
    const [anonymous] = await handshake(context, { maxVersion });
    assert.equal(presentedCertificate(anonymous), null);
  }
});

test('both ports survive a certificate whose name is not text', async (context) => {
  const der = Buffer.from(new X509Certificate(stranger.cert).raw);
  const realNumberTag = 9;
  der[der.lastIndexOf('stranger') - 2] = realNumberTag;
  const [accepted] = await handshake(context, { key: stranger.key, cert: new X509Certificate(der).toString() });
  assert.equal(describeConnection(accepted).key, encodePublicKey(new X509Certificate(stranger.cert)));
  assert.deepEqual(readClientCertificate(accepted, { warn() {} }), { hasCertificate: true, certificate: undefined });
});
