// Attacks on peer connections. The attacker can reach every peer port and can listen at a member's address.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { decodeHello, encodeHello, type MemberId, type PeerHello } from '@conclave/member';
import { until } from '@conclave/member/testing/until.ts';
import { supportedLevels } from '@conclave/protocol';
import { type FoundingOptions, type RunningMember, startMember } from '@conclave/server';
import { type ClientOptions, WebSocket, WebSocketServer } from 'ws';

const timeout = 60_000;
const subprotocol = 'conclave-peer.v1';
const directory = temporaryDirectory();
const foundingSecret = join(directory.path, 'founding.secret');
/** Of five founders, the first three enroll. Member 3 then stops, and members 4 and 5 are late. */
const [stopped, late] = [3, 4];
const ports = await stablePorts(5);
const members = ports.map((port, i) => ({
  id: i + 1,
  clientUrl: `ws://127.0.0.1:${i + 1}`,
  peerUrl: `ws://127.0.0.1:${port}`,
}));
const running: RunningMember[] = [];
const logs: string[] = [];
let victim: RunningMember;

async function start(
  name: string,
  options: Pick<FoundingOptions, 'id'> & Partial<FoundingOptions>,
): Promise<RunningMember> {
  const common = { cluster: 'connections', members, foundingSecret, listen: '127.0.0.1:0', log: { write: () => {} } };
  const member = await startMember({ ...common, directory: join(directory.path, name), ...options });
  running.push(member);
  return member;
}

before(async () => {
  writeFileSync(foundingSecret, randomBytes(32));
  await (await start('stranger', { id: 1, cluster: 'another' })).stop();
  victim = await start('1', { id: 1, log: { write: (line) => logs.push(line) } });
  await start('2', { id: 2 });
  await using _third = await start('3', { id: stopped });
  await until(() => victim.member.keys.size === 3);
});

after(async () => {
  await Promise.all(running.map(async (member) => member.stop()));
  directory[Symbol.dispose]();
});

function certificateOf(name: string): { readonly cert: Buffer; readonly key: Buffer } {
  const pem = readFileSync(join(directory.path, name, 'identity.key'));
  return { cert: pem, key: pem };
}

/** Returns a hello to the victim in which everything is right, even the store ID. */
function helloAs(id: number, proof: Uint8Array | null = null): Uint8Array {
  const file = join(directory.path, `${id}`, 'member.json');
  return encodeHello({
    clusterId: victim.member.status.clusterId,
    memberId: id as MemberId,
    to: 1 as MemberId,
    storeUuid: existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as PeerHello).storeUuid : randomUUID(),
    bootId: 1,
    acknowledged: { term: 1_000, index: 1_000 } as PeerHello['acknowledged'],
    ...supportedLevels,
    peerUrl: '',
    proof,
    endorsements: [],
  });
}

/** Sends a hello to the victim. Returns `admitted` or the reason for the refusal. */
async function introduce(hello: Uint8Array, options: ClientOptions): Promise<string> {
  const url = `wss://127.0.0.1:${victim.peerPort}/control`;
  const socket = new WebSocket(url, subprotocol, { ...options, rejectUnauthorized: false });
  return new Promise<string>((resolve, reject) => {
    socket.on('open', () => socket.send(hello)).on('error', reject);
    socket.on('message', () => resolve('admitted')).on('close', (_code, reason) => resolve(reason.toString()));
  }).finally(() => socket.terminate());
}

/** Listens at a member's address with the stranger's key. */
function squat(id: number, onConnection: (socket: WebSocket) => void): AsyncDisposable {
  const server = createServer(certificateOf('stranger')).listen(ports[id - 1], '127.0.0.1');
  const sockets = new WebSocketServer({ server }).on('connection', (socket) =>
    onConnection(socket.on('error', () => {})),
  );
  return {
    [Symbol.asyncDispose]: async () => {
      sockets.close();
      for (const socket of sockets.clients) socket.terminate();
      await server[Symbol.asyncDispose]();
    },
  };
}

