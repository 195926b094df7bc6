import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { open as openFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { StorageError } from '@conclave/storage';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { encryptTo } from './encryption.ts';
import { openDirectory } from './store.ts';
import { storeBackup, withBackup, withSpool } from './transfer.ts';

test('an encrypted backup opens only with its key, and a damaged or forged copy is refused', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'conclave-transfer-'));
  const path = (name: string): string => join(directory.path, name);
  const key = await generateIdentity();
  for (const [name, content] of Object.entries({ key, spare: await generateIdentity(), plain: 'state' }))
    writeFileSync(path(name), content, { mode: 0o600 });
  const encrypt = await encryptTo([await identityToRecipient(key)]);
  const save = async (name: string): Promise<string> =>
    storeBackup(openDirectory(directory.path), name, () => encrypt(path('plain')), 1);
  const open = async (name: string, identity?: string, sha256?: string): Promise<string> =>
    withBackup(path(name), { identity: identity && path(identity), sha256 }, undefined, async (file) =>
      readFileSync(file, 'utf8'),
    );

  const sha256 = await save('backup');
  assert.equal(await open('backup', 'key', sha256), 'state');
  await assert.rejects(open('backup'), /is encrypted: pass .* --identity/);
  await assert.rejects(open('backup', 'spare'), /no key in \S+spare decrypts \S+backup/);
  await assert.rejects(open('plain', 'key'), /is not encrypted .* leave out --identity$/);
  writeFileSync(path('cut'), readFileSync(path('backup')).subarray(0, -1));
  await assert.rejects(open('cut', 'key'), { code: 'bad-snapshot', message: /is damaged and cannot be decrypted/ });
  // Only the hash gives a forgery away.
  await save('forged');
  await open('forged', 'key');
  await assert.rejects(open('forged', 'key', sha256), /has the SHA-256 \w+, but --sha256 is/);

  const invalid = withBackup(path('backup'), { identity: path('key'), sha256 }, undefined, async (copy) => {
    throw new StorageError('bad-snapshot', `${copy} is not a valid snapshot`);
  });
  await assert.rejects(invalid, { found: `${path('backup')} is not a valid snapshot` });
});

test('a backup into a pipe names the temporary directory if that is full', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'conclave-transfer-'));
  const pipe = join(directory.path, 'pipe');
  execFileSync('mkfifo', [pipe]);
  await using _reader = await openFile(pipe, 'r+');
  const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  await assert.rejects(
    withSpool(pipe, async () => Promise.reject(full)),
    /is full: set TMPDIR to a folder with room for one copy of the data$/,
  );
});
