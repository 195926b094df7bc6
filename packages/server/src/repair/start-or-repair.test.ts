// A call that fails during a start must not be taken for a missing file, or for damage.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import promises, { mkdtemp, rm, symlink } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { MemberId } from '@conclave/member';
import { stub } from '@conclave/member/testing/stubs.ts';
import { joinSecretBytes } from '@conclave/protocol';
import { RepairFiles, type Storage, StorageError } from '@conclave/storage';
import { foundingIdentity, resolveIdentity } from '../config/identity.ts';
import type { FoundingOptions } from '../config/options.ts';
import { openDataDirectory } from '../data-directory.ts';
import { findKeyDamage, openMemberKey } from '../peers/member-key.ts';
import { startOrRepair } from './start-or-repair.ts';

async function founder(context: TestContext): Promise<FoundingOptions> {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-start-'));
  context.after(async () => rm(directory, { recursive: true }));
  const members = [1, 2].map((id) => ({ id, clientUrl: `ws://127.0.0.1:1${id}`, peerUrl: `ws://127.0.0.1:2${id}` }));
  return { directory, id: 1, cluster: 'orders', members };
}

/** Makes every call on the file fail with ELOOP. */
async function breakFile(directory: string, name: string): Promise<void> {
  await symlink(name, join(directory, name));
}

/** Applies the mocks of built-in modules to their named exports until the test ends. */
function exportMocks(context: TestContext): void {
  syncBuiltinESMExports();
  context.after(() => {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  });
}

test('data is corrupt only if a second start finds the same', async (context) => {
  const options = await founder(context);
  const corrupt = new StorageError('corrupt', 'The log lacks an entry');
  const failing = (times: number) => async (): Promise<string> => (times-- > 0 ? Promise.reject(corrupt) : 'started');
  assert.equal(await startOrRepair(options, failing(1)), 'started');
  await assert.rejects(startOrRepair(options, failing(2)), corrupt);
});

test('a key file that cannot be looked up is not missing', async (context) => {
  const { directory } = await founder(context);
  await breakFile(directory, 'identity.key');
  const storage = stub<Storage>({ log: { peerStores: { size: 1 } } });
  await assert.rejects(openMemberKey(directory, storage), { code: 'ELOOP' });
  await assert.rejects(findKeyDamage(directory), { code: 'ELOOP' });
});

test('a server that cannot look up member.json does not take itself for the founder', async (context) => {
  const options = await founder(context);
  await breakFile(options.directory, 'member.json');
  await assert.rejects(resolveIdentity(options), { code: 'unusable' });
});

test('the new member of a repair keeps its ID if one read of its roster fails', async (context) => {
  const options = await founder(context);
  const { clusterId } = foundingIdentity(options);
  const roster = { clusterId, member: 3 as MemberId, members: [], joinSecret: randomBytes(joinSecretBytes(2)) };
  await new RepairFiles(options.directory).saveRoster(roster);
  const readFile = context.mock.method(promises, 'readFile');
  readFile.mock.mockImplementationOnce(async () => Promise.reject(new Error('EIO: i/o error, read')));
  exportMocks(context);
  assert.equal((await resolveIdentity(options)).id, 3);
});

test('a damaged member does not wait under another key if one read of its own fails', async (context) => {
  const options = { ...(await founder(context)), listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' };
  const identity = await resolveIdentity(options);
  const { key, storage } = await openDataDirectory(options.directory, identity);
  await storage.close();
  const members = identity.members.map((member) => ({ ...member, key: key.publicKey }));
  const roster = { clusterId: identity.clusterId, member: identity.id, members, joinSecret: null };
  await new RepairFiles(options.directory).saveRoster(roster);
  const { readFile } = promises;
  let readsLeft = 0;
  context.mock.method(promises, 'readFile', async (path: string) =>
    path.endsWith('identity.key') && readsLeft-- === 0 ? Promise.reject(new Error('EIO')) : readFile(path, 'utf8'),
  );
  exportMocks(context);
  const start = async (): Promise<never> => Promise.reject(new StorageError('corrupt', 'The log is damaged'));
  const onListening = (): never => assert.fail('it waits');
  for (let skipped = 0, hasFailed = true; hasFailed; skipped++) {
    readsLeft = skipped;
    const error: unknown = await startOrRepair({ ...options, onListening }, start).catch((thrown: unknown) => thrown);
    hasFailed = readsLeft < 0;
    assert.equal(error instanceof StorageError, hasFailed, `after ${skipped} reads: ${String(error)}`);
  }
});
