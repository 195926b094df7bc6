import assert from 'node:assert/strict';
import dns from 'node:dns/promises';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createAuthority, issueCertificate, mergeConfiguration } from '@conclave/server';
import { assertReachable, configure, withValidCertificate } from './configuration.ts';

const cluster = 'production';

test('a founder with an IPv6 address listens on IPv6, and finds the files that `cert create` wrote', () => {
  const fields = configure({ host: 'fd00::2', cluster, founders: ['db1.example', 'fd00::2'] }, {});
  const { id, listen, members, tlsCert } = mergeConfiguration([fields]);
  assert.deepEqual([id, listen, tlsCert], [2, '[::]:7400', 'fd00__2.crt']);
  assert.deepEqual(members[1], { id: 2, clientUrl: 'wss://[fd00::2]:7400', peerUrl: 'wss://[fd00::2]:7500' });
});

test("a new place replaces the server's identity, and keeps the operator's settings", () => {
  const own = { etcd: true, tlsCert: '/etc/ssl/db1.pem' };
  const founder = { ...configure({ host: 'db1', cluster, founders: ['db1'] }, {}), ...own };
  const joiner = configure({ host: 'db1', token: 'token' }, founder);
  const { etcd, foundingSecret, id, join: token, members } = mergeConfiguration([joiner]);
  assert.deepEqual([token, id, foundingSecret, members, etcd], ['token', undefined, undefined, [], true]);
  assert.deepEqual(configure({ host: 'db1', cluster, founders: ['db1'] }, joiner), founder);
});

test('a server that moves to IPv6 listens there, unless the operator has chosen the address', () => {
  const before = { ...configure({ host: '10.0.0.3', token: 'token' }, {}), listenPeer: '192.168.0.3:7500' };
  const { listen, listenPeer } = configure({ host: 'fd00::3', token: 'token' }, before);
  assert.deepEqual([listen, listenPeer], ['[::]:7400', '192.168.0.3:7500']);
});

test('a certificate stays for as long as it is valid for the host', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'conclave-service-'));
  const authority = await createAuthority(cluster, 1);
  for (const [name, hosts] of Object.entries({ shared: ['db1', 'db2'], db2: ['db2'], db3: ['db3'] })) {
    const { cert, key } = await issueCertificate(authority, hosts, 1);
    writeFileSync(join(directory.path, `${name}.crt`), cert);
    writeFileSync(join(directory.path, `${name}.key`), key);
  }
  const moveTo = async (host: string) =>
    withValidCertificate({ tlsCert: 'shared.crt', tlsKey: 'shared.key' }, host, directory.path);
  assert.equal((await moveTo('db2'))['tlsCert'], 'shared.crt');
  assert.deepEqual(await moveTo('db3'), { tlsCert: 'db3.crt', tlsKey: 'db3.key' });
  await assert.rejects(moveTo('db4'), /shared\.crt does not cover db4.*, and .*db4\.crt/);
});

test('a DNS name may have only an IPv6 address, so its member listens on both families if it can', () => {
  const listenOf = (host: string, hasIpv6: boolean) => configure({ host, token: 'token' }, {}, hasIpv6)['listen'];
  assert.deepEqual(
    [listenOf('db1', true), listenOf('db1', false), listenOf('10.0.0.1', true)],
    ['[::]:7400', '0.0.0.0:7400', '0.0.0.0:7400'],
  );
});

test('IPv6 on the loopback interface is enough to listen on both families', (context) => {
  const { mock } = context.mock.method(os, 'networkInterfaces', () => ({ lo: [{ family: 'IPv6', internal: true }] }));
  syncBuiltinESMExports();
  const { listen, listenPeer } = configure({ host: 'db1', token: 'token' }, {});
  mock.restore();
  syncBuiltinESMExports();
  assert.deepEqual([listen, listenPeer], ['[::]:7400', '[::]:7500']);
});

test('a name with only IPv6 addresses is refused if the member would listen on IPv4', async (context) => {
  const addresses = [{ family: 6 }];
  context.mock.method(dns, 'lookup', async () => addresses);
  const place = { host: 'db1', cluster, founders: ['db1'] };
  const fields = configure(place, {}, false);
  await assert.rejects(assertReachable(fields, place), /0\.0\.0\.0:7400, but wss:..db1:7400 has no IPv4 address/);
  addresses.push({ family: 4 });
  await assertReachable(fields, place);
});
