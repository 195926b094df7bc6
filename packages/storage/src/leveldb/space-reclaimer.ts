import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Database } from './database.ts';

/** Sorts before every key of our databases. */
const firstKey = Buffer.of(0);

/**
 * Frees the disk space of deleted records (docs/decisions/space-reclaiming.md).
 *
 * LevelDB compacts the tables of a level in key order. If new keys are always the greatest, it follows them and does
 * not return to the deletions at the other end, so the files grow without limit. An idle database compacts nothing.
 */
export class SpaceReclaimer {
  readonly #db: Database;
  readonly #minGarbageBytes: number;
  #garbageBytes = 0;
  /** The greatest key that has garbage. */
  #lastKey: Uint8Array = firstKey;
  /** Size of the range after the last compaction. Waiting for half as much garbage bounds the write amplification. */
  #keptBytes = 0;
  readonly #pauses = new Set<object>();
  #running: Promise<void> | null = null;

  constructor(db: Database, minGarbageBytes: number) {
    this.#db = db;
    this.#minGarbageBytes = minGarbageBytes;
  }

  /** Reports that a durable write deleted or replaced `bytes` of records, with keys up to `lastKey`. */
  addGarbage(bytes: number, lastKey: Uint8Array): void {
    this.#garbageBytes += bytes;
    if (Buffer.compare(lastKey, this.#lastKey) > 0) this.#lastKey = lastKey;
    this.#startIfDue();
  }

  /**
   * Prevents new compactions until the returned function is called. While a LevelDB snapshot is open, a compaction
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

  get #isDue(): boolean {
    return this.#pauses.size === 0 && this.#garbageBytes >= Math.max(this.#minGarbageBytes, this.#keptBytes / 2);
  }

  #startIfDue(): void {
    if (this.#running !== null || !this.#isDue) return;
    this.#running = this.#reclaim()
      // LevelDB reports a failed compaction by failing the next write, and that stops the member.
      .catch(() => {})
      .finally(() => {
        this.#running = null;
      });
  }

  async #reclaim(): Promise<void> {
    // A compaction starts a new write-ahead log. After a crash, an empty one before it would count as corruption.
    while (this.#isDue && (await writeAheadLogBytes(this.#db)) > 0) {
      const lastKey = this.#lastKey;
      this.#garbageBytes = 0;
      this.#lastKey = firstKey;
      // Starting at the first key also frees what an earlier compaction or process left behind.
      await this.#db.compactRange(firstKey, lastKey);
      this.#keptBytes = await this.#db.approximateSize(firstKey, lastKey);
    }
  }
}

/** Returns the size of the write-ahead log that is in use. */
async function writeAheadLogBytes({ location }: Database): Promise<number> {
  const logs = (await readdir(location)).filter((name) => /^\d+\.log$/.test(name));
  const [newest] = logs.toSorted((a, b) => Number.parseInt(b, 10) - Number.parseInt(a, 10));
  return newest === undefined ? 0 : (await stat(join(location, newest))).size;
}
