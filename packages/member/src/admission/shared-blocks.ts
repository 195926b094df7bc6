import type { ClientAddress, ConnectionShare } from '@conclave/protocol';

/**
 * One connection's share of a resource that all clients use, such as memory for unsent bytes.
 *
 * Usage is counted in blocks, so most requests do not touch the shared table. Usage of up to one block is free.
 */
export class SharedBlocks {
  readonly #table: ConnectionShare;
  readonly #client: ClientAddress;
  readonly #blockSize: number;
  #held = 0;
  /** Whether the connection exceeded its share at the last change. */
  #isOver = false;

  constructor(table: ConnectionShare, client: ClientAddress, blockSize: number) {
    this.#table = table;
    this.#client = client;
    this.#blockSize = blockSize;
  }

  /** Whether the connection uses more than its first block. */
  get isCounted(): boolean {
    return this.#held > 0;
  }

  /** Returns whether the connection may use a total of `amount`. */
  hasRoom(amount: number): boolean {
    if (amount <= this.#blockSize) return true;
    const more = Math.ceil(amount / this.#blockSize) - this.#held;
    return more > 0 ? this.#table.hasRoom(this.#client, more) : !this.#isOver;
  }

  /** Sets the connection's total usage, even if it exceeds the share. */
  use(amount: number): void {
    const blocks = amount <= this.#blockSize ? 0 : Math.ceil(amount / this.#blockSize);
    if (blocks === this.#held) return;
    if (blocks > this.#held) this.#table.take(this.#client, blocks - this.#held);
    // Hysteresis: small fluctuations do not release blocks.
    else if (blocks < this.#held - 1 || amount <= this.#blockSize / 2) {
      this.#table.release(this.#client, this.#held - blocks);
    } else return;
    this.#held = blocks;
    this.#isOver = blocks > 0 && !this.#table.hasRoom(this.#client, 0);
  }
}
