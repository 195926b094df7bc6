import type { Level } from './open-level.ts';

/** Sorts before every key of our databases. */
const firstKey = Buffer.of(0);

/**
 * Frees the disk space of deleted records (docs/decisions/space-reclaiming.md).
 *
 * LevelDB compacts the tables of a level in key order. If new keys are always the greatest, it follows them and does
 * not return to the deletions at the other end, so the files grow without limit. An idle database compacts nothing.
 */
export class SpaceReclaimer {
  readonly #level: Level;
  readonly #minGarbageBytes: number;
  #garbageBytes = 0;
  /** The greatest key that has garbage. */
  #lastKey: Uint8Array = firstKey;
  /** What the last compaction kept. The next one waits for as much garbage, which bounds the cost of rewriting it. */
  #keptBytes = 0;
  readonly #pauses = new Set<object>();
  #running: Promise<void> | null = null;

  constructor(level: Level, minGarbageBytes: number) {
    this.#level = level;
    this.#minGarbageBytes = minGarbageBytes;
  }

  /** Reports that a durable write deleted or replaced `bytes` of records, with keys up to `lastKey`. */
  addGarbage(bytes: number, lastKey: Uint8Array): void {
    this.#garbageBytes += bytes;
    if (Buffer.compare(lastKey, this.#lastKey) > 0) this.#lastKey = lastKey;
    this.#startIfDue();
  }

  /**
   * Starts no compaction until the returned function is called. Use it while a LevelDB snapshot is open: a compaction
   * would move the records that the snapshot protects to the last level, and they would stay there.
   */
  pause(): () => void {
    const token = {};
    this.#pauses.add(token);
    return () => {
      if (this.#pauses.delete(token)) this.#startIfDue();
    };
  }

  /** Waits for the compaction in progress, which LevelDB cannot cancel. */
  async stop(): Promise<void> {
    this.pause();
    await this.#running;
  }

  #startIfDue(): void {
    if (this.#running !== null || this.#pauses.size > 0) return;
    if (this.#garbageBytes < Math.max(this.#minGarbageBytes, this.#keptBytes)) return;
    this.#running = this.#compactUpTo(this.#lastKey)
      // LevelDB reports a failed compaction by failing the next write, and that stops the member.
      .catch(() => {})
      .finally(() => {
        this.#running = null;
        this.#startIfDue();
      });
    this.#garbageBytes = 0;
    this.#lastKey = firstKey;
  }

  /** Starts at the first key, which also frees the garbage from before a restart. */
  async #compactUpTo(lastKey: Uint8Array): Promise<void> {
    await this.#level.compactRange(firstKey, lastKey);
    this.#keptBytes = await this.#level.approximateSize(firstKey, lastKey);
  }
}
