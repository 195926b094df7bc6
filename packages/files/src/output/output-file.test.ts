import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import {
  chmod,
  chown,
  link,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openOutputFile } from './output-file.ts';

const isRoot = process.getuid?.() === 0;
const isLinux = process.platform === 'linux';

async function createDirectory(context: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'conclave-output-'));
  context.after(async () => rm(folder, { recursive: true }));
  return folder;
}

async function write(path: string, ...parts: readonly string[]): Promise<boolean> {
  await using file = await openOutputFile(path);
  for (const part of parts) await file.write(Buffer.from(part));
  await file.commit();
  return file.isPlainFile;
}

test('a write removes the partial file of a killed process, once that is old', async (context) => {
  const folder = await createDirectory(context);
  const [old, recent] = [`.conclave-${randomUUID()}.partial`, `.conclave-${randomUUID()}.partial`];
  for (const name of [old, recent, 'own.partial']) await writeFile(join(folder, name), 'secret');
  for (const name of [old, 'own.partial']) await utimes(join(folder, name), 0, 0);
  await write(join(folder, 'new'), 'a');
  assert.deepEqual((await readdir(folder)).toSorted(), [recent, 'new', 'own.partial']);
});

test('a new file appears only on commit, with mode 0600', async (context) => {
  const folder = await createDirectory(context);
  const path = join(folder, 'new');
  await using file = await openOutputFile(path);
  await file.write(Buffer.from('a'));
  await assert.rejects(stat(path), { code: 'ENOENT' });
  await file.write(Buffer.from('b'));
  await file.commit();
  assert.equal(await readFile(path, 'utf8'), 'ab');
  assert.equal((await stat(path)).mode & 0o777, 0o600);
  assert.deepEqual(await readdir(folder), ['new']);
});

test('without a commit, the old file stays and no temporary file is left', async (context) => {
  const folder = await createDirectory(context);
  const path = join(folder, 'old');
  await writeFile(path, 'old');
  {
    await using file = await openOutputFile(path);
    await file.write(Buffer.from('new'));
  }
  assert.equal(await readFile(path, 'utf8'), 'old');
  assert.deepEqual(await readdir(folder), ['old']);
});

test('a replaced file keeps its mode and owner, and hard links keep the old content', async (context) => {
  const folder = await createDirectory(context);
  const path = join(folder, 'file');
  await writeFile(path, 'old');
  await chmod(path, 0o640);
  if (isRoot) await chown(path, 12_345, 23_456);
  await link(path, join(folder, 'other'));
  const before = await stat(path);
  assert.equal(await write(path, 'new'), true);
  const after = await stat(path);
  assert.equal(await readFile(path, 'utf8'), 'new');
  assert.deepEqual([after.mode, after.uid, after.gid], [before.mode, before.uid, before.gid]);
  assert.equal(await readFile(join(folder, 'other'), 'utf8'), 'old');
});

test('a symbolic link is kept and its target is written, even if the target does not exist yet', async (context) => {
  const folder = await createDirectory(context);
  await mkdir(join(folder, 'there'));
  await symlink('there', join(folder, 'folder'));
  // Resolved relative to the link's real directory.
  await symlink('../target', join(folder, 'there', 'second'));
  await symlink('folder/second', join(folder, 'first'));
  for (const content of ['new', 'replaced']) {
    await write(join(folder, 'first'), content);
    assert.equal(await readFile(join(folder, 'target'), 'utf8'), content);
    assert.equal(await readlink(join(folder, 'first')), 'folder/second');
    assert.equal((await lstat(join(folder, 'there', 'second'))).isSymbolicLink(), true);
  }
  assert.deepEqual((await readdir(folder)).toSorted(), ['first', 'folder', 'target', 'there']);
  await symlink('circle', join(folder, 'circle'));
  await assert.rejects(write(join(folder, 'circle'), ''), { code: 'ELOOP' });
});

test('a pipe is written to directly, not replaced', async (context) => {
  const folder = await createDirectory(context);
  const path = join(folder, 'pipe');
  execFileSync('mkfifo', [path]);
  await symlink(path, join(folder, 'link'));
  const [content, isPlainFile] = await Promise.all([
    readFile(path, 'utf8'),
    write(join(folder, 'link'), 'a'.repeat(100_000), 'b'),
  ]);
  assert.equal(isPlainFile, false);
  assert.equal(content, `${'a'.repeat(100_000)}b`);
  assert.equal((await lstat(path)).isFIFO(), true);
  assert.deepEqual((await readdir(folder)).toSorted(), ['link', 'pipe']);
});

test('a device is written to directly, not replaced', {
  skip: !(isRoot && isLinux) && 'creating this device needs root on Linux',
}, async (context) => {
  const folder = await createDirectory(context);
  const path = join(folder, 'null');
  // Use a private device node, so that a bug cannot replace the real /dev/null.
  execFileSync('mknod', [path, 'c', '1', '3']);
  assert.equal(await write(path, 'gone'), false);
  assert.equal((await lstat(path)).isCharacterDevice(), true);
  assert.deepEqual(await readdir(folder), ['null']);
});

test('a file descriptor is written at its current position', async (context) => {
  const folder = await createDirectory(context);
  const path = join(folder, 'redirected');
  await writeFile(path, 'before ');
  const descriptor = openSync(path, 'a');
  context.after(() => closeSync(descriptor));
  await symlink(`/dev/fd/${descriptor}`, join(folder, 'stdout'));
  const names = [`/dev/fd/${descriptor}`, join(folder, 'stdout'), ...(isLinux ? [`/proc/self/fd/${descriptor}`] : [])];
  for (const name of names) assert.equal(await write(name, 'x', 'y '), false, name);
  assert.equal(await readFile(path, 'utf8'), `before ${'xy '.repeat(names.length)}`);
});

test('a directory, a missing parent and a read-only file are rejected, and nothing changes', async (context) => {
  const folder = await createDirectory(context);
  await mkdir(join(folder, 'folder'));
  await assert.rejects(write(join(folder, 'folder'), ''), { code: 'EISDIR' });
  await assert.rejects(write(join(folder, 'missing', 'file'), ''), { code: 'ENOENT' });
  if (!isRoot) {
    await writeFile(join(folder, 'protected'), 'old', { mode: 0o400 });
    await assert.rejects(write(join(folder, 'protected'), 'new'), { code: 'EACCES' });
  }
  assert.equal((await readdir(folder)).includes('folder'), true);
});

test('a path that ends with a separator is rejected', async (context) => {
  const folder = await createDirectory(context);
  await assert.rejects(openOutputFile(join(folder, 'backups/')), { code: 'EISDIR' });
  assert.deepEqual(await readdir(folder), []);
});

test('a file that is a mount point, as in containers, is written in place', {
  skip: !(isRoot && isLinux) && 'a bind mount needs root on Linux',
}, async (context) => {
  const folder = await createDirectory(context);
  const [source, mounted] = [join(folder, 'source'), join(folder, 'mounted')];
  await Promise.all([source, mounted].map(async (path) => writeFile(path, 'an older and longer text')));
  execFileSync('mount', ['--bind', source, mounted]);
  try {
    await write(mounted, 'new');
  } finally {
    execFileSync('umount', [mounted]);
  }
  assert.equal(await readFile(source, 'utf8'), 'new');
  assert.deepEqual((await readdir(folder)).toSorted(), ['mounted', 'source']);
});
