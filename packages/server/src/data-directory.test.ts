import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { copyFileSync, existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberId } from '@conclave/member';
import { encodeJoinToken, joinSecretBytes, restoredClusterId, supportedLevels } from '@conclave/protocol';
import { initStorage } from '@conclave/storage';
import { foundingIdentity, initialConfiguration, readOwnRoster, resolveIdentity } from './config/identity.ts';
import type { FoundingOptions, MemberOptions } from './config/options.ts';
import { openDataDirectory } from './data-directory.ts';
import { startMember } from './start-member.ts';

const root = mkdtempSync(join(tmpdir(), 'conclave-founding-'));
after(() => rmSync(root, { recursive: true }));

function secretFile(content: string | Buffer): string {
  const path = join(root, randomUUID());
  writeFileSync(path, content);
  return path;
}

function founder(host = '127.0.0.1', ids = [1, 2]): FoundingOptions {
  const members = ids.map((id) => ({ id, clientUrl: `ws://${host}:1${id}`, peerUrl: `ws://${host}:2${id}` }));
  return { directory: join(root, randomUUID()), id: 1, cluster: 'orders', members };
}

async function open(
  options: MemberOptions,
  { meetsPeer = false } = {},
): Promise<Record<'clusterId' | 'by' | 'key', string> & { id: number }> {
  const { enrollment, key, storage } = await openDataDirectory(options.directory, await resolveIdentity(options));
  if (meetsPeer) await storage.log.notePeerStore(2 as MemberId, randomUUID(), []);
  await storage.close();
  return {
    clusterId: storage.identity.clusterId,
    id: storage.identity.memberId,
    by: enrollment.by,
    key: key.publicKey,
  };
}

const secret = 'a'.repeat(32);

test('founders that share a secret agree on a cluster ID that no other cluster has', async () => {
  const idFor = async (content: string | Buffer): Promise<string> =>
    (await open({ ...founder(), foundingSecret: secretFile(content) })).clusterId;
  const id = await idFor(secret);
  assert.equal(await idFor(`${secret}\r\n`), id);
  assert.equal(await idFor(`\ufeff${secret}\r\n`), id);
  await assert.rejects(idFor(Buffer.from(`\ufeff${secret}\r\n`, 'utf16le')), /--founding-secret.*UTF-16/);
  assert.notEqual(await idFor(Buffer.alloc(32, 0xfe)), await idFor(Buffer.alloc(32, 0xff)));
  assert.notEqual(await idFor('b'.repeat(32)), id);
  await assert.rejects(idFor('short'), /at least 32 bytes, got 5/);
});

test('founding beyond loopback requires a secret or insecure', async () => {
  const options = founder('10.0.0.1');
  await assert.rejects(open(options), /requires --founding-secret/);
  await assert.rejects(open({ ...founder(), listenPeer: '0.0.0.0:1' }), /requires --founding-secret/);
  assert.equal(existsSync(options.directory), false);
  assert.equal((await open({ ...options, insecure: true }, { meetsPeer: true })).by, 'network');
  assert.equal((await open(options)).by, 'none');
});

test('the secret can be dropped after the founding, and the member then trusts only recorded keys', async () => {
  const options = founder();
  const withSecret = { ...options, foundingSecret: secretFile(secret) };
  await open(withSecret);
  await assert.rejects(open(options), /--founding-secret differs/);
  const first = await open(withSecret, { meetsPeer: true });
  assert.deepEqual(await open(options), { ...first, by: 'none' });
});

test('without the file of its secret, a founder restarts but does not found the cluster again', async () => {
  const foundingSecret = secretFile(secret);
  const options = { ...founder(), foundingSecret };
  const first = await open(options, { meetsPeer: true });
  rmSync(foundingSecret);
  assert.deepEqual(await open(options), { ...first, by: 'none' });
  rmSync(options.directory, { recursive: true });
  await assert.rejects(open(options), /cannot found a cluster.*replace it or restore a backup/);
  assert.equal(existsSync(options.directory), false);
});

