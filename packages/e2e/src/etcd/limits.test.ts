// One hostile client for each limit of the etcd API. The member runs in this process, so the tests can see its pools
// and advance its timeouts. `overload/transport.test.ts` shows that floods of these clients do not hurt others.
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { constants } from 'node:http2';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';
import { after, afterEach, before, mock, test } from 'node:test';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { EtcdApi } from '@conclave/etcd';
import {
  callFrames,
  deepTransaction,
  frame,
  frameFlags,
  frameTypes,
  grpcMessage,
  headerBlock,
  preface,
  protobuf,
  repeat,
  wideTransaction,
} from '@conclave/harness/attacks/grpc-frames';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { type Member, memberBounds } from '@conclave/member';
import { until } from '@conclave/member/testing/until.ts';
import { ProtocolError } from '@conclave/protocol';
import { GrpcStream } from '@conclave/server/src/net/grpc-stream.ts';
import { type GrpcCall, GrpcClient, paths } from './grpc-client.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const mebibyte = 1_048_576;
const key = protobuf({ 1: 'key' });
const tooManyRequests = '8 etcdserver: too many requests';
const tooLarge = '3 etcdserver: request is too large';

// The member's timer no longer sweeps, so that only `pass` advances the timeouts.
const sweep = Reflect.get(EtcdApi.prototype, 'sweep');
const skippedSweeps = mock.method(EtcdApi.prototype, 'sweep', () => {}).mock;

let cluster: SecureCluster;
let pools: Member['admission']['pools'];
let token: string;

before(async () => {
  cluster = await SecureCluster.start({ member: { etcd: true, memoryBudgetMib: 1_024 } });
  pools = cluster.member(1).member.admission.pools;
  token = await cluster.tokenFor('hostile', 'keys read,write *');
  for (let i = 0; i < 12; i++) await cluster.admin.put(`large/${i}`, 'x'.repeat(mebibyte));
  await until(() => skippedSweeps.callCount() > 0);
});
after(async () => cluster[Symbol.asyncDispose]());

afterEach(async () => {
  const { service } = cluster.member(1).member;
  const isReleased = (): boolean =>
    [pools.calls, pools.lists, pools.input, pools.output, pools.requests].every(({ used }) => !used);
  await until(() => isReleased() && service.counts.connections === 1 && service.counts.watches === 0);
});

function dial(credentials: string | null = token, settings = {}): GrpcClient {
  const options = { ca: cluster.ca, settings, maxSendHeaderBlockLength: mebibyte };
  return new GrpcClient(cluster.endpoints[0]!, options, credentials === null ? {} : { token: credentials });
}

/** Sends the preface and `frames`, and then neither reads nor responds. */
function dialRaw(...frames: readonly Buffer[]): TLSSocket & Disposable {
  const socket = connectTls({ host: '127.0.0.1', port: cluster.member(1).clientPort, ca: cluster.ca });
  socket.on('error', () => {}).write(Buffer.concat([preface(), ...frames]));
  return Object.assign(socket, { [Symbol.dispose]: () => void socket.destroy() });
}

/** Sends a JSON request. Resolves with its response, which is not read yet. */
async function post(path: string, body: object): Promise<IncomingMessage> {
  const options = { method: 'POST', ca: cluster.ca, agent: false, headers: { authorization: token } };
  const sent = request(new URL(path, cluster.endpoints[0]!.replace(/^ws/, 'http')), options);
  return new Promise((resolve) => sent.end(JSON.stringify(body)).once('response', resolve));
}

/** Advances the timeouts of the etcd API, while `client` shows that it is alive. */
async function pass(seconds: number, client?: GrpcClient): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    for (let ms = 0; ms < 1_000; ms += memberBounds.sweepMs) sweep.call(skippedSweeps.calls[0]!.this);
    await client?.ping();
  }
}

/** Keeps the hostile client's requests from the member until it is disposed. The admin's keepalives pass. */
function holdRequests(): Disposable & { count(): number } {
  const { service } = cluster.member(1).member;
  const submit = service.submit.bind(service);
  const held: Parameters<typeof submit>[] = [];
  service.submit = (...args) => (args[0].author === 'hostile' ? void held.push(args) : submit(...args));
  const release = (): void => {
    service.submit = submit;
    for (const args of held.splice(0)) submit(...args);
  };
  return { count: () => held.length, [Symbol.dispose]: release };
}

