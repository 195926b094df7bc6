// Unencrypted backups need a cluster, so e2e/src/operations/scheduled-backups.test.ts covers them.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { mock, test } from 'node:test';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { backupName } from './names.ts';
import { findExpired } from './retention.ts';
import { TransientError } from './retry.ts';
import type { BackupStore } from './store.ts';

mock.method(console, 'error', () => {});
const owner = 'c-1-01234567';
const encrypter = new Encrypter();
encrypter.addRecipient(await identityToRecipient(await generateIdentity()));
const backups = async (length: number): Promise<Uint8Array[]> =>
  Promise.all(Array.from({ length }, async () => encrypter.encrypt('state')));

type Content = Uint8Array | Error;

/** Takes files from oldest to newest, and returns the indexes of those that the job of `newest` deletes. */
async function expire(files: readonly Content[], keep: number, newest = files.length - 1): Promise<number[]> {
  const names = files.map((_, index) => backupName(new Date(index), owner, true));
  const read = (name: string): AsyncIterable<Uint8Array> => {
    const content = files[names.indexOf(name)];
    if (content instanceof Error) throw content;
    return Readable.from([content]);
  };
  const store = { list: async () => names, locate: (name) => name, read } as BackupStore;
  return (await findExpired(store, { name: names[newest]!, owner, clusterId: 'c' }, keep)).map((name) =>
    names.indexOf(name),
  );
}

test('later backups, from an overlapping job or a clock that was ahead, are neither deleted nor counted', async () => {
  assert.deepEqual(await expire(await backups(3), 1, 1), [0]);
  assert.deepEqual(await expire(await backups(5), 2, 2), [0]);
});

test('an empty, foreign, cut, copied or unreadable file pushes out no backup', async () => {
  const files: Content[] = await backups(4);
  const cut = (await encrypter.encrypt('')).subarray(0, -1);
  for (const decoy of [Buffer.alloc(0), Buffer.alloc(300_000), cut, files[2]!, new Error('AccessDenied')])
    assert.deepEqual(await expire(files.toSpliced(3, 0, decoy, decoy), 3), [0]);
  await assert.rejects(expire(files.with(2, new TransientError('SlowDown')), 3), /SlowDown/);
});

test('files of which only the header is checked push out at most two backups in a run', async () => {
  assert.deepEqual(await expire(await backups(6), 2), [0, 1]);
  assert.deepEqual(await expire(await backups(4), 1), [0, 1, 2]);
});
