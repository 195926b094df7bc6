import assert from 'node:assert/strict';
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileCache } from './file-cache.ts';

function createCachePath(context: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-cache-'));
  context.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'below', 'limits.cache');
}

test('the cache file holds the last save, is private to its owner, and leaves no temporary file', async (context) => {
  const path = createCachePath(context);
  const cache = fileCache(path);
  assert.equal(await cache.load(), null);
  await cache.save('first');
  await cache.save('second\n\u{1F600}');
  assert.equal(await cache.load(), 'second\n\u{1F600}');
  assert.equal(statSync(path).mode & 0o077, 0);
  assert.deepEqual(readdirSync(join(path, '..')), ['limits.cache']);
});

test('a truncated or corrupt cache file is rejected', async (context) => {
  const path = createCachePath(context);
  const cache = fileCache(path);
  await cache.save('{"a":1}');
  const whole = readFileSync(path);
  for (let i = 0; i < whole.length; i++) {
    const changed = Buffer.from(whole);
    changed[i] = (changed[i] ?? 0) ^ 1;
    for (const damaged of [changed, whole.subarray(0, i)]) {
      writeFileSync(path, damaged);
      await assert.rejects(cache.load(), { code: 'INVALID_ARGUMENT' }, `byte ${i}`);
    }
  }
});

test('a failed save keeps the old file', async (context) => {
  const path = createCachePath(context);
  const cache = fileCache(path);
  await cache.save('first');
  // This cache's path is a directory.
  const other = fileCache(join(path, '..'));
  await assert.rejects(other.save('second'), { name: 'ConclaveError' });
  assert.equal(await cache.load(), 'first');
  assert.deepEqual(readdirSync(join(path, '../..')), ['below']);
});

test('saving through a symbolic link replaces its target and keeps the link', async (context) => {
  const path = createCachePath(context);
  await fileCache(path).save('first');
  const link = join(path, '..', 'link.cache');
  symlinkSync(path, link);
  await fileCache(link).save('second');
  assert.equal(lstatSync(link).isSymbolicLink(), true);
  assert.equal(await fileCache(path).load(), 'second');
});
