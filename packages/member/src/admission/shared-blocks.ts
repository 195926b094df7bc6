import type { ClientAddress, ConnectionShare } from '@conclave/protocol';

/**
 * What one connection uses of something that all clients share, such as memory for unsent bytes. It is counted in
 * blocks, so that most requests change nothing in the table. The first block is not counted: every connection has it.
 */
export class SharedBlocks {
  readonly #table: ConnectionShare;
  readonly #client: ClientAddress;
  readonly #blockSize: number;
  #held = 0;
  /** It holds more than its share, as of its last change. */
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

  /** Returns whether the connection may use `amount` in all. */
  hasRoom(amount: number): boolean {
    if (amount <= this.#blockSize) return true;
    const more = Math.ceil(amount / this.#blockSize) - this.#held;
    return more > 0 ? this.#table.hasRoom(this.#client, more) : !this.#isOver;
  }

  /** The connection uses `amount` in all from now on, whether there is room or not. */
  use(amount: number): void {
    const blocks = amount <= this.#blockSize ? 0 : Math.ceil(amount / this.#blockSize);
    if (blocks === this.#held) return;
    if (blocks > this.#held) this.#table.take(this.#client, blocks - this.#held);
    // An amount that goes up and down a little keeps its blocks.
    else if (blocks < this.#held - 1 || amount <= this.#blockSize / 2) {
      this.#table.release(this.#client, this.#held - blocks);
    } else return;
    this.#held = blocks;
    this.#isOver = blocks > 0 && !this.#table.hasRoom(this.#client, 0);
  }
}
