import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scanBatchBytes, scanBatchRecords } from '../../src/bounds.ts';
import type { StateChange } from '../../src/storage.ts';
import { bytes, entries, founders, hasCode, index, job, position, text } from './fixtures.ts';
import type { Implementation, StorageHarness } from './harness.ts';

const puts = (values: Record<string, string | null>): StateChange[] =>
  Object.entries(values).map(([key, value]) => ({ key: bytes(key), value: value === null ? null : bytes(value) }));

const valuesOf = (lines: readonly string[]): string => lines.map((line) => line.split('=')[1]).join('');

export function stateTests(implementation: Implementation, harness: () => StorageHarness): void {
  const state = () => harness().storage.state;
  const checkpoint = async (
    appliedIndex: number,
    changes: readonly StateChange[],
    digest = bytes(`digest ${appliedIndex}`),
  ) => state().checkpoint({ position: position(appliedIndex, 1), configuration: founders, digest, changes });
  const scan = async () => {
    const lines: string[] = [];
    for await (const batch of state().scan()) {
      lines.push(...batch.map(({ key, value }) => `${text(key)}=${text(value)}`));
    }
    return lines;
  };
  /** Needed before a reopen, which treats a checkpoint past the end of the log as data loss. */
  const fillLog = async (to: number) => harness().storage.log.persist([job({ term: 1, entries: entries(1, to, 1) })]);

  test('a new state has no checkpoint and no record', async () => {
    assert.equal(state().checkpointed, null);
    assert.equal(state().get(bytes('a')), null);
    assert.deepEqual(await scan(), []);
  });

  test('a checkpoint and its changes survive a reopen', async () => {
    await fillLog(9);
    await checkpoint(3, puts({ a: '1', b: '2' }));
    await checkpoint(7, puts({ a: null, b: '3', c: '' }));
    await harness().reopen();
    assert.deepEqual(state().checkpointed, {
      position: { index: 7, term: 1 },
      configuration: founders,
      digest: bytes('digest 7'),
    });
    assert.deepEqual(await scan(), ['b=3', 'c=']);
    assert.equal(state().get(bytes('a')), null);
    assert.equal(text(state().get(bytes('b'))), '3');
    assert.equal(text(state().get(bytes('c'))), '');
  });

  // One checkpoint can write a history block, and then rewrite or delete it.
  test('the last change to a key in a checkpoint wins', async () => {
    await fillLog(1);
    await checkpoint(1, [...puts({ a: 'first', b: 'first', c: null }), ...puts({ a: '1', b: null, c: '3' })]);
    assert.deepEqual(await scan(), ['a=1', 'c=3']);
    await harness().reopen();
    assert.deepEqual(await scan(), ['a=1', 'c=3']);
  });

  test('the recovered commit index is at least the checkpoint index', async () => {
    await fillLog(9);
    await checkpoint(7, []);
    await harness().reopen();
    assert.equal(harness().storage.log.recovered.hardState.commit, 7);
  });

  test('a scan is in byte order', async () => {
    await checkpoint(0, [
      ...puts({ a: '1', ab: '2', b: '3', c: '4', '': '0' }),
      { key: Uint8Array.of(0xff, 0), value: bytes('6') },
      { key: Uint8Array.of(0x80), value: bytes('5') },
    ]);
    assert.equal(valuesOf(await scan()), '0123456');
  });

  test('a scan comes in bounded batches', async () => {
    const many = Array.from({ length: scanBatchRecords + 1 }, (_, i) => ({ key: bytes(`k${i}`), value: bytes('v') }));
    const large = Array.from({ length: 5 }, (_, i) => ({
      key: bytes(`large${i}`),
      value: new Uint8Array(scanBatchBytes / 2),
    }));
    await checkpoint(0, [...many, ...large]);
    let records = 0;
    for await (const batch of state().scan()) {
      records += batch.length;
      const size = batch.slice(1).reduce((sum, { value }) => sum + value.length, 0);
      assert.ok(batch.length <= scanBatchRecords && size <= scanBatchBytes, `${batch.length} records, ${size} bytes`);
    }
    assert.equal(records, many.length + large.length);
  });

  test('a scan is isolated from concurrent writes', async () => {
    const keys = Array.from({ length: scanBatchRecords * 3 }, (_, i) => `k${String(i).padStart(6, '0')}`);
    await checkpoint(
      0,
      keys.map((key) => ({ key: bytes(key), value: bytes('old') })),
    );
    const lines: string[] = [];
    for await (const batch of state().scan()) {
      await checkpoint(
        0,
        keys.map((key, i) => ({ key: bytes(key), value: i % 2 === 0 ? null : bytes('new') })),
      );
      lines.push(...batch.map(({ key, value }) => `${text(key)}=${text(value)}`));
    }
    assert.deepEqual(
      lines,
      keys.map((key) => `${key}=old`),
    );
    assert.equal((await scan()).length, keys.length / 2);
  });

  test('an older or concurrent checkpoint is rejected', async () => {
    await checkpoint(5, puts({ a: '1' }));
    await assert.rejects(checkpoint(4, []), hasCode('misuse'));
    const first = checkpoint(6, puts({ a: '2' }));
    await assert.rejects(checkpoint(7, puts({ a: '3' })), hasCode('misuse'));
    await first;
    assert.equal(text(state().get(bytes('a'))), '2');
    assert.equal(state().checkpointed?.position.index, 6);
    await fillLog(index(6));
  });

  test('a checkpoint past the end of the log is reported as lost entries', async () => {
    await fillLog(3);
    await checkpoint(5, []);
    await assert.rejects(harness().reopen(), hasCode('lost-acknowledged'));
  });

  test('a checkpoint whose term differs from its log entry is rejected', async () => {
    await fillLog(3);
    await state().checkpoint({ position: position(3, 2), configuration: founders, digest: bytes(''), changes: [] });
    await assert.rejects(harness().reopen(), hasCode('corrupt'));
  });

  if (implementation.failsOnDemand) {
    test('a failed write poisons the state: every later call throws the same error', async () => {
      await checkpoint(1, puts({ a: '1' }));
      harness().subject.failNextWrite?.();
      const error: unknown = await checkpoint(2, puts({ a: '2' })).catch((reason: unknown) => reason);
      assert.ok(hasCode('write-failed')(error));
      const isSameError = (other: unknown): boolean => other === error;
      await assert.rejects(checkpoint(2, []), isSameError);
      assert.throws(() => state().get(bytes('a')), isSameError);
      await assert.rejects(scan(), isSameError);
    });
  }
}
