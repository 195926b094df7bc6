// Attacks the client certificates of the etcd API. The check relies on an internal method of Node.js.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type ClientHttp2Session, connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import {
  blockPrincipal,
  deletePrincipal,
  listKeyHistory,
  setPrincipal,
  setRole,
  unblockPrincipal,
} from '@conclave/client/admin';
import { openBrowser } from '@conclave/harness/processes/browser';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { chain, OpensslPki } from '@conclave/harness/processes/openssl-pki';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { encodeClientFrame, subprotocol } from '@conclave/protocol';
import { type KeyedCertificate, startMember } from '@conclave/server';
import { WebSocket } from 'ws';
import { codeBlocks, runScript } from './documented-setup.ts';

const host = '127.0.0.1';
const hourMs = 3_600_000;
const versions = ['TLSv1.2', 'TLSv1.3'] as const;
const refused = 'etcdserver: user name is empty';
/** A gRPC message whose field 1 is `k`, as in a `PutRequest`. */
const putMessage = Buffer.from([0, 0, 0, 0, 3, 0x0a, 1, 0x6b]);
/** A `WatchRequest` that creates a watch of `k`. */
const watchMessage = Buffer.from([0, 0, 0, 0, 5, 0x0a, 3, 0x0a, 1, 0x6b]);
const grpcHeaders = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };

