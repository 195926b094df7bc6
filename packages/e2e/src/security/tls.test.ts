import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createServer } from 'node:tls';
import { connect } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath, createAuthority, issueCertificate, startMember } from '@conclave/server';

const host = '127.0.0.1';
const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const { authority, ca, endpoints } = cluster;
const inDirectory = (...names: string[]): string => join(cluster.directory.path, ...names);

async function waitForAlarm(pattern: RegExp): Promise<void> {
  const detail = (): string =>
    cluster.member(1).member.stats.alarmMonitor.alarms.find(({ kind }) => kind === 'certificate')?.detail ?? 'none';
  await waitFor(() => pattern.test(detail()), waitTimeoutMs, detail);
}

test('each TLS mistake fails with its remedy', async (context) => {
  const port = cluster.member(1).clientPort;
  const plain = createTcpServer((socket) =>
    socket
      .on('error', () => {})
      .resume()
      .end('HTTP/1.1 400 Bad Request\r\n\r\n'),
  );
  await once(plain.listen(0, host), 'listening');
  context.after(() => plain.close());
  for (const [options, message] of [
    [{ endpoints }, /certificate.*the ca option, --ca or \$CONCLAVE_CA/],
    [{ endpoints, ca: (await createAuthority('test', 1)).cert }, /certificate.*the ca option/],
    [{ endpoints, ca: '/etc/ca.crt' }, /ca must contain PEM certificates/],
    [{ endpoints: [`wss://localhost:${port}`], ca }, /localhost.*add this host to the certificate/],
    [{ endpoints: [`wss://${host}:${cluster.member(1).peerPort}`], ca }, /may be the port for peers/],
    [{ endpoints: [`ws://${host}:${port}`] }, /requires TLS: use wss:/],
    [{ endpoints: [`wss://${host}:${(plain.address() as AddressInfo).port}`] }, /does not speak TLS: use ws:/],
  ] as const) {
    await assert.rejects(connect(options), { code: 'INVALID_ARGUMENT', message });
  }
});

test('the SDK resumes its TLS session when it connects again', async (context) => {
  const resumed: boolean[] = [];
  const server = createServer(await issueCertificate(authority, [host], 1), (socket) => {
    resumed.push(socket.isSessionReused());
    socket.on('error', () => {}).once('data', () => socket.end());
  });
  await once(server.listen(0, host), 'listening');
  context.after(() => server.close());
  const url = `wss://${host}:${(server.address() as AddressInfo).port}`;
  await using _client = await connect({ endpoints: [url], ca, waitForReady: false });
  await waitFor(
    () => resumed.includes(true),
    waitTimeoutMs,
    () => resumed.join(),
  );
});

test('a bad certificate stops only a first start: later it raises an alarm until the files are repaired', async () => {
  cluster.writeCertificate(await issueCertificate(authority, ['other.example'], 365));
  const firstStart = startMember({ ...cluster.optionsOf(1), directory: inDirectory('new') });
  await assert.rejects(firstStart, /does not cover 127.0.0.1.*DNS:other.example/);
  await cluster.member(1).reloadCertificate();
  await waitForAlarm(/is ignored because it does not cover/);
  assert.equal((await cluster.request('/livez')).status, 200);

  await cluster.member(1).stop();
  cluster.writeCertificate({ cert: 'garbage', key: 'garbage' });
  await cluster.run(1);
  await waitForAlarm(/cannot read a certificate/);
  await assert.rejects(cluster.request('/livez'));
  await using local = await connect({ endpoints: [`unix:${adminSocketPath(cluster.optionsOf(1).directory)}`] });
  await local.put('still', 'voting');
  assert.equal((await whoami(local)).principal, 'host/1');

  cluster.writeCertificate(await issueCertificate(authority, [host], 365));
  await cluster.member(1).reloadCertificate();
  await waitForAlarm(/^none$/);
  await cluster.admin.put('repaired', 'yes');
});

test('cert create keeps its CA and writes private keys, and a bundle covers a change of the CA', async () => {
  const create = async (...hosts: string[]) => runConclave(['cert', 'create', inDirectory('pki'), ...hosts]);
  const read = (name: string): string => readFileSync(inDirectory('pki', name), 'utf8');
  assert.match((await create('db1:7400')).stderr, /without a port, got "db1:7400"/);
  assert.equal((await create('*.db.example,2001:db8::1')).code, 0);
  assert.equal(new X509Certificate(read('_.db.example.crt')).checkIP('2001:db8::1'), '2001:db8::1');
  const newCa = read('ca.crt');
  assert.equal((await create('ca', `db1,${host}`)).code, 0);
  assert.equal(read('ca.crt'), newCa);
  for (const key of ['ca.key', 'db1.key']) assert.equal(statSync(inDirectory('pki', key)).mode & 0o777, 0o600);

  const bundle = inDirectory('bundle.crt');
  writeFileSync(bundle, ca + newCa);
  assert.equal((await cluster.request('/livez', { ca: ca + newCa })).status, 200);
  cluster.writeCertificate({ cert: read('db1.crt'), key: read('db1.key') });
  await cluster.member(1).reloadCertificate();
  const env = cluster.environment;
  assert.match((await runConclave(['status'], { env })).stderr, /Trust the cluster's certificate authority/);
  const { code, stderr } = await runConclave(['--ca', bundle, 'status'], { env });
  assert.equal(code, 0, stderr);
});

test('dev --secure works in a long path, and reuses its token after a crash', async () => {
  const data = inDirectory('long'.repeat(30));
  const tokens = new Set<string>();
  for (let start = 0; start < 2; start++) {
    const args = ['dev', '--secure', '--json', '--members', '1', '--port', '0', '--data', data];
    await using dev = conclave(args, { env: { TMPDIR: cluster.directory.path } });
    const ready = JSON.parse(await dev.line(/"ready"/, waitTimeoutMs)) as {
      endpoints: string[];
      ca: string;
      tokenFile: string;
    };
    const options = { endpoints: ready.endpoints, ca: readFileSync(ready.ca) };
    await assert.rejects(connect(options), { code: 'UNAUTHENTICATED' });
    const credentials = readFileSync(ready.tokenFile, 'utf8').trim();
    tokens.add(credentials);
    await using client = await connect({ ...options, credentials });
    assert.deepEqual((await whoami(client)).roles, ['admin']);
    const member = join(data, 'secure/member-1');
    for (const path of [ready.tokenFile, join(member, 'admin.sock')]) assert.equal(statSync(path).mode & 0o777, 0o600);
    await (await connect({ endpoints: [`unix:${adminSocketPath(member)}`] })).close();
  }
  assert.equal(tokens.size, 1);
});
