import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmod, lchown, link, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { transformSync } from 'esbuild';
import { makeDirectory } from './destination.ts';
import { appendToFile, writeOutputFile } from './output-file.ts';

const twoUsers = { skip: process.getuid?.() !== 0 && 'only root can act as two users' };
const other = 12_345;

/** Returns a function that resolves names in a new directory. */
async function createDirectory(context: TestContext, mode: number): Promise<(name: string) => string> {
  const folder = await mkdtemp(join(tmpdir(), 'conclave-output-'));
  context.after(async () => rm(folder, { recursive: true }));
  await chmod(folder, mode);
  return (name) => `${folder}/${name}`;
}

for (const mode of [0o1777, 0o777, 0o770]) {
  test(`nothing planted in a directory with mode ${mode.toString(8)} receives a secret`, twoUsers, async (context) => {
    const [shared, own] = [await createDirectory(context, mode), await createDirectory(context, 0o700)];
    await writeFile(own('file'), 'old');
    await writeFile(shared('file'), 'old');
    await mkdir(shared('folder'));
    await symlink(own('file'), shared('link'));
    await symlink(own('new'), shared('dangling'));
    await symlink(own(''), shared('folder-link'));
    execFileSync('mkfifo', [shared('pipe')]);
    for (const name of await readdir(shared(''))) await lchown(shared(name), other, other);
    await link(own('file'), shared('hard-link'));
    await symlink(shared('file'), shared('own-link'));
    const names = ['file', 'link', 'dangling', 'pipe', 'hard-link', 'own-link', 'folder/new', 'folder-link/new'];
    for (const name of [...names, 'missing/../file']) {
      await assert.rejects(writeOutputFile(shared(name), 'secret'), { code: 'EACCES' }, name);
      await assert.rejects(appendToFile(shared(name), 'secret'), { code: 'EACCES' }, name);
    }
    for (const name of ['folder', 'folder/new', 'folder-link/new', 'dangling']) {
      await assert.rejects(makeDirectory(shared(name)), { code: 'EACCES' }, name);
    }
    assert.deepEqual([await readFile(own('file'), 'utf8'), await readFile(shared('file'), 'utf8')], ['old', 'old']);
    assert.deepEqual([await readdir(own('')), await readdir(shared('folder'))], [['file'], []]);
    await writeOutputFile(shared('new'), 'first');
    await writeOutputFile(shared('new'), 'second');
  });
}

test("root follows a service user's link only to that user's directories", twoUsers, async (context) => {
  const at = await createDirectory(context, 0o755);
  await mkdir(at('service'));
  await writeFile(at('passwd'), 'old');
  await writeFile(at('service/token'), 'old');
  await symlink('../passwd', at('service/outward'));
  await symlink('token', at('service/inward'));
  for (const name of ['', 'token', 'outward', 'inward']) await lchown(at(`service/${name}`), other, other);
  await assert.rejects(writeOutputFile(at('service/outward'), 'new'), /outward of user 12345 leads out/);
  await writeOutputFile(at('service/inward'), 'new');
  assert.equal(await readFile(at('service/token'), 'utf8'), 'new');
  assert.equal((await stat(at('service/token'))).uid, other);
});

test("root's links are followed in a user namespace, where root has no user ID", twoUsers, async (context) => {
  const namespace = ['--reuid', `${other}`, 'unshare', '--map-current-user'];
  const hasNamespaces = process.platform === 'linux' && spawnSync('setpriv', [...namespace, 'true']).status === 0;
  if (!hasNamespaces) return context.skip('needs user namespaces');
  // The other user may not be able to read the repository.
  const source = await readFile(join(import.meta.dirname, 'destination.ts'), 'utf8');
  const module = transformSync(source, { loader: 'ts', target: 'node26' }).code;
  const input = `${module}\nconsole.log((await resolveDestination('/dev/stdout')).descriptor);`;
  const node = [process.execPath, '--input-type=module'];
  assert.equal(execFileSync('setpriv', [...namespace, ...node], { input, cwd: '/', encoding: 'utf8' }), '1\n');
});

test('.. after a link leads to the parent of its target, as it does for the kernel', async (context) => {
  const at = await createDirectory(context, 0o700);
  await makeDirectory(at('a/b'));
  await symlink('a/b', at('link'));
  await writeOutputFile(at('link/../file'), 'text');
  assert.equal(await readFile(at('a/file'), 'utf8'), 'text');
});
