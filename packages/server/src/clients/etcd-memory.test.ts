import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, constants } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { messageType } from '@conclave/etcd/src/schema/codec.ts';
import { until } from '@conclave/member/testing/until.ts';
import { clientAdmission } from '../../testing/admission.ts';
import { bounds } from '../bounds.ts';
import { startMember } from '../start-member.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function bufferBytes(): number {
  // The second collection waits until the first has freed its buffers.
  collect();
  collect();
  return process.memoryUsage().arrayBuffers;
}

async function start(context: TestContext, etcd = true): ReturnType<typeof startMember> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-etcd-memory-'));
  const running = await startMember({
    directory: join(directory, 'member'),
    id: 1,
    cluster: 'etcd',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    etcd,
    logLevel: 'silent',
  });
  context.after(async () => {
    await running.stop();
    await rm(directory, { recursive: true });
  });
  await until(() => running.member.status.leader !== null);
  return running;
}

for (const etcd of [true, false]) {
  test(`a connection that breaks HTTP/2 is forgotten, even with unacknowledged settings (etcd: ${etcd})`, async (context) => {
    const { clientPort } = await start(context, etcd);
    const sessions: WeakRef<object>[] = [];
    const init = (_id: number, type: string, _trigger: number, resource: object): void => {
      if (type === 'HTTP2SESSION') sessions.push(new WeakRef(resource));
    };
    const hook = createHook({ init }).enable();
    const emptyFrame = (type: number, stream: number): Buffer => Buffer.of(0, 0, 0, type, 0, 0, 0, 0, stream);
    const [settings, headers, continuation] = [emptyFrame(4, 0), emptyFrame(1, 1), emptyFrame(9, 1)];
    const socket = connectTcp(clientPort, '127.0.0.1').resume();
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    socket.write(Buffer.concat([settings, headers, Buffer.alloc(20 * continuation.length, continuation)]));
    await once(socket, 'close');
    hook.disable();
    assert.equal(sessions.length, 1);
    await until(() => {
      collect();
      return sessions[0]?.deref() === undefined;
    });
  });
}

/** In HPACK: GET, http, / and the authority "a". */
const request = (stream: number): Buffer => Buffer.of(0, 0, 6, 1, 5, 0, 0, 0, stream, 0x82, 0x86, 0x84, 1, 1, 0x61);

/** Sends the frames at once, and returns the streams that get headers before the member closes the connection. */
async function answeredStreams(port: number, frames: readonly Buffer[]): Promise<number[]> {
  const settings = Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0);
  const socket = connectTcp(port, '127.0.0.1');
  socket.write(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), settings, ...frames]));
  const received = await buffer(socket);
  const answered: number[] = [];
  for (let at = 0; at < received.length; at += 9 + received.readUIntBE(at, 3))
    if (received[at + 3] === 1) answered.push(received.readUInt32BE(at + 5));
  return answered;
}

for (const etcd of [true, false]) {
  test(`streams that follow a GOAWAY are not served, and do not corrupt the heap (etcd: ${etcd})`, async (context) => {
    const { clientPort } = await start(context, etcd);
    const goAway = Buffer.of(0, 0, 8, 7, 0, 0, 0, 0, 0, ...Buffer.alloc(8));
    for (let i = 0; i < 30; i++)
      assert.deepEqual(await answeredStreams(clientPort, [request(1), goAway, request(3), request(5)]), [1]);
  });
}

test('without --etcd, a connection gets one response, and is closed early if its headers are too long', async (context) => {
  const { clientPort } = await start(context, false);
  assert.deepEqual(await answeredStreams(clientPort, [request(1), request(3)]), [1]);
  // Frames of an unknown type, which HTTP/2 ignores.
  const filler = Buffer.concat([Buffer.of(0, 4, 0, 0xff, 0, 0, 0, 0, 0), Buffer.alloc(1_024)]);
  const fillers = Array.from({ length: (2 * bounds.maxHeaderBytes) / 1_024 }, () => filler);
  assert.deepEqual(await answeredStreams(clientPort, [...fillers, request(1)]), []);
});

