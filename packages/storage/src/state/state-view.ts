import { maxSnapshotChunkBytes, scanBatchBytes, scanBatchRecords } from '../bounds.ts';
import { type Database, type Range, readRange, type StoredPair } from '../leveldb/database.ts';
import type { SpaceReclaimer } from '../leveldb/space-reclaimer.ts';
import type { RecordSource } from '../snapshot/chunked-export.ts';
import type { StateRecord } from '../storage.ts';
import type { BlobFiles } from './blob-files.ts';
import { decodePointer, type Pointer, verifyEntry } from './blob-format.ts';
import { throwReadError, verifyValue } from './frame.ts';
import { storedRange, stripPrefix } from './keys.ts';

export interface ViewOptions {
  /** CRC seed, from `frameSeed`. */
  readonly seed: number;
  /** Whether reads populate LevelDB's cache. */
  readonly fillCache: boolean;
  /** Paused until the view is released. */
  readonly reclaimer: SpaceReclaimer;
  readonly blobs: BlobFiles;
  readonly onRelease?: () => void;
}

/** A read for an export ends after this many records, or after one chunk's worth of bytes. */
const exportReadRecords = 1024;

/** A point-in-time view of all records in key order. */
export class StateView implements RecordSource {
  readonly #db: Database;
  readonly #options: ViewOptions;
  readonly #snapshot: ReturnType<Database['snapshot']>;
  readonly #resumeReclaimer: () => void;
  readonly #unpinBlobs: () => Promise<void>;

  constructor(db: Database, options: ViewOptions) {
    this.#db = db;
    this.#options = options;
    this.#snapshot = db.snapshot();
    this.#resumeReclaimer = options.reclaimer.pause();
    this.#unpinBlobs = options.blobs.pin();
  }

  /**
   * Yields all records. LevelDB reads the next batch while the caller processes one, which speeds up startup. A failed
   * read may show only at the end, so the caller must not use the records before then.
   */
  async *scan(): AsyncGenerator<readonly StateRecord[], void, void> {
    await using iterator = this.#db.iterator(this.#rangeFrom(new Uint8Array(0), scanBatchBytes));
    for (let next = iterator.nextv(scanBatchRecords); ;) {
      const batch = await next.catch(throwReadError);
      if (batch.length === 0) return;
      next = iterator.nextv(scanBatchRecords);
      // Avoids an unhandled rejection if the caller stops before this read is awaited.
      next.catch(() => {});
      yield* this.#decode(batch);
    }
  }

  /** Uses a new iterator each time, because an export may stop at any point, and an open one blocks closing. */
  async read(from: Uint8Array): Promise<readonly StateRecord[]> {
    const range = this.#rangeFrom(from, maxSnapshotChunkBytes);
    const stored = await readRange(this.#db, range, exportReadRecords).catch(throwReadError);
    return (await this.#decode(stored).next()).value ?? [];
  }

  async sizeFrom(key: Uint8Array): Promise<number> {
    const { gte, lt } = storedRange(key);
    return (await this.#db.approximateSize(gte, lt)) + this.#options.blobs.sizeFrom(key);
  }

  async release(): Promise<void> {
    await this.#snapshot.close();
    this.#resumeReclaimer();
    await this.#unpinBlobs();
    this.#options.onRelease?.();
  }

  #rangeFrom(from: Uint8Array, batchBytes: number): Range {
    const { fillCache } = this.#options;
    return { ...storedRange(from), highWaterMarkBytes: batchBytes, fillCache, snapshot: this.#snapshot };
  }

  /** Yields the records in batches. A pointer is tiny, so one read of LevelDB can stand for any amount of data. */
  async *#decode(stored: readonly StoredPair[]): AsyncGenerator<readonly StateRecord[], void, void> {
    const { blobs, seed } = this.#options;
    const pointers = stored.map(([, value]) => decodePointer(value));
    let [batch, blobBytes] = [[] as StateRecord[], 0];
    /** The entries that were read together with the previous one. */
    let ahead: Uint8Array = new Uint8Array(0);
    for (const [i, [storedKey, value]] of stored.entries()) {
      const [key, pointer] = [stripPrefix(storedKey), pointers[i]];
      if (!pointer) {
        batch.push({ key, value: verifyValue(key, value, seed) });
        continue;
      }
      if (ahead.length === 0) {
        if (blobBytes >= scanBatchBytes) {
          yield batch;
          [batch, blobBytes] = [[], 0];
        }
        const bytes = adjacentBytes(pointers, i, scanBatchBytes - blobBytes);
        ahead = await blobs.read(pointer.file, pointer.offset, bytes).catch(throwReadError);
        blobBytes += bytes;
      }
      batch.push({ key, value: verifyEntry(key, ahead.subarray(0, pointer.bytes), pointer, seed) });
      ahead = ahead.subarray(pointer.bytes);
    }
    yield batch;
  }
}

/** Returns the size of the entries from `first` on that follow each other in one file, up to about `maxBytes`. */
function adjacentBytes(pointers: readonly (Pointer | null)[], first: number, maxBytes: number): number {
  const { file, offset } = pointers[first]!;
  let bytes = 0;
  for (let i = first; bytes < maxBytes; i++) {
    const next = pointers[i];
    if (next?.file !== file || next.offset !== offset + bytes) break;
    bytes += next.bytes;
  }
  return bytes;
}
