import { maxBlockRecords, maxSnapshotChunkBytes, scanBatchBytes } from '../bounds.ts';
import { asBuffer } from '../encoding.ts';
import type { Level } from '../leveldb/open-level.ts';
import type { RecordSource } from '../snapshot/chunked-export.ts';
import type { ScanRange, StateRecord } from '../storage.ts';
import { throwReadError, verifyValue } from './frame.ts';
import { decodeBlock, decodeTombstones, TombstoneSet } from './history-format.ts';
import {
  blocksRange,
  historyPart,
  historyRevision,
  type KeyRange,
  storedRanges,
  stripPrefix,
  tombstonesRange,
} from './keys.ts';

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
}

const tombstoneReadSize: ReadSize = { records: 16, bytes: scanBatchBytes };

type StoredPair = [key: Uint8Array, value: Uint8Array];

/** A point-in-time view of all records in key order, including those in history blocks. */
export class StateView {
  readonly #level: Level;
  readonly #options: ViewOptions;
  readonly #snapshot: ReturnType<Level['snapshot']>;
  /** Tombstones, loaded on first use. */
  #removed: TombstoneSet | null = null;
  /** Average of the last read, used to size the next one. A quiet cluster writes small blocks. */
  #recordsPerBlock = maxBlockRecords;

  constructor(level: Level, options: ViewOptions) {
    this.#level = level;
    this.#options = options;
    this.#snapshot = level.snapshot();
  }

  /** Yields batches of records. With `readAhead`, LevelDB reads the next batch while the caller processes one. */
  async *scan(
    range: ScanRange,
    size: ReadSize,
    readAhead: boolean,
  ): AsyncGenerator<readonly StateRecord[], void, void> {
    const { limit = Number.POSITIVE_INFINITY, reverse = false } = range;
    const parts = storedRanges(range.from, range.to);
    let left = limit;
    for (const part of reverse ? parts.toReversed() : parts) {
      if (left <= 0) return;
      for await (const stored of this.#read(part, reverse, size, readAhead)) {
        const records = part.isHistory ? await this.#decodeBlocks(stored, part, reverse) : this.#decodeRecords(stored);
        for (let start = 0; start < records.length && left > 0; start += size.records) {
          const batch = records.slice(start, start + Math.min(left, size.records));
          yield batch;
          left -= batch.length;
        }
        if (left <= 0) break;
      }
    }
  }

  /** Estimates the size in bytes of the records at or after a key. */
  async sizeFrom(key: Uint8Array): Promise<number> {
    let bytes = 0;
    for (const { gte, lt } of storedRanges(key)) bytes += await this.#level.approximateSize(gte, lt);
    return bytes;
  }

  async release(): Promise<void> {
    await this.#snapshot.close();
  }

  #decodeRecords(stored: readonly StoredPair[]): StateRecord[] {
    return stored.map(([storedKey, value]) => {
      const key = stripPrefix(storedKey);
      return { key, value: verifyValue(key, value, this.#options.seed) };
    });
  }

  async #decodeBlocks(stored: readonly StoredPair[], part: KeyRange, reverse: boolean): Promise<StateRecord[]> {
    const records: StateRecord[] = [];
    for (const [key, value] of reverse ? stored.toReversed() : stored) {
      for (const record of decodeBlock(verifyValue(key, value, this.#options.seed))) records.push(record);
    }
    this.#recordsPerBlock = records.length / stored.length;
    const liveRecords = await this.#withoutRemoved(trimToRange(records, stripPrefix(part.gte), stripPrefix(part.lt)));
    return reverse ? liveRecords.toReversed() : liveRecords;
  }

  async #withoutRemoved(records: StateRecord[]): Promise<StateRecord[]> {
    this.#removed ??= await this.#loadTombstones();
    const removed = this.#removed;
    if (removed.size === 0) return records;
    return records.filter(({ key }) => !removed.has(historyRevision(key), historyPart(key)));
  }

  async #loadTombstones(): Promise<TombstoneSet> {
    const removed = new TombstoneSet();
    for await (const lists of this.#read(tombstonesRange, false, tombstoneReadSize, false)) {
      for (const [stored, list] of lists) {
        const pairs = decodeTombstones(verifyValue(stored, list, this.#options.seed));
        for (let pair = 0; pair < pairs.length; pair += 2) removed.add(pairs[pair]!, pairs[pair + 1]!);
      }
    }
    return removed;
  }

  async *#read(part: KeyRange, reverse: boolean, size: ReadSize, readAhead: boolean): AsyncGenerator<StoredPair[]> {
    const gte = part.isHistory ? await this.#findBlock(part.gte) : part.gte;
    const iterator = this.#level.iterator({
      gte,
      lt: part.lt,
      reverse,
      highWaterMarkBytes: size.bytes,
      fillCache: this.#options.fillCache,
      snapshot: this.#snapshot,
    });
    const read = (): Promise<StoredPair[]> => {
      const count = part.isHistory ? size.records / this.#recordsPerBlock : size.records;
      const pending = iterator.nextv(Math.max(1, Math.floor(count)));
      // Avoids an unhandled rejection if the caller stops before this read is awaited.
      pending.catch(() => {});
      return pending;
    };
    try {
      for (let next = read(); ; ) {
        const batch = await next.catch(throwReadError);
        if (batch.length === 0) return;
        if (readAhead) next = read();
        yield batch;
        if (!readAhead) next = read();
      }
    } finally {
      await iterator.close();
    }
  }

  /** Returns the key of the last block that starts at or before `key`, or `key` itself if there is none. */
  async #findBlock(key: Buffer): Promise<Buffer> {
    const iterator = this.#level.keys({
      gte: blocksRange.gte,
      lte: key,
      reverse: true,
      limit: 1,
      snapshot: this.#snapshot,
    });
    const [blockKey] = await readAndClose(iterator, async () => iterator.all());
    return blockKey === undefined ? key : asBuffer(blockKey);
  }
}

async function readAndClose<T>(iterator: { close(): Promise<void> }, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    return throwReadError(error);
  } finally {
    await iterator.close();
  }
}

/** Trims sorted records to [from, to). A linear search suffices: only the first and last blocks cross the bounds. */
function trimToRange(records: StateRecord[], from: Uint8Array, to: Uint8Array): StateRecord[] {
  let first = 0;
  let end = records.length;
  while (first < end && Buffer.compare(records[first]!.key, from) < 0) first++;
  while (first < end && Buffer.compare(records[end - 1]!.key, to) >= 0) end--;
  return first === 0 && end === records.length ? records : records.slice(first, end);
}

const exportReadSize = { records: 1024, bytes: maxSnapshotChunkBytes };

/**
 * Feeds a snapshot export from a `StateView`. Each read uses a new iterator, because the consumer may stop at any
 * point, and an open iterator would keep the database from closing.
 */
export class LevelRecordSource implements RecordSource {
  readonly #view: StateView;

  constructor(level: Level, seed: number) {
    this.#view = new StateView(level, { seed, fillCache: false });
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
