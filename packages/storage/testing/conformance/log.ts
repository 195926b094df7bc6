import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maxPeerStores, maxRecordBytes } from '../../src/bounds.ts';
import { entries, entry, founders, hasCode, index, job, member, plain } from './fixtures.ts';
import type { Implementation, StorageHarness } from './harness.ts';

const peerUuid = '11111111-2222-4333-8444-555555555555';
const otherUuid = '99999999-2222-4333-8444-555555555555';

export function logTests(implementation: Implementation, harness: () => StorageHarness): void {
  const log = () => harness().storage.log;
  const readAll = async () => plain(await log().read(index(1), log().tail, Number.MAX_SAFE_INTEGER));

  test('a new log is empty, in term 0, and has the initial configuration', () => {
    assert.deepEqual(log().recovered, {
      hardState: { term: 0, vote: null, commit: 0 },
      acknowledged: { term: 0, index: 0 },
      base: { index: 0, term: 0 },
      configuration: founders,
      terms: [],
      tail: 0,
    });
  });

  test('persisted jobs survive a reopen', async () => {
    await log().persist([job({ term: 1, vote: 2, entries: entries(1, 3, 1) })]);
    await log().persist([
      job({ term: 2, commit: 3, entries: entries(4, 5, 2), acknowledged: { term: 2 as never, index: index(5) } }),
    ]);
    await harness().reopen();
    assert.deepEqual(log().recovered, {
      hardState: { term: 2, vote: null, commit: 3 },
      acknowledged: { term: 2, index: 5 },
      base: { index: 0, term: 0 },
      configuration: founders,
      terms: [
        { term: 1, first: 1 },
        { term: 2, first: 4 },
      ],
      tail: 5,
    });
    assert.deepEqual(await readAll(), [...entries(1, 3, 1), ...entries(4, 5, 2)]);
  });

  test('a job without entries changes only term and vote', async () => {
    await log().persist([job({ term: 1, entries: entries(1, 2, 1) })]);
    await log().persist([job({ term: 3, vote: 3, tail: 2, acknowledged: { term: 1 as never, index: index(2) } })]);
    await harness().reopen();
    assert.deepEqual(log().recovered.hardState, { term: 3, vote: 3, commit: 0 });
    assert.deepEqual(await readAll(), entries(1, 2, 1));
  });

  for (const [where, from] of [
    ['in the middle of a packed record', 4],
    ['at the beginning of a record', 7],
    ['after the first entry', 2],
    ['at the first entry', 1],
    ['at the last entry', 12],
  ] as const) {
    test(`entries replaced ${where} do not reappear when the log grows again`, async () => {
      await log().persist([job({ term: 1, entries: entries(1, 6, 1) })]);
      await log().persist([job({ term: 1, entries: entries(7, 12, 1) })]);
      await log().persist([
        job({ term: 2, entries: [entry(from, 2)], acknowledged: { term: 2 as never, index: index(from) } }),
      ]);
      assert.equal(log().tail, from);
      const expected = [...entries(1, from - 1, 1), entry(from, 2)];
      assert.deepEqual(await readAll(), expected);
      await harness().reopen();
      assert.deepEqual(await readAll(), expected);
      await log().persist([job({ term: 2, entries: entries(from + 1, 14, 2) })]);
      await harness().reopen();
      assert.deepEqual(await readAll(), [...entries(1, from - 1, 1), ...entries(from, 14, 2)]);
      assert.deepEqual(
        log().recovered.terms,
        from === 1
          ? [{ term: 2, first: 1 }]
          : [
              { term: 1, first: 1 },
              { term: 2, first: from },
            ],
      );
    });
  }

  test('merged jobs have the same effect as jobs persisted one by one', async () => {
    await log().persist([
      job({ term: 1, entries: entries(1, 8, 1) }),
      job({ term: 2, entries: entries(3, 9, 2) }),
      job({ term: 2, entries: entries(10, 11, 2) }),
      job({ term: 3, entries: entries(6, 6, 3), acknowledged: { term: 3 as never, index: index(6) } }),
      job({ term: 4, vote: 1, tail: 6, acknowledged: { term: 3 as never, index: index(6) } }),
    ]);
    const expected = [...entries(1, 2, 1), ...entries(3, 5, 2), entry(6, 3)];
    assert.deepEqual(await readAll(), expected);
    await harness().reopen();
    assert.deepEqual(await readAll(), expected);
    assert.deepEqual(log().recovered.hardState, { term: 4, vote: 1, commit: 0 });
  });

  test('a batch larger than one record, with an entry larger than one record, is read back whole', async () => {
    const large = [
      ...entries(1, 3, 1, maxRecordBytes / 2),
      entry(4, 1, maxRecordBytes * 2),
      ...entries(5, 40, 1, 50_000),
    ];
    await log().persist([job({ term: 1, entries: large })]);
    await harness().reopen();
    assert.deepEqual(await readAll(), large);
    await log().persist([
      job({ term: 2, entries: [entry(30, 2)], acknowledged: { term: 2 as never, index: index(30) } }),
    ]);
    await harness().reopen();
    assert.deepEqual(await readAll(), [...large.slice(0, 29), entry(30, 2)]);
  });

  test('a read stops at its byte limit but returns at least one entry', async () => {
    await log().persist([job({ term: 1, entries: entries(1, 5, 1, 100) })]);
    await log().persist([job({ term: 1, entries: entries(6, 10, 1, 100) })]);
    const readIndexes = async (from: number, to: number, maxBytes: number) =>
      (await log().read(index(from), index(to), maxBytes)).map((logEntry) => logEntry.index);
    assert.deepEqual(await readIndexes(4, 10, 300), [4, 5, 6]);
    assert.deepEqual(await readIndexes(4, 10, 399), [4, 5, 6]);
    assert.deepEqual(await readIndexes(4, 10, 0), [4]);
    assert.deepEqual(await readIndexes(6, 6, 1_000_000), [6]);
    assert.deepEqual(await readIndexes(2, 9, 1_000_000), [2, 3, 4, 5, 6, 7, 8, 9]);
  });

  test("a peer's store UUID is recorded, and a different one is rejected", async () => {
    await log().notePeerStore(member(2), peerUuid);
    await log().notePeerStore(member(2), peerUuid);
    await assert.rejects(log().notePeerStore(member(2), otherUuid), hasCode('wrong-peer-store'));
    await log().persist([job({ term: 1, entries: entries(1, 1, 1) })]);
    await harness().reopen();
    assert.deepEqual([...log().peerStores], [[2, peerUuid]]);
    await assert.rejects(log().notePeerStore(member(2), otherUuid), hasCode('wrong-peer-store'));
  });

  test("recording a peer's store durably drops those of removed members", async () => {
    await log().notePeerStore(member(2), peerUuid);
    await log().notePeerStore(member(3), otherUuid);
    await log().notePeerStore(member(4), peerUuid, [member(2), member(9)]);
    await harness().reopen();
    assert.deepEqual(
      log().peerStores,
      new Map([
        [3, otherUuid],
        [4, peerUuid],
      ]),
    );
    await assert.rejects(log().notePeerStore(member(5), peerUuid, [member(5)]), hasCode('misuse'));
  });

  test('a peer over the limit is rejected until another is removed', async () => {
    for (let id = 2; id < maxPeerStores + 2; id++) await log().notePeerStore(member(id), peerUuid);
    await assert.rejects(log().notePeerStore(member(5_000), peerUuid), hasCode('too-many-peers'));
    await log().persist([job({ term: 1, entries: entries(1, 2, 1) })]);
    await log().notePeerStore(member(5_000), peerUuid, [member(2)]);
    await harness().reopen();
    assert.deepEqual([log().peerStores.size, log().peerStores.has(member(2))], [maxPeerStores, false]);
  });

  test('notePeerStore queues behind an in-flight persist, and both are durable', async () => {
    await Promise.all([
      log().persist([job({ term: 1, entries: entries(1, 4, 1) })]),
      log().notePeerStore(member(2), peerUuid),
      log().notePeerStore(member(3), otherUuid),
    ]);
    await harness().reopen();
    assert.deepEqual(
      log().peerStores,
      new Map([
        [2, peerUuid],
        [3, otherUuid],
      ]),
    );
    assert.deepEqual(await readAll(), entries(1, 4, 1));
  });

  test('a concurrent persist is rejected without affecting the first', async () => {
    const first = log().persist([job({ term: 1, entries: entries(1, 2, 1) })]);
    await assert.rejects(log().persist([job({ term: 1, entries: entries(3, 3, 1) })]), hasCode('misuse'));
    await first;
    assert.deepEqual(await readAll(), entries(1, 2, 1));
  });

  test('a job that contradicts the log is rejected before anything is written', async () => {
    await log().persist([job({ term: 2, vote: 1, commit: 3, entries: entries(1, 5, 2) })]);
    const acknowledged = { term: 2 as never, index: index(5) };
    const invalidJobs = {
      'a gap': job({ term: 2, vote: 1, entries: entries(7, 7, 2) }),
      'a gap inside': job({ term: 2, vote: 1, entries: [entry(6, 2), entry(8, 2)] }),
      'a lower term': job({ term: 1, tail: 5, acknowledged }),
      'another vote in the term': job({ term: 2, vote: 2, tail: 5 }),
      'a withdrawn vote': job({ term: 2, tail: 5 }),
      'a lower acknowledged index': job({ term: 3, tail: 5, acknowledged: { term: 2 as never, index: index(4) } }),
      'a committed entry replaced': job({
        term: 3,
        entries: [entry(3, 3)],
        acknowledged: { term: 3 as never, index: index(3) },
      }),
      'a decreasing entry term': job({ term: 3, entries: [entry(6, 1)] }),
      'an entry of a later term': job({ term: 3, entries: [entry(6, 4)] }),
      'a tail that is not the last entry': job({ term: 3, entries: [entry(6, 3)], tail: 7 }),
    };
    for (const [label, invalidJob] of Object.entries(invalidJobs)) {
      await assert.rejects(log().persist([invalidJob]), hasCode('misuse'), label);
      await assert.rejects(log().persist([job({ term: 2, vote: 1, tail: 5 }), invalidJob]), hasCode('misuse'), label);
    }
    await assert.rejects(log().persist([]), hasCode('misuse'));
    await assert.rejects(log().read(index(5), index(6), 1), hasCode('misuse'));
    await assert.rejects(log().read(index(0), index(1), 1), hasCode('misuse'));
    await log().persist([job({ term: 2, vote: 1, commit: 5, entries: entries(6, 6, 2) })]);
    await harness().reopen();
    assert.deepEqual(await readAll(), entries(1, 6, 2));
  });

  test('a read during a truncation sees the old log or the new one, never a mix', async () => {
    await log().persist([job({ term: 1, entries: entries(1, 40, 1) })]);
    for (let term = 2; term < 30; term++) {
      const from = 40 - term;
      const write = log().persist([job({ term, entries: entries(from, from + (term % 3), term) })]);
      const reads = [1, 2, 3].map(async () => log().read(index(1), log().tail, 1_000_000));
      for (const result of await Promise.all(reads)) {
        assert.deepEqual(
          result.map((logEntry) => logEntry.index),
          Array.from({ length: result.length }, (_, i) => i + 1),
        );
      }
      await write;
    }
  });

  test('a closed log rejects every call', async () => {
    await harness().storage.close();
    await harness().storage.close();
    await assert.rejects(log().persist([job({ term: 1, entries: entries(1, 1, 1) })]), hasCode('closed'));
    await assert.rejects(log().notePeerStore(member(2), peerUuid), hasCode('closed'));
  });

  if (implementation.failsOnDemand) {
    test('a failed write poisons the log: every later call rejects with the same error', async () => {
      await log().persist([job({ term: 1, entries: entries(1, 1, 1) })]);
      harness().subject.failNextWrite?.();
      const failing = log().persist([job({ term: 1, entries: entries(2, 2, 1) })]);
      const error: unknown = await failing.catch((reason: unknown) => reason);
      assert.ok(hasCode('write-failed')(error));
      const isSameError = (other: unknown): boolean => other === error;
      await assert.rejects(log().persist([job({ term: 1, entries: entries(2, 2, 1) })]), isSameError);
      await assert.rejects(log().read(index(1), index(1), 1), isSameError);
      await assert.rejects(log().notePeerStore(member(2), peerUuid), isSameError);
    });
  }
}
