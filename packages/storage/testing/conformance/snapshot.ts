// Exporting a state in chunks, staging it in another storage, and switching to it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maxSnapshotChunkBytes, maxSnapshotExports } from '../../src/bounds.ts';
import type { SnapshotExport, SnapshotStaging, StateStore, Storage } from '../../src/storage.ts';
import { bytes, entries, entry, founders, hasCode, index, job, member, plain, position, text } from './fixtures.ts';
import { type Implementation, StorageHarness } from './harness.ts';

const configuration = { ...founders, learners: [member(7)] };

/** Builds records of awkward sizes: empty, one byte, about one chunk, several chunks, and many small ones. */
function records(seed: number): [string, Uint8Array][] {
  const sizes = [0, 1, 100_000, maxSnapshotChunkBytes - 60, maxSnapshotChunkBytes, maxSnapshotChunkBytes * 3 + 17];
  const result = sizes.map((size, i): [string, Uint8Array] => [`a${i}`, filled(size, seed + i)]);
  for (let i = 0; i < 3000; i++) result.push([`b${String(i).padStart(5, '0')}`, filled(i % 300, seed + i)]);
  result.push(['c'.repeat(60_000), filled(250_000, seed)], ['d', filled(0, 0)]);
  return result;
}

function filled(size: number, seed: number): Uint8Array {
  return Uint8Array.from({ length: size }, (_, i) => (i * 7 + seed) % 253);
}

async function checkpoint(
  storage: Storage,
  appliedIndex: number,
  term: number,
  content: readonly [string, Uint8Array][],
) {
  await storage.state.checkpoint({
    position: position(appliedIndex, term),
    configuration,
    digest: bytes(`digest ${appliedIndex}`),
    changes: content.map(([key, value]) => ({ key: bytes(key), value })),
  });
}

async function contentOf(state: StateStore): Promise<[string, Uint8Array][]> {
  const content: [string, Uint8Array][] = [];
  for await (const batch of state.scan()) {
    for (const { key, value } of batch) content.push([text(key)!, new Uint8Array(value)]);
  }
  return content;
}

async function chunksOf(exported: SnapshotExport, from?: number): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of exported.chunks(from)) chunks.push(chunk);
  return chunks;
}

async function receive(staging: SnapshotStaging, chunks: readonly Uint8Array[]): Promise<void> {
  for (const chunk of chunks) await staging.write(chunk);
}

