import { compareBytes } from '@conclave/formats';
import { maxKeyBytes, maxValueBytes } from '../bounds.ts';
import type { StateRecord } from '../storage.ts';
import {
  badChunk,
  ChunkKind,
  type Crc32,
  decodeHead,
  decodeTrailer,
  type ExpectedSnapshot,
  readChunk,
  recordHeaderBytes,
  type SnapshotHead,
  type SnapshotTrailer,
  viewOf,
} from './chunk.ts';

/** A value that spans chunks and is not complete yet. */
interface PartialValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly filled: number;
}

interface Progress {
  readonly records: number;
  readonly bytes: number;
  readonly lastKey: Uint8Array | null;
  readonly partial: PartialValue | null;
}

/** Decodes the chunks produced by `ChunkedExport`. A rejected chunk leaves the decoder unchanged. */
export class ChunkDecoder {
  readonly #expected: ExpectedSnapshot | null;
  readonly #crc32: Crc32;
  #next = 0;
  #crc = 0;
  #head: SnapshotHead | null = null;
  #progress: Progress = { records: 0, bytes: 0, lastKey: null, partial: null };
  #complete = false;

  /** Accepts any snapshot if `expected` is `null`. */
  constructor(expected: ExpectedSnapshot | null, crc32: Crc32) {
    this.#expected = expected;
    this.#crc32 = crc32;
  }

  get next(): number {
    return this.#next;
  }

  /** `null` until chunk 0 has arrived. */
  get head(): SnapshotHead | null {
    return this.#head;
  }

  /** The head of the complete snapshot. Throws `bad-chunk` if the trailer has not arrived. */
  get complete(): SnapshotHead {
    if (!this.#complete || this.#head === null) throw badChunk(this.#next, 'the stream ends before this chunk');
    return this.#head;
  }

  get isComplete(): boolean {
    return this.#complete;
  }

  /** Totals received so far. */
  get counts(): SnapshotTrailer {
    const { records, bytes } = this.#progress;
    return { records, bytes };
  }

  /** Returns the records that this chunk completes, which may be views into `frame`. Throws `bad-chunk`. */
  take(frame: Uint8Array): readonly StateRecord[] {
    if (this.#complete) throw badChunk(this.#next, 'the snapshot is already complete');
    const { kind, payload, crc } = readChunk(frame, this.#next, this.#crc, this.#crc32);
    if ((kind === ChunkKind.Head) !== (this.#next === 0)) throw badChunk(this.#next, `unexpected kind ${kind}`);
    const records: StateRecord[] = [];
    switch (kind) {
      case ChunkKind.Head:
        this.#head = decodeHead(payload, this.#expected);
        break;
      case ChunkKind.Records:
        this.#progress = takeRecords(payload, this.#progress, records, this.#next);
        break;
      case ChunkKind.Trailer:
        this.#takeTrailer(payload);
        break;
      default:
        throw badChunk(this.#next, `unknown kind ${String(kind)}`);
    }
    this.#crc = crc;
    this.#next++;
    return records;
  }

  #takeTrailer(payload: Uint8Array): void {
    const trailer = decodeTrailer(payload, this.#next);
    const { records, bytes, partial } = this.#progress;
    if (partial !== null || trailer.records !== records || trailer.bytes !== bytes) {
      throw badChunk(
        this.#next,
        `the trailer counts ${trailer.records} records and ${trailer.bytes} bytes, but ${records} and ${bytes} arrived`,
      );
    }
    this.#complete = true;
  }
}

function takeRecords(payload: Uint8Array, before: Progress, completed: StateRecord[], number: number): Progress {
  const view = viewOf(payload);
  let { records, bytes, lastKey } = before;
  if (payload.length < 4) throw badChunk(number, 'it is too short');
  const continuationBytes = view.getUint32(0);
  let offset = 4 + continuationBytes;
  if (offset > payload.length) throw badChunk(number, 'it ends inside a value');
  const partial = continueValue(before.partial, payload.subarray(4, offset), offset === payload.length, number);
  if (partial !== null && partial.filled < partial.value.length) return { ...before, partial };
  if (partial !== null) completed.push({ key: partial.key, value: partial.value });
  while (offset < payload.length) {
    if (payload.length - offset < recordHeaderBytes) throw badChunk(number, 'it ends inside a record');
    const keyBytes = view.getUint32(offset);
    const valueBytes = view.getUint32(offset + 4);
    offset += recordHeaderBytes;
    if (keyBytes > maxKeyBytes || valueBytes > maxValueBytes || keyBytes > payload.length - offset) {
      throw badChunk(number, `a record is too large (key ${keyBytes} bytes, value ${valueBytes} bytes)`);
    }
    const key = payload.subarray(offset, offset + keyBytes);
    offset += keyBytes;
    if (lastKey !== null && compareBytes(key, lastKey) <= 0) throw badChunk(number, 'its keys are not in order');
    lastKey = key;
    records++;
    bytes += keyBytes + valueBytes;
    const part = payload.subarray(offset, offset + valueBytes);
    offset += part.length;
    if (part.length === valueBytes) {
      completed.push({ key, value: part });
      continue;
    }
    const value = new Uint8Array(valueBytes);
    value.set(part);
    return { records, bytes, lastKey: key.slice(), partial: { key: key.slice(), value, filled: part.length } };
  }
  return { records, bytes, lastKey: lastKey?.slice() ?? null, partial: null };
}

/** Appends `part` to the value that the previous chunk left incomplete. */
function continueValue(
  partial: PartialValue | null,
  part: Uint8Array,
  fillsChunk: boolean,
  number: number,
): PartialValue | null {
  if (partial === null) {
    if (part.length > 0) throw badChunk(number, 'it continues a value that was never started');
    return null;
  }
  const { value, filled } = partial;
  const end = filled + part.length;
  if (end > value.length || (end < value.length && !fillsChunk) || part.length === 0) {
    throw badChunk(number, `it adds ${part.length} bytes to a value that needs ${value.length - filled}`);
  }
  // Safe even if the chunk is rejected later: the stored `filled` is unchanged, so a retry overwrites these bytes.
  value.set(part, filled);
  return { ...partial, filled: end };
}