test('a restored member asks for a new founding secret, and ignores a token of the old cluster', async () => {
  const options = founder('127.0.0.1', [1, 2, 3]);
  const { clusterId: original, id: memberId, members } = foundingIdentity(options);
  const clusterId = restoredClusterId(original, '0123abcd');
  const configuration = initialConfiguration(members);
  await initStorage({ directory: options.directory, clusterId, memberId, configuration, reserveBytes: 0 });
  await assert.rejects(open({ ...options, foundingSecret: join(root, 'deleted') }), /need the same new file/);
  const foundingSecret = secretFile(secret);
  const restored = await open({ ...options, foundingSecret, join: tokenFor(original, 4, 1) }, { meetsPeer: true });
  assert.deepEqual([restored.clusterId, restored.id], [clusterId, 1]);
  rmSync(foundingSecret);
  assert.equal((await open({ ...options, foundingSecret, insecure: true })).by, 'none');
});

test('the rejoin secret lets restored members meet, but founds nothing in an empty directory', async () => {
  const options = { ...founder(), foundingSecret: join(root, 'deleted'), rejoinSecret: secretFile(secret) };
  await assert.rejects(open(options), /cannot found a cluster/);
  const { clusterId: original, id: memberId, members } = foundingIdentity(options);
  const clusterId = restoredClusterId(original, '0123abcd');
  const configuration = initialConfiguration(members);
  await initStorage({ directory: options.directory, clusterId, memberId, configuration, reserveBytes: 0 });
  assert.equal((await open(options)).by, 'secret');
});

test('the list of members can change once the cluster is founded, and its name cannot', async () => {
  const options = founder('127.0.0.1', [1, 2, 3]);
  const { members } = founder('127.0.0.1', [1, 2, 4]);
  await open(options);
  await assert.rejects(open({ ...options, members }), /created for the members 1, 2, 3, but --member lists 1, 2, 4/);
  const { clusterId } = await open(options, { meetsPeer: true });
  assert.equal((await open({ ...options, members })).clusterId, clusterId);
  await assert.rejects(open({ ...options, cluster: 'other' }), { code: 'wrong-member' });
  await assert.rejects(open({ ...options, id: 2 }), { code: 'wrong-member' });
});

/** Returns a token for a new member at the address of the founder with the ID `place`. */
function tokenFor(clusterId: string, member: number, place: number): string {
  const members = founder('127.0.0.1', [1, 2, 3]).members.map((one) => ({ ...one, key: null }));
  const { clientUrl = '', peerUrl = '' } = members[place - 1] ?? {};
  const others = members.filter(({ id }) => id !== place);
  return encodeJoinToken({
    clusterId,
    member,
    secret: new Uint8Array(joinSecretBytes(2)),
    clientUrl,
    peerUrl,
    members: others,
  });
}

test('a join token that all servers receive replaces only the member at its address', async () => {
  const healthy = founder('127.0.0.1', [1, 2, 3]);
  const { clusterId } = await open(healthy, { meetsPeer: true });
  const token = tokenFor(clusterId, 4, 3);
  assert.equal((await open({ ...healthy, join: token })).id, 1);
  await assert.rejects(
    open({ ...founder('127.0.0.1', [1, 2, 3]), join: token }),
    /member 4 at .*, but --id selects member 1/,
  );

  const lost = { ...founder('127.0.0.1', [1, 2, 3]), id: 3 };
  // Its supervisor has already restarted it on the empty disk.
  await open(lost);
  assert.equal((await open({ ...lost, join: token })).by, 'token');
  await assert.rejects(open(lost), /member 4 has not joined yet/);
  const joined = await open({ ...lost, join: token }, { meetsPeer: true });
  assert.equal(joined.id, 4);
  // The token is deleted, or the next replacement overwrites it.
  assert.deepEqual(await open(lost), { ...joined, by: 'none' });
  assert.deepEqual(await open({ ...lost, join: tokenFor(clusterId, 5, 1) }), { ...joined, by: 'none' });
});

