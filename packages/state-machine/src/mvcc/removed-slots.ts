import { int32, list, struct, uint } from '@conclave/formats/fields';
import { read64 } from '../encoding/binary.ts';
import { type Change, decodeRecord, encodeRecord, recordKey } from '../encoding/record.ts';
import { Block } from './block.ts';
import { historyTables } from './history-tables.ts';

/** The removed slots of this many consecutive blocks share one record. */
const blocksPerGroup = 128;

const groupFields = list(struct({ number: uint, removedSlots: int32 }));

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
  takeChanges(): Change[] {
    const groups = [...this.#dirtyGroups];
    this.#dirtyGroups = new Set();
    return groups.map((group) => {
      const key = recordKey(historyTables.removedSlots, group);
      const blocks = this.#groups.get(group);
      return { key, value: blocks === undefined ? null : encodeRecord(key, groupFields, blocks).value };
    });
  }

  load(key: Uint8Array, value: Uint8Array): void {
    const { row } = decodeRecord(key, groupFields, value);
    const blocks = row.map(({ number, removedSlots }) => Object.assign(new Block(number), { removedSlots }));
    this.#groups.set(read64(key, 1), blocks);
  }
}

function groupOf(blockNumber: number): number {
  return Math.floor(blockNumber / blocksPerGroup);
}