/** Starts the calls in steps, because Node.js ends its own session if that has over 5,000 frames to send. */
async function startCalls(client: GrpcClient, count: number, start: () => GrpcCall): Promise<GrpcCall[]> {
  const calls: GrpcCall[] = [];
  while (calls.length < count) if (calls.push(start()) % 1_000 === 0) await client.ping();
  return calls;
}

const ended = (calls: readonly GrpcCall[]): string[] => calls.flatMap(({ outcome }) => outcome ?? []);

test('an idle connection stays open if it answers pings, and is closed if it does not', async () => {
  using idle = dial();
  await idle.ping();
  using dead = dialRaw();
  await once(dead.resume(), 'data');
  for (let i = 0; i < 3; i++) {
    const pinged = once(idle.session, 'ping');
    await pass(11);
    await pinged;
    await idle.ping();
  }
  await until(() => dead.destroyed);
  assert.equal(await idle.call(paths.range, key), 'OK');
});

test('a client that sends pings and reads nothing is not read either', async () => {
  using socket = dialRaw();
  const pings = repeat(frame(frameTypes.ping, frameFlags.none, 0, Buffer.alloc(8)), 4_000);
  // The kernel's buffers take some megabytes in each direction.
  socket.write(repeat(pings, 500));
  await until(() => pools.input.used > 0);
  using client = dial();
  for (let i = 0; i < 20; i++) {
    assert.equal(await client.call(paths.range, key), 'OK');
    assert.ok(pools.input.used < mebibyte, `${pools.input.used} bytes of input are waiting`);
  }
});

test('endless headers close the connection', async () => {
  const start = frame(frameTypes.headers, frameFlags.none, 1, headerBlock(paths.range));
  using socket = dialRaw(start, repeat(frame(frameTypes.continuation, frameFlags.none, 1), 1_000));
  await until(() => socket.resume().destroyed);
});

test('a connection has 5,120 calls, and a canceled one counts until the member has responded', async () => {
  using client = dial();
  await client.ping();
  assert.equal(client.session.remoteSettings.maxConcurrentStreams, 5_120);
  using held = holdRequests();
  const calls = await startCalls(client, 5_120, () => client.start(paths.range).send(key));
  await until(() => held.count() === calls.length);
  for (const { stream } of calls.slice(0, 100)) stream.close(constants.NGHTTP2_CANCEL);
  await client.ping();
  assert.equal(await client.call(paths.range, key), tooManyRequests);
  held[Symbol.dispose]();
  assert.deepEqual(new Set(await Promise.all(calls.slice(100).map(async ({ status }) => status))), new Set(['OK']));
  assert.equal(await client.call(paths.range, key), 'OK');
});

test('calls that last cannot fill a connection, so its client never queues the others forever (etcd #8238)', async () => {
  using client = dial();
  const lasting = await startCalls(client, 5_200, () => client.start(paths.keepAlive));
  await until(() => ended(lasting).length === 5_200 - 4_096);
  assert.deepEqual(new Set(ended(lasting)), new Set([tooManyRequests]));
  assert.equal(await client.call(paths.lock, key), tooManyRequests);
  assert.equal(await client.call(paths.range, key), 'OK');
});

test('a refused stream is closed, however much its client sends', async () => {
  using client = dial();
  const plain = [{ ':method': 'HEAD' }, { ':method': 'GET' }];
  const refusals = [...plain, { ':path': '/' }, { token: 'wrong' }, { te: 'trailers' }];
  const calls = refusals.map((headers) => client.start(paths.put, headers));
  for (const { stream } of calls) stream.write(grpcMessage(Buffer.alloc(10_000), 3 * mebibyte));
  await until(() => calls.every(({ stream }) => stream.closed));
  assert.ok(!ended(calls.slice(plain.length)).includes('reset'), 'each gRPC client learns the reason');
});