describe('client certificates', { skip: requires('openssl') }, () => {
  const directory = temporaryDirectory();
  const pki = new OpensslPki(directory.path);
  const caFile = join(directory.path, 'client-ca.crt');
  let cluster: SecureCluster;
  let authority: KeyedCertificate;
  let valid: KeyedCertificate;

  before(async () => {
    authority = pki.authority('clients', null);
    valid = pki.client('/O=Example/CN=app', authority);
    writeFileSync(caFile, authority.cert);
    cluster = await SecureCluster.start({ member: { etcd: true, etcdClientCa: caFile } });
    await setRole(cluster.admin, 'writer', ['keys read,write k']);
    await setPrincipal(cluster.admin, 'cert:app', ['writer']);
  });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    directory[Symbol.dispose]();
  });

  const dial = (options: ConnectionOptions): TLSSocket =>
    connectTls({ host, port: cluster.member(1).clientPort, ca: cluster.ca, ALPNProtocols: ['h2'], ...options });

  function openSession(socket: TLSSocket): ClientHttp2Session & Disposable {
    const session = connectHttp2(`https://${host}`, { createConnection: () => socket }).on('error', () => {});
    return Object.assign(session, { [Symbol.dispose]: () => session.destroy() });
  }

  const authorOf = async (key: string): Promise<unknown> =>
    (await listKeyHistory(cluster.admin, key, { limit: 1 })).revisions[0]?.author;

  /** Resolves to the author of the write, or to the error. */
  async function put(session: ClientHttp2Session, metadata: object = {}): Promise<unknown> {
    const stream = session.request({ ...grpcHeaders, ':path': '/etcdserverpb.KV/Put', ...metadata });
    let status: IncomingHttpHeaders = {};
    for (const event of ['response', 'trailers'])
      stream.on(event, (headers: IncomingHttpHeaders) => (status = headers));
    await once(stream.end(putMessage).resume(), 'close');
    if (status['grpc-status'] === '0') return authorOf('k');
    return decodeURIComponent(String(status['grpc-message'] ?? assert.fail('the connection was closed')));
  }

  async function putWith(options: ConnectionOptions, metadata: object = {}): Promise<unknown> {
    using session = openSession(dial(options));
    return await put(session, metadata);
  }

  /** Resolves once the watch exists. `ended` resolves when the member ends it. */
  async function watch(session: ClientHttp2Session): Promise<{ readonly ended: Promise<unknown> }> {
    const stream = session.request({ ...grpcHeaders, ':path': '/etcdserverpb.Watch/Watch' }).on('error', () => {});
    stream.write(watchMessage);
    await once(stream, 'data');
    return { ended: new Promise((resolve) => stream.once('end', resolve).once('close', resolve)) };
  }

  async function trust(text: string): Promise<void> {
    writeFileSync(caFile, text);
    await cluster.member(1).reloadCertificate();
  }

  test('only a valid certificate with the name of a principal authenticates', async () => {
    const app = (profile: Parameters<OpensslPki['client']>[2], issuer = authority): KeyedCertificate =>
      pki.client('/CN=app', issuer, profile);
    const intermediate = pki.authority('team', authority);
    const expiredIntermediate = pki.authority('retired', authority, { days: 0 });
    const impostor = pki.authority('clients', null);
    const accepted = {
      valid,
      'an intermediate': chain(app({}, intermediate), intermediate),
      'both usages': app({ extensions: ['extendedKeyUsage=serverAuth,clientAuth'] }),
    };
    const ignored = {
      missing: {},
      foreign: app({}, pki.authority('others', null)),
      "the CA of the member's certificate": app({}, cluster.authority),
      'a root of its own': chain(app({}, impostor), impostor),
      'signed by a client': chain(app({}, valid), valid),
      'a missing intermediate': app({}, intermediate),
      'an expired intermediate': chain(app({}, expiredIntermediate), expiredIntermediate),
      expired: app({ fromMs: Date.now() - 2 * hourMs, untilMs: Date.now() - hourMs }),
      'not yet valid': app({ fromMs: Date.now() + hourMs }),
      'for servers only': app({ extensions: ['extendedKeyUsage=serverAuth'] }),
      'no common name': pki.client('/O=app', authority, { extensions: ['subjectAltName=DNS:app'] }),
      'two common names': pki.client('/CN=app/CN=other', authority),
      'a common name within another field': pki.client('/O=x\nCN=app', authority),
      'a line break': pki.client('/CN=app\n', authority),
      'another case': pki.client('/CN=APP', authority),
      'a Cyrillic letter': pki.client('/CN=\u0430pp', authority),
      'the prefix': pki.client('/CN=cert:app', authority),
      "a token's principal": pki.client('/CN=root', authority),
      'a host': pki.client('/CN=host\\/1', authority),
    };
    for (const maxVersion of versions) {
      for (const [name, files] of Object.entries({ ...accepted, ...ignored })) {
        const expected = name in accepted ? 'cert:app' : refused;
        assert.equal(await putWith({ ...files, maxVersion }).catch(String), expected, `${name} with ${maxVersion}`);
      }
    }
    assert.match(cluster.log.join(''), /certificate is not yet valid.*ignored a client certificate/);
  });

  test('a forged signature harms neither the member nor the next connection', async () => {
    const impostor = pki.authority('clients', null);
    const forged = pki.client('/CN=app', impostor, { extensions: ['authorityKeyIdentifier=none'] });
    // Node.js destroys the socket while further records of the client may be waiting. That is a race, so repeat it.
    for (const maxVersion of Array.from({ length: 5 }, () => versions).flat()) {
      assert.equal(await putWith({ ...forged, maxVersion }).catch(() => refused), refused);
      assert.equal(await putWith({ ...valid, maxVersion }), 'cert:app');
    }
  });

  test('a forged signature on the peer port does not stop the member', async () => {
    // That port has no CA, but OpenSSL checks the signatures within a chain.
    const forged = pki.client('/CN=peer', pki.authority('clients', null), {
      extensions: ['authorityKeyIdentifier=none'],
    });
    const options = { ...chain(forged, authority), port: cluster.member(1).peerPort, rejectUnauthorized: false };
    for (let i = 0; i < 10; i++) {
      const socket = dial({ ...options, ALPNProtocols: ['http/1.1'] }).on('error', () => {});
      // Each write is a record.
      socket.once('secureConnect', () => {
        for (const part of ['GET / HTTP/1.1\r\n', 'host: a\r\n', 'connection: close\r\n', '\r\n']) socket.write(part);
      });
      await new Promise((resolve) => socket.resume().once('close', resolve));
      assert.equal(await putWith(valid), 'cert:app');
    }
  });

  test('a token takes precedence, even if it or the certificate is invalid', async () => {
    assert.equal(await putWith(valid, { token: cluster.adminToken }), 'root');
    assert.equal(await putWith(valid, { token: 'wrong' }), 'etcdserver: invalid auth token');
    assert.equal(await putWith(pki.server(null), { token: cluster.adminToken }), 'root');
  });

  test('a handshake fits two RSA-4096 certificates, but not a long chain', async () => {
    // Four small primes are found much sooner than two large ones, and the certificates have the same size.
    const key = pki.key('RSA', 'rsa_keygen_bits:4096', 'rsa_keygen_primes:4');
    const intermediate = pki.authority('large', authority, { key });
    const leaf = pki.client('/CN=app', intermediate, { key });
    for (const maxVersion of versions) {
      assert.equal(await putWith({ ...chain(leaf, intermediate), maxVersion }), 'cert:app');
      await assert.rejects(putWith({ ...chain(leaf, ...Array.from({ length: 6 }, () => intermediate)), maxVersion }));
    }
  });

  for (const maxVersion of versions) {
    test(`a ${maxVersion} session is not resumed, with or without a certificate`, async () => {
      for (const files of [valid, {}]) {
        let ticket: Buffer | undefined;
        using first = openSession(dial({ ...files, maxVersion }).on('session', (data: Buffer) => (ticket = data)));
        await put(first);
        assert.equal(await putWith({ session: ticket ?? assert.fail('no session'), maxVersion }), refused);
      }
    });
  }

  test('a client cannot renegotiate to change its certificate', async () => {
    const socket = dial({ ...valid, maxVersion: 'TLSv1.2' });
    await once(socket, 'secureConnect');
    const outcome = await new Promise((resolve) => socket.on('error', resolve).resume().renegotiate({}, resolve));
    socket.destroy();
    assert.match(String(outcome), /no renegotiation/);
  });

  test("a certificate works for etcd's JSON, but not for Conclave's own APIs or from a foreign page", async () => {
    const request = { ...valid, method: 'POST', json: { key: 'aw==' } };
    assert.equal((await cluster.request('/v3/kv/put', request)).status, 200);
    const expired = pki.client('/CN=app', authority, { untilMs: Date.now() - 1_000 });
    const refusal = await cluster.request('/v3/kv/put', {
      ...request,
      ...expired,
      headers: { connection: 'keep-alive' },
    });
    assert.deepEqual([refusal.status, refusal.headers.connection], [400, 'close']);
    const headers = { origin: 'https://evil.example' };
    assert.equal((await cluster.request('/v3/kv/put', { ...request, headers })).status, 403);
    for (const path of ['/v1/keys/k', '/metrics']) assert.equal((await cluster.request(path, valid)).status, 401);

    const socket = new WebSocket(cluster.endpoints[0] ?? '', subprotocol, { ...valid, ca: cluster.ca });
    await once(socket, 'open');
    const hello = { minVersion: 1, maxVersion: 1, author: null, clusterId: null, credentials: null, sessions: [] };
    socket.send(encodeClientFrame([{ type: 'hello', ...hello }]));
    const [frame] = (await once(socket, 'message')) as [Buffer];
    socket.terminate();
    assert.match(frame.toString(), /this cluster requires/);
  });

  test('blocking or deleting the principal ends its watches and refuses its calls', async () => {
    for (const revoke of [blockPrincipal, deletePrincipal]) {
      using session = openSession(dial(valid));
      const { ended } = await watch(session);
      await revoke(cluster.admin, 'cert:app');
      await ended;
      assert.equal(await putWith(valid), refused);
      if (revoke === blockPrincipal) await unblockPrincipal(cluster.admin, 'cert:app');
      else await setPrincipal(cluster.admin, 'cert:app', ['writer']);
      assert.equal(await putWith(valid), 'cert:app');
    }
  });

  test('a connection closes when its certificate expires, so that the client can renew it', async (context) => {
    using session = openSession(dial(pki.client('/CN=app', authority, { untilMs: Date.now() + hourMs })));
    await watch(session);
    const closed = new Promise((resolve) => session.once('close', resolve));
    const realNow = Date.now.bind(Date);
    context.mock.method(Date, 'now', () => realNow() + hourMs);
    await closed;
  });

  test('the CA can be replaced without a restart, and a bad file changes nothing', async (context) => {
    context.after(async () => trust(authority.cert));
    const nextRoot = pki.authority('next', null);
    const [next, sibling] = [pki.authority('etcd', nextRoot), pki.authority('laptops', nextRoot)];
    const renewed = pki.client('/CN=app', next);
    const outcomes = async (): Promise<unknown[]> => [await putWith(valid), await putWith(renewed)];
    await trust(authority.cert + next.cert);
    assert.deepEqual(await outcomes(), ['cert:app', 'cert:app']);
    for (const text of [next.cert, '', authority.cert + next.cert.slice(0, 200)]) {
      await trust(text);
      assert.deepEqual(await outcomes(), [refused, 'cert:app']);
    }
    assert.equal(await putWith(chain(pki.client('/CN=app', sibling), sibling, nextRoot)), refused);
    const alarms = (): string => JSON.stringify(cluster.member(1).member.stats.alarmMonitor.alarms);
    await waitFor(() => alarms().includes('cannot read the CAs for client certificates'), waitTimeoutMs, alarms);
  });

  test('a new member refuses to start with a CA that it cannot use', async () => {
    const options = { ...cluster.optionsOf(1), directory: join(directory.path, 'new') };
    for (const [changes, message] of [
      [{ etcdClientCa: options.tlsKey }, /cannot read the CAs for client certificates from .*no PEM certificate/],
      [{ etcd: false }, /--etcd-client-ca requires --etcd/],
      [{ tlsCert: undefined, tlsKey: undefined }, /--etcd-client-ca requires --tls-cert/],
    ] as const) {
      await assert.rejects(startMember({ ...options, ...changes }), message);
    }
  });

  test('a browser without a certificate from the CA is not held up', { skip: requires('chromium') }, async () => {
    // Browsers offer only the certificates of the CAs that the server names.
    const handshake = await runScript(`openssl s_client -connect ${host}:${cluster.member(1).clientPort} 2>&1`);
    assert.match(handshake, /Acceptable client certificate CA names\nO ?= ?Example, CN ?= ?clients\nRequested/);
    await using browser = await openBrowser(join(directory.path, 'profile'), ['--ignore-certificate-errors']);
    const page = await browser.newPage();
    assert.equal((await page.goto(`https://${host}:${cluster.member(1).clientPort}/livez`))?.status(), 200);
  });

  test('the commands in docs/etcd.md work', { skip: requires('etcdctl') }, async (context) => {
    context.after(async () => trust(authority.cert));
    const [issue = '', use = ''] = codeBlocks('Client certificates');
    const env = { ...cluster.environment, ETCDCTL_ENDPOINTS: `https://${host}:${cluster.member(1).clientPort}` };
    await runScript(`cd ${directory.path}\n${issue}`);
    await trust(readFileSync(join(directory.path, 'clients.crt'), 'utf8'));
    await runScript(`cd ${directory.path}\n${use}`, env);
    assert.equal(await authorOf('reports/daily'), 'cert:reports');
  });

  test('recovery revokes a certificate with the admin role', async () => {
    await setPrincipal(cluster.admin, 'cert:app', ['admin']);
    const args = ['auth', 'recover', 'rescuer', '--revoke-others', '--data', cluster.optionsOf(1).directory];
    assert.match((await runConclave(args)).stderr, /client certificates of cert:app/);
    assert.equal(await putWith(valid), refused);
  });
});
