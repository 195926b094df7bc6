import assert from 'node:assert/strict';
import { readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { initStorage } from '../../src/init.ts';
import { entries, founders, hasCode, index, job, plain } from '../conformance/fixtures.ts';
import { identity, newDirectory, reopen, temporaryDirectory } from './directories.ts';
import { exited, hasCommand, linesOf, start } from './processes.ts';
import { SmallFileSystem } from './small-disk.ts';

const writer = './writer.process.ts';
const killRounds = process.env['CONCLAVE_TEST_SOAK'] ? 4 : 2;
const lacksStrace = hasCommand('strace') ? false : 'strace is not installed';

/** Runs a writer until it exits or `enough` returns true. Returns its output lines. */
async function runUntil(
  context: TestContext,
  args: string[],
  enough: (lines: string[]) => boolean,
  prefix: string[] = [],
) {
  const child = start(writer, args, prefix);
  context.after(() => child.kill('SIGKILL'));
  const lines: string[] = [];
  for await (const line of linesOf(child)) {
    lines.push(line);
    if (enough(lines)) child.kill('SIGKILL');
  }
  await exited(child);
  return lines;
}

async function assertHolds(directory: string, durable: number, size: number): Promise<void> {
  const storage = await reopen(directory);
  assert.ok(storage.log.tail >= durable, `entry ${durable} was durable, but the log ends at ${storage.log.tail}`);
  const found = plain(await storage.log.read(index(1), storage.log.tail, Number.MAX_SAFE_INTEGER));
  assert.deepEqual(found, entries(1, storage.log.tail, 1, size));
  assert.ok((storage.state.checkpointed?.position.index ?? 0) >= durable - (durable % 20) - 20);
  await storage.close();
}

for (const size of [280, 150_000]) {
  test(`durable jobs of ${size} bytes survive repeated kill -9`, async (context) => {
    const directory = await newDirectory(context);
    let durable = 0;
    for (let round = 1; round <= killRounds; round++) {
      const lines = await runUntil(context, [directory, String(size), '0'], (seen) => seen.length > 40 * round);
      durable = Number(lines.at(-1));
      await assertHolds(directory, durable, size);
    }
  });
}

test('a directory that another process is writing to is reported as locked, not damaged', async (context) => {
  const directory = await newDirectory(context);
  const child = start(writer, [directory, '1000', '0']);
  context.after(() => child.kill('SIGKILL'));
  let seen = 0;
  for await (const _ of linesOf(child)) {
    seen++;
    if (seen < 20 || seen % 10 > 0) continue;
    // The writer keeps writing during this attempt.
    await assert.rejects(reopen(directory), (error: unknown) => (error as { code?: string }).code === 'locked');
    // Stop before killing it, because buffered lines can arrive after its lock is released.
    if (seen >= 100) break;
  }
  child.kill('SIGKILL');
  await exited(child);
  await assertHolds(directory, seen - 1, 1000);
});

test('each persist syncs the log once, and the anchor only when due', {
  skip: lacksStrace,
}, async (context) => {
  const directory = await newDirectory(context);
  const trace = `${directory}-trace`;
  const strace = ['strace', '-f', '-y', '-o', trace, '-e', 'trace=fdatasync,fsync'];
  const jobs = 15;
  const lines = await runUntil(context, [directory, '280', String(jobs)], () => false, strace);
  assert.equal(lines.at(-1), 'closed');
  const calls = (await readFile(trace, 'utf8')).split('\n').filter((line) => /fdatasync\(/.test(line));
  const anchor = calls.filter((line) => line.includes('/anchor>'));
  const log = calls.filter((line) => /\/log\/\d+\.log>/.test(line));
  assert.equal(log.length, jobs);
  // One each for open, term change and close, plus one per second of run time.
  assert.ok(anchor.length >= 3 && anchor.length <= 6, `${anchor.length} syncs of the anchor`);
  const firstOfLog = calls.findIndex((line) => line === log[0]);
  const termSync = calls.findIndex((line, at) => at > firstOfLog && line.includes('/anchor>'));
  assert.equal(calls[firstOfLog + 1], calls[termSync], 'a term change syncs the anchor right after the log');
});

test('initialization syncs everything it creates before renaming member.json', {
  skip: lacksStrace,
}, async (context) => {
  const root = await temporaryDirectory(context);
  const trace = join(root, 'trace');
  const strace = ['strace', '-f', '-y', '-o', trace, '-e', 'trace=fsync,rename'];
  await exited(start('./init.process.ts', [join(root, 'deep', 'member')], strace));
  const calls = (await readFile(trace, 'utf8')).split('\n');
  const last = (path: string): number =>
    calls.findLastIndex((line) => /fsync\(/.test(line) && line.includes(`${path}>`));
  const renamed = calls.findIndex((line) => line.includes('rename(') && line.includes('/member.json"'));
  for (const path of [root, `${root}/deep`, '/member/log', '/member/state', '/member/anchor', '/member/reserve']) {
    assert.ok(last(path) >= 0 && last(path) < renamed, path);
  }
  assert.ok(last('/deep/member') > renamed);
  // LevelDB renames CURRENT without syncing the directory.
  for (const name of ['log', 'state']) {
    const current = calls.findLastIndex((line) => line.includes('rename(') && line.includes(`/${name}/CURRENT"`));
    assert.ok(current >= 0 && last(`/member/${name}`) > current, name);
  }
});

test('a failed fdatasync poisons the store and loses no durable job', {
  skip: lacksStrace,
}, async (context) => {
  const directory = await newDirectory(context);
  // strace counts the calls of each thread. With one worker, the 40th always comes after those that open the store.
  const inject = ['-E', 'UV_THREADPOOL_SIZE=1', '-e', 'inject=fdatasync:error=EIO:when=40+'];
  const strace = ['strace', '-f', '-o', '/dev/null', '-e', 'trace=fdatasync', ...inject];
  const lines = await runUntil(context, [directory, '280', '0'], () => false, strace);
  assert.equal(lines.at(-1), 'write-failed');
  const durable = Number(lines.at(-2));
  assert.ok(durable > 0, `no job was durable: ${lines.join(', ')}`);
  await assertHolds(directory, durable, 280);
});

async function fillUp(folder: string): Promise<void> {
  const rest = Buffer.alloc(64 * 1024 * 1024, 1);
  await writeFile(join(folder, 'filler'), rest).catch((error: unknown) => assert.match(String(error), /ENOSPC/));
}

test('a full disk loses nothing, and the reserve lets the member reopen', async (context) => {
  const disk = await SmallFileSystem.mount(context);
  if (typeof disk === 'string') return context.skip(disk);
  const directory = join(disk.path, 'member');
  const options = { reserveBytes: 12_000_000, lowSpaceBytes: 12_000_000 };
  await initStorage({ directory, ...identity, ...options, configuration: founders });
  let storage = await reopen(directory, options);
  const size = 20_000;
  const { freeBytes, lowBytes } = await storage.space();
  assert.ok(freeBytes > lowBytes, 'space starts above the watermark');
  await writeFile(join(disk.path, 'filler'), Buffer.alloc(freeBytes - 8_000_000));
  assert.ok((await storage.space()).freeBytes < lowBytes, 'space is reported as low before a write fails');
  let durable = 0;
  const append = async (): Promise<void> =>
    storage.log.persist([job({ term: 1, entries: entries(durable + 1, durable + 1, 1, size) })]);
  const failure = await (async () => {
    for (; ; durable++) await append();
  })().catch((error: unknown) => error);
  assert.ok(hasCode('no-space')(failure), String(failure));
  await assert.rejects(append(), (again: unknown) => again === failure);
  // Freeing space must not revive the store, because LevelDB would write misaligned records.
  await truncate(join(disk.path, 'filler'), 0);
  assert.ok((await storage.space()).freeBytes > 8_000_000);
  await assert.rejects(append(), (again: unknown) => again === failure);
  await assert.rejects(storage.log.read(index(1), index(1), 1), (again: unknown) => again === failure);
  await fillUp(disk.path);
  await storage.close();

  storage = await reopen(directory, options);
  assert.ok(storage.log.tail >= durable);
  assert.deepEqual(plain(await storage.log.read(index(1), index(durable), 1e9)), entries(1, durable, 1, size));
  assert.match(storage.notes.join(), /deleted the reserve of 12000000 bytes/);
  assert.equal((await storage.space()).reserveIntact, false);
  await storage.close();
});
