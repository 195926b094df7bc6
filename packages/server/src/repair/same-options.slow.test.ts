// A supervisor restarts a repaired server with the options that it had before.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { MemberId } from '@conclave/member';
import { encodeJoinToken } from '@conclave/protocol';
import { RepairFiles } from '@conclave/storage';
import { configuredPlace, ownAddress, resolveIdentity } from '../config/identity.ts';
import type { MemberOptions } from '../config/options.ts';
import { readRejoinSecret } from '../config/secret-file.ts';
import { openDataDirectory } from '../data-directory.ts';

const root = mkdtempSync(join(tmpdir(), 'conclave-repaired-'));
after(() => rmSync(root, { recursive: true }));

const clusterId = 'orders-0123456789ab';
const urls = (host: number) => ({ clientUrl: `ws://127.0.0.${host}:1`, peerUrl: `ws://127.0.0.${host}:2` });
const members = [1, 2, 3].map((id) => ({ id, ...urls(id) }));
const foundingSecret = join(root, 'founding');
writeFileSync(foundingSecret, 'a'.repeat(32));
const founding = { cluster: 'orders', members, foundingSecret };

function usedToken(host: number): string {
  const others = members.filter(({ id }) => id !== host).map((member) => ({ ...member, key: null }));
  return encodeJoinToken({ clusterId, member: 4, secret: new Uint8Array(16), ...urls(host), members: others });
}

const servers = [
  ['a founder', 3, { ...founding, id: 3 }],
  ["a founder's replacement", 3, { ...founding, id: 3, join: usedToken(3) }],
  ["a founder that sees another pod's token", 3, { ...founding, id: 3, join: usedToken(9) }],
  ['a server with only its token', 9, { join: usedToken(9) }],
  ['an added pod', 9, { ...founding, advertise: urls(9) }],
  ['an added pod with its token', 9, { ...founding, advertise: urls(9), join: usedToken(9) }],
] as const;

for (const [name, host, flags] of servers) {
  test(`${name} joins and restarts under its new ID`, async () => {
    const directory = mkdtempSync(join(root, 'data-'));
    const options: MemberOptions = { ...flags, directory };
    assert.equal(configuredPlace(options).peerUrl, urls(host).peerUrl);
    const files = new RepairFiles(directory);
    const member = 7 as MemberId;
    const peer = { id: 5 as MemberId, ...urls(1), key: 'key of 5' };
    const roster = { clusterId, member, members: [peer, { id: member, ...urls(host), key: null }] };
    await files.saveRoster({ ...roster, joinSecret: new Uint8Array(16) });

    const joining = await resolveIdentity(options);
    assert.deepEqual([joining.clusterId, joining.id, ownAddress(joining).peerUrl], [clusterId, 7, urls(host).peerUrl]);
    assert.ok(
      joining.members.some(({ id }) => id === peer.id),
      'it does not know the newest member',
    );
    const { enrollment, key, storage } = await openDataDirectory(directory, joining);
    await storage.close();
    assert.deepEqual([enrollment.by, storage.log.recovered.configuration.voters], ['token', []]);

    const own = { id: member, ...urls(host), key: key.publicKey };
    await files.saveRoster({ ...roster, members: [peer, own], joinSecret: null });
    rmSync(join(directory, 'member.json'));
    const restarted = await resolveIdentity(options);
    assert.deepEqual([restarted.id, restarted.origin, ownAddress(restarted).peerUrl], [7, { by: 'none' }, own.peerUrl]);
    for (const part of ['log', 'state', 'anchor']) rmSync(join(directory, part), { recursive: true });
    await assert.rejects(openDataDirectory(directory, restarted), { code: 'not-initialized' });
  });
}

test('the founding secret cannot double as the rejoin secret', () => {
  const options = { ...founding, id: 1, directory: root, rejoinSecret: foundingSecret };
  assert.throws(() => readRejoinSecret(options), /must differ from --founding-secret/);
});
