// A member must never vote again from a quarantined directory, no matter how its process exited.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { quarantineDirectory } from '../../src/directory/quarantine.ts';
import { createReadOnlyCopy } from '../../src/directory/read-only-copy.ts';
import { initStorage } from '../../src/init.ts';
import { readIdentity } from '../../src/open.ts';
import { entries, hasCode, index, job, plain } from '../conformance/fixtures.ts';
import { collectCrashStates, identity, newDirectory, reopen } from './directories.ts';

const report = {
  cause: 'lost-acknowledged',
  finding: 'member 2 says so',
  atMs: Date.UTC(2026, 0, 2, 3, 4, 5),
} as const;

test('a quarantined directory is rejected unchanged, and the error names the reporter and the remedy', async (context) => {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  await storage.log.persist([job({ term: 1, entries: entries(1, 5, 1) })]);
  await quarantineDirectory(directory, report);
  await assert.rejects(reopen(directory), hasCode('lost-acknowledged'));
  await storage.close();

  const manifest = await readFile(join(directory, 'log', 'CURRENT'));
  for (let round = 0; round < 2; round++) {
    await assert.rejects(reopen(directory), (error: Error) => {
      assert.ok(hasCode('lost-acknowledged')(error));
      assert.match(
        error.message,
        /is quarantined \(member\.json\.lost\) since 2026-01-02T03:04:05\.000Z: member 2 says so/,
      );
      assert.match(error.message, /`conclave member replace`/);
      return true;
    });
  }
  // LevelDB starts a new MANIFEST on every open, so an unchanged CURRENT file proves that the log was not opened.
  assert.deepEqual(await readFile(join(directory, 'log', 'CURRENT')), manifest);
  await assert.rejects(
    initStorage({ ...identity, directory, configuration: storage.log.recovered.configuration }),
    hasCode('already-initialized'),
  );
});

test('a crash during quarantine leaves the directory unchanged or quarantined', async (context) => {
  const directory = await newDirectory(context);
  const copies = await collectCrashStates(directory, async () => quarantineDirectory(directory, report));
  const seen = { unchanged: 0, quarantined: 0 };
  for (const copy of [...copies, directory]) {
    if (existsSync(join(copy, 'member.json.lost'))) {
      seen.quarantined++;
      await assert.rejects(reopen(copy), hasCode('lost-acknowledged'));
    } else {
      seen.unchanged++;
      await (await reopen(copy)).close();
    }
  }
  // The crash points are before creating the file, before syncing the directory, and at the end.
  assert.deepEqual(seen, { unchanged: 1, quarantined: 2 });
});

test('an empty or damaged marker still quarantines the directory', async (context) => {
  for (const content of ['', '2026-01-', '\u0000\u0000\u0000']) {
    const directory = await newDirectory(context);
    await writeFile(join(directory, 'member.json.lost'), content);
    await assert.rejects(reopen(directory), hasCode('lost-acknowledged'), JSON.stringify(content));
  }
});

test('opening fails with the cause of the quarantine', async (context) => {
  for (const cause of ['diverged', 'corrupt'] as const) {
    const directory = await newDirectory(context);
    await quarantineDirectory(directory, { ...report, cause });
    await assert.rejects(reopen(directory), hasCode(cause));
  }
});

test('offline tools can read a quarantined directory, with a note', async (context) => {
  const directory = await newDirectory(context);
  const before = await reopen(directory);
  await before.log.persist([job({ term: 1, entries: entries(1, 5, 1) })]);
  await before.close();
  await quarantineDirectory(directory, report);
  assert.equal((await readIdentity(directory)).memberId, identity.memberId);

  await using copy = await createReadOnlyCopy(directory);
  await assert.rejects(reopen(copy.directory), hasCode('lost-acknowledged'));
  const storage = await reopen(copy.directory, { allowQuarantined: true });
  assert.match(storage.notes.join(), /is quarantined .*: member 2 says so/);
  assert.deepEqual(plain(await storage.log.read(index(1), index(5), 1e9)), entries(1, 5, 1));
  await storage.close();
});
