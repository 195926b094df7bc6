import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, afterEach, mock, test } from 'node:test';
import { endOfPrefix } from '@conclave/formats';
import { AsyncClient, admissionLimits, RequestScope } from '@conclave/member';
import { until } from '@conclave/member/testing/until.ts';
import { limits, ProtocolError, type Put } from '@conclave/protocol';
import { memoryBudgetsMib } from '../config/memory-budget.ts';
import { startMember } from '../start-member.ts';
import { ProcessMemory } from '../telemetry/process-memory.ts';

// The clients share this process, and their memory must not count against the member's budget.
mock.method(ProcessMemory.prototype, 'resident', () => ({ usedBytes: 0, limitBytes: 2 ** 32 }));
mock.method(ProcessMemory.prototype, 'usedShare', () => 0);
const directory = await mkdtemp(join(tmpdir(), 'conclave-http-'));
const running = await startMember({
  directory: join(directory, 'member'),
  id: 1,
  cluster: 'http',
  members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
  listen: '127.0.0.1:0',
  listenPeer: '127.0.0.1:0',
  memoryBudgetMib: memoryBudgetsMib.min,
  logLevel: 'silent',
});
const { admission, service } = running.member;
const { input, output, requests, uploads } = admission.pools;
const other = { client: 'other', connection: 1 };
const sockets: Socket[] = [];
await until(() => running.member.status.leader !== null);

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await until(() => service.counts.connections + input.used + output.used + requests.used + uploads.used === 0);
});

after(async () => {
  await running.stop();
  await rm(directory, { recursive: true });
});

function send(bytes: string): Socket {
  const socket = connect(running.clientPort, '127.0.0.1').on('error', () => {});
  sockets.push(socket);
  socket.write(bytes);
  return socket;
}

function head(method: string, key: string, ...headers: string[]): string {
  const lines = [`${method} /v1/keys/${key} HTTP/1.1`, 'Host: 127.0.0.1', 'Content-Type: application/json', ...headers];
  return `${lines.join('\r\n')}\r\n\r\n`;
}

function put(key: string, value: string): string {
  const body = JSON.stringify({ value });
  return head('PUT', key, `Content-Length: ${body.length}`, 'Connection: close') + body;
}

const largeValue = 'x'.repeat(4 * admissionLimits.smallBytes);

test('a large body waits for room, while small bodies, reads and health checks do not', async () => {
  const hog = uploads.open(other);
  hog.add(uploads.limits.total);
  const waiting = send(put('large', largeValue));
  await until(() => service.counts.connections === 1);
  assert.match(await text(send(put('small', 'x'))), /^HTTP\/1.1 200 /);
  assert.match(await text(send(head('GET', 'large', 'Connection: close'))), /^HTTP\/1.1 404 /);
  assert.equal((await fetch(`http://127.0.0.1:${running.clientPort}/readyz`)).status, 200);
  hog.close();
  assert.match(await text(waiting), /^HTTP\/1.1 200 /);
});

test('a body whose connection is reset while it waits for room never takes any', async () => {
  const hog = uploads.open(other);
  hog.add(uploads.limits.total);
  const socket = send(put('left', largeValue));
  await until(() => service.counts.connections === 1);
  socket.resetAndDestroy();
  await until(() => service.counts.connections === 0);
  hog.close();
  assert.match(await text(send(head('GET', 'left', 'Connection: close'))), /^HTTP\/1.1 404 /);
  assert.equal(uploads.used, 0);
});

test('a body whose client leaves before its turn is not parsed', async (context) => {
  const { scheduler } = admission;
  const inTurn = scheduler.inTurn.bind(scheduler);
  const held: (() => unknown)[] = [];
  context.mock.method(scheduler, 'inTurn', async (...[flow, bytes, work]: Parameters<typeof inTurn>) =>
    bytes < largeValue.length ? inTurn(flow, bytes, work) : new Promise(() => held.push(work)),
  );
  const socket = send(put('left', largeValue));
  await until(() => held.length === 1);
  socket.resetAndDestroy();
  await until(() => service.counts.connections === 0);
  assert.equal(held[0]!(), undefined);
});

test('a chunked body reserves room for the largest value, until its client leaves', async () => {
  send(`${head('PUT', 'chunked', 'Transfer-Encoding: chunked')}1\r\n{\r\n`);
  await until(() => uploads.used > limits.maxValueBytes);
});

test('pipelined requests get their responses in order, whether they succeed or not', async () => {
  const pipeline = [head('GET', 'missing'), head('POST', 'a', 'Content-Length: 0'), head('DELETE', 'a'), put('a', 'b')];
  const responses = await text(send(pipeline.join('')));
  assert.deepEqual(responses.match(/(?<=HTTP\/1.1 )\d+/g), ['404', '405', '200', '200']);
});

