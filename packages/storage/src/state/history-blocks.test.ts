import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { maxBlockRecords, maxTombstonesPerList, obsoleteTombstoneSlack, scanBatchRecords } from '../bounds.ts';
import { bytes, founders, hasCode, position, text } from '../conformance/fixtures.ts';
import { createLevel, type Level } from '../leveldb/open-level.ts';
import type { StateChange } from '../storage.ts';
import { frameSeed } from './frame.ts';
import { HistoryBlocks } from './history-blocks.ts';
import { blocksRange, checkpointKey, historyKey, type KeyRange, tombstonesRange } from './keys.ts';
import { LevelState } from './level-state.ts';

const storeUuid = '01234567-89ab-4cde-8f01-23456789abcd';
const seed = frameSeed(storeUuid, 0);
const key = (number: number): Uint8Array => historyKey(Math.floor(number / 3), number % 3);
const added = (from: number, to: number): StateChange[] =>
  Array.from({ length: to - from }, (_, i) => ({ key: key(from + i), value: bytes(`${from + i}`) }));
const removed = (...numbers: number[]): StateChange[] => numbers.map((number) => ({ key: key(number), value: null }));

let root: string;
let made = 0;
before(async () => {
  root = await mkdtemp(join(tmpdir(), 'conclave-history-'));
});
after(async () => rm(root, { recursive: true }));

async function newLevel(): Promise<Level> {
  const options = { name: 'state', writeBufferBytes: 1 << 20, cacheBytes: 1 << 20 };
  return createLevel({ directory: join(root, `${made++}`), ...options });
}

async function openState(level: Level): Promise<LevelState> {
  return new LevelState(level, { storeUuid, generation: 0, checkpoint: null }, await HistoryBlocks.open(level, seed));
}

async function write(state: LevelState, changes: readonly StateChange[]): Promise<void> {
  await state.checkpoint({ position: position(0, 0), configuration: founders, digest: bytes(''), changes });
}

async function valuesOf(state: LevelState): Promise<(string | null)[]> {
  const found: (string | null)[] = [];
  for await (const batch of state.scan()) found.push(...batch.map(({ value }) => text(value)));
  return found;
}

async function sizesOf(level: Level, { gte, lt }: KeyRange): Promise<number[]> {
  return (await level.values({ gte, lt }).all()).map((value) => value.length);
}

const sum = (sizes: readonly number[]): number => sizes.reduce((all, size) => all + size, 0);
const upTo = (count: number): number[] => Array.from({ length: count }, (_, number) => number);

test("records share blocks, a write's removals share one list, and an empty block is deleted", async () => {
  const level = await newLevel();
  const state = await openState(level);
  await write(state, added(0, 4 * maxBlockRecords));
  assert.equal((await sizesOf(level, blocksRange)).length, 4);
  await write(state, removed(0, 1, 2, maxBlockRecords));
  assert.equal((await sizesOf(level, blocksRange)).length, 4);
  assert.equal((await sizesOf(level, tombstonesRange)).length, 1);
  await write(state, removed(...upTo(maxBlockRecords)));
  assert.equal((await sizesOf(level, blocksRange)).length, 3);
  assert.equal((await valuesOf(state)).length, 3 * maxBlockRecords - 1);
  await state.close();
});

test('removed records take no more space than live ones', async () => {
  const level = await newLevel();
  const state = await openState(level);
  const all = upTo(40 * maxBlockRecords);
  await write(state, added(0, all.length));
  const whole = sum(await sizesOf(level, blocksRange));
  // One record per block stays, so only rewriting can free space.
  const isKept = (number: number): boolean => number % maxBlockRecords === 7;
  for (let at = 0; at < all.length; at += 50) {
    await write(state, removed(...all.slice(at, at + 50).filter((number) => !isKept(number))));
  }
  const left = sum(await sizesOf(level, blocksRange));
  assert.ok(left < whole / 5, `${left} of ${whole} bytes`);
  assert.deepEqual(await valuesOf(state), all.filter(isKept).map(String));
  // Rebuilt lists cover only records that are still stored, and those do not outnumber the live ones.
  const more = upTo(obsoleteTombstoneSlack + 1).map((number) => all.length + number);
  await write(state, added(all.length, all.length + more.length));
  await write(state, removed(...more));
  await write(state, []);
  const tombstones = sum(await sizesOf(level, tombstonesRange)) / 12;
  assert.ok(tombstones <= all.filter(isKept).length + 1, `${tombstones} tombstones`);
  await state.close();
});

test('steady churn uses bounded space and keeps older tombstones', async () => {
  const level = await newLevel();
  const state = await openState(level);
  const step = obsoleteTombstoneSlack / 4;
  // Half of the oldest records stay live.
  const old = upTo(8 * maxBlockRecords);
  await write(state, added(0, step));
  await write(state, removed(...old.filter((number) => number % 2 === 0)));
  for (let at = step; at < 20 * step; at += step) {
    const past = upTo(step).map((number) => at - step + number);
    await write(state, [...removed(...past.slice(at === step ? old.length : 0)), ...added(at, at + step)]);
    const tombstones = sum(await sizesOf(level, tombstonesRange)) / 12;
    assert.ok(tombstones <= obsoleteTombstoneSlack + 3 * step, `${tombstones} tombstones`);
  }
  assert.equal((await sizesOf(level, blocksRange)).length, (old.length + step) / maxBlockRecords);
  const left = [...old.filter((number) => number % 2 === 1), ...upTo(step).map((number) => 19 * step + number)];
  assert.deepEqual(await valuesOf(await openState(level)), left.map(String));
  await state.close();
});

