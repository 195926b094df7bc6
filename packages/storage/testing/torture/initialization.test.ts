// Simulates kill -9 at every step of an initialization and a restore. See power-loss.test.ts for power losses.
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import promises from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { type InitOptions, initStorage, type RestoredState } from '../../src/init.ts';
import type { StateStore } from '../../src/storage.ts';
import { bytes, founders, hasCode, position, text } from '../conformance/fixtures.ts';
import { collectCrashStates, identity, reopen, temporaryDirectory } from './directories.ts';

const options = { ...identity, reserveBytes: 1_000, configuration: founders } satisfies Omit<InitOptions, 'directory'>;

const checkpoint = { position: position(7, 2), configuration: founders, digest: bytes('digest') };

const restored: RestoredState = {
  position: checkpoint.position,
  level: 1,
  writeInto: async (state: StateStore) => {
    for (const name of ['a', 'b', 'c']) {
      // Adds a crash point between two batches.
      await (await promises.open('/dev/null')).close();
      await state.checkpoint({ ...checkpoint, changes: [{ key: bytes(name), value: bytes('value') }] });
    }
  },
};

test('a crash during initialization leaves a complete member or allows a retry', async (context) => {
  const directory = join(await temporaryDirectory(context), 'member');
  const copies = await collectCrashStates(directory, async () => initStorage({ ...options, directory }));
  let whole = 0;
  for (const copy of copies) {
    if (existsSync(join(copy, 'member.json'))) {
      whole++;
      await assert.rejects(initStorage({ ...options, directory: copy }), hasCode('already-initialized'));
    } else {
      await assert.rejects(reopen(copy), hasCode('not-initialized'));
      await initStorage({ ...options, directory: copy });
    }
    await (await reopen(copy)).close();
  }
  assert.ok(copies.length >= 12 && whole >= 1, `${copies.length} crash points, ${whole} with a complete member`);
});

test('a crash during a restore never leaves an empty member', async (context) => {
  const directory = join(await temporaryDirectory(context), 'member');
  const copies = await collectCrashStates(directory, async () => initStorage({ ...options, directory, restored }));
  const seen = { nothing: 0, half: 0, whole: 0 };
  for (const copy of copies) {
    const names = existsSync(copy) ? readdirSync(copy) : [];
    if (names.includes('member.json')) {
      seen.whole++;
      await assert.rejects(initStorage({ ...options, directory: copy, restored }), hasCode('already-initialized'));
    } else if (names.length > 0) {
      seen.half++;
      await assert.rejects(reopen(copy), hasCode('half-restored'));
      await assert.rejects(initStorage({ ...options, directory: copy }), hasCode('half-restored'));
      await initStorage({ ...options, directory: copy, restored });
    } else {
      seen.nothing++;
      await assert.rejects(reopen(copy), hasCode('not-initialized'));
      await initStorage({ ...options, directory: copy, restored });
    }
    const storage = await reopen(copy);
    assert.deepEqual(storage.log.recovered.base, checkpoint.position);
    assert.equal(storage.log.recovered.hardState.commit, 7);
    assert.deepEqual(storage.state.checkpointed?.position, checkpoint.position);
    assert.deepEqual(
      ['a', 'b', 'c'].map((name) => text(storage.state.get(bytes(name)))),
      ['value', 'value', 'value'],
    );
    await storage.close();
  }
  assert.ok(seen.nothing >= 1 && seen.half >= 12 && seen.whole >= 1, JSON.stringify(seen));
});

test('a restore rejects a non-empty directory and leaves it unchanged', async (context) => {
  const directory = await temporaryDirectory(context);
  await promises.writeFile(join(directory, 'thesis.tex'), 'x');
  await assert.rejects(initStorage({ ...options, directory, restored }), hasCode('foreign-directory'));
  assert.deepEqual(readdirSync(directory), ['thesis.tex']);
});

test('a restore fails if its state is not at the declared position', async (context) => {
  const directory = join(await temporaryDirectory(context), 'member');
  const wrong = { ...restored, position: position(8, 2) };
  await assert.rejects(initStorage({ ...options, directory, restored: wrong }), hasCode('misuse'));
  await assert.rejects(reopen(directory), hasCode('half-restored'));
});
