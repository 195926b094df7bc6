// The layout that all records except history blocks share (docs/internals/state-format.md):
//
//     key     table prefix u8 | numbers u64 and names
//     value   format u8 | fields as MessagePack | checksum of the key and the value

import { fromLatin1 } from '@conclave/formats';
import { type Field, struct, text, uint } from '@conclave/formats/fields';
import type { Flow } from '@conclave/protocol';
import { Packr, RESET_BUFFER_MODE } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import { unknownRecord } from '../errors.ts';
import { BinaryReader, BinaryWriter, put64, read32, withoutChecksum } from './binary.ts';
import { type Hash64, hashInto } from './hash.ts';

/** One write in a checkpoint. A `null` value deletes the record. */
export interface Change {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  /** Size of the history block that this write deletes or replaces. The store uses it to reclaim disk space. */
  readonly freedBytes?: number;
  /** Set for every write of a history block. The store may keep such records apart from the others. */
  readonly isBulk?: boolean;
}

/** First byte of every record's value. */
export const recordFormat = 1;

/** A number, or a name as a Latin-1 string. A name must come last. */
export type KeyPart = number | string;

/** Numbers are big-endian, so that byte order equals numeric order. */
export function recordKey(prefix: number, ...parts: readonly KeyPart[]): Uint8Array {
  const key = new Uint8Array(parts.reduce((length: number, part) => length + sizeOf(part), 1));
  key[0] = prefix;
  let offset = 1;
  for (const part of parts) {
    if (typeof part === 'number') put64(key, offset, part);
    else key.set(fromLatin1(part), offset);
    offset += sizeOf(part);
  }
  return key;
}

function sizeOf(part: KeyPart): number {
  return typeof part === 'number' ? 8 : part.length;
}

const writer = new BinaryWriter();
export const packer: Packr = new Packr({ useRecords: false });

// msgpackr accepts record definitions even with `useRecords: false`, and compiles code for them. It first has to add
// them to `structures`, which throws if that list is frozen.
const structures: object[] = [];
export const unpacker: Unpackr = new Unpackr({
  useRecords: false,
  structures,
  structuredClone: false,
  copyBuffers: true,
});
Object.freeze(structures);

export function encodeRecord<Row>(
  key: Uint8Array,
  fields: Field<Row>,
  row: Row,
): { value: Uint8Array; checksum: Hash64 } {
  writer
    .begin()
    .u8(recordFormat)
    .raw(packer.pack(fields.write(row), RESET_BUFFER_MODE));
  const checksum = hashKey(key);
  writer.hashFrom(0, checksum);
  return { value: writer.finish(checksum), checksum };
}

/**
 * Verifies and decodes a record. The row shares no memory with `value`. Throws `DamagedStateError` if the checksum is
 * wrong, and `UnknownFormatError` if only the layout is.
 */
export function decodeRecord<Row>(
  key: Uint8Array,
  fields: Field<Row>,
  value: Uint8Array,
): { row: Row; checksum: Hash64 } {
  const content = withoutChecksum(value);
  const checksum = hashKey(key);
  hashInto(checksum, content, 0, content.length);
  verifyRecord(key, value, checksum);
  try {
    return { row: fields.read(unpacker.unpack(content.subarray(1))), checksum };
  } catch (cause) {
    // msgpackr has no depth limit. Deep nesting overflows the stack, which is caught here like any other failure.
    throw unknownRecord(key, (cause as Error).message, { cause });
  }
}

/** Throws `DamagedStateError` unless the record has the current format and ends with `checksum`. */
export function verifyRecord(key: Uint8Array, value: Uint8Array, checksum: Hash64): void {
  const reader = new BinaryReader(key, value).seek(withoutChecksum(value).length);
  if (reader.u32() !== checksum.high >>> 0 || reader.u32() !== checksum.low >>> 0) reader.fail('checksum mismatch');
  if (value[0] !== recordFormat) reader.fail(`unknown format ${value[0]}`);
}

/** Returns the checksum with which a record ends. */
export function checksumOf(value: Uint8Array): Hash64 {
  return { high: read32(value, value.length - 8) | 0, low: read32(value, value.length - 4) | 0 };
}

function hashKey(key: Uint8Array): Hash64 {
  const checksum = { high: 0, low: 0 };
  hashInto(checksum, key, 0, key.length);
  return checksum;
}

export const flow: Field<Flow> = struct({ client: text, connection: uint });