test('a write whose client ends before it is submitted is reported as not applied', async () => {
  const request = put('unsent', largeValue);
  const socket = send(request.slice(0, -1));
  await until(() => uploads.used > 0);
  service.redirectClients('go elsewhere');
  socket.write(request.slice(-1));
  assert.match(await text(socket), /^HTTP\/1.1 503 .*"go elsewhere","outcome":"not-applied"/s);
});

test('a write whose client ends after it was submitted has an unknown outcome', async (context) => {
  const submit = service.submit.bind(service);
  context.mock.method(service, 'submit', (...[client, ...rest]: Parameters<typeof submit>) => {
    submit(client, ...rest);
    client.end(new ProtocolError('UNAUTHENTICATED', 'the token has expired'), null);
  });
  assert.match(await text(send(put('sent', 'x'))), /^HTTP\/1.1 401 .*"outcome":"unknown"/s);
});

test('a client that does not read its response is disconnected when the output pool is overdrawn', async (context) => {
  // JSON needs six bytes for each of these, so the response does not fit into the kernel's buffers.
  const value = Buffer.alloc(limits.maxValueBytes, 1).toString('base64');
  for (const key of ['unread/1', 'unread/2']) {
    const body = JSON.stringify({ value, encoding: 'base64' });
    const request = head('PUT', key, `Content-Length: ${body.length}`, 'Connection: close') + body;
    assert.match(await text(send(request)), /^HTTP\/1.1 200 /);
  }
  const responding = context.mock.method(ServerResponse.prototype, 'end');
  await once(send(head('GET', '?prefix=unread/')), 'readable');
  const { socket } = responding.mock.calls[0]!.this as ServerResponse;
  assert.ok(output.used > 6 * limits.maxValueBytes);
  const hog = output.open(other);
  hog.add(2 * output.limits.total);
  await until(() => service.counts.connections === 0);
  hog.close();
  assert.equal(socket?.destroyed, true);
});

/** Deletes 4 MB of keys that take 24 MB in JSON, and returns a request for the events of that revision. */
async function deleteManyKeys(prefix: string): Promise<string> {
  const scope = new RequestScope(new AsyncClient(running.member, { flow: other, ended: () => {} }));
  const { client } = scope;
  await new Promise<void>((done) =>
    service.authenticate(client, { credentials: null, author: 'test', clusterId: null }, done),
  );
  for (let batch = 0; batch < 10; batch++) {
    const keys = Array.from({ length: 100 }, (_, i) => Buffer.from(`${prefix}${batch}/${i}`.padEnd(4_000, '\x01')));
    const then = keys.map(
      (key): Put => ({ type: 'put', key, value: Buffer.alloc(0), lease: null, returnPrevious: false }),
    );
    await scope.mutate({ type: 'txn', compares: [], then, else: [] });
  }
  const { revision } = await scope.mutate({
    type: 'delete',
    range: { key: Buffer.from(prefix), end: endOfPrefix(Buffer.from(prefix)) },
    returnPrevious: false,
  });
  client.close();
  return `GET /v1/watch?prefix=${prefix}&after=${revision - 1} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n`;
}

test('an event stream renders a large revision only as fast as its client reads', async (context) => {
  const request = await deleteManyKeys('large/');
  const writes = context.mock.method(ServerResponse.prototype, 'write');
  let received = '';
  for await (const chunk of send(request)) {
    received += String(chunk);
    if (/"reason":null}\nid: \d+\n\n/.test(received.slice(-chunk.length - 50))) break;
  }
  const largest = Math.max(...writes.mock.calls.map((call) => (call.arguments[0] as Buffer).length));
  assert.ok(largest < 7_000_000, `a write had ${largest} bytes`);
  assert.equal(JSON.parse(/event: change\ndata: (.*)/.exec(received)![1]!).changes.length, 1_000);
});

test('an event stream that fails in the middle of an event does not complete it', async (context) => {
  const request = await deleteManyKeys('failed/');
  // oxlint-disable-next-line typescript/unbound-method -- it is applied to the response
  const { write } = ServerResponse.prototype;
  context.mock.method(ServerResponse.prototype, 'write', function (this: ServerResponse, ...args: [Buffer, never]) {
    if (args[0].includes('event: change')) service.redirectClients('go elsewhere');
    return write.apply(this, args);
  });
  const received = await text(send(request));
  const event = received.slice(received.indexOf('event: change\ndata: {"revision"'));
  assert.equal(event.split('\n').length, 2);
});
