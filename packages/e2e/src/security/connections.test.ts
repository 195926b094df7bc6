// Attacks on the client port that need no permissions. On Linux, every address in 127.0.0.0/8 can be a source.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { after, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { conclaveWithFileLimit } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { encodeClientFrame, subprotocol } from '@conclave/protocol';
import { WebSocket } from 'ws';

const cluster = await SecureCluster.start();
const open = new Set<Socket>();
after(async () => {
  for (const socket of open) socket.destroy();
  await cluster[Symbol.asyncDispose]();
});
const { clientPort, peerPort } = cluster.member(1);
const connectionsWith256Files = 77;

async function dial(port: number, localAddress: string): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port, localAddress })
    .on('error', () => {})
    .resume();
  open.add(socket.on('close', () => open.delete(socket)));
  await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
  return socket;
}

async function recordClientHello(): Promise<Buffer> {
  return new Promise((resolve) => {
    connectTls({ socket: new Duplex({ read: () => {}, write: (bytes: Buffer) => resolve(bytes) }) });
  });
}

test('stalled-handshakes: both ports close them at every stage, and other clients connect', {
  skip: requires('linux'),
}, async () => {
  const hello = await recordClientHello();
  for (const port of [clientPort, peerPort]) {
    for (const length of [0, 1, 100, hello.length]) {
      const sockets = await Promise.all(Array.from({ length: 50 }, async () => dial(port, '127.0.0.2')));
      for (const socket of sockets) socket.write(hello.subarray(0, length));
    }
  }
  await (await cluster.connect(cluster.adminToken)).put('during', 'the attack');
  await waitFor(
    () => open.size === 0,
    waitTimeoutMs,
    () => `${open.size} handshakes are still open`,
  );
});

test('bytes-before-welcome: a large message ends the connection, but only before the welcome', async () => {
  const socket = new WebSocket(cluster.endpoints[0] ?? '', subprotocol, { ca: cluster.ca });
  await once(socket, 'open');
  socket.send(Buffer.alloc(70_000), { fin: false });
  await once(socket, 'close');
  assert.match(cluster.log.join(), /sent too much before its welcome/);
  await cluster.admin.put('large', randomBytes(500_000));
});

test('unfinished-messages: one principal cannot take the large message slots of others at its address', async () => {
  const credentials = await cluster.tokenFor('eve');
  const versions = { minVersion: 1, maxVersion: 1 };
  const hello = { type: 'hello', ...versions, author: null, clusterId: null, credentials, sessions: [] } as const;
  const sockets = await Promise.all(
    Array.from({ length: 70 }, async () => {
      const socket = new WebSocket(cluster.endpoints[0] ?? '', subprotocol, { ca: cluster.ca });
      await once(socket, 'open');
      socket.send(encodeClientFrame([hello]));
      await once(socket, 'message');
      await new Promise((resolve) => socket.send(Buffer.alloc(70_000), { fin: false }, resolve));
      return socket;
    }),
  );
  try {
    // The first put gives the member time to read the unfinished messages.
    for (const key of ['first', 'second']) await cluster.admin.put(key, randomBytes(500_000), { timeoutMs: 10_000 });
  } finally {
    for (const socket of sockets) socket.terminate();
  }
});

test('connection-flood: during 20,000 connections, the member writes its log and keeps its clients', {
  skip: requires('linux'),
  timeout: 180_000,
}, async () => {
  await cluster.member(1).stop();
  const { directory, ...options } = cluster.optionsOf(1);
  const config = join(cluster.directory.path, 'conclave.json');
  writeFileSync(config, JSON.stringify({ ...options, data: directory }));
  await using member = conclaveWithFileLimit(256, ['server', '--config', config]);
  await member.line(/member is running/, waitTimeoutMs);
  // Their address has more connections than any attacker's.
  const clients = await Promise.all([1, 2, 3, 4].map(async () => cluster.connect(cluster.adminToken)));
  const changes: unknown[] = [];
  for (const client of clients) client.on('state', (state) => changes.push(state));
  for (let wave = 0; wave < 80; wave++) {
    await Promise.all(Array.from({ length: 250 }, async (_, i) => dial(clientPort, `127.1.${wave}.${i + 1}`)));
    // This much data makes the log open new files.
    await clients[0]?.put('large', randomBytes(500_000), { timeoutMs: waitTimeoutMs });
  }
  assert.deepEqual({ changes, end: member.end }, { changes: [], end: undefined });
  // A full port closes a pending connection for each new one. The probe must therefore come after the whole flood, and
  // must not share its address with a client that reconnects.
  await waitFor(
    () => open.size <= connectionsWith256Files,
    waitTimeoutMs,
    () => `${open.size} connections of the flood are still open`,
  );
  assert.equal((await cluster.request('/readyz', { localAddress: '127.0.0.3' })).status, 200);
  await Promise.all(clients.map(async (client) => client.close()));
});
