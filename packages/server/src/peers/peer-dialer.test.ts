import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { channels, encodeHello, type Member, type MemberId, type PeerHello } from '@conclave/member';
import { pino } from 'pino';
import { WebSocket, WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';
import { deriveClusterId } from '../config/cluster-id.ts';
import { LivenessMonitor } from '../net/liveness.ts';
import { type RunningMember, startMember } from '../start-member.ts';
import { createSelfSigned } from '../tls/certificates.ts';
import { RecordStream } from '../tls/record-stream.ts';
import { DialFailures } from './dial-failures.ts';
import { OutboundConnection } from './peer-dialer.ts';
import { peerSubprotocol } from './peer-listener.ts';
import { dialerOptions } from './peer-tls.ts';

const [near, far] = [1 as MemberId, 2 as MemberId];
const log = pino({ level: 'silent' });

/** Starts one member of a two-member cluster. `farPort` is the peer port configured for member 2. */
async function startOne(id: MemberId, farPort: number): Promise<RunningMember> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-connection-'));
  const running = await startMember({
    directory: join(directory, 'member'),
    id,
    cluster: 'connection',
    members: [
      { id: near, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' },
      { id: far, clientUrl: 'ws://127.0.0.1:7402', peerUrl: `ws://127.0.0.1:${farPort}` },
    ],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  void running.stopped.then(async () => rm(directory, { recursive: true }));
  return running;
}

const certificate = await createSelfSigned('member 2');

const hello = encodeHello({
  clusterId: deriveClusterId('connection', [near, far], null),
  memberId: far,
  to: near,
  storeUuid: '00000000-0000-4000-8000-000000000002',
  bootId: 1,
  acknowledged: { term: 0, index: 0 } as PeerHello['acknowledged'],
  minLevel: 1,
  maxLevel: 1,
  peerUrl: '',
  proof: null,
  endorsements: [],
});

/** Listens as member 2. */
async function listen(): Promise<WebSocketServer> {
  const server = createServer(certificate).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return new WebSocketServer({ server, handleProtocols: () => peerSubprotocol }).on('close', () => server.close());
}

test('a connection interleaves pings with bulk data', {
  timeout: 20_000,
}, async (context) => {
  // The periodic check never runs during this test.
  const liveness = new LivenessMonitor({ pingIntervalMs: 60_000, silenceMs: 120_000 });
  const server = await listen();
  const accepted = new Promise<void>((resolve) => {
    const member: Partial<Member> = {
      hello: () => new Uint8Array(1),
      admit: async () => {},
      acceptedBy: () => resolve(),
      peerLost: () => {},
    };
    const shared = { log, liveness, tls: dialerOptions(certificate, near), failures: new DialFailures(far, log) };
    const connection = new OutboundConnection('snapshot', { peer: far, member: () => member as Member, ...shared });
    context.after(() => {
      connection.close();
      liveness.close();
      for (const socket of server.clients) socket.terminate();
      server.close();
    });
    server.once('connection', (socket: WebSocket) => {
      let [bytes, pings] = [0, 0];
      socket.on('ping', () => pings++);
      socket.once('message', () => socket.send(hello));
      socket.on('message', (data: Buffer) => {
        bytes += data.length;
        seen.bytes = bytes;
        seen.pings = pings;
        seen.changed();
      });
    });
    connection.setRoute({ id: far, key: null, urls: [`ws://127.0.0.1:${(server.address() as AddressInfo).port}`] });
    sending.connection = connection;
  });
  await accepted;
  const frame = new Uint8Array(1_048_576);
  // With this interval, there is a ping after every 16 MB.
  const frames = 40;
  for (let sent = 0; sent < frames; sent++) {
    while (sending.connection?.send(frame) === false) await new Promise((resolve) => setImmediate(resolve));
  }
  while (seen.bytes < frames * frame.length) await new Promise<void>((resolve) => (seen.changed = resolve));
  assert.ok(seen.pings >= 2, `${seen.pings} pings`);
});

test('input from a peer is paced until the peer is admitted', { timeout: 20_000 }, async (context) => {
  const { mock: trust } = context.mock.method(RecordStream.prototype, 'trust');
  await using running = await startOne(near, 1);
  const url = `wss://127.0.0.1:${running.peerPort}/control`;
  const peer = new WebSocket(url, peerSubprotocol, { ...certificate, rejectUnauthorized: false });
  context.after(() => peer.terminate());
  await once(peer, 'open');
  assert.equal(trust.callCount(), 0);
  peer.send(hello);
  await once(peer, 'message');
  assert.equal(trust.callCount(), 1);
});

test('a returning peer is dialed at once, without waiting for the backoff', {
  timeout: 20_000,
}, async (context) => {
  const server = await listen();
  const { port } = server.address() as AddressInfo;
  await using running = await startOne(near, port);
  while (server.clients.size < channels.length) await once(server, 'connection');
  // With mocked timers, the backoff never expires. Neither would the wait for a TLS handshake's turn.
  const { scheduler } = running.member.admission;
  const task = scheduler.task.bind(scheduler);
  context.mock.method(scheduler, 'task', (...[flow, , step]: Parameters<typeof task>) =>
    task(flow, 'background', step),
  );
  context.mock.timers.enable({ apis: ['setTimeout'] });
  for (const socket of server.clients) socket.terminate();
  const dialed: WebSocket[] = [];
  server.on('connection', (socket) => dialed.push(socket));
  const connectAsPeer = async (): Promise<void> => {
    const peer = new WebSocket(`wss://127.0.0.1:${running.peerPort}/control`, peerSubprotocol, {
      ...certificate,
      rejectUnauthorized: false,
    });
    await once(peer, 'open');
    peer.send(hello);
    await once(peer, 'message');
    peer.terminate();
  };
  while (dialed.length < channels.length) await connectAsPeer();
  // The peer now drops our connections but keeps dialing. Its attempts must not each trigger one of ours.
  server.on('connection', (socket) => socket.terminate());
  for (const socket of dialed) socket.terminate();
  const startedMs = performance.now();
  for (let attempt = 0; attempt < 30; attempt++) await connectAsPeer();
  const most = channels.length * (1 + Math.ceil((performance.now() - startedMs) / bounds.peerProbeMs));
  assert.ok(dialed.length <= most, `${dialed.length} attempts, ${most} at most`);
  context.mock.timers.reset();
  for (const socket of server.clients) socket.terminate();
  server.close();
});

const sending: { connection: OutboundConnection | null } = { connection: null };
const seen = { bytes: 0, pings: 0, changed: (): void => {} };
