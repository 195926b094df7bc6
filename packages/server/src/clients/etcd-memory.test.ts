import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, constants } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { until } from '@conclave/member/testing/until.ts';
import { startMember } from '../start-member.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function bufferBytes(): number {
  // The second collection waits until the first has freed its buffers.
  collect();
  collect();
  return process.memoryUsage().arrayBuffers;
}

async function start(context: TestContext): ReturnType<typeof startMember> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-etcd-memory-'));
  const running = await startMember({
    directory: join(directory, 'member'),
    id: 1,
    cluster: 'etcd',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    etcd: true,
    logLevel: 'silent',
  });
  context.after(async () => {
    await running.stop();
    await rm(directory, { recursive: true });
  });
  await until(() => running.member.status.leader !== null);
  return running;
}

test('an HTTP/2 connection that breaks the protocol is forgotten, even with unacknowledged settings', async (context) => {
  const { clientPort } = await start(context);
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