test("client-as-member: a valid certificate without a member's key is refused under any ID", { timeout }, async () => {
  const stranger = certificateOf('stranger');
  assert.match(await introduce(helloAs(stopped), stranger), /has a different key/);
  assert.match(await introduce(helloAs(late, randomBytes(32)), stranger), /wrong founding secret/);
  assert.match(await introduce(helloAs(9), stranger), /is not a member/);
});

test("member-impersonation: one member's key cannot act as another member", { timeout }, async () => {
  assert.match(await introduce(helloAs(2), certificateOf('3')), /has a different key/);
  assert.match(await introduce(helloAs(late), certificateOf('3')), /uses the key of another member/);
  assert.equal(await introduce(helloAs(stopped), certificateOf('3')), 'admitted');
});

test('missing-certificate: a peer without a certificate or without TLS 1.3 is refused', { timeout }, async () => {
  for (const id of [stopped, late]) assert.match(await introduce(helloAs(id), {}), /presented no certificate/);
  await assert.rejects(introduce(helloAs(stopped), { ...certificateOf('3'), maxVersion: 'TLSv1.2' }));
  await assert.rejects(once(new WebSocket(`ws://127.0.0.1:${victim.peerPort}/control`, subprotocol), 'open'));
});

test('resumed-tls-session: the peer port resumes no session', { timeout }, async () => {
  const target = { host: '127.0.0.1', port: victim.peerPort, rejectUnauthorized: false };
  const first = connectTls({ ...target, ...certificateOf('3') }).resume();
  const [session] = (await once(first, 'session')) as [Buffer];
  const second = connectTls({ ...target, session });
  await once(second, 'secureConnect');
  const isReused = second.isSessionReused();
  for (const socket of [first, second]) socket.destroy();
  assert.equal(isReused, false);
});

test("forged-verdict: close codes from a process without the member's key have no effect", { timeout }, async () => {
  // A member ignores even a real removal while it has a leader.
  await until(() => victim.member.raft.leader === null);
  let hellos = 0;
  await using _enrolled = squat(stopped, (socket) => socket.on('message', () => hellos++).close(4002));
  for (const code of [4001, 4002]) {
    await using _unenrolled = squat(late, (socket) =>
      socket.once('message', () => socket.close(code, `forged ${code}`)),
    );
    await until(() => victim.member.unready !== null || logs.some((line) => line.includes(`forged ${code}`)));
    assert.equal(victim.member.unready, null);
  }
  await until(() => logs.some((line) => /member 3 has a different key.*refused a peer/.test(line)));
  assert.deepEqual([victim.member.unready, hellos], [null, 0]);
});

test("reflected-proof: a founder's proof is refused if it is sent back or relayed", { timeout }, async () => {
  logs.length = 0;
  await using _mirror = squat(late, (socket) =>
    socket.once('message', (data: Buffer) => socket.send(helloAs(late, decodeHello(data).proof))),
  );
  const findOutcome = (): string | undefined =>
    logs.find((line) => /"peer":4.*(refused a peer|connected to a peer)/.test(line));
  await until(() => findOutcome() !== undefined);
  assert.match(findOutcome() ?? '', /wrong founding secret/);

  // The real founder 5 is lured to the attacker, who passes its hello on to the victim.
  const captured: Buffer[] = [];
  await using _relay = squat(stopped, (socket) => socket.once('message', (data: Buffer) => captured.push(data)));
  const lured = members.map((member) => ({
    ...member,
    peerUrl: `ws://127.0.0.1:${member.id === 1 ? ports[stopped - 1] : 1}`,
  }));
  await using _founder = await start('5', { id: 5, members: lured, listenPeer: '127.0.0.1:0' });
  await until(() => captured.length > 0);
  assert.match(await introduce(captured[0] ?? Buffer.of(), certificateOf('stranger')), /wrong founding secret/);
});