test('trailers close the connection before Node.js parses them, because they can abort it', async (context) => {
  const { clientPort } = await start(context);
  const leftOpen = Buffer.of(0, 0, 6, 1, 4, 0, 0, 0, 3, 0x82, 0x86, 0x84, 1, 1, 0x61);
  const unfinishedTrailers = Buffer.of(0, 0, 5, 1, 0, 0, 0, 0, 3, 0, 1, 0x61, 1, 0x62);
  assert.deepEqual(await answeredStreams(clientPort, [request(1), leftOpen, unfinishedTrailers]), []);
});

test('an etcd call that is canceled while it waits for room does not keep its request', async (context) => {
  const running = await start(context);
  const session = connect(`http://127.0.0.1:${running.clientPort}`);
  const { calls, requests } = running.member.admission.pools;
  requests.open({ client: 'other', connection: 1 }).add(requests.limits.total);
  const message = Buffer.alloc(1_000_000);
  message.writeUInt32BE(message.length - 5, 1);
  const headers = { ':method': 'POST', ':path': '/etcdserverpb.KV/Put', 'content-type': 'application/grpc' };

  const before = bufferBytes();
  for (let i = 0; i < 6; i++) {
    const stream = session.request(headers);
    await new Promise((resolve) => stream.write(message, resolve));
    await until(() => calls.used >= message.length);
    stream.resume().close(constants.NGHTTP2_CANCEL);
    await once(stream, 'close');
    await until(() => calls.used === 0);
  }
  const keptBytes = bufferBytes() - before;
  session.destroy();
  assert.ok(keptBytes < 3 * message.length, `${keptBytes} bytes are kept`);
});

test('a sign-in that is canceled before its turn does not keep its input', async (context) => {
  const running = await start(context);
  const session = connect(`http://127.0.0.1:${running.clientPort}`);
  const { pools, scheduler } = running.member.admission;
  // A mock would keep its callers in memory.
  const createTask = scheduler.task.bind(scheduler);
  const stalled = clientAdmission(() => {}).scheduler;
  scheduler.task = (flow, kind, step) =>
    kind === 'requests' ? stalled.task(flow, kind, step) : createTask(flow, kind, step);
  // An empty message, and then a backlog.
  const input = Buffer.alloc(1_000_000);
  const headers = { ':method': 'POST', ':path': '/etcdserverpb.Auth/Authenticate', 'content-type': 'application/grpc' };

  const before = bufferBytes();
  for (let i = 0; i < 6; i++) {
    const stream = session.request(headers);
    await new Promise((resolve) => stream.write(input, resolve));
    await until(() => pools.calls.used >= input.length);
    stream.resume().close(constants.NGHTTP2_CANCEL);
    await once(stream, 'close');
    await until(() => pools.calls.used === 0);
  }
  const keptBytes = bufferBytes() - before;
  session.destroy();
  assert.ok(keptBytes < 3 * input.length, `${keptBytes} bytes are kept`);
});

test('a transaction that waits for the log is charged for its translation', async (context) => {
  const running = await start(context);
  const session = connect(`http://127.0.0.1:${running.clientPort}`);
  const { calls, requests, writes } = running.member.admission.pools;
  writes.open({ client: 'other', connection: 1 }).add(writes.limits.total);
  const puts = Array.from({ length: 100 }, (_, i) => ({
    request_put: { key: Buffer.from(`${i}`), value: Buffer.of(1) },
  }));
  const encoded = messageType('etcdserverpb.TxnRequest').encode({ success: puts, failure: puts });
  const message = Buffer.concat([Buffer.alloc(5), encoded]);
  message.writeUInt32BE(encoded.length, 1);
  const headers = { ':method': 'POST', ':path': '/etcdserverpb.KV/Txn', 'content-type': 'application/grpc' };

  const usedBytes = (): number => bufferBytes() + process.memoryUsage().heapUsed;
  const before = usedBytes();
  for (let i = 0; i < 100; i++)
    session
      .request(headers)
      .on('error', () => {})
      .end(message);
  await until(() => running.member.service.counts.pending === 100);
  const ratio = (usedBytes() - before) / (calls.used + requests.used);
  session.destroy();
  assert.ok(ratio < 1.5, `the transactions take ${ratio.toFixed(1)} times their charge`);
});
