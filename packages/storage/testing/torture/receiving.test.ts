// Power losses, disk failures and full disks while a snapshot is being received.
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { initStorage } from '../../src/init.ts';
import { entries, entry, founders, hasCode, index, job, plain } from '../conformance/fixtures.ts';
import { identity, newDirectory, reopen } from './directories.ts';
import { exited, hasCommand, linesOf, start } from './processes.ts';
import { SmallFileSystem } from './small-disk.ts';
import { assertReceived, createSnapshotSource, stateNames } from './snapshot-source.ts';

const lacksPython = hasCommand('python3') ? false : 'simulating a power loss needs python3';
const lacksStrace = hasCommand('strace') ? false : 'strace is not installed';

/** Runs a receiver and calls `then` when it prints `line`. Returns its output lines. */
async function runUntil(
  context: TestContext,
  args: string[],
  line: string,
  then: (kill: () => Promise<void>) => Promise<void>,
  prefix: string[] = [],
): Promise<string[]> {
  const child = start('./receiver.process.ts', [...args, line], prefix);
  context.after(() => child.kill('SIGKILL'));
  const lines: string[] = [];
  for await (const outputLine of linesOf(child)) {
    lines.push(outputLine);
    if (outputLine !== line) continue;
    await then(async () => {
      child.kill('SIGKILL');
      await exited(child);
    });
  }
  await exited(child);
  return lines;
}

for (const [line, switched] of [
  ['chunk 5', false],
  ['finished', false],
  ['switched', true],
] as const) {
  test(`a power loss after "${line}" leaves one intact state`, {
    skip: lacksPython,
  }, async (context) => {
    const disk = await SmallFileSystem.mount(context);
    if (typeof disk === 'string') return context.skip(disk);
    const sender = await createSnapshotSource(context, 300);
    const directory = join(disk.path, 'member');
    await initStorage({ directory, ...identity, reserveBytes: 0, configuration: founders });
    await runUntil(context, [sender.directory, directory], line, async (kill) => disk.losePower(kill));
    const storage = await reopen(directory, { lowSpaceBytes: 0 });
    if (switched) await assertReceived(storage, sender);
    else assert.deepEqual([storage.log.tail, storage.state.checkpointed], [0, null]);
    await storage.close();
    assert.deepEqual(await stateNames(directory), [switched ? 'state-1' : 'state']);
  });
}

test("a snapshot's directory and its parent are synced before the log switches to it", {
  skip: lacksStrace,
}, async (context) => {
  const sender = await createSnapshotSource(context, 5);
  const directory = await newDirectory(context);
  const trace = `${directory}-trace`;
  const strace = ['strace', '-f', '-y', '-o', trace, '-e', 'trace=fsync,fdatasync,rename'];
  await runUntil(context, [sender.directory, directory], 'the end', async () => undefined, strace);
  const calls = (await readFile(trace, 'utf8')).split('\n');
  const last = (call: string, path: string): number =>
    calls.findLastIndex((line) => line.includes(`${call}(`) && line.includes(path));
  const current = last('rename', `${directory}/state-1/CURRENT"`);
  const data = last('fdatasync', `${directory}/state-1/`);
  const inside = last('fsync', `${directory}/state-1>`);
  const name = last('fsync', `${directory}>`);
  const switched = last('fdatasync', `${directory}/log/`);
  assert.ok(current >= 0 && data >= 0, calls.join('\n'));
  assert.ok(current < inside && data < inside && inside < name && name < switched, calls.join('\n'));
});

test('a failed fdatasync of a snapshot affects neither log nor state', {
  skip: lacksStrace,
}, async (context) => {
  const sender = await createSnapshotSource(context, 800);
  const directory = await newDirectory(context);
  // `-P` limits the injected error to the staging's write-ahead log.
  const inject = 'inject=fdatasync:error=EIO:when=2';
  const path = join(directory, 'state-1');
  const strace = [
    'strace',
    '-f',
    '-o',
    '/dev/null',
    '-P',
    join(path, '000003.log'),
    '-e',
    'trace=fdatasync',
    '-e',
    inject,
  ];
  const lines = await runUntil(context, [sender.directory, directory], 'the end', async () => undefined, strace);
  assert.ok(lines.includes('write-failed') && lines.at(-1) === 'log writable', lines.join());
  const storage = await reopen(directory);
  assert.deepEqual([storage.log.recovered.hardState.term, storage.state.checkpointed], [1, null]);
  await storage.close();
  assert.deepEqual(await stateNames(directory), ['state']);
});

test('an oversized snapshot is removed before it fills the disk', async (context) => {
  const disk = await SmallFileSystem.mount(context);
  if (typeof disk === 'string') return context.skip(disk);
  const sender = await createSnapshotSource(context, 3000);
  const source = await reopen(sender.directory);
  // Reopening moved the records into tables, so LevelDB can estimate their size.
  const exported = await source.snapshots.export();
  const directory = join(disk.path, 'member');
  await initStorage({ directory, ...identity, reserveBytes: 0, configuration: founders });
  let storage = await reopen(directory, { lowSpaceBytes: 20_000_000 });
  const rejected = await storage.snapshots.stage(exported.meta);
  const [first] = await firstChunks(exported.chunks(), 1);
  await assert.rejects(rejected.write(first!), (error: unknown) => {
    assert.match(
      String(error),
      /Not enough space for snapshot .* of about \d+ bytes: \d+ bytes are free, and 20000000 are kept/,
    );
    return hasCode('no-space')(error);
  });
  assert.deepEqual([storage.snapshots.staging, await stateNames(directory)], [null, ['state']]);
  await storage.log.persist([job({ term: 1, entries: entries(1, 1, 1) })]);
  await writeFile(join(disk.path, 'filler'), Buffer.alloc(15_000_000));
  const space = await storage.space();
  assert.ok(space.freeBytes < space.lowBytes, 'space is reported as low');
  await assert.rejects(storage.snapshots.stage(exported.meta), hasCode('no-space'));
  assert.deepEqual(await stateNames(directory), ['state']);
  await storage.close();

  // Without a watermark the snapshot fills the disk, and the log must survive that too.
  await rm(join(disk.path, 'filler'));
  storage = await reopen(directory, { lowSpaceBytes: 0 });
  const staging = await storage.snapshots.stage(exported.meta);
  await staging.write(first!);
  const { freeBytes } = await storage.space();
  await writeFile(join(disk.path, 'filler'), Buffer.alloc(freeBytes - 5_000_000));
  const stream = exported.chunks(1)[Symbol.asyncIterator]();
  const failure: unknown = await (async () => {
    for (let next = await stream.next(); next.done !== true; next = await stream.next())
      await staging.write(next.value);
  })().catch((error: unknown) => error);
  assert.ok(hasCode('no-space')(failure), String(failure));
  await assert.rejects(staging.finish(), hasCode('closed'));
  assert.deepEqual([storage.snapshots.staging, await stateNames(directory)], [null, ['state']]);
  await storage.log.persist([job({ term: 1, entries: [entry(2, 1)] })]);
  await storage.close();
  storage = await reopen(directory, { lowSpaceBytes: 0 });
  assert.deepEqual(plain(await storage.log.read(index(1), index(2), 1e6)), entries(1, 2, 1));
  await storage.close();
  await source.close();
});

async function firstChunks(chunks: AsyncIterable<Uint8Array>, count: number): Promise<Uint8Array[]> {
  const taken: Uint8Array[] = [];
  for await (const chunk of chunks) {
    taken.push(chunk);
    if (taken.length === count) break;
  }
  return taken;
}
