import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { connect } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import {
  adminSocketPath,
  exportData,
  inspectSnapshot,
  type RestoreOptions,
  restoreMember,
  startMember,
  verifyData,
} from '@conclave/server';
import { runJson } from '../compatibility/cluster-access.ts';
import { LoneMember } from '../compatibility/lone-member.ts';

const revisionsPerIncarnation = 2 ** 40;
const ids = [3, 1, 2];
const members = ids.map((id) => ({ id, clientUrl: `ws://127.0.0.1:${id}`, peerUrl: `ws://127.0.0.1:${id + 10}` }));

interface RestoreFixture {
  readonly file: string;
  readonly restore: (name: string, options: Partial<RestoreOptions>) => ReturnType<typeof restoreMember>;
  readonly directory: (name: string) => string;
}

/** The backup of a cluster with a key, a session and a held lock. */
let backup: Uint8Array;

before(async () => {
  using temporary = temporaryDirectory();
  await using member = await LoneMember.start(join(temporary.path, 'member'));
  await using client = await member.connect();
  await client.put('key', 'value');
  await using _lock = await client.lock('lock');
  const file = join(temporary.path, 'backup');
  await runJson(['snapshot', 'save', file], { CONCLAVE_ENDPOINTS: member.endpoint });
  backup = readFileSync(file);
});

function createFixture(temporary: string): RestoreFixture {
  const file = join(temporary, 'backup');
  writeFileSync(file, backup);
  const directory = (name: string): string => join(temporary, name);
  const common = { file, cluster: 'orders', members, reserveBytes: 0, incarnation: 2 };
  return {
    file,
    directory,
    restore: async (name, options) => restoreMember({ id: 1, ...common, directory: directory(name), ...options }),
  };
}

test('members restored separately from one backup share their state and cluster id, but not their store id', async () => {
  using temporary = temporaryDirectory();
  const { directory, file, restore } = createFixture(temporary.path);
  const { contents: saved } = await inspectSnapshot(file);
  const seen = [];
  const stores = new Set<string>();
  for (const id of ids) {
    const { clusterId } = await restore(`member-${id}`, { id });
    const { contents, log, memberId, records, storeUuid, voters } = await verifyData(directory(`member-${id}`));
    const exported = await exportData(directory(`member-${id}`), join(temporary.path, `export-${id}`));
    const { digest, meta } = exported.head;
    assert.equal(memberId, id);
    stores.add(storeUuid);
    const state = {
      digest: digest.toHex(),
      position: meta.position,
      configuration: meta.configuration,
    };
    seen.push({ clusterId, contents, log, records, voters, ...state });
  }
  assert.equal(stores.size, ids.length);
  assert.deepEqual(seen[1], seen[0]);
  assert.deepEqual(seen[2], seen[0]);
  assert.deepEqual(seen[0]?.voters, [1, 2, 3]);
  const { compacted, holds, incarnation, leases, revision, sessions } = seen[0]?.contents ?? assert.fail();
  assert.deepEqual(
    { incarnation, leases, sessions, holds },
    { incarnation: saved.incarnation + 1, leases: 0, sessions: 0, holds: 0 },
  );
  assert.ok(revision >= saved.revision + revisionsPerIncarnation && compacted === revision);
});

test('restoring with a higher incarnation gives larger fences and a new cluster id', async () => {
  using temporary = temporaryDirectory();
  const { restore } = createFixture(temporary.path);
  const [first, again, other] = [
    await restore('first', {}),
    await restore('again', { incarnation: 5 }),
    await restore('other', { cluster: 'payments' }),
  ];
  assert.equal(first.incarnation, 2);
  assert.equal(again.revision, first.revision + 3 * revisionsPerIncarnation);
  assert.equal(new Set([first, again, other].map(({ clusterId }) => clusterId)).size, 3);
  await assert.rejects(restore('low', { incarnation: 1 }), /incarnation must be an integer from 2 /);
});

test('a restore replaces a member only after all checks, keeps its data, and moves no other directory', async () => {
  using temporary = temporaryDirectory();
  const { directory, restore } = createFixture(temporary.path);
  const first = await restore('member', { replace: true });
  assert.equal(first.previousData, null);
  await assert.rejects(restore('member', { replace: true, incarnation: 1 }), /incarnation must be/);
  await assert.rejects(restore('.', { replace: true }), /contains unrelated files/);
  const second = await restore('member', { replace: true, incarnation: 9 });
  assert.equal((await verifyData(second.previousData ?? '')).clusterId, first.clusterId);
  assert.equal((await verifyData(directory('member'))).clusterId, second.clusterId);
});