test('a refusal is short, and counts until it has been sent', async (t) => {
  using client = dial(null);
  await client.ping();
  const account = pools.input.open({ client: 'none', connection: 1 });
  const add = t.mock.method(Object.getPrototypeOf(account) as typeof account, 'add');
  const statuses = await Promise.all(Array.from({ length: 20 }, async () => client.call(`/${'%'.repeat(3_000)}`, key)));
  assert.deepEqual(new Set(statuses), new Set([`12 Conclave does not serve /${'%'.repeat(63)}`]));
  assert.ok(
    add.mock.calls.some(({ arguments: [amount] }) => amount === 6_144),
    'the pool counts each stream',
  );
});

test('metadata is limited to 32 KiB, even before the client has acknowledged that', async () => {
  using client = dial();
  const early = await client.call(paths.range, key, { padding: 'x'.repeat(33_000) });
  assert.match(early, /^8 the metadata has \d+ bytes, the limit is 32768$/);
  assert.equal(await client.call(paths.range, key, { padding: 'x'.repeat(31_000) }), 'OK');
  assert.notEqual(await client.call(paths.range, key, { padding: 'x'.repeat(33_000) }), 'OK');
});

test('a request is refused by its length prefix', async () => {
  using client = dial();
  const limits = [
    [paths.put, 2 * mebibyte],
    [paths.watch, 2 * mebibyte],
    [paths.authenticate, 65_536],
  ] as const;
  for (const [path, limit] of limits) {
    const call = client.start(path);
    call.stream.write(grpcMessage(key, limit + 1));
    assert.equal(await call.status, tooLarge);
  }
});

test('a request must arrive within 30 seconds, but a stream may be silent', async () => {
  using client = dial();
  const silent = client.start(paths.watch);
  const slow = [client.start(paths.put), client.start(paths.put), client.start(paths.watch)];
  for (const { stream } of slow.slice(1)) stream.write(grpcMessage(key, 100));
  await client.ping();
  await pass(29, client);
  assert.deepEqual(ended(slow), []);
  await pass(2, client);
  for (const { status } of slow) assert.equal(await status, '14 etcdserver: request timed out');
  assert.equal(silent.outcome, null);
});

test('a JSON observer outlasts the timeout for requests', async () => {
  await cluster.admin.put('election/1', 'old');
  const response = await post('/v3/election/observe', { name: btoa('election') });
  await once(response, 'data');
  await pass(31);
  const next = once(response, 'data');
  await cluster.admin.put('election/1', 'new');
  assert.match(String(await next), new RegExp(`"value":"${btoa('new')}"`));
  response.on('error', () => {}).destroy();
});

test("the JSON calls that wait for other clients are exempt from the port's timeout", async (t) => {
  const exempt: string[] = [];
  const spy = (event: unknown): void => {
    const { socket, request: received } = event as { socket: { keepOpen(): void }; request: IncomingMessage };
    t.mock.method(socket, 'keepOpen', () => void exempt.push(received.url!));
  };
  subscribe('http.server.request.start', spy);
  t.after(() => unsubscribe('http.server.request.start', spy));
  const waiting = ['/v3/watch', '/v3/lock/lock', '/v3/election/campaign', '/v3/election/observe'];
  // Each request is malformed, so it gets a response at once.
  for (const path of [...waiting, '/v3/kv/range', '/v3/lock/unlock']) await json(await post(path, []));
  assert.deepEqual(exempt, waiting);
});

test('small requests cannot decode into huge ones', async () => {
  using client = dial();
  assert.match(await client.call(paths.txn, wideTransaction()), /^3 etcdserver: too many operations in txn request: /);
  assert.match(await client.call(paths.txn, deepTransaction(5_000)), /^13 .*depth/);
});

test('unfinished requests get only a fair share of memory, and others are still served', async () => {
  using client = dial();
  const calls = Array.from({ length: 100 }, () => client.start(paths.put));
  for (const { stream } of calls) stream.write(grpcMessage(Buffer.alloc(10_000), 2 * mebibyte));
  await until(() => ended(calls).length > 70);
  assert.deepEqual(new Set(ended(calls)), new Set([tooManyRequests]));
  assert.ok(pools.calls.used < pools.calls.limits.total / 2, `${pools.calls.used} bytes are in use`);
  const put = protobuf({ 1: 'key', 2: 'x'.repeat(mebibyte) });
  using other = dial(cluster.adminToken);
  assert.equal(await other.call(paths.put, put), 'OK');
  assert.equal(await client.call(paths.put, put, { token: cluster.adminToken }), 'OK', 'as behind a proxy');
  await cluster.admin.delete('key');
});