export function snapshotTests(implementation: Implementation, harness: () => StorageHarness): void {
  const state = () => harness().storage.state;
  const snapshots = () => harness().storage.snapshots;
  /** Creates a member that is far ahead, and exports its snapshot. */
  const createSource = async (appliedIndex = 50, content = records(1)) => {
    const source = await StorageHarness.start(implementation);
    await source.storage.log.persist([job({ term: 3, commit: appliedIndex, entries: entries(1, appliedIndex, 3) })]);
    await checkpoint(source.storage, appliedIndex, 3, content);
    const exported = await source.storage.snapshots.export();
    const chunks = await chunksOf(exported);
    return { source, exported, chunks, content, meta: exported.meta };
  };
  const switchJob = (meta: SnapshotExport['meta'], overrides: Partial<Parameters<typeof job>[0]> = {}) =>
    job({ term: 3, commit: meta.position.index, tail: meta.position.index, snapshot: meta, ...overrides });

  test('a received snapshot equals the exported state, and the log continues after it', async () => {
    const { source, chunks, content, meta } = await createSource();
    await harness().storage.log.persist([job({ term: 2, entries: entries(1, 9, 2) })]);
    await checkpoint(harness().storage, 4, 2, [['old', bytes('state')]]);
    const old = state();
    const staging = await snapshots().stage(meta);
    assert.equal(snapshots().staging, staging);
    await receive(staging, chunks);
    await staging.finish();
    assert.equal(text(state().get(bytes('old'))), 'state');
    await harness().storage.log.persist([
      job({ term: 3, entries: entries(10, 11, 3) }),
      switchJob(meta, { entries: entries(51, 52, 3), tail: 52 }),
      job({ term: 4, commit: 51, entries: [entry(52, 4)], base: meta.position }),
    ]);
    assert.notEqual(state(), old);
    assert.throws(() => old.get(bytes('old')), hasCode('closed'));
    assert.equal(snapshots().staging, null);
    for (let round = 0; round < 3; round++) {
      assert.deepEqual(await contentOf(state()), content);
      assert.deepEqual(state().checkpointed, { position: meta.position, configuration, digest: bytes('digest 50') });
      const stored = await harness().storage.log.read(index(51), index(52), 1e6);
      assert.deepEqual(plain(stored), [entry(51, 3), entry(52, 4)]);
      await assert.rejects(harness().storage.log.read(index(50), index(52), 1e6), hasCode('misuse'));
      await harness().reopen();
      const { recovered } = harness().storage.log;
      assert.deepEqual([recovered.base, recovered.tail], [meta.position, 52]);
      assert.deepEqual(recovered.configuration, configuration);
      assert.deepEqual(recovered.terms, [
        { term: 3, first: 51 },
        { term: 4, first: 52 },
      ]);
    }
    await checkpoint(harness().storage, 51, 3, [['e', bytes('more')]]);
    await harness().reopen();
    assert.deepEqual(await contentOf(state()), [...content, ['e', bytes('more')]]);
    await source.stop();
  });

  test('a received state can be exported, and replaced by the next snapshot', async () => {
    const first = await createSource(50);
    const staging = await snapshots().stage(first.meta);
    await receive(staging, first.chunks);
    await staging.finish();
    await harness().storage.log.persist([switchJob(first.meta)]);
    const reexported = await snapshots().export();
    const copies = await chunksOf(reexported);
    assert.deepEqual(copies.slice(1, -1).map(payload), first.chunks.slice(1, -1).map(payload));
    const second = await createSource(70, records(2));
    const next = await snapshots().stage(second.meta);
    await receive(next, second.chunks);
    await next.finish();
    await harness().storage.log.persist([switchJob(second.meta)]);
    assert.deepEqual(await contentOf(state()), second.content);
    await assert.rejects(chunksOf(reexported, 1), hasCode('closed'));
    assert.deepEqual(snapshots().exports, []);
    await harness().reopen();
    assert.deepEqual(await contentOf(state()), second.content);
    await first.source.stop();
    await second.source.stop();
  });

  test('an export ignores later writes, and its chunks stay within the size limit', async () => {
    await harness().storage.log.persist([job({ term: 1, commit: 9, entries: entries(1, 9, 1) })]);
    await checkpoint(harness().storage, 3, 1, records(1));
    const exported = await snapshots().export();
    assert.deepEqual(exported.meta.position, position(3, 1));
    assert.deepEqual(exported.meta.configuration, configuration);
    const chunks: Uint8Array[] = [];
    for await (const chunk of exported.chunks()) {
      assert.ok(chunk.length <= maxSnapshotChunkBytes);
      chunks.push(chunk);
      await checkpoint(harness().storage, 4, 1, [
        [`a${chunks.length}`, bytes('changed')],
        [`b0000${chunks.length}`, bytes('changed')],
      ]);
    }
    assert.deepEqual(await chunksOf(exported), chunks);
    const target = await StorageHarness.start(implementation);
    const staging = await target.storage.snapshots.stage(exported.meta);
    await receive(staging, chunks);
    await staging.finish();
    await target.storage.log.persist([job({ term: 1, commit: 3, tail: 3, snapshot: exported.meta })]);
    assert.deepEqual(await contentOf(target.storage.state), records(1));
    await target.stop();
  });

  test('an export resumes from any chunk and supports concurrent readers', async () => {
    const { source, exported, chunks } = await createSource();
    for (let i = 0; i < chunks.length; i++) {
      assert.deepEqual(await chunksOf(exported, i), chunks.slice(i));
      for await (const chunk of exported.chunks(i)) {
        assert.deepEqual(chunk, chunks[i]);
        break;
      }
    }
    const [fromStart, resumed] = await Promise.all([chunksOf(exported), chunksOf(exported, 3)]);
    assert.deepEqual([fromStart, resumed], [chunks, chunks.slice(3)]);
    await assert.rejects(chunksOf(exported, chunks.length + 1), hasCode('misuse'));
    await exported.release();
    await exported.release();
    await assert.rejects(chunksOf(exported), hasCode('closed'));
    await source.stop();
  });

  test('progress grows from 0 to 1 and is unavailable after release', async () => {
    const { source, chunks, exported } = await createSource();
    const extents = [];
    for (let next = 0; next <= chunks.length; next++) extents.push(await exported.extent(next));
    const byteCounts = extents.map(({ bytes: transferred }) => transferred);
    assert.deepEqual(
      byteCounts,
      byteCounts.toSorted((a, b) => a - b),
    );
    const sum = records(1).reduce((total, [key, value]) => total + key.length + value.length, 0);
    assert.deepEqual([byteCounts[0], byteCounts.at(-1)], [0, sum]);
    const shares = extents.map(({ share }) => share);
    // LevelDB has no estimate until it has written a table.
    if (shares.some((share) => share !== null)) assert.deepEqual([shares[0], shares.at(-1)], [0, 1]);
    await exported.release();
    await assert.rejects(exported.extent(0), hasCode('closed'));
    await source.stop();
  });

  test('exports need a checkpoint and are limited in number', async () => {
    await assert.rejects(snapshots().export(), hasCode('misuse'));
    await harness().storage.log.persist([job({ term: 1, entries: entries(1, 2, 1) })]);
    await checkpoint(harness().storage, 1, 1, []);
    const open = await Promise.all(Array.from({ length: maxSnapshotExports }, async () => snapshots().export()));
    assert.equal(new Set(open.map(({ meta }) => meta.id)).size, maxSnapshotExports);
    assert.deepEqual(snapshots().exports, open);
    await assert.rejects(snapshots().export(), hasCode('misuse'));
    // An export can be released in the middle of an abandoned stream.
    const stream = open[0]!.chunks()[Symbol.asyncIterator]();
    await stream.next();
    await open[0]!.release();
    await assert.rejects(stream.next(), hasCode('closed'));
    await (await snapshots().export()).release();
  });

  test('an empty state has a snapshot', async () => {
    const { source, chunks, meta } = await createSource(5, []);
    assert.equal(chunks.length, 2);
    const staging = await snapshots().stage(meta);
    await receive(staging, chunks);
    await staging.finish();
    await harness().storage.log.persist([switchJob(meta)]);
    await harness().reopen();
    assert.deepEqual(await contentOf(state()), []);
    await source.stop();
  });

  test('a damaged, skipped, repeated or foreign chunk is rejected, and the right one is still accepted', async () => {
    const { source, chunks, content, meta } = await createSource();
    const other = await createSource(60, records(9));
    const staging = await snapshots().stage(meta);
    await assert.rejects(staging.finish(), hasCode('bad-chunk'));
    for (const [number, chunk] of chunks.entries()) {
      const invalidChunks = [
        chunks[number + 1],
        chunks[number - 1],
        other.chunks[number],
        chunk.subarray(0, -1),
        chunk.subarray(0, 9),
      ];
      // Each header field, and three offsets in the payload.
      for (const offset of [0, 4, 5, 6, 9, 12, 15, 18, Math.floor(chunk.length / 2), chunk.length - 1]) {
        const flipped = chunk.slice();
        flipped[offset]! ^= 0x10;
        invalidChunks.push(flipped);
      }
      for (const invalidChunk of invalidChunks) {
        if (invalidChunk === undefined) continue;
        const rejected = (error: unknown) => hasCode('bad-chunk')(error) || hasCode('unknown-format')(error);
        await assert.rejects(staging.write(invalidChunk), rejected, `chunk ${number}`);
        assert.equal(staging.next, number);
      }
      await assert.rejects(staging.finish(), hasCode('bad-chunk'));
      await staging.write(chunk);
    }
    await assert.rejects(staging.write(chunks[0]!), hasCode('bad-chunk'));
    await staging.finish();
    assert.ok(staging.finished);
    await assert.rejects(staging.write(chunks[0]!), hasCode('misuse'));
    await harness().storage.log.persist([switchJob(meta)]);
    assert.deepEqual(await contentOf(state()), content);
    await source.stop();
    await other.source.stop();
  });

  test('an aborted or replaced staging is unusable and leaves the state unchanged', async () => {
    const { source, chunks, content, meta } = await createSource();
    await harness().storage.log.persist([job({ term: 1, entries: entries(1, 5, 1) })]);
    await checkpoint(harness().storage, 2, 1, [['kept', bytes('1')]]);
    const first = await snapshots().stage(meta);
    await receive(first, chunks.slice(0, 5));
    await first.abort();
    await first.abort();
    assert.equal(snapshots().staging, null);
    await assert.rejects(first.write(chunks[5]!), hasCode('closed'));
    const second = await snapshots().stage(meta);
    await receive(second, chunks);
    await second.finish();
    const third = await snapshots().stage(meta);
    await assert.rejects(harness().storage.log.persist([switchJob(meta)]), hasCode('misuse'));
    await receive(third, chunks);
    await assert.rejects(harness().storage.log.persist([switchJob(meta)]), hasCode('misuse'));
    assert.deepEqual(await contentOf(state()), [['kept', bytes('1')]]);
    await harness().reopen();
    assert.equal(snapshots().staging, null);
    assert.deepEqual(await contentOf(state()), [['kept', bytes('1')]]);
    const last = await snapshots().stage(meta);
    await receive(last, chunks);
    await last.finish();
    await harness().storage.log.persist([switchJob(meta)]);
    await last.abort();
    assert.deepEqual(await contentOf(state()), content);
    await source.stop();
  });

  test('a switch to an unstaged or outdated snapshot is rejected', async () => {
    const { source, chunks, meta } = await createSource();
    const { log } = harness().storage;
    await log.persist([job({ term: 3, commit: 5, entries: entries(1, 60, 3) })]);
    await checkpoint(harness().storage, 5, 3, []);
    const staging = await snapshots().stage(meta);
    await receive(staging, chunks);
    await staging.finish();
    const acknowledged = { term: 3 as never, index: index(60) };
    const invalidJobs = {
      'another id': switchJob({ ...meta, id: 'another' }, { acknowledged }),
      'another position': switchJob({ ...meta, position: position(51, 3) }, { acknowledged }),
      'another configuration': switchJob({ ...meta, configuration: founders }, { acknowledged }),
      'a base that is not the snapshot': switchJob(meta, { acknowledged, base: position(49, 3) }),
      'a wrong tail': switchJob(meta, { acknowledged, tail: 60 }),
      'a commit index below the snapshot': switchJob(meta, { acknowledged, commit: 49 }),
    };
    for (const [label, invalidJob] of Object.entries(invalidJobs))
      await assert.rejects(log.persist([invalidJob]), hasCode('misuse'), label);
    await checkpoint(harness().storage, 55, 3, []);
    await assert.rejects(log.persist([switchJob(meta, { acknowledged })]), hasCode('misuse'));
    assert.deepEqual(plain(await log.read(index(1), index(60), 1e6)), entries(1, 60, 3));
    await source.stop();
  });

  test('a conflicting log that is longer than the snapshot does not come back', async () => {
    const { source, chunks, meta } = await createSource(50);
    await harness().storage.log.persist([job({ term: 2, entries: entries(1, 48, 2) })]);
    await harness().storage.log.persist([job({ term: 2, entries: entries(49, 80, 2) })]);
    const staging = await snapshots().stage(meta);
    await receive(staging, chunks);
    await staging.finish();
    await harness().storage.log.persist([switchJob(meta)]);
    await harness().reopen();
    assert.equal(harness().storage.log.recovered.tail, 50);
    await harness().storage.log.persist([job({ term: 3, commit: 50, entries: [entry(51, 3)], base: meta.position })]);
    await harness().reopen();
    assert.deepEqual(plain(await harness().storage.log.read(index(51), index(51), 1)), [entry(51, 3)]);
    await source.stop();
  });

  if (implementation.failsOnDemand) {
    test('a failed write aborts the staging but leaves the log and the state usable', async () => {
      const { source, chunks, content, meta } = await createSource();
      const staging = await snapshots().stage(meta);
      await receive(staging, chunks.slice(0, 3));
      harness().subject.failNextWrite?.();
      await assert.rejects(staging.write(chunks[3]!), hasCode('write-failed'));
      assert.equal(snapshots().staging, null);
      await harness().storage.log.persist([job({ term: 1, entries: entries(1, 1, 1) })]);
      const retry = await snapshots().stage(meta);
      await receive(retry, chunks);
      await retry.finish();
      await harness().storage.log.persist([switchJob(meta)]);
      assert.deepEqual(await contentOf(state()), content);
      await source.stop();
    });
  }
}

const payload = (chunk: Uint8Array): Uint8Array => chunk.subarray(18);
