import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createPublicKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, describe, type TestContext, test } from 'node:test';
import tls from 'node:tls';
import { promisify } from 'node:util';
import { connect } from '@conclave/client';
import { setIssuer } from '@conclave/client/admin';
import { getAccessRules } from '@conclave/client/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { chain, OpensslPki } from '@conclave/harness/processes/openssl-pki';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { type KeyedCertificate, startMember } from '@conclave/server';

describe('certificates from openssl', { skip: requires('linux', 'openssl', 'curl') }, async () => {
  const cluster = await SecureCluster.start();
  after(async () => cluster[Symbol.asyncDispose]());
  const { adminToken, directory, endpoints } = cluster;
  const pki = new OpensslPki(directory.path);
  const rsaKey = pki.key('RSA', 'rsa_keygen_bits:2048');
  const root = pki.authority('root', null, { key: rsaKey });
  const policy = pki.authority('policy', root);
  const issuing = pki.authority('issuing', policy);
  const expired = pki.authority('issuing', policy, { key: issuing.key, days: 0 });
  const otherRoot = pki.authority('other-root', null);
  const working = chain(pki.server(issuing), issuing, policy);

  function write(name: string, content: string | Buffer): string {
    writeFileSync(join(directory.path, name), content);
    return join(directory.path, name);
  }

  /** Installs the files, and returns the problem that the member logs. */
  async function renew(files: KeyedCertificate): Promise<string> {
    const logged = cluster.log.length;
    cluster.writeCertificate(files);
    await cluster.member(1).reloadCertificate();
    const line = cluster.log.slice(logged).find((text) => text.includes('needs attention'));
    return line === undefined ? 'none' : (JSON.parse(line) as { problem: string }).problem;
  }

  async function reset(): Promise<void> {
    assert.equal(await renew(chain(working, root)), 'none');
    assert.equal(await renew(working), 'none');
  }

  /** Asserts that the member serves this certificate, and that the SDK and curl accept it. */
  async function assertServes({ cert }: KeyedCertificate, ca: string = root.cert): Promise<void> {
    const { clientPort } = cluster.member(1);
    const socket = tls.connect({ host: '127.0.0.1', port: clientPort, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { serialNumber } = socket.getPeerCertificate();
    socket.destroy();
    assert.equal(serialNumber, new X509Certificate(cert).serialNumber);
    await (await connect({ endpoints, ca, credentials: adminToken })).close();
    await promisify(execFile)('curl', [
      '-q',
      '--noproxy',
      '*',
      '--cacert',
      write('trusted', ca),
      `https://127.0.0.1:${clientPort}/livez`,
    ]);
  }

  test('a renewal that clients would reject is ignored, with its reason', async () => {
    const leaf = pki.server(issuing);
    const below = (authority: KeyedCertificate) => chain(pki.server(authority), authority, policy);
    const restricted = (extension: string) => pki.authority('restricted', policy, { extensions: [extension] });
    const noSubordinates = restricted('basicConstraints=critical,CA:TRUE,pathlen:0');
    const subordinate = pki.authority('subordinate', noSubordinates);
    const converted = (command: string) => pki.run(command, { pem: leaf.cert + leaf.key }).toString('latin1');
    const cases: Record<string, readonly [KeyedCertificate, RegExp]> = {
      'expired intermediate': [chain(leaf, expired, policy), /the CA "issuing", which expired on/],
      'no intermediates': [leaf, /the CA "issuing", which is not in the file/],
      'no upper intermediate': [chain(leaf, issuing), /the CA "policy", which is not in the file/],
      'root instead of the intermediates': [chain(leaf, root), /the CA "issuing", which is not in the file/],
      'new intermediate left out': [pki.server(pki.authority('next', root)), /the CA "next", which is not in the file/],
      'intermediate with the previous key': [
        chain(pki.server(pki.authority('issuing', policy)), issuing, policy),
        /the CA "issuing", which is not in the file/,
      ],
      'for clients only': [
        chain(pki.server(issuing, { extensions: ['extendedKeyUsage=clientAuth'] }), issuing, policy),
        /purpose.*serverAuth/,
      ],
      'CA for clients only': [below(restricted('extendedKeyUsage=clientAuth')), /purpose.*serverAuth/],
      'issuer that is no CA': [below(restricted('basicConstraints=CA:FALSE')), /rejected.*(purpose|invalid CA)/],
      'name constraint': [below(restricted('nameConstraints=permitted;IP:10.0.0.0/255.0.0.0')), /permitted subtree/],
      'path length': [chain(below(subordinate), noSubordinates), /path length/],
      'unknown critical extension': [
        chain(pki.server(issuing, { extensions: ['1.2.3.4=critical,ASN1:NULL'] }), issuing, policy),
        /critical extension/,
      ],
      'SHA-1': [chain(pki.server(issuing, { digest: 'sha1' }), issuing, policy), /too weak/],
      'short RSA key': [pki.server(root, { key: pki.key('RSA', 'rsa_keygen_bits:1024') }), /too small/],
      'curve that TLS 1.3 lacks': [
        pki.server(root, { key: pki.key('EC', 'ec_paramgen_curve:secp256k1') }),
        /handshake/,
      ],
      'half-written': [{ ...leaf, cert: leaf.cert + issuing.cert.slice(0, 300) }, /certificate 2 is incomplete/],
      DER: [{ ...leaf, cert: converted('x509 -in pem -outform der') }, /not PEM text.*DER.*openssl/],
      'PKCS #12': [{ ...leaf, key: converted('pkcs12 -export -in pem -passout pass:') }, /not PEM text.*PKCS.*openssl/],
      'encrypted key': [{ ...leaf, key: converted('pkey -in pem -aes256 -passout pass:secret') }, /is encrypted/],
    };
    await reset();
    for (const [name, [files, reason]] of Object.entries(cases)) {
      assert.match(await renew(files), reason, name);
      await assertServes(working);
      assert.equal(await renew(working), 'none');
    }
  });

  test('a member serves a usable chain however its file is laid out', async () => {
    const crossSigned = (days: number) => pki.authority('root', otherRoot, { key: rsaKey, days });
    const layouts: Record<string, (leaf: KeyedCertificate) => string> = {
      'root included': (leaf) => chain(leaf, issuing, policy, root).cert,
      reversed: (leaf) => chain(root, policy, issuing, leaf).cert,
      duplicates: (leaf) => chain(leaf, leaf, policy, issuing, policy).cert,
      'expired twin first': (leaf) => chain(leaf, expired, issuing, policy).cert,
      'twin that expires soon': (leaf) =>
        chain(leaf, pki.authority('issuing', policy, { key: issuing.key, days: 2 }), issuing, policy).cert,
      'expired cross-signature': (leaf) => chain(leaf, issuing, policy, crossSigned(0), root).cert,
      'cross-signature': (leaf) => chain(leaf, issuing, policy, crossSigned(100)).cert,
      'unrelated intermediate': (leaf) => chain(leaf, pki.authority('retired', root), issuing, policy).cert,
      'no line breaks between': (leaf) => [leaf, issuing, policy].map(({ cert }) => cert.trim()).join(''),
      'from Windows': (leaf) =>
        [leaf, issuing, policy].map(({ cert }) => `\ufeff${cert}Bag Attributes\n`.replaceAll('\n', '\r\n')).join(''),
    };
    for (const [name, layOut] of Object.entries(layouts)) {
      await reset();
      const leaf = pki.server(issuing);
      const combined = layOut(leaf) + leaf.key;
      assert.equal(await renew({ cert: combined, key: combined }), 'none', name);
      await assertServes(leaf);
    }
  });

  test('a member serves every common type of key', async () => {
    await reset();
    const pkcs1 = pki.run('rsa -in pem -traditional', { pem: pki.key('RSA') }).toString();
    const sec1 = pki.run('ecparam -name secp384r1 -genkey').toString();
    for (const key of [pkcs1, sec1, pki.key('RSA-PSS'), pki.key('ED25519')]) {
      const files = chain(pki.server(issuing, { key }), issuing, policy);
      assert.equal(await renew(files), 'none');
      await assertServes(files);
    }
  });

  test('the alarm covers the expiry of every CA, and stays quiet for a new one-day certificate', async () => {
    await reset();
    const soon = pki.authority('soon', root, { days: 20 });
    const files = chain(pki.server(soon), soon);
    assert.match(await renew(files), /^the certificate depends on the CA "soon", which expires on/);
    await assertServes(files);
    assert.equal(await renew(chain(pki.server(issuing, { days: 1 }), issuing, policy)), 'none');
  });

  test('a renewal changes the CA if its file includes the new root', async () => {
    await reset();
    const next = pki.authority('next', otherRoot);
    const files = chain(pki.server(next), next);
    assert.match(await renew(files), /"other-root", which is not in the file.*If the CA has changed, append its root/);
    assert.equal(await renew(chain(files, otherRoot)), 'none');
    await assertServes(files, otherRoot.cert);
    assert.equal(await renew(chain(pki.server(next), next)), 'none');
    const selfSigned = pki.server(null);
    assert.equal(await renew(selfSigned), 'none');
    await assertServes(selfSigned, selfSigned.cert);
  });

  test('a restart changes the CA if the file cannot include the root', async () => {
    await reset();
    const files = pki.server(otherRoot);
    assert.match(await renew(files), /is ignored.*restart the member/);
    await cluster.member(1).stop();
    await cluster.run(1);
    await assertServes(files, otherRoot.cert);
    assert.equal(await renew(pki.server(otherRoot)), 'none');
  });

  test('a first start refuses a broken chain, and a later one reports it and accepts the repair', async () => {
    cluster.writeCertificate(chain(pki.server(issuing), expired, policy));
    const firstStart = startMember({ ...cluster.optionsOf(1), directory: join(directory.path, 'new') });
    await assert.rejects(firstStart, /tls.crt depends on the CA "issuing", which expired on/);

    await cluster.member(1).stop();
    cluster.writeCertificate(chain(pki.server(issuing), root));
    const logged = cluster.log.length;
    await cluster.run(1);
    assert.match(cluster.log.slice(logged).join(), /the CA \\"issuing\\", which is not in the file/);
    assert.equal(await renew(working), 'none');
    await assertServes(working);
  });

  /** Starts an identity provider, and returns the URL of its keys. */
  async function serveKeys(context: TestContext, files: KeyedCertificate, host = '127.0.0.1'): Promise<string> {
    const keySet = JSON.stringify({ keys: [createPublicKey(rsaKey).export({ format: 'jwk' })] });
    const server = createServer(files, ({ url }, response) =>
      response.writeHead(url === '/keys' ? 200 : 403).end(keySet),
    );
    context.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `https://${host}:${(server.address() as AddressInfo).port}/keys`;
  }

  /** Rejects unless the member can fetch the keys. */
  async function setProvider(keysUrl: string, ca: string): Promise<void> {
    const rules = [{ claims: { sub: 'a' }, roles: ['viewer'] }];
    await using admin = await connect({ endpoints, ca: root.cert, credentials: adminToken });
    await setIssuer(admin, { name: 'idp', issuer: 'https://idp', audience: 'conclave', keysUrl, ca, rules });
  }

  test('the SDK and an issuer find their CA in any bundle, even if that is only an intermediate', async (context) => {
    await reset();
    const keysUrl = await serveKeys(context, working);
    const bundles = [
      issuing.cert,
      expired.cert + root.cert,
      `\ufeff${otherRoot.cert}# Ours\n\ufeff${root.cert}`.replaceAll('\n', '\r\n'),
      root.cert.replaceAll(/^/gm, '    '),
      pki.run('x509 -in pem -trustout -addtrust serverAuth', { pem: root.cert }).toString(),
    ];
    for (const ca of [...bundles, `# Public CAs\n${tls.rootCertificates.join('\n')}${root.cert}`]) {
      await (await connect({ endpoints, ca, credentials: adminToken })).close();
    }
    // No stored string may start with a byte order mark.
    for (const ca of bundles) await setProvider(keysUrl, ca.replace(/^\ufeff/, ''));
    const sibling = pki.authority('sibling', policy);
    await assert.rejects(setProvider(keysUrl, sibling.cert), /issuer certificate/);
    await assert.rejects(setProvider(keysUrl, otherRoot.cert.slice(0, 300) + root.cert), /certificate 1 is incomplete/);
    await assert.rejects(connect({ endpoints, ca: sibling.cert }), /Trust the cluster's certificate authority/);
    await assert.rejects(connect({ endpoints, ca: otherRoot.cert.slice(0, 300) + root.cert }), {
      code: 'INVALID_ARGUMENT',
      message: /certificate 1 is incomplete or damaged/,
    });
  });

  test('the SDK and an issuer accept a certificate for an IPv6 address', async (context) => {
    await reset();
    const files = pki.server(root, { extensions: ['subjectAltName=IP:::ffff:127.0.0.1'] });
    const keysUrl = await serveKeys(context, files, '[::ffff:127.0.0.1]');
    await setProvider(keysUrl, root.cert);
    await assert.rejects(connect({ endpoints: [`wss://${new URL(keysUrl).host}`], ca: root.cert }), /HTTP 403/);
  });

  test('the SDK says what is wrong with a chain, and does not wait for its timeout', async (context) => {
    const constrained = pki.authority('constrained', root, {
      extensions: ['nameConstraints=excluded;IP:127.0.0.0/255.0.0.0'],
    });
    for (const [files, message] of [
      [pki.server(issuing), /add the intermediate certificates to the member's --tls-cert/],
      [chain(pki.server(issuing), expired, policy), /has expired.*or that of a CA/],
      [pki.server(root, { extensions: ['extendedKeyUsage=clientAuth'] }), /purpose.*issued again/],
      [chain(pki.server(constrained), constrained), /excluded subtree.*issued again/],
      [{}, /no usable certificate/],
    ] as const) {
      const server = tls.createServer(files).listen(0, '127.0.0.1');
      context.after(() => server.close());
      await once(server, 'listening');
      const url = `wss://127.0.0.1:${(server.address() as AddressInfo).port}`;
      await assert.rejects(connect({ endpoints: [url], ca: root.cert }), { code: 'INVALID_ARGUMENT', message });
    }
  });

  test('--ca and --keys-ca read only the certificates of a file, and explain a file without any', async (context) => {
    await reset();
    const keysUrl = await serveKeys(context, working);
    const env = {
      ...cluster.environment,
      CONCLAVE_CA: write('commented', `${'# Comment\n'.repeat(4_000)}${root.cert}`),
    };
    const issuer = ['--issuer', 'https://idp.example', '--audience', 'conclave', '--rule', 'viewer sub=a'];
    const setKeysCa = async (file: string) =>
      runConclave(['issuer', 'set', 'idp', ...issuer, '--keys-url', keysUrl, '--keys-ca', file], { env });
    const der = write('der', new X509Certificate(root.cert).raw);
    const [binary, binaryKeys, large, commented] = await Promise.all([
      runConclave(['status', '--ca', der], { env }),
      setKeysCa(der),
      setKeysCa(write('large', tls.rootCertificates.join('\n'))),
      setKeysCa(env.CONCLAVE_CA),
    ]);
    assert.match(binary.stderr, /--ca .*not PEM text.*DER.*openssl/);
    assert.match(binaryKeys.stderr, /--keys-ca .*not PEM text/);
    assert.match(large.stderr, /--keys-ca .*32768 bytes.*only the CA/);
    assert.equal(commented.code, 0, commented.stderr);
    await using admin = await connect({ endpoints, ca: root.cert, credentials: adminToken });
    assert.equal((await getAccessRules(admin)).issuers[0]?.ca, root.cert);
  });

  /** Runs `cert create` in a new directory that holds this CA. */
  async function createWith({ cert, key }: KeyedCertificate) {
    const folder = mkdtempSync(join(directory.path, 'ca-'));
    writeFileSync(join(folder, 'ca.crt'), cert);
    writeFileSync(join(folder, 'ca.key'), key);
    const result = await runConclave(['cert', 'create', folder, '127.0.0.1']);
    const read = (ending: string): string => {
      const path = join(folder, `127.0.0.1.${ending}`);
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    };
    return { ...result, cert: read('crt'), key: read('key') };
  }

  test("cert create signs with a company's CA, and writes the whole chain", async () => {
    await reset();
    const p384 = pki.authority('p384', policy, {
      key: pki.key('EC', 'ec_paramgen_curve:P-384'),
      extensions: ['subjectKeyIdentifier=0102030405060708', 'nameConstraints=permitted;DNS:corp.example'],
    });
    const ed25519 = pki.authority('ed25519', root, { key: pki.key('ED25519') });
    const authorities = [root, { cert: root.cert + policy.cert + p384.cert, key: p384.key }, ed25519];
    for (const created of await Promise.all(authorities.map(createWith))) {
      assert.equal(created.code, 0, created.stderr);
      assert.equal(await renew(created), 'none');
      await assertServes(created);
    }
  });

  test('cert create reports a CA that shortens the lifetime, and refuses one that may not sign', async () => {
    const soon = pki.authority('soon', root, { days: 100 });
    const [shortened, refused] = await Promise.all([
      createWith(chain(pki.authority('below', soon), soon)),
      createWith(
        pki.authority('constrained', root, { extensions: ['nameConstraints=excluded;IP:127.0.0.0/255.0.0.0'] }),
      ),
    ]);
    assert.equal(new X509Certificate(shortened.cert).validTo, new X509Certificate(soon.cert).validTo);
    assert.match(shortened.stderr, /less than 365 days.*the CA expires/);
    assert.match(refused.stderr, /cannot sign with .*excluded subtree/);
    assert.equal(refused.cert, '');
  });
});
