import { maxSnapshotChunkBytes, scanBatchBytes, scanBatchRecords } from '../bounds.ts';
import type { Level } from '../leveldb/open-level.ts';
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

type StoredPair = [key: Uint8Array, value: Uint8Array];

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

  /** Yields all records. LevelDB reads the next batch while the caller processes one, which speeds up startup. */
  async *scan(): AsyncGenerator<readonly StateRecord[], void, void> {
    await using iterator = this.#iterate(new Uint8Array(0), scanBatchBytes);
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
    await using iterator = this.#iterate(from, maxSnapshotChunkBytes);
    return this.#decodeRecords(await iterator.nextv(exportReadRecords).catch(throwReadError));
  }

  async sizeFrom(key: Uint8Array): Promise<number> {
    const { gte, lt } = storedRange(key);
    return this.#level.approximateSize(gte, lt);
  }

  async release(): Promise<void> {
    await this.#snapshot.close();
    this.#resumeReclaimer();
  }

  #iterate(from: Uint8Array, batchBytes: number) {
    const { fillCache } = this.#options;
    return this.#level.iterator({
      ...storedRange(from),
      highWaterMarkBytes: batchBytes,
      fillCache,
      snapshot: this.#snapshot,
    });
  }

  #decodeRecords(stored: readonly StoredPair[]): StateRecord[] {
    return stored.map(([storedKey, value]) => {
      const key = stripPrefix(storedKey);
      return { key, value: verifyValue(key, value, this.#options.seed) };
    });
  }
}
