// The page cache survives kill -9, so only a power loss shows what was really synced.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { initStorage } from '../../src/init.ts';
import { founders } from '../conformance/fixtures.ts';
import { identity, reopen } from './directories.ts';
import { exited, hasCommand, linesOf, start } from './processes.ts';
import { SmallFileSystem } from './small-disk.ts';

const skip = hasCommand('python3') ? false : 'simulating a power loss needs python3';
const rounds = process.env['CONCLAVE_TEST_SOAK'] ? 5 : 3;
const killNothing = async (): Promise<void> => undefined;

test('a newly initialized member survives a power loss', { skip }, async (context) => {
  const disk = await SmallFileSystem.mount(context);
  if (typeof disk === 'string') return context.skip(disk);
  const directory = join(disk.path, 'somewhere', 'deep', 'member');
  await initStorage({ directory, ...identity, reserveBytes: 0, configuration: founders });
  await disk.losePower(killNothing);
  await (await reopen(directory)).close();
});

test('durable jobs survive repeated power losses', { skip }, async (context) => {
  const disk = await SmallFileSystem.mount(context);
  if (typeof disk === 'string') return context.skip(disk);
  const directory = join(disk.path, 'member');
  await initStorage({ directory, ...identity, reserveBytes: 0, configuration: founders });
  for (let round = 1; round <= rounds; round++) {
    const child = start('./writer.process.ts', [directory, '3000', '0']);
    context.after(() => child.kill('SIGKILL'));
    const lines: string[] = [];
    for await (const line of linesOf(child)) {
      lines.push(line);
      if (lines.length !== 30 * round) continue;
      await disk.losePower(async () => {
        child.kill('SIGKILL');
        await exited(child);
      });
    }
    const durable = Math.max(...lines.map(Number).filter((number) => number > 0));
    const storage = await reopen(directory);
    assert.ok(storage.log.tail >= durable, `entry ${durable} was durable, but the log ends at ${storage.log.tail}`);
    await storage.close();
  }
});
