import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, statfs, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { quarantineDirectory } from '../../src/directory/quarantine.ts';
import { RepairFiles } from '../../src/directory/repair.ts';
import { initStorage } from '../../src/init.ts';
import { founders, hasCode, member } from '../conformance/fixtures.ts';
import { collectCrashStates, flipByte, identity, newDirectory, reopen } from './directories.ts';

const dayMs = 86_400_000;
const joinSecret = Buffer.alloc(16, 1);
const markerAt = (atMs: number) => ({ problem: 'bad log', isDiverged: false, joinSecret, atMs });

async function initSuccessor(directory: string): Promise<void> {
  const options = { directory, ...identity, configuration: founders, reserveBytes: 0 };
  await initStorage({ ...options, memberId: member(4), allowOtherFiles: true });
}

test("a crash while the files move loses none, and leaves the operator's own files in place", async (context) => {
  const directory = await newDirectory(context);
  await mkdir(join(directory, 'lost+found'));
  await writeFile(join(directory, 'notes.txt'), '');
  const marker = markerAt(Date.UTC(2026, 0, 2, 3, 4, 5));
  const crashes = await collectCrashStates(directory, async () => new RepairFiles(directory).keepDamagedFiles(marker));
  for (const crashed of [...crashes, directory]) {
    await new RepairFiles(crashed).keepDamagedFiles(marker);
    assert.deepEqual((await readdir(crashed)).toSorted(), ['damaged', 'lost+found', 'notes.txt']);
    await (await reopen(join(crashed, 'damaged/2026-01-02T030405Z'))).close();
  }
  await initSuccessor(directory);
});

test('a repair replaces the last copy only if that is a day old and has not diverged', async (context) => {
  const keep = async (ageMs: number, cause: 'corrupt' | 'diverged'): Promise<readonly [string | null, number]> => {
    const directory = await newDirectory(context);
    const files = new RepairFiles(directory);
    await quarantineDirectory(directory, { cause, finding: 'found', atMs: 0 });
    await files.keepDamagedFiles(markerAt(Date.now() - ageMs));
    await initSuccessor(directory);
    const obstacle = await files.findObstacle();
    await files.keepDamagedFiles(markerAt(Date.now()));
    return [
      obstacle?.replace(/\/\S+/, '').replace(/\d\S+Z$/, 'TIME') ?? null,
      (await readdir(join(directory, 'damaged'))).length,
    ];
  };
  const blocked = 'it still has damaged from its last repair: move that away';
  assert.deepEqual(await keep(2 * dayMs, 'corrupt'), [null, 1]);
  assert.deepEqual(await keep(dayMs / 2, 'corrupt'), [`${blocked}, or wait until TIME`, 2]);
  assert.deepEqual(await keep(400 * dayMs, 'diverged'), [blocked, 2]);
});

test('a repair waits if the disk has no room for a second state', async (context) => {
  const directory = await newDirectory(context);
  const { bavail, bsize } = await statfs(directory);
  const sparse = join(directory, 'state/999999.ldb');
  await writeFile(sparse, '');
  await truncate(sparse, 2 * bavail * bsize);
  assert.match((await new RepairFiles(directory).findObstacle()) ?? '', /its disk lacks \d+ MiB/);
});

test('a damaged roster counts as missing, but a damaged marker is an error', async (context) => {
  const directory = await newDirectory(context);
  const files = new RepairFiles(directory);
  const roster = { clusterId: 'torture', member: member(1), members: [], joinSecret };
  await files.saveRoster(roster);
  await files.saveMarker(markerAt(1));
  assert.deepEqual([await files.readRoster(), await files.readMarker()], [roster, markerAt(1)]);
  for (const name of ['roster.json', 'member.json.repairing']) await flipByte(join(directory, name), -30);
  assert.equal(await files.readRoster(), null);
  await assert.rejects(files.readMarker(), hasCode('corrupt'));
  assert.ok(existsSync(join(directory, 'log')), 'the log is gone');
});

test('an interrupted initialization counts as an empty disk, unless a repair has assigned its ID', async (context) => {
  const directory = await newDirectory(context);
  const files = new RepairFiles(directory);
  await rename(join(directory, 'member.json'), join(directory, 'member.json.initializing'));
  assert.equal(await files.isEmpty(), true);
  await files.saveRoster({ clusterId: 'torture', member: member(4), members: [], joinSecret });
  assert.equal(await files.isEmpty(), false);
});

test("no repair continues in another user's directory", async (context) => {
  const directory = await newDirectory(context);
  const files = new RepairFiles(directory);
  await files.saveMarker(markerAt(1));
  context.mock.method(process as { geteuid(): number }, 'geteuid', () => 54_321);
  await assert.rejects(files.readMarker(), hasCode('wrong-owner'));
});
