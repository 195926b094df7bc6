import type { Flow, FlowShare } from '@conclave/protocol';

/**
 * One connection's share of a resource that all clients use, such as memory for unsent bytes.
 *
 * Usage is counted in blocks, so most requests do not touch the shared table. Usage of up to one block is free.
 */
export class SharedBlocks {
  readonly #table: FlowShare;
  readonly #client: Flow;
  readonly #blockSize: number;
  #heldBlocks = 0;
  /** Whether the connection exceeded its share at the last change. */
  #isOverShare = false;

  constructor(table: FlowShare, client: Flow, blockSize: number) {
    this.#table = table;
    this.#client = client;
    this.#blockSize = blockSize;
  }

  /** Whether the connection uses more than its first block. */
  get isCounted(): boolean {
    return this.#heldBlocks > 0;
  }

  /** The counted usage of all connections of this client. */
  get clientTotal(): number {
    return this.#table.heldBy(this.#client.client) * this.#blockSize;
  }

  /** Returns whether the connection may use a total of `amount`. */
  hasRoom(amount: number): boolean {
    if (amount <= this.#blockSize) return true;
    const extraBlocks = Math.ceil(amount / this.#blockSize) - this.#heldBlocks;
    return extraBlocks > 0 ? this.#table.hasRoom(this.#client, extraBlocks) : !this.#isOverShare;
  }

  /** Sets the connection's total usage, even if it exceeds the share. */
  use(amount: number): void {
    const blocks = amount <= this.#blockSize ? 0 : Math.ceil(amount / this.#blockSize);
    if (blocks === this.#heldBlocks) return;
    if (blocks > this.#heldBlocks) this.#table.take(this.#client, blocks - this.#heldBlocks);
    // Hysteresis: small fluctuations do not release blocks.
    else if (blocks < this.#heldBlocks - 1 || amount <= this.#blockSize / 2) {
      this.#table.release(this.#client, this.#heldBlocks - blocks);
    } else return;
    this.#heldBlocks = blocks;
    this.#isOverShare = blocks > 0 && !this.#table.hasRoom(this.#client, 0);
  }
}
