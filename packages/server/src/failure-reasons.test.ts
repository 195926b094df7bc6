// Every refusal and lasting failure leaves its reason in the log, at the default level.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import type { MemberId } from '@conclave/member';
import { subprotocol } from '@conclave/protocol';
import { WebSocket } from 'ws';
import type { MemberOptions } from './config/options.ts';
import { type RunningMember, startMember } from './start-member.ts';
import { createAuthority, issueCertificate } from './tls/certificates.ts';

const host = '127.0.0.1';
const timeout = 60_000;
const directory = await mkdtemp(join(tmpdir(), 'conclave-reasons-'));
const started: RunningMember[] = [];
after(async () => {
  await Promise.all(started.map(async (running) => running.stop()));
  await rm(directory, { recursive: true });
});

/** Starts a member whose cluster has one member for each of `peerHosts`. */
async function start(name: string, id: number, peerHosts: readonly string[], options: Partial<MemberOptions> = {}) {
  const scheme = options.tlsCert === undefined ? 'ws' : 'wss';
  const members = peerHosts.map((peerHost, i) => {
    return { id: (i + 1) as MemberId, clientUrl: `${scheme}://${host}:${7401 + i}`, peerUrl: `ws://${peerHost}` };
  });
  const lines: string[] = [];
  const written = new EventEmitter();
  const log = { write: (line: string) => void written.emit('line', lines.push(line)) };
  const settings = { cluster: name, id, members, listen: `${host}:0`, listenPeer: `${host}:0` };
  const running = await startMember({ directory: join(directory, `${name}${id}`), ...settings, log, ...options });
  started.push(running);
  const logged = async (pattern: RegExp): Promise<void> => {
    while (!lines.some((line) => pattern.test(line))) await once(written, 'line');
  };
  return { ...running, lines, logged };
}

/** Stands for a DNS name: new connections go to the port that `target` has at the time. */
async function createName(): Promise<{ readonly host: string; target: number; disconnect(): void }> {
  const sockets = new Set<Socket>();
  const server = createServer((inbound) => {
    const outbound = connectTcp(name.target, host);
    for (const socket of [inbound, outbound]) {
      sockets.add(socket.on('error', () => {}).on('close', () => [inbound.destroy(), outbound.destroy()]));
    }
    inbound.pipe(outbound).pipe(inbound);
  });
  await once(server.listen(0, host).unref(), 'listening');
  const disconnect = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const name = { host: `${host}:${(server.address() as AddressInfo).port}`, target: 1, disconnect };
  return name;
}

const authority = await createAuthority('test', 1);
const { cert, key } = await issueCertificate(authority, [host], 1);
const files = { tlsCert: join(directory, 'tls.crt'), tlsKey: join(directory, 'tls.key') };
await Promise.all([writeFile(files.tlsCert, cert), writeFile(files.tlsKey, key)]);
const plain = await start('plain', 1, [`${host}:1`]);
const secure = await start('secure', 1, [`${host}:1`], files);
const peerHosts = [`${host}:1`, 'typo.invalid:1', `${host}:2`, `${host}:${plain.clientPort}`];
const lonely = await start('lonely', 1, peerHosts, { insecure: true });

function send(port: number, text: string): void {
  connectTcp(port, host)
    .on('error', () => {})
    .end(text)
    .resume();
}

function request(port: number, line: string, ...headers: readonly string[]): void {
  const socket = connectTcp(port, host).on('error', () => {});
  socket.once('data', () => socket.destroy()).write([`${line} HTTP/1.1`, ...headers, '', ''].join('\r\n'));
}

function openWebSocket(url: string, options: WebSocket.ClientOptions = {}, protocol: string = subprotocol): WebSocket {
  return new WebSocket(url, protocol, options).on('error', () => {});
}

