import { maxSnapshotChunkBytes } from '../bounds.ts';
import { SerialQueue } from '../serial-queue.ts';
import type { RewriteRecord, SnapshotExport, SnapshotExtent, StateRecord } from '../storage.ts';
import { assertUse, StorageError } from '../storage-error.ts';
import {
  ChunkKind,
  type Crc32,
  chunkHeaderBytes,
  encodeHead,
  encodeTrailer,
  recordHeaderBytes,
  type SnapshotHead,
  type SnapshotTrailer,
  sealChunk,
  viewOf,
} from './chunk.ts';

/** A consistent view of the records to export. */
export interface RecordSource {
  /** Returns the next records at or after a key, in order. Empty only at the end. */
  read(from: Uint8Array): Promise<readonly StateRecord[]>;
  /** Estimates the size in bytes of the records at or after a key. */
  sizeFrom(key: Uint8Array): Promise<number>;
  release(): Promise<void>;
}

/** The start of a chunk. This and the source determine the chunk's bytes, so a chunk can be rebuilt for a retry. */
interface Cursor {
  /** CRC of the previous chunk. */
  readonly crc: number;
  /** The chunk starts with the first record at or after this key. */
  readonly from: Uint8Array;
  /** Bytes of that record's value contained in earlier chunks. */
  readonly sent: number;
  /** Totals of the records that start in earlier chunks. */
  readonly totals: SnapshotTrailer;
}

/** Size of the `rest` field. */
const restBytes = 4;
const firstRecordOffset: number = chunkHeaderBytes + restBytes;
const emptyKey: Uint8Array = new Uint8Array(0);

/**
 * Encodes records as snapshot chunks.
 *
 * A payload starts with `rest u32` and that many bytes, which continue the previous chunk's last value. Records follow
 * as `{ key length u32, value length u32, key, value }`. A record is split only if it is larger than a chunk, and only
 * inside its value.
 */
export class ChunkedExport implements SnapshotExport {
  readonly meta: SnapshotHead['meta'];
  readonly #head: SnapshotHead;
  readonly #source: RecordSource;
  readonly #crc32: Crc32;
  readonly #onRelease: () => void;
  readonly #rewrite: RewriteRecord | undefined;
  readonly #queue = new SerialQueue();
  /** Indexed by chunk number. Covers every chunk built so far and the next one. */
  readonly #cursors: Cursor[] = [{ crc: 0, from: emptyKey, sent: 0, totals: { records: 0, bytes: 0 } }];
  /** The trailer's number, once it is known. */
  #trailerNumber: number | null = null;
  /** Records from `from` on that were read but did not fit in the last chunk. */
  #readAhead: { readonly from: Uint8Array; readonly records: readonly StateRecord[] } | null = null;
  #open = true;

  constructor(head: SnapshotHead, source: RecordSource, crc32: Crc32, onRelease: () => void, rewrite?: RewriteRecord) {
    this.meta = head.meta;
    this.#head = head;
    this.#source = source;
    this.#crc32 = crc32;
    this.#onRelease = onRelease;
    this.#rewrite = rewrite;
  }

  async *chunks(from = 0): AsyncGenerator<Uint8Array, void, void> {
    assertUse(
      from >= 0 && from < this.#cursors.length,
      `cannot resume at chunk ${from}, only ${this.#cursors.length - 1} were produced`,
    );
    for (let number = from; this.#trailerNumber === null || number <= this.#trailerNumber; number++) {
      yield await this.#queue.run(async () => this.#build(number));
    }
  }

