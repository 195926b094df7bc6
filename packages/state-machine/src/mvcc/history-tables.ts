import { recordKey } from '../encoding/record.ts';

/** Key prefixes of the three tables that hold the history. Their records differ between members. */
export const historyTables = {
  digest: 0x03,
  // The bulk of the data comes last, so that LevelDB does not rewrite it along with the small, busy tables.
  removedSlots: 0xf0,
  blocks: 0xf1,
} as const;

export function blockKey(block: number): Uint8Array {
  return recordKey(historyTables.blocks, block);
}

export function isHistoryBlock(key: Uint8Array): boolean {
  return key[0] === historyTables.blocks;
}
