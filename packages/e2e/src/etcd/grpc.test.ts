// The gRPC transport: framing, metadata, credentials, the shared port, and members that stop or lose their leader.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { after, before, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { createToken, revokeToken } from '@conclave/client/admin';
import { frameTypes, grpcMessage, preface, protobuf } from '@conclave/harness/attacks/grpc-frames';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { DiskMonitor } from '@conclave/member/src/replication/disk-monitor.ts';
import { until } from '@conclave/member/testing/until.ts';
import { issueCertificate } from '@conclave/server';
import { Etcd3 } from 'etcd3';
import { GrpcClient, paths } from './grpc-client.ts';

let secure: SecureCluster;
before(async () => {
  secure = await SecureCluster.start({ member: { etcd: true } });
  // grpc-js sends an IP address as the server name, which Node.js 26 refuses.
  secure.writeCertificate(await issueCertificate(secure.authority, ['127.0.0.1', 'localhost'], 365));
  await secure.member(1).reloadCertificate();
});
after(async () => secure[Symbol.asyncDispose]());

const dial = (token?: string): GrpcClient =>
  new GrpcClient(secure.endpoints[0]!, { ca: secure.ca }, token === undefined ? {} : { token });
const signIn = (password: string): Etcd3 =>
  new Etcd3({
    hosts: `https://localhost:${secure.member(1).clientPort}`,
    credentials: { rootCertificate: Buffer.from(secure.ca) },
    auth: { username: 'ignored', password },
  });

const key = protobuf({ 1: 'key' });
const watchKey = protobuf({ 1: key });
const denied = '7 etcdserver: permission denied';

test('a library signs in with a token as its password, and shares keys with the SDK', async (t) => {
  const etcd = signIn(await secure.tokenFor('library', 'keys read,write library/'));
  t.after(() => etcd.close());
  const large = 'x'.repeat(1_500_000);
  await etcd.put('library/large').value(large);
  assert.equal(await etcd.get('library/large').string(), large);
  // More than the 1,000 resets that node:http2 allows at once, in case the library resets each finished stream.
  const put = async (i: number): Promise<unknown> => etcd.put(`library/${i}`).value(i).exec();
  for (let first = 0; first < 1_500; first += 250)
    await Promise.all(Array.from({ length: 250 }, async (_, i) => put(first + i)));
  assert.deepEqual((await secure.admin.get('library/1499'))?.value, new TextEncoder().encode('1499'));
});

test('a token is accepted in either header, with or without Bearer', async () => {
  using client = dial();
  const token = secure.adminToken;
  for (const metadata of [
    { token },
    { token: [token, token] },
    { authorization: token },
    { authorization: `Bearer ${token}` },
  ])
    assert.equal(await client.call(paths.range, key, metadata), 'OK');
});

test("bad credentials get etcd's errors, and do not affect other calls on the connection", async () => {
  using client = dial();
  const watch = await client.start(paths.watch, { token: secure.adminToken }).send(watchKey).responded();
  assert.equal(await client.call(paths.range, key), '3 etcdserver: user name is empty');
  for (const token of ['a', 'b', 'c', 'd', 'not.a.jwt'])
    assert.equal(await client.call(paths.range, key, { token }), '16 etcdserver: invalid auth token');
  for (const password of ['wrong', '']) {
    const status = await client.call(paths.authenticate, protobuf({ 1: 'root', 2: password }));
    assert.equal(status, '3 etcdserver: authentication failed, invalid user ID or password');
  }
  // clientv3 sends its old token along when it signs in again.
  assert.equal(await client.call(paths.authenticate, protobuf({ 2: secure.adminToken }), { token: 'old' }), 'OK');
  assert.equal(watch.outcome, null);
});

test('revoking a token ends its streams', async () => {
  const { id, token } = await createToken(secure.admin, 'leaver', { roles: ['admin'] });
  using client = dial(token);
  const watch = await client.start(paths.watch).send(watchKey).responded();
  await revokeToken(secure.admin, id);
  assert.equal(await watch.status, '16 etcdserver: invalid auth token');
  assert.equal(await client.call(paths.range, key), '16 etcdserver: invalid auth token');
});

