// A log record packs consecutive entries into one LevelDB value, which is much cheaper than one key per entry.
//
//     value   format u8 | chain before u32 | entries
//     entry   crc u32 | data length u32 | index u64 | term u64 | kind u8 | data
//
// An entry's CRC-32 covers the rest of the entry and is seeded with the previous entry's CRC. This chain also detects
// an intact entry that belongs to a different log. `chain before` lets a reader start at any record.
import type { Entry, EntryKind, Index, Term } from '@conclave/core';
import { crc32 } from '@node-rs/crc32';
import { maxRecordBytes } from '../bounds.ts';
import { crcBytes, FieldReader, FieldWriter } from '../encoding.ts';

const format = 1;
const recordHeaderBytes = 5;
const entryHeaderBytes = 25;

export interface PackedRecord {
  readonly first: Index;
  readonly value: Buffer;
}

export interface UnpackedRecord {
  readonly entries: readonly Entry[];
  readonly chainBefore: number;
  /** CRC of each entry. */
  readonly chain: readonly number[];
  /** Byte offset of each entry in the value. */
  readonly offsets: readonly number[];
}

/**
 * Packs entries into records of up to `maxRecordBytes`, with a larger entry in its own record. `chain` in the result is
 * the CRC of the last entry.
 */
export function packEntries(
  entries: readonly Entry[],
  chainBefore: number,
): { readonly records: readonly PackedRecord[]; readonly chain: number } {
  const records: PackedRecord[] = [];
  let chain = chainBefore;
  for (let from = 0; from < entries.length;) {
    let to = from;
    let bytes = recordHeaderBytes;
    do {
      bytes += entryHeaderBytes + entries[to]!.data.length;
      to++;
    } while (to < entries.length && bytes + entryHeaderBytes + entries[to]!.data.length <= maxRecordBytes);
    const packed = packRecord(entries, from, to, bytes, chain);
    records.push({ first: entries[from]!.index, value: packed.value });
    chain = packed.chain;
    from = to;
  }
  return { records, chain };
}

function packRecord(entries: readonly Entry[], from: number, to: number, bytes: number, chainBefore: number) {
  const writer = new FieldWriter(bytes).u8(format).u32(chainBefore);
  const { buffer } = writer;
  let chain = chainBefore;
  for (let i = from; i < to; i++) {
    const { index, term, kind, data } = entries[i]!;
    const entryOffset = writer.offset;
    writer.u32(0).u32(data.length).u64(index).u64(term).u8(kind).bytes(data);
    chain = crc32(buffer.subarray(entryOffset + crcBytes, writer.offset), chain);
    buffer.writeUInt32BE(chain, entryOffset);
  }
  return { value: buffer, chain };
}

/**
 * Decodes and verifies a record. Entry data are views into `value`. Throws a RangeError on a bad checksum, an
 * unexpected index, a decreasing term or an unknown format.
 */
export function unpackRecord(first: Index, value: Uint8Array): UnpackedRecord {
  const reader = new FieldReader(value);
  const version = reader.u8();
  if (version !== format) throw new RangeError(`unknown record format ${version}`);
  const chainBefore = reader.u32();
  const entries: Entry[] = [];
  const chain: number[] = [];
  const offsets: number[] = [];
  let crc = chainBefore;
  let index: number = first;
  let term = 0;
  do {
    const entryOffset = reader.offset;
    const storedCrc = reader.u32();
    const length = reader.u32();
    const entry = {
      index: reader.u64() as Index,
      term: reader.u64() as Term,
      kind: reader.u8() as EntryKind,
      data: reader.bytes(length),
    };
    crc = crc32(value.subarray(entryOffset + crcBytes, reader.offset), crc);
    if (crc !== storedCrc) throw new RangeError(`the checksum of entry ${index} does not match`);
    if (entry.index !== index) throw new RangeError(`expected entry ${index}, found ${entry.index}`);
    if (entry.term < term) throw new RangeError(`entry ${index} of term ${entry.term} follows one of term ${term}`);
    entries.push(entry);
    chain.push(crc);
    offsets.push(entryOffset);
    term = entry.term;
    index++;
  } while (reader.left > 0);
  return { entries, chainBefore, chain, offsets };
}

/** Drops a record's entries from index `from` on. At least one entry must remain. */
export function cutRecord(value: Buffer, record: UnpackedRecord, from: Index): { value: Buffer; chain: number } {
  const retainedCount = from - record.entries[0]!.index;
  if (retainedCount <= 0 || retainedCount >= record.entries.length)
    throw new RangeError(`entry ${from} is not inside the record`);
  return { value: value.subarray(0, record.offsets[retainedCount]), chain: record.chain[retainedCount - 1]! };
}

// Keys in the log database: `m` for the meta record, and `e` + first index u64 for each record of entries.

const entryPrefix = 'e'.charCodeAt(0);

export const metaKey: Buffer = Buffer.from('m', 'latin1');
const recordKeyBytes = 9;

export function recordKey(first: Index): Buffer {
  return new FieldWriter(recordKeyBytes).u8(entryPrefix).u64(first).buffer;
}

/** Returns the first index of a record, or `null` if the key is not a record key. */
export function parseRecordKey(key: Uint8Array): Index | null {
  if (key.length !== recordKeyBytes || key[0] !== entryPrefix) return null;
  return new FieldReader(key, 1).u64() as Index;
}
