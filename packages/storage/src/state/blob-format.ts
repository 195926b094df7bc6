// The formats of blob files (docs/decisions/blob-files.md):
//
//     file      entry | entry | ...
//     entry     key length u32 | value length u32 | key | value
//     pointer   format u8 | file number u32 | offset u32 | entry length u32 | entry crc u32 | crc u32
//     summary   file number u32 | file length u32 | file crc u32 | live bytes u32 | greatest key | crc u32
//
// A pointer takes the place of a framed value in LevelDB, and each file has a summary there. The CRC of an entry is
// seeded like that of a frame, so it detects a file from another member or generation too.
import { crc32 } from '@node-rs/crc32';
import { crcBytes, FieldReader, FieldWriter, unseal } from '../encoding.ts';
import type { StateRecord } from '../storage.ts';
import { damagedValue } from './frame.ts';

/** Differs from the format of a frame. */
const pointerFormat = 2;
const entryHeaderBytes = 8;
const summaryHeaderBytes = 16;
export const pointerBytes = 21;

/** The place of one entry. */
export interface Pointer {
  readonly file: number;
  readonly offset: number;
  readonly bytes: number;
  readonly crc: number;
}

export interface Summary {
  readonly number: number;
  readonly bytes: number;
  readonly crc: number;
  /** Size of the entries that still have a pointer. */
  liveBytes: number;
  readonly greatestKey: Uint8Array;
}

export function entryBytes({ key, value }: StateRecord): number {
  return entryHeaderBytes + key.length + value.length;
}

/** Returns the contents of a file, its summary, and the encoded pointer to each record. */
export function encodeFile(
  number: number,
  records: readonly StateRecord[],
  seed: number,
): { readonly contents: Buffer; readonly summary: Summary; readonly pointers: readonly Buffer[] } {
  const bytes = records.reduce((sum, record) => sum + entryBytes(record), 0);
  const writer = new FieldWriter(bytes);
  const pointers = records.map(({ key, value }) => {
    const { offset } = writer;
    const entry = writer
      .u32(key.length)
      .u32(value.length)
      .bytes(key)
      .bytes(value)
      .buffer.subarray(offset, writer.offset);
    const pointer = new FieldWriter(pointerBytes).u8(pointerFormat).u32(number).u32(offset).u32(entry.length);
    return pointer.u32(crc32(entry, seed)).seal();
  });
  const greatest = records.reduce((a, b) => (Buffer.compare(a.key, b.key) > 0 ? a : b));
  const greatestKey = new Uint8Array(greatest.key);
  const summary = { number, bytes, crc: crc32(writer.buffer), liveBytes: bytes, greatestKey };
  return { contents: writer.buffer, summary, pointers };
}

/** Yields the entries of a verified file. Keys and values are views. */
export function* decodeFile(contents: Uint8Array): Generator<StateRecord & { readonly offset: number }, void, void> {
  for (const reader = new FieldReader(contents); reader.left > 0;)
    yield { offset: reader.offset, ...readEntry(reader) };
}

/** Returns a view of the value in the entry that `pointer` names. Throws `corrupt`. */
export function verifyEntry(key: Uint8Array, entry: Uint8Array, pointer: Pointer, seed: number): Uint8Array {
  const record = crc32(entry, seed) === pointer.crc ? readEntry(new FieldReader(entry)) : null;
  if (record === null || Buffer.compare(record.key, key) !== 0) throw damagedValue(key);
  return record.value;
}

function readEntry(reader: FieldReader): StateRecord {
  const [keyBytes, valueBytes] = [reader.u32(), reader.u32()];
  return { key: reader.bytes(keyBytes), value: reader.bytes(valueBytes) };
}

/** Returns `null` if LevelDB holds the value itself. Throws `corrupt`. */
export function decodePointer(stored: Uint8Array): Pointer | null {
  if (stored[0] !== pointerFormat) return null;
  const reader = unseal(stored, 'a pointer to a blob file');
  reader.u8();
  return { file: reader.u32(), offset: reader.u32(), bytes: reader.u32(), crc: reader.u32() };
}

export function encodeSummary({ bytes, crc, greatestKey, liveBytes, number }: Summary): Buffer {
  const writer = new FieldWriter(summaryHeaderBytes + greatestKey.length + crcBytes);
  return writer.u32(number).u32(bytes).u32(crc).u32(liveBytes).bytes(greatestKey).seal();
}

/** Throws `corrupt`. */
export function decodeSummary(stored: Uint8Array): Summary {
  const reader = unseal(stored, 'the summary of a blob file');
  const fields = { number: reader.u32(), bytes: reader.u32(), crc: reader.u32(), liveBytes: reader.u32() };
  return { ...fields, greatestKey: new Uint8Array(reader.bytes(reader.left)) };
}
