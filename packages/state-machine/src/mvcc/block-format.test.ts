import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes } from '../../testing/plain.ts';
import { SlabPool } from '../encoding/slab-pool.ts';
import { DamagedStateError } from '../errors.ts';
import { BlockWriter, verifyBlock } from './block-format.ts';
import { blockKey } from './history-tables.ts';

test('any changed byte, truncation or wrong key of a block is detected', () => {
  const key = blockKey(7);
  const writer = new BlockWriter(new SlabPool());
  writer.begin();
  const checksums = [1, 1, 2].map((revision, slot) => {
    const origin = { revision, wallTimeMs: 5, author: 'ann', reason: null, emergency: null };
    const value = bytes('v'.repeat(40 * slot));
    return writer.add(slot, origin, { kind: 'put', key: bytes('k'), value, createRevision: 1, putCount: 1, lease: 0 });
  });
  const record = writer.finish(key);
  assert.deepEqual(verifyBlock(key, record), checksums);
  assert.throws(() => verifyBlock(blockKey(8), record), DamagedStateError);
  for (const [at, byte] of record.entries()) {
    assert.throws(() => verifyBlock(key, record.subarray(0, at)), DamagedStateError, `cut at ${at}`);
    for (const mask of [1, 2, 4, 8, 16, 32, 64, 128, 254, 255]) {
      assert.throws(() => verifyBlock(key, record.with(at, byte ^ mask)), DamagedStateError, `byte ${at} ^ ${mask}`);
    }
  }
});
