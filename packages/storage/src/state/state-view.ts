import { maxSnapshotChunkBytes } from '../bounds.ts';
import type { Level } from '../leveldb/open-level.ts';
import type { SpaceReclaimer } from '../leveldb/space-reclaimer.ts';
import type { RecordSource } from '../snapshot/chunked-export.ts';
import type { ScanRange, StateRecord } from '../storage.ts';
import { throwReadError, verifyValue } from './frame.ts';
import { storedRange, stripPrefix } from './keys.ts';

/** A read ends at either limit. */
export interface ReadSize {
  readonly records: number;
  readonly bytes: number;
}

export interface ViewOptions {
  /** CRC seed, from `frameSeed`. */
  readonly seed: number;
  /** Whether reads populate LevelDB's cache. */
  readonly fillCache: boolean;
  /** Paused until the view is released. */
  readonly reclaimer: SpaceReclaimer;
}

type StoredPair = [key: Uint8Array, value: Uint8Array];

/** A point-in-time view of all records in key order. */
export class StateView {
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

  /** Yields batches of records. With `readAhead`, LevelDB reads the next batch while the caller processes one. */
  async *scan(
    range: ScanRange,
    size: ReadSize,
    readAhead: boolean,
  ): AsyncGenerator<readonly StateRecord[], void, void> {
    const { limit = Number.POSITIVE_INFINITY, reverse = false } = range;
    const iterator = this.#level.iterator({
      ...storedRange(range.from, range.to),
      limit,
      reverse,
      highWaterMarkBytes: size.bytes,
      fillCache: this.#options.fillCache,
      snapshot: this.#snapshot,
    });
    const read = (): Promise<StoredPair[]> => {
      const pending = iterator.nextv(size.records);
      // Avoids an unhandled rejection if the caller stops before this read is awaited.
      pending.catch(() => {});
      return pending;
    };
    try {
      for (let next = read(); ; ) {
        const batch = await next.catch(throwReadError);
        if (batch.length === 0) return;
        if (readAhead) next = read();
        yield this.#decodeRecords(batch);
        if (!readAhead) next = read();
      }
    } finally {
      await iterator.close();
    }
  }

  /** Estimates the size in bytes of the records at or after a key. */
  async sizeFrom(key: Uint8Array): Promise<number> {
    const { gte, lt } = storedRange(key);
    return this.#level.approximateSize(gte, lt);
  }

  async release(): Promise<void> {
    await this.#snapshot.close();
    this.#resumeReclaimer();
  }

  #decodeRecords(stored: readonly StoredPair[]): StateRecord[] {
    return stored.map(([storedKey, value]) => {
      const key = stripPrefix(storedKey);
      return { key, value: verifyValue(key, value, this.#options.seed) };
    });
  }
}

const exportReadSize = { records: 1024, bytes: maxSnapshotChunkBytes };

/**
 * Feeds a snapshot export from a `StateView`. Each read uses a new iterator, because the consumer may stop at any
 * point, and an open iterator would keep the database from closing.
 */
export class LevelRecordSource implements RecordSource {
  readonly #view: StateView;

  constructor(view: StateView) {
    this.#view = view;
  }

  async read(from: Uint8Array): Promise<readonly StateRecord[]> {
    for await (const batch of this.#view.scan({ from }, exportReadSize, false)) return batch;
    return [];
  }

  async sizeFrom(key: Uint8Array): Promise<number> {
    return this.#view.sizeFrom(key);
  }

  async release(): Promise<void> {
    await this.#view.release();
  }
}
