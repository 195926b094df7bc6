// Attacks on the endorsements with which a member proves its key to a peer that missed its enrollment.
import assert from 'node:assert/strict';
import { ECDH, sign, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { addMember, removeMember } from '@conclave/client/admin';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { encodeHello, endorsementMessage, type MemberId, type PeerHello } from '@conclave/member';
import { until } from '@conclave/member/testing/until.ts';
import { type Endorsement, limits, supportedLevels } from '@conclave/protocol';
import { createAuthority, type RunningMember, startMember } from '@conclave/server';
import { WebSocket } from 'ws';

interface Identity {
  readonly member: number;
  readonly key: string;
  /** The private key and its certificate. */
  readonly pem: string;
}

const timeout = 60_000;
const refused = /is not a member/;
const directory = temporaryDirectory();
const urls = (await stablePorts(10)).map((port) => `ws://127.0.0.1:${port}`);
const tokens = new Map<number, string>();
const running: RunningMember[] = [];
const sockets: WebSocket[] = [];
let victim: RunningMember;
let admin: Client;
/** The key of member 2. */
let stolen: Identity;
let unusedId = 100;

function addressOf(id: number): { readonly clientUrl: string; readonly peerUrl: string } {
  return { clientUrl: urls[2 * id - 2] ?? '', peerUrl: urls[2 * id - 1] ?? '' };
}

async function add(role: 'learner' | 'voter'): Promise<number> {
  const { id, token } = await addMember(admin, { ...addressOf(tokens.size + 2), role });
  tokens.set(id, token);
  return id;
}

async function start(id: number): Promise<RunningMember> {
  const token = tokens.get(id);
  const origin = token === undefined ? { id, cluster: 'links', members: [{ id, ...addressOf(id) }] } : { join: token };
  const started = await startMember({ ...origin, directory: join(directory.path, `${id}`), logLevel: 'silent' });
  running.push(started);
  await until(() => started.member.keys.has(id as MemberId));
  return started;
}

function identityOf(member: number, pem: string): Identity {
  const { pubkey = Buffer.of() } = new X509Certificate(pem).toLegacyObject();
  return { member, pem, key: ECDH.convertKey(pubkey, 'prime256v1', undefined, 'base64url', 'compressed') };
}

async function stranger(member = unusedId++): Promise<Identity> {
  const { cert, key } = await createAuthority('stranger', 1);
  return identityOf(member, key + cert);
}

function endorse(signer: Identity, subject: Identity, clusterId = victim.member.status.clusterId): Endorsement {
  const key = { key: signer.pem, dsaEncoding: 'ieee-p1363' } as const;
  const signature = sign('sha256', endorsementMessage(clusterId, subject), key);
  return { member: signer.member, key: signer.key, signature };
}

/** Sends a hello to the victim. Returns `admitted` or the reason for the refusal. */
async function introduce({ member, pem }: Identity, endorsements: readonly Endorsement[]): Promise<string> {
  const hello = encodeHello({
    clusterId: victim.member.status.clusterId,
    memberId: member as MemberId,
    to: 1 as MemberId,
    storeUuid: '00000000-0000-4000-8000-000000000000',
    bootId: 1,
    acknowledged: { term: 0, index: 0 } as PeerHello['acknowledged'],
    ...supportedLevels,
    peerUrl: 'ws://127.0.0.1:1',
    proof: null,
    endorsements,
  });
  const tls = { cert: pem, key: pem, rejectUnauthorized: false };
  const socket = new WebSocket(`wss://127.0.0.1:${victim.peerPort}/control`, 'conclave-peer.v1', tls);
  sockets.push(socket);
  return new Promise<string>((resolve, reject) => {
    socket.on('open', () => socket.send(hello)).on('error', reject);
    socket.on('message', () => resolve('admitted')).on('close', (_code, reason) => resolve(reason.toString()));
  });
}

before(async () => {
  victim = await start(1);
  admin = await connect({ endpoints: [addressOf(1).clientUrl] });
  await start(await add('learner'));
  stolen = identityOf(2, readFileSync(join(directory.path, '2', 'identity.key'), 'utf8'));
});

after(async () => {
  for (const socket of sockets) socket.terminate();
  await admin.close();
  await Promise.all(running.map(async (member) => member.stop()));
  directory[Symbol.dispose]();
});

test("forged-endorsement: every signature is checked, starting from a member's key", { timeout }, async () => {
  const [attacker, helper, impostor] = [await stranger(), await stranger(), await stranger(stolen.member)];
  const malformed = { ...helper, key: 'not a key' };
  const chains = [
    [endorse(attacker, attacker)],
    [endorse(impostor, attacker)],
    [endorse({ ...impostor, key: stolen.key }, attacker)],
    [endorse(stolen, helper), endorse({ ...helper, pem: attacker.pem }, attacker)],
    [endorse(stolen, malformed), endorse(malformed, attacker)],
    [{ ...endorse(stolen, attacker), signature: new Uint8Array(3) }],
  ];
  for (const chain of chains) assert.match(await introduce(attacker, chain), refused);
  assert.equal(await introduce(attacker, [endorse(stolen, helper), endorse(helper, attacker)]), 'admitted');
});

test('replayed-endorsement: it is useless for another key, ID, cluster or restore', { timeout }, async () => {
  const owner = await stranger();
  const chain = [endorse(stolen, owner)];
  assert.match(await introduce(await stranger(owner.member), chain), refused);
  assert.match(await introduce({ ...owner, member: unusedId++ }, chain), refused);
  for (const clusterId of ['another', `${victim.member.status.clusterId}~0123abcd`]) {
    assert.match(await introduce(owner, [endorse(stolen, owner, clusterId)]), refused);
  }
  assert.equal(await introduce(owner, chain), 'admitted');
});

test('endorsed-takeover: an endorsement cannot replace a recorded key', { timeout }, async () => {
  const attacker = await stranger(stolen.member);
  assert.match(await introduce(attacker, [endorse(stolen, attacker)]), /has a different key/);
});

test('endless-chain: a chain beyond the limit is refused, even if it is valid', { timeout }, async () => {
  const attacker = await stranger();
  const chainOf = (length: number): Endorsement[] =>
    Array.from({ length }, (_, i) => endorse(i === 0 ? stolen : attacker, attacker));
  assert.match(await introduce(attacker, chainOf(limits.maxEndorsements + 1)), /at most 32 endorsements, got 33/);
  assert.equal(await introduce(attacker, chainOf(limits.maxEndorsements)), 'admitted');
});

test('removed-endorser: a removal locks out every key that depends on the stolen one', { timeout }, async () => {
  // The last one takes the ID of a real member that has not started yet.
  const [child, grandchild, squatter] = [await stranger(), await stranger(), await stranger(await add('learner'))];
  const planted = new Map([
    [child, [endorse(stolen, child)]],
    [grandchild, [endorse(child, grandchild)]],
    [squatter, [endorse(stolen, squatter)]],
  ]);
  for (const [identity, chain] of planted) assert.equal(await introduce(identity, chain), 'admitted');
  await removeMember(admin, stolen.member);
  await until(() => sockets.every(({ readyState }) => readyState === WebSocket.CLOSED));
  for (const [identity, chain] of planted) assert.match(await introduce(identity, chain), /not a member|join token/);
});

test('a real endorsement lets a member catch up after the only peer that it knew is gone', { timeout }, async () => {
  const absent = await add('learner');
  await (await start(absent)).stop();
  const successor = await add('voter');
  const { member } = await start(successor);
  await removeMember(admin, 1);
  await until(() => !member.keys.has(1 as MemberId));
  await victim.stop();
  const returned = await start(absent);
  await until(() => returned.member.keys.has(successor as MemberId));
});
