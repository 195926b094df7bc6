import { read64 } from '../encoding/binary.ts';
import { SlabPool } from '../encoding/slab-pool.ts';
import { BlockWriter } from './block-format.ts';
import { historyTables } from './history-tables.ts';
import { RemovedSlots } from './removed-slots.ts';

/**
 * Returns a function that leaves the removed versions out of a checkpoint's records, for a backup. It must get the
 * records in key order, and may get one again. The store itself keeps such versions, because rewriting its blocks for
 * each backup would write most of a busy state once more.
 */
export function omitRemovedValues(): (key: Uint8Array, value: Uint8Array) => Uint8Array {
  const removedSlots = new RemovedSlots();
  const slabs = new SlabPool();
  const writer = new BlockWriter(slabs);
  return (key, value) => {
    if (key[0] === historyTables.removedSlots) removedSlots.load(key, value);
    const block = key[0] === historyTables.blocks ? removedSlots.find(read64(key, 1)) : undefined;
    if (block === undefined) return value;
    const rewritten = writer.rewrite(key, value, (slot) => !block.isRemoved(slot)).slice();
    slabs.releaseBefore(slabs.current);
    return rewritten;
  };
}
