// Cleanup of compacted log records and unused state directories.
import assert from 'node:assert/strict';
import { cp, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { SnapshotMeta } from '@conclave/core';
import { ClassicLevel } from 'classic-level';
import { sweptRecordsPerBatch } from '../../src/bounds.ts';
import { parseRecordKey } from '../../src/log/record.ts';
import type { Storage } from '../../src/storage.ts';
import {
  bytes,
  entries,
  entry,
  founders,
  hasCode,
  index,
  job,
  plain,
  position,
  text,
} from '../conformance/fixtures.ts';
import { identity, killedCopy, newDirectory, reopen } from './directories.ts';

/** Returns the first index of each record in the log database. */
async function storedRecords(directory: string): Promise<number[]> {
  const level = new ClassicLevel<Uint8Array, Uint8Array>(join(directory, 'log'), { keyEncoding: 'buffer' });
  const keys = await level.keys().all();
  await level.close();
  return keys.map(parseRecordKey).filter((first) => first !== null);
}

async function checkpoint(storage: Storage, at: number, value: string): Promise<void> {
  await storage.state.checkpoint({
    position: position(at, 1),
    configuration: founders,
    digest: bytes(''),
    changes: [{ key: bytes('key'), value: bytes(value) }],
  });
}

test('later batches delete compacted records a few at a time, even after a crash', async (context) => {
  const directory = await newDirectory(context);
  let storage = await reopen(directory);
  const count = 3 * sweptRecordsPerBatch;
  for (let i = 1; i <= count; i++) await storage.log.persist([job({ term: 1, commit: i, entries: [entry(i, 1)] })]);
  await checkpoint(storage, count, '');
  const base = position(count - 2, 1);
  await storage.log.persist([job({ term: 1, commit: count, tail: count, base })]);
  const killed = await killedCopy(directory);
  await storage.close();
  const remains = Array.from({ length: count - sweptRecordsPerBatch }, (_, i) => sweptRecordsPerBatch + 1 + i);
  assert.deepEqual(await storedRecords(directory), remains);

  storage = await reopen(killed);
  for (let i = count + 1; i <= count + 2; i++) {
    await storage.log.persist([job({ term: 1, commit: count, entries: [entry(i, 1)], base })]);
  }
  await storage.close();
  assert.deepEqual(await storedRecords(killed), [count - 1, count, count + 1, count + 2]);
});

test('damage before the base is harmless, but a missing record after it is corruption', async (context) => {
  const directory = await newDirectory(context);
  let storage = await reopen(directory);
  for (let i = 1; i <= 200; i++) await storage.log.persist([job({ term: 1, commit: i, entries: [entry(i, 1)] })]);
  await checkpoint(storage, 200, '');
  await storage.log.persist([job({ term: 1, commit: 200, tail: 200, base: position(198, 1) })]);
  await storage.close();
  const level = new ClassicLevel<Uint8Array, Uint8Array>(join(directory, 'log'), {
    keyEncoding: 'buffer',
    valueEncoding: 'buffer',
    compression: false,
  });
  const keys = (await level.keys().all()).filter((key) => parseRecordKey(key) !== null);
  assert.ok(keys.length > 3);
  await level.put(keys[0]!, Buffer.from('not a record'));
  await level.del(keys[1]!);
  await level.close();
  storage = await reopen(directory);
  assert.deepEqual(plain(await storage.log.read(index(199), index(200), 1e6)), entries(199, 200, 1));
  await storage.close();
  await level.open();
  await level.del(keys.at(-2)!);
  await level.close();
  await assert.rejects(reopen(directory), hasCode('corrupt'));
});

/** A snapshot of another member, at entry 20. */
async function otherMember(context: TestContext): Promise<{ chunks: Uint8Array[]; meta: SnapshotMeta }> {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  await storage.log.persist([job({ term: 1, commit: 20, entries: entries(1, 20, 1) })]);
  await checkpoint(storage, 20, 'new');
  const exported = await storage.snapshots.export();
  const chunks: Uint8Array[] = [];
  for await (const chunk of exported.chunks()) chunks.push(chunk);
  await storage.close();
  return { chunks, meta: exported.meta };
}

async function laggingMember(context: TestContext): Promise<string> {
  const directory = await newDirectory(context);
  const storage = await reopen(directory);
  await storage.log.persist([job({ term: 1, commit: 5, entries: entries(1, 5, 1) })]);
  await checkpoint(storage, 3, 'old');
  await storage.close();
  return directory;
}

async function assertState(directory: string, value: string, generation: string): Promise<Storage> {
  const storage = await reopen(directory);
  assert.equal(text(storage.state.get(bytes('key'))), value);
  const names = (await readdir(directory)).filter((name) => name.startsWith('state'));
  assert.deepEqual(names, [generation]);
  return storage;
}

test('a crash during a snapshot leaves the old state or the new one', async (context) => {
  const { chunks, meta } = await otherMember(context);
  const directory = await laggingMember(context);
  const storage = await reopen(directory);
  const steps: [string, string, string][] = [];
  const crash = async (value: string, generation: string): Promise<void> => {
    steps.push([await killedCopy(directory), value, generation]);
  };
  const staging = await storage.snapshots.stage(meta);
  await crash('old', 'state');
  for (const chunk of chunks) {
    await staging.write(chunk);
    await crash('old', 'state');
  }
  await staging.finish();
  await crash('old', 'state');
  const old = `${directory}-old`;
  await cp(join(directory, 'state'), old, { recursive: true });
  await storage.log.persist([job({ term: 1, commit: 20, tail: 20, snapshot: meta })]);
  while ((await readdir(directory)).includes('state')) await setImmediate();
  await crash('new', 'state-1');
  await storage.close();
  // Simulate a crash after the switch but before the old generation is deleted.
  const between = await killedCopy(directory);
  await rm(join(between, 'state'), { recursive: true, force: true });
  await cp(old, join(between, 'state'), { recursive: true });
  steps.push([between, 'new', 'state-1']);
  for (const [copy, value, generation] of steps) {
    const again = await assertState(copy, value, generation);
    // Every crash leaves a directory to clean up, except the one after the completed switch.
    assert.equal(again.notes.length > 0, copy !== steps.at(-2)![0], again.notes.join());
    const base = value === 'new' ? position(20, 1) : position(0, 0);
    const tail = again.log.tail;
    await again.log.persist([job({ term: 1, commit: tail, entries: [entry(tail + 1, 1)], base })]);
    await again.close();
    await (await assertState(copy, value, generation)).close();
  }
});

test('a missing or wrong state generation is detected, and nothing is deleted', async (context) => {
  const { chunks, meta } = await otherMember(context);
  const directory = await laggingMember(context);
  let storage = await reopen(directory);
  const older = await killedCopy(directory);
  const staging = await storage.snapshots.stage(meta);
  for (const chunk of chunks) await staging.write(chunk);
  await staging.finish();
  await storage.log.persist([job({ term: 1, commit: 20, tail: 20, snapshot: meta })]);
  await storage.close();

  const states = async (): Promise<string[]> => (await readdir(directory)).filter((name) => name.startsWith('state'));
  await rename(join(directory, 'state-1'), join(directory, 'state-2'));
  await assert.rejects(reopen(directory), hasCode('corrupt'));
  await mkdir(join(directory, 'state-1'));
  await assert.rejects(reopen(directory), hasCode('corrupt'));
  await rm(join(directory, 'state-1'), { recursive: true });
  await cp(join(older, 'state'), join(directory, 'state-1'), { recursive: true });
  await assert.rejects(reopen(directory), /has generation 0, but the log expects 1/);
  assert.deepEqual(await states(), ['state-1', 'state-2']);

  // With an outdated log, the only good state looks like an unfinished snapshot. It must not be deleted.
  await rm(join(directory, 'state-1'), { recursive: true });
  await rename(join(directory, 'state-2'), join(directory, 'state-1'));
  await rename(join(directory, 'log'), `${directory}-log`);
  await cp(join(older, 'log'), join(directory, 'log'), { recursive: true });
  await cp(join(older, 'state'), join(directory, 'state'), { recursive: true });
  await assert.rejects(reopen(directory), hasCode('lost-acknowledged'));
  assert.deepEqual(await states(), ['state', 'state-1']);
  await rm(join(directory, 'log'), { recursive: true });
  await rename(`${directory}-log`, join(directory, 'log'));
  storage = await assertState(directory, 'new', 'state-1');
  await storage.close();
});

test('a snapshot of another cluster is rejected', async (context) => {
  const { chunks, meta } = await otherMember(context);
  const directory = await newDirectory(context, { ...identity, clusterId: 'other' });
  const storage = await reopen(directory, { clusterId: 'other' });
  const staging = await storage.snapshots.stage(meta);
  await assert.rejects(staging.write(chunks[0]!), hasCode('bad-chunk'));
  await storage.close();
});