test('a server beyond the founders needs a token for its address, but only once', async () => {
  const { cluster, directory, members } = founder();
  const { clusterId } = foundingIdentity(founder());
  const advertise = { clientUrl: 'ws://127.0.0.1:13', peerUrl: 'ws://127.0.0.1:23' };
  const added = { advertise, cluster, directory, members, foundingSecret: secretFile(secret) };
  await assert.rejects(open(added), /ws:\/\/127.0.0.1:23 is not a founding member, so it needs a join token/);
  await assert.rejects(open({ ...added, join: tokenFor(clusterId, 4, 1) }), /needs a join token for that address/);

  const joined = await open({ ...added, join: tokenFor(clusterId, 5, 3) }, { meetsPeer: true });
  assert.equal(joined.id, 5);
  for (const token of [{}, { join: tokenFor(clusterId, 4, 3) }, { join: tokenFor(clusterId, 6, 1) }]) {
    assert.deepEqual(await open({ ...added, ...token }), { ...joined, by: 'none' });
  }
  await assert.rejects(open({ ...added, join: tokenFor(clusterId, 6, 3) }), /holds the data of member 5/);
  await assert.rejects(open({ ...added, cluster: 'other' }), /holds member 5 of .*, which was not added to other/);

  const misplaced = founder();
  await open(misplaced, { meetsPeer: true });
  await assert.rejects(open({ ...added, directory: misplaced.directory }), /holds member 1 of /);
});

test('a member ignores the token of its predecessor', async () => {
  const options = founder('127.0.0.1', [1, 2, 3]);
  const { clusterId } = foundingIdentity(options);
  await open({ ...options, join: tokenFor(clusterId, 5, 1) }, { meetsPeer: true });
  assert.equal((await open({ ...options, join: tokenFor(clusterId, 4, 1) })).id, 5);
});

test('a join token never replaces a directory with data, or joins a cluster of another name', async () => {
  const options = founder('127.0.0.1', [1, 2, 3]);
  const first = await open(options, { meetsPeer: true });
  const token = tokenFor(first.clusterId, 4, 1);
  await assert.rejects(open({ ...options, join: token }), /holds the data of member 1 .*: use an empty directory/);
  await assert.rejects(open({ directory: options.directory, join: token }), /holds the data of member 1/);
  assert.deepEqual(await open(options), first);
  await assert.rejects(
    open({ ...founder(), cluster: 'other', join: token }),
    /for the cluster orders, but --cluster is other/,
  );
});

test('a join token does not replace a sole member, which has data without having met a peer', async () => {
  const options = { ...founder('127.0.0.1', [1]), listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' };
  const running = await startMember({ ...options, logLevel: 'silent' });
  while (running.member.keys.size === 0) await sleep(5);
  await running.stop();
  const token = tokenFor(running.member.status.clusterId, 2, 1);
  await assert.rejects(open({ ...options, join: token }), /holds the data of member 1/);
});

test('the roster holds the cluster level, which selects the kind of secret for a repair', async () => {
  const options = { ...founder('127.0.0.1', [1]), listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' };
  await using _running = await startMember({ ...options, logLevel: 'silent' });
  while ((await readOwnRoster(options.directory)) === null) await sleep(5);
  assert.equal((await readOwnRoster(options.directory))?.level, supportedLevels.maxLevel);
});

test('a member whose key file is missing, damaged or exchanged does not run', { timeout: 60_000 }, async () => {
  const addresses = { listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' };
  const options = { ...founder('127.0.0.1', [1]), ...addresses, logLevel: 'silent' } as const;
  const running = await startMember(options);
  while (running.member.keys.size === 0) await sleep(5);
  await running.stop();
  const file = join(options.directory, 'identity.key');
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const run = async (): Promise<void> => {
    await using member = await startMember(options);
    await member.stopped;
  };
  rmSync(file);
  await assert.rejects(run(), /identity\.key is missing.*conclave member replace/s);
  writeFileSync(file, 'garbage');
  await assert.rejects(run(), /identity\.key is damaged/);
  const other = founder('127.0.0.1', [1]);
  assert.notEqual((await open(other)).clusterId, running.member.status.clusterId);
  copyFileSync(join(other.directory, 'identity.key'), file);
  await assert.rejects(run(), /the cluster knows member 1 by the key/);
});