function bufferBytes(): number {
  // The second collection waits until the buffers of the first are freed.
  for (let i = 0; i < 2; i++) collect();
  return process.memoryUsage().arrayBuffers;
}

test("a waiting observer does not keep the leader's value in memory", async () => {
  const count = 32;
  await cluster.admin.put('election/1', 'x'.repeat(mebibyte));
  const baseline = bufferBytes();
  using client = dial();
  for (let i = 1; i <= count; i++) {
    // Discard the responses, because this process is measured.
    client
      .start(paths.observe)
      .end(protobuf({ 1: 'election' }))
      .stream.removeAllListeners('data')
      .resume();
    await until(() => cluster.member(1).member.service.counts.watches === i);
  }
  await until(() => bufferBytes() - baseline < (count / 4) * mebibyte);
});

test('an open watch does not keep its request in memory', async () => {
  const padded = protobuf({ 1: key, 100: Buffer.alloc(mebibyte) });
  const count = 32;
  const baseline = bufferBytes();
  using client = dial();
  const call = client.start(paths.watch);
  for (let i = 0; i < count; i++) await once(call.send(padded).stream, 'data');
  assert.equal(cluster.member(1).member.service.counts.watches, count);
  await until(() => bufferBytes() - baseline < (count / 4) * mebibyte);
});

test('a connection without credentials has 16 calls', async () => {
  using client = dial(null);
  const calls = Array.from({ length: 20 }, () => client.start(paths.authenticate));
  await until(() => ended(calls).length === 4);
  assert.deepEqual(new Set(ended(calls)), new Set([tooManyRequests]));
});

test('nothing is read while credentials are being verified', async (t) => {
  const { service } = cluster.member(1).member;
  const authenticate = t.mock.method(service, 'authenticate', () => {});
  using client = dial();
  const puts = Array.from({ length: 40 }, async () => client.call(paths.put, protobuf({ 1: 'a', 2: 'x'.repeat(1e5) })));
  await until(() => authenticate.mock.callCount() === 1 && pools.input.used > 0);
  await cluster.admin.put('meanwhile', '');
  assert.ok(pools.calls.used + pools.input.used < mebibyte, 'the bodies wait in the socket');
  authenticate.mock.restore();
  service.authenticate(...(authenticate.mock.calls[0]!.arguments as Parameters<typeof service.authenticate>));
  assert.deepEqual(new Set(await Promise.all(puts)), new Set(['OK']));
});

test('a zero window holds back reads, and its streams are reset after a minute', async () => {
  using client = dial(token, { initialWindowSize: 0 });
  const calls = Array.from({ length: 200 }, () => client.start(paths.range).send(protobuf({ 1: 'large/0' })));
  await until(() => pools.output.used >= 2 * mebibyte);
  await pass(59, client);
  assert.ok(pools.output.used < 5 * mebibyte, `${pools.output.used} bytes are unsent`);
  assert.ok(!ended(calls).includes('reset'), 'no stream is reset early');
  await pass(2, client);
  assert.equal(await calls[0]!.status, 'reset');
});

test('a long range is written a part at a time', async () => {
  using client = dial(token, { initialWindowSize: 0 });
  const call = client.start(paths.range).send(protobuf({ 1: 'large/', 2: 'large0' }));
  await once(call.stream, 'response');
  assert.ok(pools.lists.used > 12 * mebibyte, 'the pages are counted');
  assert.ok(pools.output.used < 4 * mebibyte, `${pools.output.used} bytes count as output`);
  client.session.settings({ initialWindowSize: mebibyte });
  assert.equal(await call.status, 'OK');
  await until(() => call.received.length > 12 * mebibyte);
});