test('a token beyond the limit displaces an idle login, but never a busy one', async () => {
  using client = dial();
  // The calls wait for each other, so the last one needs the time of all.
  const create = async (_: unknown, i: number) =>
    (await createToken(secure.admin, `tenant-${i}`, { roles: ['admin'], timeoutMs: 120_000 })).token;
  const [idle, extra, ...tokens] = await Promise.all(Array.from({ length: 1_026 }, create));
  const watch = async (token?: string) => client.start(paths.watch, { token }).send(watchKey).responded();
  assert.equal(await client.call(paths.range, key, { token: idle }), 'OK');
  const watches = await Promise.all(tokens.map(watch));
  assert.equal(await (await watch(extra)).status, '14 a connection can use 1024 tokens at a time');
  assert.deepEqual(new Set(watches.map(({ outcome }) => outcome)), new Set([null]));
});

test('each call is refused without its permission, and without credentials', async (t) => {
  const owner = signIn(secure.adminToken);
  t.after(() => owner.close());
  const lease = Number((await owner.leaseClient.leaseGrant({ TTL: 600 })).ID);
  const leader = protobuf({ 1: 'name', 2: 'name/1', 3: 2, 4: lease });
  const guarded: Readonly<Record<string, Buffer>> = {
    'etcdserverpb.KV/Range': key,
    'etcdserverpb.KV/RangeStream': key,
    'etcdserverpb.KV/Put': key,
    'etcdserverpb.KV/DeleteRange': key,
    'etcdserverpb.KV/Txn': protobuf({ 3: protobuf({ 2: key }) }),
    'etcdserverpb.KV/Compact': protobuf({ 1: 2 }),
    'etcdserverpb.Lease/LeaseRevoke': protobuf({ 1: lease }),
    'etcdserverpb.Lease/LeaseKeepAlive': protobuf({ 1: lease }),
    'etcdserverpb.Lease/LeaseTimeToLive': protobuf({ 1: lease }),
    'etcdserverpb.Lease/LeaseLeases': protobuf({}),
    'etcdserverpb.Maintenance/Status': protobuf({}),
    'etcdserverpb.Maintenance/Alarm': protobuf({}),
    'v3lockpb.Lock/Lock': protobuf({ 1: 'name', 2: lease }),
    'v3lockpb.Lock/Unlock': key,
    'v3electionpb.Election/Campaign': protobuf({ 1: 'name', 2: lease }),
    'v3electionpb.Election/Proclaim': protobuf({ 1: leader }),
    'v3electionpb.Election/Leader': key,
    'v3electionpb.Election/Observe': key,
    'v3electionpb.Election/Resign': protobuf({ 1: leader }),
  };
  const open = ['Lease/LeaseGrant', 'Cluster/MemberList', 'Maintenance/Defragment', 'Auth/AuthStatus'].map(
    (name) => `etcdserverpb.${name}`,
  );
  using client = dial(await secure.tokenFor('outsider', 'keys read,write elsewhere/'));
  using anonymous = dial();
  for (const [name, request] of Object.entries(guarded))
    assert.equal(await client.call(`/${name}`, request), denied, name);
  for (const name of open) assert.equal(await client.call(`/${name}`, protobuf({})), 'OK', name);
  const watch = await client.start(paths.watch).send(watchKey).responded();
  assert.match(watch.received.toString(), /etcdserver: permission denied/);
  for (const name of [...Object.keys(guarded), ...open, 'etcdserverpb.Watch/Watch'])
    assert.equal(await anonymous.call(`/${name}`, key), '3 etcdserver: user name is empty', name);
});

test('AuthStatus reports that access rules are enforced', async () => {
  using client = dial(secure.adminToken);
  const call = client.start(paths.authStatus).end(protobuf({}));
  assert.deepEqual([await call.status, call.bodies], ['OK', [protobuf({ 2: 1 })]]);
});

