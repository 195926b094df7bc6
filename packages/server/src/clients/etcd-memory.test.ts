import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, constants } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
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

test('an etcd call that is canceled while it waits for room does not keep its request', async (context) => {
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
  await until(() => running.member.status.leader !== null);
  const session = connect(`http://127.0.0.1:${running.clientPort}`);
  context.after(async () => {
    session.destroy();
    await running.stop();
    await rm(directory, { recursive: true });
  });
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
  assert.ok(keptBytes < 3 * message.length, `${keptBytes} bytes are kept`);
});