test('lists that do not fit together all finish, and leave room for other calls', async (t) => {
  // This leaves the principal room for two lists.
  const taken = pools.lists.open({ client: '@hostile', connection: 1 });
  taken.add(pools.lists.limits.total / 2 - 32 * mebibyte);
  t.after(() => taken.close());
  using client = dial(token, { initialWindowSize: 0 });
  const range = protobuf({ 1: 'large/', 2: 'large0' });
  const written = (i: number): Buffer =>
    Buffer.concat([
      protobuf({ 2: protobuf({ 2: protobuf({ 1: `list/${i}` }) }) }),
      protobuf({ 2: protobuf({ 1: range }) }),
    ]);
  const calls = Array.from({ length: 2 }, (_, i) => [
    client.start(paths.range).end(range),
    client.start(paths.txn).end(written(i)),
  ]).flat();
  await Promise.race(calls.map(async ({ stream }) => once(stream, 'response')));
  using other = dial();
  assert.equal(await other.call(paths.put, key), 'OK');
  assert.ok(pools.lists.used <= pools.lists.limits.total / 2, `one principal holds ${pools.lists.used} bytes`);
  client.session.settings({ initialWindowSize: mebibyte });
  for (const { status } of calls) assert.equal(await status, 'OK');
  taken.close();
  assert.equal((await cluster.admin.get('list/0'))?.version, 1, 'a write is not repeated');
});

test('a list takes the room that is left, and fails if it can never fit or has waited for 30 seconds', async (t) => {
  using client = dial();
  const range = protobuf({ 1: 'large/', 2: 'large0' });
  const ranges = repeat(protobuf({ 2: protobuf({ 1: range }) }), 9);
  assert.match(await client.call(paths.txn, ranges), /^8 the response exceeds 100663296 bytes: .*--memory-budget$/);
  const taken = pools.lists.open({ client: '@hostile', connection: 1 });
  taken.add(pools.lists.limits.total / 2);
  const call = client.start(paths.range).end(range);
  await until(async () => (await pass(5, client), call.outcome !== null));
  assert.equal(call.outcome, tooManyRequests);
  taken.add(-8 * mebibyte);
  const waits = t.mock.method(Object.getPrototypeOf(taken) as typeof taken, 'wait');
  const tight = client.start(paths.range).end(range);
  await until(() => waits.mock.calls.some(({ arguments: [bytes] }) => bytes > 14 * mebibyte));
  taken.add(-5 * mebibyte);
  await pass(2, client);
  assert.equal(await tight.status, 'OK');
  taken.close();
});

test('a transaction counts with the memory that it takes once it is decoded', async () => {
  using held = holdRequests();
  using client = dial();
  const call = client.start(paths.txn).end(repeat(protobuf({ 2: protobuf({ 1: key }) }), 128));
  await until(() => held.count() === 1);
  const { used } = pools.calls;
  held[Symbol.dispose]();
  assert.equal(await call.status, 'OK');
  assert.ok(used > 128 * 256, `${used} bytes are counted`);
});

test('a body in chunks of one byte takes no more memory than one in large chunks', async () => {
  const heapBytes = (): number => (collect(), process.memoryUsage().heapUsed);
  const count = 30_000;
  // V8 compiles the code of the HTTP API at its first request.
  await json(await post('/v1/txn', {}));
  for (const start of ['POST /v3/kv/put', 'PUT /v1/keys/a']) {
    const socket = connectTls({ host: '127.0.0.1', port: cluster.member(1).clientPort, ca: cluster.ca });
    const headers = ['host: 127.0.0.1', `authorization: Bearer ${token}`, 'content-type: application/json'];
    let received = 0;
    const spy = (event: unknown): void => {
      const { request: body } = event as { request: IncomingMessage };
      const push = body.push.bind(body);
      body.push = (chunk: Buffer | null) => ((received += chunk?.length ?? 0), push(chunk));
    };
    subscribe('http.server.request.start', spy);
    socket.write(`${start} HTTP/1.1\r\n${headers.join('\r\n')}\r\ntransfer-encoding: chunked\r\n\r\n1\r\n \r\n`);
    await until(() => received > 0);
    unsubscribe('http.server.request.start', spy);
    const baseline = heapBytes();
    socket.write(repeat(Buffer.from('1\r\n \r\n'), count));
    await until(() => received > count);
    const grown = heapBytes() - baseline;
    socket.destroy();
    assert.ok(grown < 40 * count, `${start} keeps ${grown} bytes`);
  }
});