test('a low disk raises NOSPACE, which ends only when the disk has room again', async (t) => {
  const etcd = signIn(secure.adminToken);
  t.after(() => etcd.close());
  using client = dial(secure.adminToken);
  const alarms = async (action: 'Get' | 'Deactivate') => (await etcd.maintenance.alarm({ action })).alarms;
  const isLow = t.mock.getter(DiskMonitor.prototype, 'isLow', () => true);
  await until(async () => (await client.call(paths.put, key)) === '8 etcdserver: mvcc: database space exceeded');
  await until(async () => (await alarms('Get')).length > 0);
  assert.deepEqual(await alarms('Get'), [{ memberID: '1', alarm: 'Nospace' }]);
  assert.deepEqual((await etcd.maintenance.status()).errors, ['memberID:1 alarm:NOSPACE ']);
  await assert.rejects(alarms('Deactivate'), /12 UNIMPLEMENTED: .* when the disk has room again/);
  isLow.mock.restore();
  await until(async () => (await client.call(paths.put, key)) === 'OK' && (await alarms('Get')).length === 0);
});

test('a malformed call gets a status that says what is wrong', async () => {
  using client = dial(secure.adminToken);
  const send = async (body: Buffer): Promise<string> => {
    const call = client.start(paths.range);
    call.stream.end(body);
    return call.status;
  };
  assert.equal(await client.call('/etcdserverpb.Auth/50%', key), '12 Conclave does not serve /etcdserverpb.Auth/50%');
  assert.equal(await client.call(paths.range, key, { 'grpc-encoding': 'gzip' }), '12 compression is not supported');
  assert.equal(await send(Buffer.of(1, 0, 0, 0, 0)), '12 compression is not supported');
  assert.equal(await send(Buffer.alloc(0)), '13 the call ended without a request');
  assert.equal(await send(grpcMessage(key, 100)), '13 the call ended in the middle of a request');
  assert.match(await send(grpcMessage(Buffer.of(0x0a, 0x7f))), /^13 grpc: error unmarshalling request/);
  assert.match(await client.call(paths.range, key, { 'grpc-timeout': '1 hour' }), /^13 grpc-timeout .* got "1 hour"$/);
  for (const [metadata, status] of [
    [{ 'content-type': 'application/grpc-web' }, 404],
    [{ origin: 'https://evil.example' }, 403],
  ] as const) {
    const [headers] = await once(client.start(paths.range, metadata).end(key).stream, 'response');
    assert.equal(headers[':status'], status);
  }
});

test('a request can arrive one byte at a time, and a stream sends its headers before any request', async () => {
  using client = dial(secure.adminToken);
  const watch = client.start(paths.watch);
  await once(watch.stream, 'response');
  for (const byte of grpcMessage(watchKey)) await new Promise((sent) => watch.stream.write(Buffer.of(byte), sent));
  assert.equal((await watch.responded()).outcome, null);
});

test('a waiting Lock leaves the queue at its deadline, and when its connection closes', async () => {
  const waiters = async (): Promise<number> => (await secure.admin.list('queue/')).entries.length - 1;
  using client = dial(secure.adminToken);
  const request = protobuf({ 1: 'queue' });
  assert.equal(await client.call(paths.lock, request), 'OK');
  // The deadline must outlast the write that joins the queue, also on a busy machine.
  assert.equal(await client.call(paths.lock, request, { 'grpc-timeout': '3S' }), '4 context deadline exceeded');
  await until(async () => (await waiters()) === 0);
  client.start(paths.lock).send(request);
  await until(async () => (await waiters()) === 1);
  client.session.destroy();
  await until(async () => (await waiters()) === 0);
});

test('the port follows the client that prefers HTTP/1.1, and recognizes a preface that arrives in pieces', async (t) => {
  const options = { host: '127.0.0.1', port: secure.member(1).clientPort, ca: secure.ca };
  const socket = connectTls({ ...options, ALPNProtocols: ['http/1.1', 'h2'] });
  t.after(() => socket.destroy());
  await once(socket, 'secureConnect');
  assert.equal(socket.alpnProtocol, 'http/1.1');
  for (const byte of preface()) await new Promise((sent) => socket.write(Buffer.of(byte), sent));
  const [response] = (await once(socket, 'data')) as [Buffer];
  assert.equal(response[3], frameTypes.settings);
});

