import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MachineMember, RecordStore } from '@conclave/state-machine/testing/member.ts';
import { put } from '@conclave/state-machine/testing/operations.ts';
import type { SnapshotHead, StateStore } from '@conclave/storage';
import { encodeDigest } from './checkpointer.ts';
import { type RestoreOptions, restoreState } from './restore.ts';

test('a restore writes many chunks in one checkpoint, and marks their history blocks as bulk', async () => {
  const original = new MachineMember();
  const keys = 100;
  for (let i = 0; i < keys; i++) original.do(put(`${i}`, 'x'.repeat(100_000)));
  const { applied, digest } = original.checkpoint();
  async function* records(): RestoreOptions['records'] {
    for (const record of original.store.sorted()) yield [record];
  }

  const store = new RecordStore();
  const bulkWrites: number[] = [];
  let checkpointed: StateStore['checkpointed'] = null;
  const state: StateStore = {
    get checkpointed() {
      return checkpointed;
    },
    async checkpoint(next) {
      store.write(next.changes);
      bulkWrites.push(next.changes.filter(({ isBulk }) => isBulk).length);
      checkpointed = next;
    },
    get: (key) => store.read(key) ?? null,
    async *scan() {
      yield store.sorted();
    },
  };
  const head = { digest: encodeDigest(digest), meta: { position: applied }, savedAtMs: 0 } as SnapshotHead;
  const options = { head, records: records(), incarnation: 2, configuration: {} } as RestoreOptions;
  const machine = await restoreState(state, options);
  assert.equal(machine.counts.keys, keys);
  const [first = 0, ...others] = bulkWrites.filter((count) => count > 0);
  assert.deepEqual(others, [keys - first]);
});