test('a long JSON response is completed if its call is aborted halfway', async (t) => {
  const open = t.mock.method(cluster.member(1).member.service, 'open');
  const response = await post('/v3/kv/range', { key: btoa('large/'), range_end: btoa('large0') });
  open.mock.calls[0]!.result!.end(new ProtocolError('UNAUTHENTICATED', 'the token has expired'), null);
  assert.equal(((await json(response)) as { kvs: unknown[] }).kvs.length, 12);
});

test('a stream whose responses are not read is not served, but its window updates are', async () => {
  using client = dial(token, { initialWindowSize: 0 });
  const call = client.start(paths.keepAlive);
  call.stream.end(repeat(grpcMessage(protobuf({ 1: 1 })), 40_000));
  await until(() => pools.output.used >= 2 * mebibyte);
  await client.ping();
  assert.ok(pools.output.used < 3 * mebibyte, `${pools.output.used} bytes are unsent`);
  client.session.settings({ initialWindowSize: mebibyte });
  assert.equal(await call.status, 'OK');
});

test('copies of unread responses count as output, and a stuck connection closes after its login', async (t) => {
  const { service } = cluster.member(1).member;
  const open = t.mock.method(service, 'open');
  const write = t.mock.method(GrpcStream.prototype, '_writev');
  const streams = 200;
  const create = grpcMessage(protobuf({ 1: protobuf({ 1: 'watched' }) }));
  const headers = headerBlock(paths.watch, { token });
  using socket = dialRaw(...Array.from({ length: streams }, (_, i) => callFrames(2 * i + 1, headers, create)));
  await until(() => service.counts.watches === streams);
  for (let i = 0; i < 5; i++) await cluster.admin.put('watched', 'x'.repeat(60_000));
  // A connection of an earlier test may still write, too.
  const unsentBytes = (): number =>
    Math.max(...write.mock.calls.map((call) => (call.this as GrpcStream).writableLength));
  await until(() => unsentBytes() > mebibyte && pools.output.used > 2 * unsentBytes());
  open.mock.calls[0]!.result!.end(new ProtocolError('UNAUTHENTICATED', 'the token has expired'), null);
  await pass(2);
  await until(() => socket.resume().destroyed);
});

test('an evicted login loses its unread responses at once, because its eviction has made room for more', async (t) => {
  const open = t.mock.method(cluster.member(1).member.service, 'open');
  using client = dial(token, { initialWindowSize: 0 });
  const call = client.start(paths.range);
  call.stream.end(grpcMessage(protobuf({ 1: 'large/0' })));
  await until(() => pools.output.used >= mebibyte);
  open.mock.calls[0]!.result!.end(new ProtocolError('OVERLOADED', 'slow client'), null);
  await until(() => call.stream.closed);
});

test('a stream fails once 4 MiB of its requests are waiting', async () => {
  const requests = repeat(grpcMessage(protobuf({ 1: 1 })), 800_000);
  using client = dial(token, { initialWindowSize: 0 });
  const call = client.start(paths.keepAlive);
  await new Promise((sent) => call.stream.write(requests, sent));
  await client.ping();
  client.session.settings({ initialWindowSize: mebibyte });
  assert.equal(await call.status, tooManyRequests);
});

test('a client that never closes its finished streams loses them', async () => {
  const headers = headerBlock(paths.range, { token });
  using socket = dialRaw(...Array.from({ length: 10 }, (_, i) => callFrames(2 * i + 1, headers, grpcMessage(key))));
  await until(() => socket.resume() && pools.calls.used > 0);
  await until(async () => {
    socket.write(frame(frameTypes.ping, frameFlags.none, 0, Buffer.alloc(8)));
    await once(socket, 'data');
    await pass(5);
    return pools.calls.used === 0;
  });
  assert.equal(socket.destroyed, false);
});

test('the time for a call is charged to its principal', async (t) => {
  const { scheduler } = cluster.member(1).member.admission;
  const createTask = scheduler.task.bind(scheduler);
  const payers: string[] = [];
  const recordPayer: typeof createTask = (flow, kind, step) =>
    createTask(flow, kind, () => {
      payers.push(flow.client);
      return step();
    });
  t.mock.method(scheduler, 'task', recordPayer);
  using client = dial();
  await client.call(paths.range, key);
  payers.length = 0;
  await client.call(paths.txn, wideTransaction());
  assert.ok(payers.includes('@hostile') && !payers.includes('127.0.0.1'), `charged ${payers.join()}`);
});
