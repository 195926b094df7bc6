import { maxSnapshotChunkBytes, scanBatchBytes, scanBatchRecords } from '../bounds.ts';
import type { Level } from '../leveldb/open-level.ts';
import { type Range, readRange, type StoredPair } from '../leveldb/read-range.ts';
import type { SpaceReclaimer } from '../leveldb/space-reclaimer.ts';
import type { RecordSource } from '../snapshot/chunked-export.ts';
import type { StateRecord } from '../storage.ts';
import { throwReadError, verifyValue } from './frame.ts';
import { storedRange, stripPrefix } from './keys.ts';

export interface ViewOptions {
  /** CRC seed, from `frameSeed`. */
  readonly seed: number;
  /** Whether reads populate LevelDB's cache. */
  readonly fillCache: boolean;
  /** Paused until the view is released. */
  readonly reclaimer: SpaceReclaimer;
}

/** A read for an export ends after this many records, or after one chunk's worth of bytes. */
const exportReadRecords = 1024;

/** A point-in-time view of all records in key order. */
export class StateView implements RecordSource {
  readonly #level: Level;
  readonly #options: ViewOptions;
  readonly #snapshot: ReturnType<Level['snapshot']>;
  readonly #resumeReclaimer: () => void;

  constructor(level: Level, options: ViewOptions) {
    this.#level = level;
    this.#options = options;
    this.#snapshot = level.snapshot();
    this.#resumeReclaimer = options.reclaimer.pause();
  }

  /**
   * Yields all records. LevelDB reads the next batch while the caller processes one, which speeds up startup. A failed
   * read may show only at the end, so the caller must not use the records before then.
   */
  async *scan(): AsyncGenerator<readonly StateRecord[], void, void> {
    await using iterator = this.#level.iterator(this.#rangeFrom(new Uint8Array(0), scanBatchBytes));
    for (let next = iterator.nextv(scanBatchRecords); ; ) {
      const batch = await next.catch(throwReadError);
      if (batch.length === 0) return;
      next = iterator.nextv(scanBatchRecords);
      // Avoids an unhandled rejection if the caller stops before this read is awaited.
      next.catch(() => {});
      yield this.#decodeRecords(batch);
    }
  }

  /** Uses a new iterator each time, because an export may stop at any point, and an open one blocks closing. */
  async read(from: Uint8Array): Promise<readonly StateRecord[]> {
    const range = this.#rangeFrom(from, maxSnapshotChunkBytes);
    return this.#decodeRecords(await readRange(this.#level, range, exportReadRecords).catch(throwReadError));
  }

  async sizeFrom(key: Uint8Array): Promise<number> {
    const { gte, lt } = storedRange(key);
    return this.#level.approximateSize(gte, lt);
  }

  async release(): Promise<void> {
    await this.#snapshot.close();
    this.#resumeReclaimer();
  }

  #rangeFrom(from: Uint8Array, batchBytes: number): Range {
    const { fillCache } = this.#options;
    return { ...storedRange(from), highWaterMarkBytes: batchBytes, fillCache, snapshot: this.#snapshot };
  }

  #decodeRecords(stored: readonly StoredPair[]): StateRecord[] {
    return stored.map(([storedKey, value]) => {
      const key = stripPrefix(storedKey);
      return { key, value: verifyValue(key, value, this.#options.seed) };
    });
  }
}
