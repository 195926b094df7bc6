import { openRecord, type RecordWriter } from '../encoding/record-codec.ts';
import { type Change, read64, recordFormat, removedSlotsKey } from '../encoding/tables.ts';
import { Block } from './block.ts';

/** The removed slots of this many consecutive blocks share one record. */
const blocksPerGroup = 128;

/**
 * Stores which slots of each block are removed. Blocks are cleaned up in any order, so without this, a restart could
 * find a put but not the deletion that followed it, and the key would come back.
 */
export class RemovedSlots {
  /** The blocks that have removed slots, by group number. */
  readonly #groups = new Map<number, Block[]>();
  #dirtyGroups = new Set<number>();

  add(block: Block, slot: number): void {
    const group = groupOf(block.number);
    if (block.removedSlots === 0) {
      const blocks = this.#groups.get(group);
      if (blocks === undefined) this.#groups.set(group, [block]);
      else blocks.push(block);
    }
    block.liveSlots &= ~(1 << slot);
    block.removedSlots |= 1 << slot;
    this.#dirtyGroups.add(group);
  }

  /** Forgets the removed slots of a block that was rewritten or deleted. It must have some. */
  clear(block: Block): void {
    const group = groupOf(block.number);
    const blocks = this.#groups.get(group)!;
    blocks.splice(blocks.indexOf(block), 1);
    if (blocks.length === 0) this.#groups.delete(group);
    block.removedSlots = 0;
    this.#dirtyGroups.add(group);
  }

  /** Returns the block with this number if it has removed slots. */
  find(number: number): Block | undefined {
    return this.#groups.get(groupOf(number))?.find((block) => block.number === number);
  }

  /** Encodes the groups that changed since the last call. */
  takeChanges(writer: RecordWriter): Change[] {
    const groups = [...this.#dirtyGroups];
    this.#dirtyGroups = new Set();
    return groups.map((group) => {
      const key = removedSlotsKey(group);
      const blocks = this.#groups.get(group);
      if (blocks === undefined) return { key, value: null };
      writer.begin().u8(recordFormat).u8(blocks.length);
      for (const { number, removedSlots } of blocks) writer.u8(number % blocksPerGroup).u32(removedSlots);
      return { key, value: writer.finish(key) };
    });
  }

  load(key: Uint8Array, value: Uint8Array): void {
    const reader = openRecord(key, value);
    const group = read64(key, 1);
    const blocks: Block[] = [];
    for (let left = reader.u8(); left > 0; left--) {
      const block = new Block(group * blocksPerGroup + reader.u8());
      block.removedSlots = reader.u32() | 0;
      blocks.push(block);
    }
    reader.end();
    this.#groups.set(group, blocks);
  }
}

function groupOf(blockNumber: number): number {
  return Math.floor(blockNumber / blocksPerGroup);
}
