import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, mkdtempDisposable, readFile, rm, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { Member, type MemberId } from '@conclave/member';
import { pino } from 'pino';
import { WebSocketServer } from 'ws';
import { clientAdmission } from '../testing/admission.ts';
import { HttpPort } from './net/http-port.ts';
import { type RunningMember, startMember } from './start-member.ts';

test('a fatal error during startup rejects startMember and releases the directory', {
  timeout: 20_000,
}, async (context) => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-starting-'));
  const tryStart = async (): Promise<string> => {
    const starting = startMember({
      directory: join(directory.path, 'member'),
      id: 1,
      cluster: 'starting',
      members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
      listen: '127.0.0.1:0',
      listenPeer: '127.0.0.1:0',
      logLevel: 'silent',
    });
    try {
      await (await starting).stop();
      return 'started';
    } catch (error) {
      const { code, name } = error as Error & { readonly code?: string };
      return code ?? name;
    }
  };

  const open = Member.open.bind(Member);
  context.mock.method(Member, 'open', async (...given: Parameters<typeof open>) => {
    const member = await open(...given);
    // The only key that a sole founder trusts is its own.
    member.rejectedBy(1 as MemberId, 'lost', { key: given[0].key, binding: new Uint8Array(0) });
    return member;
  });
  assert.equal(await tryStart(), 'lost-acknowledged');
  assert.equal(await tryStart(), 'lost-acknowledged', 'the directory is quarantined and unlocked');
});

/** A raw WebSocket client that never responds, even to a close frame. */
class UnresponsiveClient {
  readonly socket: Socket;
  readonly #rest: string;

  /** Connects and sends the first half of the upgrade request. `more` holds extra headers. */
  constructor(port: number, subprotocol: string, { allowHalfOpen = false, more = '' } = {}) {
    const options = { port, host: '127.0.0.1', allowHalfOpen, rejectUnauthorized: false };
    this.socket = subprotocol === 'conclave-peer.v1' ? connectTls(options) : connect(options);
    this.socket.on('error', () => {});
    this.socket.write(`GET /bulk HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n`);
    const key = Buffer.alloc(16).toString('base64');
    this.#rest = `Sec-WebSocket-Key: ${key}\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: ${subprotocol}\r\n${more}\r\n`;
  }

  /** Sends the second half, and resolves on a response or a close. */
  async upgrade(): Promise<void> {
    if (this.socket.closed) return;
    const isOver = new Promise<void>((resolve) => {
      this.socket.once('data', () => resolve());
      this.socket.once('close', () => resolve());
    });
    this.socket.write(this.#rest);
    await isOver;
  }

  async closed(): Promise<void> {
    if (!this.socket.closed) await new Promise((resolve) => this.socket.once('close', resolve));
  }
}

async function start(directory: string): Promise<RunningMember> {
  return startMember({
    directory: join(directory, 'member'),
    id: 1,
    cluster: 'closing',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
}

for (const [who, subprotocol] of [
  ['a client', 'conclave.v1'],
  ['a peer', 'conclave-peer.v1'],
] as const) {
  test(`${who} that connects while a member stops does not keep it from stopping`, {
    timeout: 20_000,
  }, async (context) => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-closing-'));
    const running = await start(directory.path);
    const port = who === 'a client' ? running.clientPort : running.peerPort;
    const early = new UnresponsiveClient(port, subprotocol);
    const half = new UnresponsiveClient(port, subprotocol);
    await early.upgrade();
    // The others connect while the member waits for `early` to acknowledge the close frame.
    const closeFrame = once(early.socket, 'data');
    const stopped = running.stop();
    await closeFrame;
    const late = new UnresponsiveClient(port, subprotocol);
    for (const connection of [half, late]) context.after(() => connection.socket.destroy());
    await Promise.all([half.upgrade(), late.upgrade()]);
    await stopped;
    await Promise.all([half.closed(), late.closed()]);
    assert.equal(early.socket.closed, true);
  });
}

for (const [who, portOf, subprotocol] of [
  ['client', 'clientPort', 'unknown.v1'],
  ['peer', 'peerPort', 'conclave-peer.v1'],
] as const) {
  test(`a rejected ${who} is disconnected and does not keep a member from stopping`, {
    timeout: 20_000,
  }, async (context) => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-closing-'));
    const running = await start(directory.path);
    const more = 'Origin: http://elsewhere.example\r\n';
    const refused = new UnresponsiveClient(running[portOf], subprotocol, { allowHalfOpen: true, more });
    context.after(() => refused.socket.destroy());
    const answered = once(refused.socket, 'data');
    await refused.upgrade();
    assert.match(`${(await answered)[0]}`, /^HTTP\/1\.1 40[03] /);
    await running.stop();
  });
}

test('a connection that is being upgraded when a port closes is closed with it', {
  timeout: 20_000,
}, async (context) => {
  let upgrading: () => void = () => {};
  const reached = new Promise<void>((resolve) => (upgrading = resolve));
  const sockets = new WebSocketServer({ noServer: true });
  const port = new HttpPort(clientAdmission(), 10, sockets, pino({ level: 'silent' }), {
    request: async () => {},
    upgrade: () => upgrading(),
  });
  const between = new UnresponsiveClient(await port.listen({ host: '127.0.0.1', port: 0 }), 'any');
  context.after(() => between.socket.destroy());
  void between.upgrade();
  await reached;
  await port.close();
  await between.closed();
  assert.deepEqual(port.connections.sockets, []);
});

test('the scrub of a sole member reports a damaged key file, and the member keeps running', {
  timeout: 60_000,
}, async (context) => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-scrub-'));
  const open = Member.open.bind(Member);
  context.mock.method(Member, 'open', async (...[settings, ...rest]: Parameters<typeof open>) =>
    open({ ...settings, tuning: { scrubIntervalMs: 100 } }, ...rest),
  );
  await using running = await startMember({
    directory: directory.path,
    id: 1,
    cluster: 'scrub',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
  });
  await writeFile(join(directory.path, 'identity.key'), 'garbage');
  const alarm = () => running.member.stats.alarms.find(({ kind }) => kind === 'diskDamaged');
  while (alarm() === undefined) await sleep(50);
  assert.match(alarm()?.detail ?? '', /^The file identity\.key is damaged/);
  assert.equal(running.member.unready, null);
});

test('a member whose directory was deleted raises an alarm, and keeps running', { timeout: 60_000 }, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-deleted-'));
  await using running = await start(directory);
  // A new cluster soon records its level, and a member stops if it cannot.
  while (JSON.parse(await readFile(join(directory, 'member/member.json'), 'utf8')).level === 1) await sleep(50);
  await rm(directory, { recursive: true, maxRetries: 5 });
  while (!running.member.stats.alarms.some(({ kind }) => kind === 'diskDamaged')) await sleep(50);
  assert.equal(running.member.unready, null);
});
