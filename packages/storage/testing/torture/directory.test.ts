import assert from 'node:assert/strict';
import { chmod, cp, mkdir, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { initStorage } from '../../src/init.ts';
import { entries, founders, hasCode, job, member } from '../conformance/fixtures.ts';
import { flipByte, identity, newDirectory, reopen, temporaryDirectory } from './directories.ts';

const init = async (directory: string): Promise<void> =>
  initStorage({ directory, ...identity, reserveBytes: 0, configuration: founders });

test('a missing, empty or unrelated directory is rejected and left unchanged', async (context) => {
  const root = await temporaryDirectory(context);
  await assert.rejects(reopen(join(root, 'absent')), hasCode('not-initialized'));
  await assert.rejects(reopen(root), hasCode('not-initialized'));
  assert.deepEqual(await readdir(root), []);
  await writeFile(join(root, 'thesis.tex'), '');
  await assert.rejects(reopen(root), hasCode('not-initialized'));
  await assert.rejects(init(root), hasCode('foreign-directory'));
  assert.deepEqual(await readdir(root), ['thesis.tex']);
});

test('initialization fails instead of hanging if the directory cannot be created', { timeout: 20_000 }, async () => {
  await assert.rejects(init('/proc/conclave/member-1'), (error: Error) => {
    assert.match(error.message, /^Initializing \/proc\/conclave\/member-1 failed: .*mkdir '\/proc\/conclave'/);
    return hasCode('unusable')(error);
  });
  await assert.rejects(
    init('/proc'),
    /^StorageError: \/proc contains unrelated files: [^,]+(, [^,]+){4} and \d+ more\. Use/,
  );
});

test('only the owner can access a data directory', async (context) => {
  const directory = await newDirectory(context);
  const mode = async (name: string): Promise<number> => (await stat(join(directory, name))).mode & 0o777;
  assert.deepEqual([await mode('.'), await mode('log'), await mode('state')], [0o700, 0o700, 0o700]);
  assert.deepEqual([await mode('member.json'), await mode('anchor')], [0o600, 0o600]);
  await chmod(directory, 0o755);
  await (await reopen(directory)).close();
  assert.equal(await mode('.'), 0o700);
});

test('a second initialization is rejected', async (context) => {
  const directory = await newDirectory(context);
  await assert.rejects(init(directory), hasCode('already-initialized'));
  await (await reopen(directory)).close();
});

test('an interrupted initialization is recognized and can be repeated', async (context) => {
  const whole = await newDirectory(context);
  const parts = ['log', 'log/CURRENT', 'state', 'state/CURRENT', 'anchor'];
  for (let missing = 0; missing <= parts.length; missing++) {
    const half = `${whole}-${missing}`;
    await cp(whole, half, { recursive: true });
    await rename(join(half, 'member.json'), join(half, 'member.json.initializing'));
    for (const part of parts.slice(missing)) await rm(join(half, part), { recursive: true, force: true });
    await assert.rejects(reopen(half), hasCode('not-initialized'));
    await init(half);
    await (await reopen(half)).close();
  }
});

test('a directory without member.json can be neither opened nor initialized', async (context) => {
  const directory = await newDirectory(context);
  await rm(join(directory, 'member.json'));
  await assert.rejects(reopen(directory), hasCode('corrupt'));
  await assert.rejects(init(directory), hasCode('corrupt'));
});

test("another member's or another cluster's directory is rejected, with both names", async (context) => {
  const directory = await newDirectory(context);
  await assert.rejects(
    reopen(directory, { memberId: member(2) }),
    /belongs to member 1 of cluster "torture", not to member 2 of cluster "torture"/,
  );
  await assert.rejects(reopen(directory, { clusterId: 'other' }), hasCode('wrong-member'));
});

for (const part of ['log', 'state', 'anchor']) {
  test(`the ${part} of another member or store is rejected`, async (context) => {
    for (const owner of [{ ...identity, memberId: member(2) }, identity]) {
      const directory = await newDirectory(context);
      const other = await newDirectory(context, owner);
      await rm(join(directory, part), { recursive: true });
      await cp(join(other, part), join(directory, part), { recursive: true });
      await assert.rejects(reopen(directory), hasCode('wrong-member'));
    }
  });
}

test('an unknown or damaged member.json is rejected', async (context) => {
  const directory = await newDirectory(context);
  const file = join(directory, 'member.json');
  const good = await readFile(file, 'utf8');
  await writeFile(file, good.replace('"level": 1', '"level": 99'));
  await assert.rejects(reopen(directory), /level 99, but this release supports up to level/);
  for (const bad of ['', '[]', 'null', good.slice(0, -5), good.replace('"memberId": 1', '"memberId": 0')]) {
    await writeFile(file, bad);
    await assert.rejects(reopen(directory), hasCode('corrupt'));
  }
  await writeFile(file, good);
  await (await reopen(directory)).close();
});

test('one damaged anchor slot is tolerated, but two or a missing anchor are not', async (context) => {
  const directory = await newDirectory(context);
  const anchor = join(directory, 'anchor');
  let storage = await reopen(directory);
  await storage.log.persist([job({ term: 1, entries: entries(1, 2, 1) })]);
  await storage.close();
  for (const offset of [0, 4096]) {
    const pristine = await readFile(anchor);
    await flipByte(anchor, offset + 50);
    storage = await reopen(directory);
    await storage.close();
    await writeFile(anchor, pristine);
  }
  await flipByte(anchor, 50);
  await flipByte(anchor, 4096 + 50);
  await assert.rejects(reopen(directory), hasCode('corrupt'));
  await rm(anchor);
  await assert.rejects(reopen(directory), /The anchor file is missing/);
  await writeFile(anchor, '');
  await assert.rejects(reopen(directory), hasCode('corrupt'));
});

test('a process cannot open a directory twice, even through a symlink', async (context) => {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  const alias = `${directory}-alias`;
  await symlink(directory, alias);
  await assert.rejects(reopen(directory), hasCode('locked'));
  await assert.rejects(reopen(alias), hasCode('locked'));
  await assert.rejects(init(directory), hasCode('locked'));
  await storage.log.persist([job({ term: 1, entries: entries(1, 1, 1) })]);
  await storage.close();
  await (await reopen(alias)).close();
});

test('a missing store directory is rejected and not created', async (context) => {
  for (const part of ['log', 'state']) {
    const directory = await newDirectory(context);
    await rm(join(directory, part), { recursive: true });
    await assert.rejects(reopen(directory), hasCode('corrupt'));
    assert.ok(!(await readdir(directory)).includes(part));
    await mkdir(join(directory, part));
    await assert.rejects(reopen(directory), hasCode('corrupt'));
  }
});

test('the reserve is created, and recreated if it is missing', async (context) => {
  const directory = join(await temporaryDirectory(context), 'member');
  const options = { reserveBytes: 3_000_000, lowSpaceBytes: 1 };
  await initStorage({ directory, ...identity, ...options, configuration: founders });
  const reserve = async (): Promise<number> => (await stat(join(directory, 'reserve'))).size;
  assert.equal(await reserve(), options.reserveBytes);
  await rm(join(directory, 'reserve'));
  const storage = await reopen(directory, options);
  assert.equal(await reserve(), options.reserveBytes);
  const space = await storage.space();
  assert.ok(space.reserveIntact && space.freeBytes > space.lowBytes);
  await storage.close();
});
