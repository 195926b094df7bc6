// Random damage to a single file must be detected or harmless. It must never cause a shorter log, a wrong value, a
// missing key, or an abort inside LevelDB.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Entry } from '@conclave/core';
import * as fc from 'fast-check';
import type { Storage } from '../../src/storage.ts';
import { StorageError } from '../../src/storage-error.ts';
import { bytes, entries, founders, index, job, plain, position, text } from '../conformance/fixtures.ts';
import { killedCopy, newDirectory, reopen } from './directories.ts';

const runs = 3;
const jobsPerRun = 40;

interface Written {
  readonly directory: string;
  readonly files: readonly string[];
  readonly log: readonly Entry[];
  /** Includes removed values. */
  readonly values: ReadonlyMap<string, Buffer>;
  readonly removed: ReadonlySet<string>;
  readonly applied: number;
}

/** Creates a member that was restarted a few times and then killed, so it has tables and non-empty logs. */
async function killedMember(context: TestContext): Promise<Written> {
  const directory = await newDirectory(context);
  const log: Entry[] = [];
  const values = new Map<string, Buffer>();
  const gone = new Set<string>();
  let killed = directory;
  for (let run = 1; run <= runs; run++) {
    const storage = await reopen(directory);
    for (let i = 0; i < jobsPerRun; i++) {
      const added = entries(log.length + 1, log.length + 1 + (i % 4), run, 100 + i * 20);
      await storage.log.persist([job({ term: run, commit: log.length, entries: added })]);
      log.push(...added);
    }
    const changes = Array.from({ length: 30 }, (_, i) => ({
      key: bytes(`${run}/${i}`),
      value: randomBytes(100 + i * 10),
    }));
    // Cover small records and deletions too.
    const small = Array.from({ length: 40 }, (_, i) => ({
      key: bytes(`small/${run}/${i}`),
      value: randomBytes(i),
    }));
    const removed = run === 1 ? [] : [1, 2, 30].map((at) => ({ key: bytes(`small/${run - 1}/${at}`), value: null }));
    for (const { key } of removed) gone.add(text(key)!);
    for (const { key, value } of [...changes, ...small]) values.set(text(key)!, value);
    const at = position(log.length - 1, run);
    await storage.state.checkpoint({
      position: at,
      configuration: founders,
      digest: bytes(`${run}`),
      changes: [...removed, ...changes, ...small],
    });
    if (run === runs) killed = await killedCopy(directory);
    await storage.close();
  }
  return { directory: killed, files: await filesOf(killed), log, values, removed: gone, applied: log.length - 1 };
}

/** Lists the files that hold data, which excludes LOG and LOCK. */
async function filesOf(directory: string): Promise<string[]> {
  const names = await readdir(directory, { recursive: true });
  const found: string[] = [];
  for (const name of names) {
    const { size } = await stat(join(directory, name));
    if (size > 0 && /member\.json|anchor|CURRENT|MANIFEST|\.log|\.ldb/.test(name)) found.push(name);
  }
  return found.toSorted();
}

type Damage = (file: Buffer, at: number, length: number) => Buffer;

const damages: Readonly<Record<string, Damage>> = {
  flip: (file, at, length) => {
    file[at]! ^= 1 << (length % 8);
    return file;
  },
  cut: (file, at) => file.subarray(0, at),
  zero: (file, at, length) => file.fill(0, at, Math.min(file.length, at + length)),
  splice: (file, at, length) => Buffer.concat([file.subarray(0, at), file.subarray(at + length)]),
  repeat: (file, at, length) => Buffer.concat([file.subarray(0, at), file.subarray(Math.max(0, at - length))]),
};

/** Returns the member after one more start, which moves its write-ahead logs into tables. */
async function restarted(written: Written): Promise<Written> {
  await (await reopen(written.directory)).close();
  return { ...written, files: await filesOf(written.directory) };
}

test('damage to one file of a killed member is detected or harmless', async (context) => {
  await assertDetectedOrHarmless(await killedMember(context));
});

test('damage to one file of a member that has just started is detected or harmless', async (context) => {
  await assertDetectedOrHarmless(await restarted(await killedMember(context)));
});

async function assertDetectedOrHarmless(written: Written): Promise<void> {
  const broken = `${written.directory}-broken`;
  const place = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
  const damage = fc.tuple(
    fc.constantFrom(...written.files),
    fc.constantFrom(...Object.keys(damages)),
    place,
    fc.integer({ min: 1, max: 5000 }),
  );
  const emptiedFiles = written.files.map((name): [[string, string, number, number]] => [[name, 'cut', 0, 1]]);
  await fc.assert(
    fc.property(damage, async ([name, kind, where, length]) => {
      await rm(broken, { recursive: true, force: true });
      await cp(written.directory, broken, { recursive: true });
      const file = await readFile(join(broken, name));
      await writeFile(join(broken, name), damages[kind]!(file, Math.floor(where * file.length), length));
      const opened = await reopen(broken).catch((error: unknown) => error);
      if (opened instanceof Error) {
        // No repair follows `unusable`.
        assert.ok(opened instanceof StorageError && opened.code !== 'unusable', String(opened));
        return;
      }
      const storage = opened as Storage;
      try {
        await assertIntact(storage, written);
      } finally {
        await storage.close();
      }
    }),
    { examples: emptiedFiles, numRuns: emptiedFiles.length + (process.env['CONCLAVE_TEST_SOAK'] ? 150 : 25) },
  );
}

async function assertIntact({ log, state }: Storage, written: Written): Promise<void> {
  assert.deepEqual(plain(await log.read(index(1), log.tail, Number.MAX_SAFE_INTEGER)), written.log);
  // An older state is fine, because the log is replayed. A state with the newest checkpoint must be complete.
  const newest = state.checkpointed?.position.index === written.applied;
  let records = 0;
  for await (const batch of state.scan()) {
    for (const { key, value } of batch) {
      assert.deepEqual(Buffer.from(value), written.values.get(text(key)!));
      assert.ok(!newest || !written.removed.has(text(key)!), 'a removed record reappeared');
      records++;
    }
  }
  if (newest) assert.equal(records, written.values.size - written.removed.size);
}