test('any flipped bit in a block or tombstone list is detected', async () => {
  const level = await newLevel();
  const state = await openState(level);
  await write(state, added(0, maxBlockRecords));
  await write(state, removed(5));
  const stored = await level.iterator({ gt: checkpointKey }).all();
  assert.equal(stored.length, 2);
  for (const [name, value] of stored) {
    for (let bit = 0; bit < value.length * 8; bit++) {
      const damaged = Uint8Array.from(value);
      damaged[bit >> 3]! ^= 1 << (bit & 7);
      await level.put(name, damaged);
      const opened = HistoryBlocks.open(level, seed).then(async () => valuesOf(state));
      await assert.rejects(opened, hasCode('corrupt'), `bit ${bit} of 0x${Buffer.from(name).toString('hex')}`);
    }
    await level.put(name, value);
  }
  assert.equal((await valuesOf(state)).length, maxBlockRecords - 1);
  await state.close();
});

test('a returned value does not pin its block', async () => {
  const state = await openState(await newLevel());
  await write(state, added(0, maxBlockRecords));
  assert.equal(state.get(key(3))!.buffer.byteLength, 1);
  await state.close();
});

test('remaining records are found after empty blocks leave the index', async () => {
  const state = await openState(await newLevel());
  const count = 2_000 * maxBlockRecords;
  const isKept = (number: number): boolean => number % (10 * maxBlockRecords) === 0;
  await write(state, added(0, count));
  await write(state, removed(...upTo(count).filter((number) => !isKept(number))));
  await write(state, added(count, count + 1));
  const left = upTo(count + 1).filter(isKept);
  for (const number of left) assert.equal(text(state.get(key(number))), `${number}`);
  await write(state, removed(...left.slice(1)));
  assert.deepEqual(await valuesOf(state), ['0']);
  await state.close();
});

test('removing a future key does not hide it once it is added', async () => {
  const level = await newLevel();
  await write(await openState(level), added(0, 3));
  const state = await openState(level);
  await write(state, removed(3));
  await write(state, added(3, 4));
  assert.deepEqual(await valuesOf(await openState(level)), ['0', '1', '2', '3']);
  assert.equal(text((await openState(level)).get(key(3))), '3');
  await state.close();
});

test('a key removed from the end of the history cannot be reused after a reopen', async () => {
  const level = await newLevel();
  const state = await openState(level);
  await write(state, added(0, 2 * maxBlockRecords));
  await write(state, removed(...upTo(maxBlockRecords).map((number) => maxBlockRecords + number)));
  const again = await openState(level);
  await assert.rejects(write(again, added(2 * maxBlockRecords - 1, 2 * maxBlockRecords)), hasCode('misuse'));
  await write(again, added(2 * maxBlockRecords, 2 * maxBlockRecords + 1));
  assert.equal((await valuesOf(again)).length, maxBlockRecords + 1);
  await state.close();
});

test('a history of single-record blocks followed by full blocks is read and removed correctly', async () => {
  const state = await openState(await newLevel());
  const few = 2 * scanBatchRecords;
  for (let number = 0; number < few; number++) await write(state, added(number, number + 1));
  const all = few + 2 * scanBatchRecords * maxBlockRecords;
  await write(state, added(few, all));
  assert.deepEqual(await valuesOf(state), upTo(all).map(String));
  await write(state, removed(0));
  await write(state, removed(3, 4));
  assert.deepEqual((await valuesOf(state)).slice(0, 3), ['1', '2', '5']);
  await state.close();
});

test('rebuilding the tombstone lists keeps every scattered removal', async () => {
  const level = await newLevel();
  const state = await openState(level);
  const count = 4 * maxTombstonesPerList;
  const isKept = (number: number): boolean => number % 5 > 1;
  await write(state, added(0, count));
  await write(state, removed(...upTo(count).filter((number) => !isKept(number))));
  await write(state, added(count, 2 * count));
  const lists = await sizesOf(level, tombstonesRange);
  await write(state, removed(...upTo(count).map((number) => count + number)));
  await write(state, []);
  assert.ok(sum(await sizesOf(level, tombstonesRange)) < 1.1 * sum(lists), 'the lists were rebuilt');
  assert.deepEqual(await valuesOf(await openState(level)), upTo(count).filter(isKept).map(String));
  await state.close();
});

test('a record stays readable while its block is rewritten', async () => {
  const level = await newLevel();
  const state = await openState(level);
  await write(state, added(0, maxBlockRecords));
  const deleted = upTo(maxBlockRecords - 1);
  const [whole] = await sizesOf(level, blocksRange);
  const rewrite = { isDone: false };
  const writing = write(state, removed(...deleted)).finally(() => {
    rewrite.isDone = true;
  });
  while (!rewrite.isDone) {
    assert.equal(text(state.get(key(maxBlockRecords - 1))), `${maxBlockRecords - 1}`);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await writing;
  assert.ok((await sizesOf(level, blocksRange))[0]! < whole! / 2, 'the block was rewritten');
  assert.deepEqual(await valuesOf(state), [`${maxBlockRecords - 1}`]);
  await state.close();
});