test('without --etcd, a member tells gRPC clients so, and does not load the adapter', async (t) => {
  // The member fails to start if it imports the adapter, which is the only code with an import of node:http2.
  const toUrl = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;
  const hook = `export const resolve = (name, context, next) => name === "node:http2" ? null : next(name, context)`;
  const env = { NODE_OPTIONS: `--import=${toUrl(`(await import("node:module")).register("${toUrl(hook)}")`)}` };
  await using cluster = await ProcessCluster.start({ members: 1, env });
  const etcd = new Etcd3({ hosts: cluster.endpoint(1).replace('ws', 'http') });
  t.after(() => etcd.close());
  await assert.rejects(etcd.get('key').string(), /12 UNIMPLEMENTED: .* start it with --etcd/);
  const json = await fetch(`${cluster.endpoint(1).replace('ws', 'http')}/v3/kv/put`, { method: 'POST', body: '{}' });
  assert.match(await json.text(), /start it with --etcd/);
  using plain = new GrpcClient(cluster.endpoint(1));
  const [headers] = await once(plain.session.request({ ':path': '/readyz' }), 'response');
  assert.equal(headers[':status'], 505);
  // A method of HTTP/1.1 can start like the preface.
  const socket = connectTcp(Number(new URL(cluster.endpoint(1)).port), '127.0.0.1');
  t.after(() => socket.destroy());
  for (const part of ['PR', 'OPFIND / HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n'])
    await new Promise((sent) => socket.write(part, sent));
  assert.match(String(await once(socket, 'data')), /^HTTP\/1.1 405/);
});

test('a member without a leader fails the calls that need one', async () => {
  await using cluster = await ProcessCluster.start({ members: 2, etcd: true, electionMs: 1_500 });
  using isolated = new GrpcClient(cluster.endpoint(1));
  const status = await isolated.call(paths.authenticate, protobuf({ 2: 'any' }));
  assert.equal(status, '9 etcdserver: authentication is not enabled');
  const authStatus = isolated.start(paths.authStatus).end(protobuf({}));
  assert.deepEqual([await authStatus.status, authStatus.bodies], ['OK', [protobuf({})]]);
  const patient = await isolated.start(paths.watch).send(watchKey).responded();
  const impatient = await isolated.start(paths.watch, { hasleader: 'true' }).send(watchKey).responded();
  await cluster.kill(2);
  assert.equal(await impatient.status, '14 etcdserver: no leader');
  assert.equal(await isolated.call(paths.range, key, { hasleader: 'true' }), '14 etcdserver: no leader');
  assert.match(await isolated.call(paths.range, key, { 'grpc-timeout': '100m' }), /^1?4 /);
  assert.equal(await isolated.call(paths.range, protobuf({ 1: 'key', 7: 1 })), 'OK', 'a serializable read');
  assert.equal(patient.outcome, null);
  const health = await fetch(`${cluster.endpoint(1).replace('ws', 'http')}/health`);
  assert.deepEqual([health.status, await health.json()], [503, { health: 'false' }]);
});

// This test stops the shared member, so it comes last.
test('a stopping member sends GOAWAY, finishes its writes, and then ends its streams', async (t) => {
  using client = dial(secure.adminToken);
  const watch = await client.start(paths.watch).send(watchKey).responded();
  const { service } = secure.member(1).member;
  const submit = t.mock.method(service, 'submit', () => {});
  const put = client.call(paths.put, key);
  await until(() => submit.mock.calls.some(({ arguments: [, call] }) => call?.type === 'mutate'));
  submit.mock.restore();
  await Promise.race([secure.member(1).stop(), once(client.session, 'goaway')]);
  for (const call of submit.mock.calls) service.submit(...(call.arguments as Parameters<typeof service.submit>));
  assert.equal(await put, 'OK');
  assert.equal(await watch.status, '14 etcdserver: server stopped');
});