  async extent(next: number): Promise<SnapshotExtent> {
    return this.#queue.run(async () => {
      this.#assertOpen();
      const { from, totals } = this.#cursors[Math.min(next, this.#cursors.length - 1)]!;
      // Measure the total again each time, because compaction changes file sizes.
      const [remainingBytes, totalBytes] = [await this.#source.sizeFrom(from), await this.#source.sizeFrom(emptyKey)];
      return { bytes: totals.bytes, share: totalBytes === 0 ? null : 1 - Math.min(1, remainingBytes / totalBytes) };
    });
  }

  async release(): Promise<void> {
    if (!this.#open) return;
    this.#open = false;
    this.#readAhead = null;
    this.#onRelease();
    await this.#queue.idle();
    await this.#source.release();
  }

  async #build(number: number): Promise<Uint8Array> {
    this.#assertOpen();
    const cursor = this.#cursors[number]!;
    const chunk =
      number === 0 ? this.#headChunk(cursor) : ((await this.#recordsChunk(cursor)) ?? this.#trailerChunk(cursor));
    const crc = sealChunk(chunk.frame, chunk.kind, number, cursor.crc, this.#crc32);
    if (chunk.kind === ChunkKind.Trailer) this.#trailerNumber = number;
    else this.#cursors[number + 1] ??= { ...chunk.next, crc };
    return chunk.frame;
  }

  #assertOpen(): void {
    if (!this.#open) throw new StorageError('closed', 'The export of this snapshot was released');
  }

  #headChunk(cursor: Cursor): UnsealedChunk {
    return { kind: ChunkKind.Head, frame: encodeHead(this.#head), next: cursor };
  }

  #trailerChunk(cursor: Cursor): UnsealedChunk {
    return { kind: ChunkKind.Trailer, frame: encodeTrailer(cursor.totals), next: cursor };
  }

  /** Returns `null` if no records are left. */
  async #recordsChunk({ from, sent, totals }: Cursor): Promise<UnsealedChunk | null> {
    const chunk = new RecordsChunk();
    let { records, bytes } = totals;
    let next = from;
    let valueOffset = sent;
    const finish = (sentBytes: number): UnsealedChunk => ({
      kind: ChunkKind.Records,
      frame: chunk.frame,
      next: { from: next, sent: sentBytes, totals: { records, bytes } },
    });
    for (;;) {
      const batch = await this.#read(next);
      if (batch.length === 0) return chunk.empty ? null : finish(0);
      for (const [i, { key, value }] of batch.entries()) {
        const endOffset = chunk.add(key, value, valueOffset);
        // A split record is counted in the chunk where it starts.
        if (endOffset !== null && valueOffset === 0) {
          records++;
          bytes += key.length + value.length;
        }
        if (endOffset === value.length) {
          valueOffset = 0;
          continue;
        }
        if (endOffset !== null) next = key;
        else if (i > 0) next = keyAfter(batch[i - 1]!.key);
        this.#readAhead = { from: next, records: i === 0 ? batch : batch.slice(i) };
        return finish(endOffset ?? valueOffset);
      }
      next = keyAfter(batch.at(-1)!.key);
    }
  }

  async #read(from: Uint8Array): Promise<readonly StateRecord[]> {
    const readAhead = this.#readAhead;
    this.#readAhead = null;
    if (readAhead !== null && readAhead.from === from) return readAhead.records;
    const [records, rewrite] = [await this.#source.read(from), this.#rewrite];
    return rewrite === undefined ? records : records.map(({ key, value }) => ({ key, value: rewrite(key, value) }));
  }
}

/** A chunk whose header is not written yet, and the start of the next chunk. */
interface UnsealedChunk {
  readonly kind: ChunkKind;
  readonly frame: Uint8Array;
  readonly next: Omit<Cursor, 'crc'>;
}

/** Returns the smallest key greater than `key`. */
function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

class RecordsChunk {
  readonly #bytes: Uint8Array = new Uint8Array(maxSnapshotChunkBytes);
  readonly #view: DataView = viewOf(this.#bytes);
  #offset = firstRecordOffset;

  get empty(): boolean {
    return this.#offset === firstRecordOffset;
  }

  get frame(): Uint8Array {
    return this.#bytes.subarray(0, this.#offset);
  }

  /** Adds a record from value offset `sent` on. Returns the new offset, or `null` if nothing fits. */
  add(key: Uint8Array, value: Uint8Array, sent: number): number | null {
    const room = this.#bytes.length - this.#offset;
    if (sent > 0) {
      const rest = Math.min(room, value.length - sent);
      this.#view.setUint32(chunkHeaderBytes, rest);
      this.#put(value.subarray(sent, sent + rest));
      return sent + rest;
    }
    const headBytes = recordHeaderBytes + key.length;
    const recordBytes = headBytes + value.length;
    const tooLarge = recordBytes > this.#bytes.length - firstRecordOffset;
    if (recordBytes > room && (!tooLarge || headBytes >= room)) return null;
    this.#view.setUint32(this.#offset, key.length);
    this.#view.setUint32(this.#offset + 4, value.length);
    this.#offset += recordHeaderBytes;
    this.#put(key);
    const part = Math.min(value.length, this.#bytes.length - this.#offset);
    this.#put(value.subarray(0, part));
    return part;
  }

  #put(bytes: Uint8Array): void {
    this.#bytes.set(bytes, this.#offset);
    this.#offset += bytes.length;
  }
}
