import assert from 'node:assert/strict';
import dns from 'node:dns';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:https';
import { syncBuiltinESMExports } from 'node:module';
import net, { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import nodeTls from 'node:tls';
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
import { PeerLocator } from './peer-locator.ts';
import { dialerOptions } from './peer-tls.ts';

const [near, far] = [1 as MemberId, 2 as MemberId];
const log = pino({ level: 'silent' });

/** Starts one member of a two-member cluster. `farHost` and `farPort` are configured for member 2. */
async function startOne(id: MemberId, farPort: number, farHost = '127.0.0.1'): Promise<RunningMember> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-connection-'));
  const running = await startMember({
    directory: join(directory, 'member'),
    id,
    cluster: 'connection',
    members: [
      { id: near, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' },
      { id: far, clientUrl: 'ws://127.0.0.1:7402', peerUrl: `ws://${farHost}:${farPort}` },
    ],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
    insecure: true,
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
async function listen(identity = certificate): Promise<WebSocketServer> {
  const server = createServer(identity).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return new WebSocketServer({ server, handleProtocols: () => peerSubprotocol }).on('close', () => server.close());
}

/** Connects to `running` as member 2, from 127.0.0.1, and leaves once it has been admitted. */
async function connectAsPeer(running: RunningMember): Promise<void> {
  const url = `wss://127.0.0.1:${running.peerPort}/control`;
  const peer = new WebSocket(url, peerSubprotocol, { ...certificate, rejectUnauthorized: false });
  await once(peer, 'open');
  peer.send(hello);
  await once(peer, 'message');
  peer.terminate();
}

const farName = 'far.example';
type Answer = (error: Error | null, addresses: dns.LookupAddress[]) => void;

/** Lets `resolve` handle the lookups of `farName`. The returned emitter reports each as `lookup`. */
function replaceDns(context: TestContext, resolve: (answer: Answer) => void): EventEmitter {
  const events = new EventEmitter();
  const { lookup } = dns;
  const { mock } = context.mock.method(dns, 'lookup', (host: string, options: dns.LookupAllOptions, answer: Answer) => {
    if (host !== farName) return lookup(host, options, answer);
    events.emit('lookup');
    setImmediate(resolve, answer);
  });
  syncBuiltinESMExports();
  context.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  return events;
}

const unknownName = (answer: Answer): void => answer(new Error('getaddrinfo ENOTFOUND'), []);

/** Starts member 1, which knows the port of `server` by `farName`. */
async function startWithName(context: TestContext, server: WebSocketServer): Promise<RunningMember> {
  context.after(() => stopListening(server));
  return startOne(near, (server.address() as AddressInfo).port, farName);
}

function stopListening(server: WebSocketServer): void {
  server.close();
  for (const socket of server.clients) socket.terminate();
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
    const tls = dialerOptions(certificate, near);
    const shared = {
      log,
      liveness,
      tls,
      failures: new DialFailures(far, log),
      locator: new PeerLocator(tls, () => {}),
    };
    const connection = new OutboundConnection('snapshot', { peer: far, member: () => member as Member, ...shared });
    context.after(() => {
      connection.close();
      liveness.close();
      stopListening(server);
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
  while (dialed.length < channels.length) await connectAsPeer(running);
  // The peer now drops our connections but keeps dialing. Its attempts must not each trigger one of ours.
  server.on('connection', (socket) => socket.terminate());
  for (const socket of dialed) socket.terminate();
  const startedMs = performance.now();
  for (let attempt = 0; attempt < 30; attempt++) await connectAsPeer(running);
  const most = channels.length * (1 + Math.ceil((performance.now() - startedMs) / bounds.peerProbeMs));
  assert.ok(dialed.length <= most, `${dialed.length} attempts, ${most} at most`);
  context.mock.timers.reset();
  stopListening(server);
});

const outdatedAnswers: Record<string, (answer: Answer) => void> = {
  // RFC 5737 reserves this address, so nothing responds there.
  'has its old address': (answer) => answer(null, [{ address: '192.0.2.1', family: 4 }]),
  'does not know it yet': unknownName,
  'does not answer': () => {},
};

for (const [problem, resolve] of Object.entries(outdatedAnswers)) {
  test(`a peer is dialed at the address that it connects from, if DNS ${problem}`, {
    timeout: 20_000,
  }, async (context) => {
    const lookedUp = once(replaceDns(context, resolve), 'lookup');
    const server = await listen();
    const offers = new Set<string | undefined>();
    server.on('connection', (_socket, { headers }) => offers.add(headers['sec-websocket-protocol']));
    await using running = await startWithName(context, server);
    await lookedUp;
    await connectAsPeer(running);
    while (server.clients.size < channels.length) await once(server, 'connection');
    assert.deepEqual([...offers], [peerSubprotocol], 'a repair must not be offered at this address');
  });
}

test('DNS is asked again once the peer has left the address that it connected from', {
  timeout: 20_000,
}, async (context) => {
  const resolver = replaceDns(context, unknownName);
  const server = await listen();
  await using running = await startWithName(context, server);
  await connectAsPeer(running);
  while (server.clients.size < channels.length) await once(server, 'connection');
  stopListening(server);
  await once(resolver, 'lookup');
});

test('a peer that DNS leads to is not dialed at a source address, where a copy of it may run', {
  timeout: 20_000,
}, async (context) => {
  const resolver = replaceDns(context, (answer) => answer(null, [{ address: '127.0.0.1', family: 4 }]));
  const server = await listen();
  const isReady = new Promise((resolve) => {
    server.on('connection', (socket, { url }) => {
      socket.once('message', () => {
        socket.send(hello);
        if (url === '/control') socket.once('message', resolve);
      });
    });
  });
  await using running = await startWithName(context, server);
  await isReady;
  // The probe for one connection would end before the next connection is admitted.
  for (const _channel of channels) await connectAsPeer(running);
  for (const socket of server.clients) socket.terminate();
  await once(resolver, 'lookup');
});

test('a source address with another key, as behind NAT or a sidecar, is not dialed', {
  timeout: 20_000,
}, async (context) => {
  const resolver = replaceDns(context, unknownName);
  const stranger = await listen(await createSelfSigned('gateway'));
  let upgrades = 0;
  stranger.on('connection', () => upgrades++);
  const probed = once(stranger.options.server as EventEmitter, 'secureConnection');
  await using running = await startWithName(context, stranger);
  await connectAsPeer(running);
  await probed;
  for (let attempt = 0; attempt < 2 * channels.length; attempt++) await once(resolver, 'lookup');
  assert.equal(upgrades, 0);
});

test('the connections to a peer wait for one lookup together (nodejs/node#62599)', {
  timeout: 20_000,
}, async (context) => {
  const firstLookup = new Promise<Answer>((resolve) => replaceDns(context, resolve));
  const locator = new PeerLocator(dialerOptions(certificate, near), () => {});
  const locations = Promise.all(channels.map(async () => locator.locate(`ws://${farName}:7501`)));
  const addresses = [{ address: '10.0.0.2', family: 4 }];
  (await firstLookup)(null, addresses);
  for (const location of await locations) assert.deepEqual(location.addresses, addresses);
});

const sending: { connection: OutboundConnection | null } = { connection: null };
const seen = { bytes: 0, pings: 0, changed: (): void => {} };

test('a member starts no TLS handshake with a peer that does not listen', async (context) => {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const [dials, handshakes] = [context.mock.method(net, 'connect'), context.mock.method(nodeTls, 'connect')];
  syncBuiltinESMExports();
  context.after(() => {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  });
  await using _running = await startOne(near, port);
  while (dials.mock.callCount() < 3 * channels.length) await sleep(10);
  assert.equal(handshakes.mock.callCount(), 0);
});
