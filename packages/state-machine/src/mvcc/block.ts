/** The bookkeeping for one history block. */
export class Block {
  readonly number: number;
  /** Bit masks of the retained slots, and of those that compaction has removed but that are still stored. */
  liveSlots = 0;
  removedSlots = 0;
  /** Approximate sizes of the retained and the removed versions. */
  liveBytes = 0;
  garbageBytes = 0;
  /** Exact size of the block's record, or 0 while the block is open. */
  recordBytes = 0;

  constructor(number: number) {
    this.number = number;
  }

  isLive(slot: number): boolean {
    return (this.liveSlots & (1 << slot)) !== 0;
  }

  isRemoved(slot: number): boolean {
    return (this.removedSlots & (1 << slot)) !== 0;
  }
}
