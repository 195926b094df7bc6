// Log compaction removes only entries that the durable state already includes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sweptRecordsPerBatch } from '../../src/bounds.ts';
import { bytes, entries, entry, founders, hasCode, index, job, member, plain, position } from './fixtures.ts';
import type { StorageHarness } from './harness.ts';

export function compactionTests(harness: () => StorageHarness): void {
  const log = () => harness().storage.log;
  const checkpoint = async (appliedIndex: number, term = 1) =>
    harness().storage.state.checkpoint({
      position: position(appliedIndex, term),
      configuration: founders,
      digest: bytes(''),
      changes: [],
    });
  const readFrom = async (first: number) => plain(await log().read(index(first), log().tail, Number.MAX_SAFE_INTEGER));
  /** Builds a job that only compacts the log. */
  const compactTo = (baseIndex: number, term = 1, tail: number = log().tail) =>
    job({ term, commit: tail, tail, base: position(baseIndex, term) });

  for (const [where, baseIndex] of [
    ['inside a packed record', 4],
    ['at the end of a record', 6],
    ['after the first entry', 1],
    ['at the tail', 12],
  ] as const) {
    test(`a log compacted ${where} keeps its base across reopens and accepts appends`, async () => {
      await log().persist([job({ term: 1, entries: entries(1, 6, 1) })]);
      await log().persist([job({ term: 1, commit: 12, entries: entries(7, 12, 1) })]);
      await checkpoint(12);
      await log().persist([compactTo(baseIndex)]);
      for (let round = 0; round < 3; round++) {
        await assert.rejects(log().read(index(baseIndex), index(12), 1), hasCode('misuse'));
        if (baseIndex < 12) assert.deepEqual(await readFrom(baseIndex + 1), entries(baseIndex + 1, 12, 1));
        assert.equal(log().tail, 12);
        await harness().reopen();
        assert.deepEqual(log().recovered.base, position(baseIndex, 1));
        assert.deepEqual(log().recovered.terms, baseIndex < 12 ? [{ term: 1, first: baseIndex + 1 }] : []);
        assert.equal(log().recovered.tail, 12);
      }
      const base = position(baseIndex, 1);
      await log().persist([job({ term: 2, commit: 12, entries: entries(13, 14, 2), base })]);
      await log().persist([job({ term: 3, commit: 13, entries: [entry(14, 3)], base })]);
      await harness().reopen();
      assert.deepEqual(await readFrom(baseIndex + 1), [...entries(baseIndex + 1, 12, 1), entry(13, 2), entry(14, 3)]);
    });
  }

  test('entries replaced right after the base stay removed, even if their record starts before the base', async () => {
    await log().persist([job({ term: 1, commit: 4, entries: entries(1, 9, 1) })]);
    await checkpoint(4);
    const base = position(4, 1);
    await log().persist([job({ term: 1, commit: 4, tail: 9, base })]);
    await log().persist([job({ term: 2, commit: 4, entries: [entry(5, 2)], base })]);
    await harness().reopen();
    assert.deepEqual(await readFrom(5), [entry(5, 2)]);
    await log().persist([job({ term: 2, commit: 4, entries: entries(6, 7, 2), base })]);
    await harness().reopen();
    assert.deepEqual(await readFrom(5), entries(5, 7, 2));
  });

  test('repeated compactions and reopens keep every entry after the base', async () => {
    const count = 3 * sweptRecordsPerBatch;
    for (let i = 1; i <= count; i++) {
      await log().persist([job({ term: 1, commit: i, entries: [entry(i, 1)] })]);
    }
    await checkpoint(count);
    for (const baseIndex of [1, sweptRecordsPerBatch * 2, sweptRecordsPerBatch * 2 + 1, count - 1]) {
      await log().persist([compactTo(baseIndex)]);
      assert.deepEqual(await readFrom(baseIndex + 1), entries(baseIndex + 1, count, 1));
      await harness().reopen();
      assert.deepEqual(await readFrom(baseIndex + 1), entries(baseIndex + 1, count, 1));
    }
  });

  test('compaction never passes the checkpoint, the commit index or the tail', async () => {
    await log().persist([job({ term: 1, commit: 6, entries: entries(1, 8, 1) })]);
    await assert.rejects(log().persist([compactTo(1)]), hasCode('misuse'));
    await checkpoint(5);
    await assert.rejects(log().persist([compactTo(6)]), hasCode('misuse'));
    const invalidJobs = {
      'a wrong base term': job({ term: 1, commit: 6, tail: 8, base: position(5, 0) }),
      'more than is committed': job({ term: 1, commit: 4, tail: 8, base: position(5, 1) }),
      'more than the log': job({ term: 1, commit: 9, tail: 8, base: position(9, 1) }),
    };
    for (const [label, invalidJob] of Object.entries(invalidJobs))
      await assert.rejects(log().persist([invalidJob]), hasCode('misuse'), label);
    await log().persist([compactTo(5)]);
    const lowerBase = job({ term: 1, commit: 6, tail: 8, base: position(4, 1) });
    await assert.rejects(log().persist([lowerBase]), hasCode('misuse'));
    await harness().reopen();
    assert.deepEqual(await readFrom(6), entries(6, 8, 1));
  });

  test('one batch can append, compact and truncate', async () => {
    await log().persist([job({ term: 1, commit: 5, entries: entries(1, 8, 1) })]);
    await checkpoint(5);
    const base = position(5, 1);
    await log().persist([
      job({ term: 1, commit: 5, entries: entries(9, 10, 1) }),
      job({ term: 1, commit: 5, tail: 10, base }),
      job({ term: 2, commit: 6, entries: entries(7, 8, 2), base }),
    ]);
    const expected = [entry(6, 1), ...entries(7, 8, 2)];
    assert.deepEqual(await readFrom(6), expected);
    await harness().reopen();
    assert.deepEqual(await readFrom(6), expected);
    assert.deepEqual(log().recovered.terms, [
      { term: 1, first: 6 },
      { term: 2, first: 7 },
    ]);
  });

  test('a read overtaken by compaction returns entries or nothing, and never reports corruption', async () => {
    for (let i = 1; i <= 60; i++) await log().persist([job({ term: 1, commit: i, entries: [entry(i, 1)] })]);
    await checkpoint(60);
    for (let baseIndex = 2; baseIndex < 60; baseIndex += 3) {
      const first = baseIndex - 1;
      const reads = [log().read(index(first), index(60), 1e6)];
      const write = log().persist([compactTo(baseIndex)]);
      reads.push(log().read(index(first), index(60), 1e6), log().read(index(baseIndex + 1), index(60), 1e6));
      const [before, during, after] = await Promise.all(reads);
      for (const result of [before, during]) {
        if (result!.length > 0) assert.deepEqual(plain(result!), entries(first, 60, 1));
      }
      assert.deepEqual(plain(after!), entries(baseIndex + 1, 60, 1));
      await write;
    }
  });

  test('the recovered configuration is the one in the checkpoint', async () => {
    const later = {
      voters: [member(2), member(3)],
      votersOutgoing: [member(1)],
      learners: [member(9)],
      learnersNext: [member(1)],
      leaseReads: true,
    };
    await log().persist([job({ term: 1, commit: 5, entries: entries(1, 8, 1) })]);
    await harness().storage.state.checkpoint({
      position: position(5, 1),
      configuration: later,
      digest: bytes(''),
      changes: [],
    });
    await log().persist([compactTo(3)]);
    await harness().reopen();
    assert.deepEqual(log().recovered.configuration, later);
  });
}