test('a restore can be repeated until its cluster has run, and then needs a higher incarnation', async () => {
  using temporary = temporaryDirectory();
  const { directory, restore } = createFixture(temporary.path);
  const alone = { id: 1, cluster: 'orders', members: members.filter(({ id }) => id === 1) };
  const options = { ...alone, replace: true };
  await restore('member', options);
  await restore('member', options);
  {
    const addresses = { listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' };
    await using running = await startMember({
      ...alone,
      ...addresses,
      directory: directory('member'),
      logLevel: 'silent',
    });
    const { member } = running;
    const hasLed = (): boolean => member.raft.role === 'leader' && member.raft.applied === member.raft.lastIndex;
    await waitFor(hasLed, waitTimeoutMs, () => 'no leader');
  }
  await assert.rejects(restore('member', options), /has already run as incarnation 2, .* pass --incarnation 3 /);
  assert.equal((await restore('member', { ...options, incarnation: 3 })).incarnation, 3);
  // An interrupted restore leaves only the directories that it has set aside.
  rmSync(directory('member'), { recursive: true });
  await assert.rejects(restore('member', options), /member\.\d+T\d+Z has already run as incarnation 2/);
  await restore('member', { ...options, incarnation: 3 });
});

test('a restore never goes below an earlier one that has not started here, because other members may have', async () => {
  using temporary = temporaryDirectory();
  const { directory, file, restore } = createFixture(temporary.path);
  await restore('member', { incarnation: 4 });
  const options = { file, directory: directory('member'), id: 1, cluster: 'orders', members, replace: true };
  await assert.rejects(restoreMember(options), /known here is 4\. .* --incarnation 5\..* repeat .* --incarnation 4/);
  await assert.rejects(restoreMember({ ...options, incarnation: 2 }), /was restored as incarnation 4/);
  await restore('member', { replace: true, incarnation: 4 });
});

test('a restore asks about fences and tokens before it changes anything, and says what it did about both', async () => {
  using temporary = temporaryDirectory();
  const { directory, file } = createFixture(temporary.path);
  const withToken = directory('with-token');
  {
    await using member = await LoneMember.start(directory('old'));
    await using admin = await connect({ endpoints: [`unix:${adminSocketPath(directory('old'))}`] });
    await createToken(admin, 'carla', { roles: ['admin'] });
    await runJson(['snapshot', 'save', withToken], { CONCLAVE_ENDPOINTS: member.endpoint });
  }
  const founder = ['--id=1', '--cluster=orders', '--member=1=ws://127.0.0.1:1,ws://127.0.0.1:2', '--replace'];
  const restore = async (code: number, source: string, name: string, ...flags: string[]): Promise<string> => {
    const result = await runConclave(['snapshot', 'restore', source, '--data', directory(name), ...founder, ...flags]);
    assert.equal(result.code, code, result.stderr);
    return code === 0 ? result.stdout : result.stderr;
  };
  assert.match(await restore(2, withToken, 'old'), /Fences: .* --incarnation 2\..* Tokens: the backup has 1\./);
  assert.match(await restore(2, withToken, 'new', '--keep-tokens'), /Fences: /);
  assert.match(await restore(2, withToken, 'new', '--incarnation=2'), /Tokens: /);
  await restore(2, withToken, 'new', '--incarnation=2', '--keep-tokens', '--revoke-tokens');
  assert.equal(existsSync(directory('new')), false);
  assert.equal((await verifyData(directory('old'))).contents.incarnation, 1);

  const kept = await restore(0, withToken, 'new', '--incarnation=2', '--keep-tokens');
  assert.match(kept, /^fences: above \d{13}, .* --incarnation above 2\ntokens: kept 1\. .* work again/m);
  assert.match(await restore(0, withToken, 'new', '--incarnation=2', '--revoke-tokens'), /^tokens: revoked 1\./m);
  assert.match(await restore(0, file, 'new', '--incarnation=2'), /^tokens: the backup has none$/m);
});

test('restoring a corrupt backup fails without initializing the directory', async () => {
  using temporary = temporaryDirectory();
  const { directory, file, restore } = createFixture(temporary.path);
  const bytes = readFileSync(file);
  bytes[bytes.length - 5]! ^= 1;
  writeFileSync(file, bytes);
  await assert.rejects(restore('none', {}), { code: 'bad-snapshot' });
  await assert.rejects(verifyData(directory('none')), { code: 'not-initialized' });
});