const plainUrl = `ws://${host}:${plain.clientPort}`;
const ownHost = `Host: ${host}`;
const refusals: readonly (readonly [string, typeof plain, () => unknown, RegExp])[] = [
  ['plain text on a TLS port', secure, () => send(secure.clientPort, 'GET /'), /this port requires TLS/],
  ['TLS on a plain port', plain, () => openWebSocket(plainUrl.replace('ws', 'wss')), /the client uses TLS/],
  [
    'an untrusted certificate',
    secure,
    () => openWebSocket(`wss://${host}:${secure.clientPort}`),
    /does it trust the certificate/,
  ],
  [
    'an old TLS version',
    secure,
    () => connectTls({ host, port: secure.peerPort, maxVersion: 'TLSv1.2' }).on('error', () => {}),
    /TLS error: unsupported protocol/,
  ],
  [
    'a client on the peer port',
    plain,
    () => openWebSocket(`wss://${host}:${plain.peerPort}`, { rejectUnauthorized: false }),
    /this port is for the other members/,
  ],
  ['malformed HTTP', plain, () => send(plain.clientPort, 'hello\r\n\r\n'), /Parse Error/],
  ['a foreign Host', plain, () => request(plain.clientPort, 'GET /readyz', 'Host: lb.example'), /Host .*lb.example/],
  ['a foreign Origin', plain, () => openWebSocket(plainUrl, { origin: 'http://a.example' }), /Origin .*a.example/],
  ['a wrong path', plain, () => request(plain.clientPort, 'GET /healthz', ownHost), /not found: .*healthz/],
  ['a wrong subprotocol', plain, () => openWebSocket(plainUrl, {}, 'chat'), /subprotocol must be/],
  [
    'an invalid upgrade',
    plain,
    () => {
      const upgrade = ['Upgrade: websocket', 'Connection: Upgrade', `Sec-WebSocket-Protocol: ${subprotocol}`];
      request(plain.clientPort, 'GET /', ownHost, ...upgrade);
    },
    /invalid Sec-WebSocket-Key/,
  ],
  [
    'an upgrade that a proxy has stripped',
    plain,
    () => request(plain.clientPort, 'GET /', ownHost, 'Sec-WebSocket-Key: a'),
    /does a proxy drop them/,
  ],
  [
    'a text frame',
    plain,
    () => {
      const socket = openWebSocket(plainUrl).on('open', () => socket.send('text'));
    },
    /sent a text frame/,
  ],
];

for (const [name, member, provoke, reason] of refusals) {
  test(`${name} is logged with the address and the reason`, { timeout }, async () => {
    provoke();
    await member.logged(new RegExp(`"address":"${host}".*${reason.source}`));
  });
}

test('a TCP health check is not logged (etcd#12779)', { timeout }, async () => {
  const quiet = await start('quiet', 1, [`${host}:1`], files);
  for (const port of [quiet.clientPort, quiet.peerPort]) await once(connectTcp(port, host).end().resume(), 'close');
  assert.doesNotMatch(quiet.lines.join(''), /refused/);
});

test('an outdated address is not blamed on a disk, and the recovery is logged', { timeout }, async () => {
  const names = await Promise.all([createName(), createName(), createName()]);
  const hosts = names.map((name) => name.host);
  const [one, two, three] = await Promise.all([start('dns', 1, hosts), start('dns', 2, hosts), start('dns', 3, hosts)]);
  for (const [i, name] of names.entries()) name.target = [one, two, three][i]?.peerPort ?? 0;
  await one.logged(/"unenrolled":\[\].*saved the member table/);
  const leadTo = async (port: number, expected: RegExp): Promise<void> => {
    one.lines.length = 0;
    names[2].target = port;
    names[2].disconnect();
    await one.logged(expected);
    assert.doesNotMatch(one.lines.join(''), /wiped|member replace/);
  };
  await leadTo(two.peerPort, /"peer":3,"url":.*the address of member 3 is member 2: check DNS/);
  await leadTo(plain.peerPort, /"peer":3,"url":.*has a different key than before: check DNS/);
  await leadTo(three.peerPort, /"peer":3.*connected to a peer/);
});

test('the log and the alarm say why each peer cannot be reached', { timeout }, async () => {
  await lonely.logged(/"peer":2,"url":"ws:..typo.invalid:1","reason":".+cannot reach a peer/);
  await lonely.logged(/"peer":3.*ECONNREFUSED.*cannot reach a peer/);
  await lonely.logged(/"peer":4.*TLS error: .*cannot reach a peer/);
  await lonely.logged(/"alarm":"noLeader".*connection to member 3: connect ECONNREFUSED.*raised an alarm/);
  assert.match(lonely.member.stats.alarms[0]?.detail ?? '', /connection to member 3: connect ECONNREFUSED/);
  assert.equal(lonely.lines.filter((line) => /"peer":3.*cannot reach a peer/.test(line)).length, 1);
});
