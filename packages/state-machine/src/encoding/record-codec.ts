import { DamagedStateError } from '../errors.ts';
import { type Hash64, hashInto } from './hash.ts';
import { toLatin1 } from './key-bytes.ts';
import type { SlabPool } from './slab-pool.ts';
import { put32, put64, read32, read64, recordFormat } from './tables.ts';

/** The protocol's limits keep all strings far below this. */
const maxTextLength = 0xffff;

/** Size of the checksum that ends each record. */
const checksumBytes = 8;

/** A safe integer has 53 bits, and each byte of a varint holds seven. */
const maxVarintBytes = 8;

/**
 * Records share a slab, because allocating a buffer (about 1 µs) costs more than encoding a record. All records of a
 * checkpoint are freed together.
 */
const slabBytes = 131_072;

/** Encodes one record at a time, directly into the memory that it returns. Integers are big-endian. */
export class RecordWriter {
  #slab: Uint8Array = new Uint8Array(0);
  /** Extent of the current record in the slab. */
  #start = 0;
  #end = 0;
  readonly #pool: SlabPool | null;

  /** With a pool, a record is valid only until its slab is released. */
  constructor(pool: SlabPool | null = null) {
    this.#pool = pool;
  }

  /** Size of the current record so far. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** A view of the current record so far. */
  get written(): Uint8Array {
    return this.#slab.subarray(this.#start, this.#end);
  }

  begin(): this {
    this.#start = this.#end;
    return this;
  }

  u8(value: number): this {
    const offset = this.#advance(1);
    this.#slab[offset] = value;
    return this;
  }

  u16(value: number): this {
    const offset = this.#advance(2);
    this.#slab[offset] = value >>> 8;
    this.#slab[offset + 1] = value;
    return this;
  }

  u32(value: number): this {
    const offset = this.#advance(4);
    put32(this.#slab, offset, value);
    return this;
  }

  u64(value: number): this {
    assertUnsigned(value);
    const offset = this.#advance(8);
    put64(this.#slab, offset, value);
    return this;
  }

  /** LEB128: seven bits per byte, lowest first. The top bit is set in all bytes but the last. */
  varint(value: number): this {
    assertUnsigned(value);
    let offset = this.#advance(maxVarintBytes);
    for (; value >= 0x80; value = Math.floor(value / 0x80)) this.#slab[offset++] = value | 0x80;
    this.#slab[offset] = value;
    this.#end = offset + 1;
    return this;
  }

  /** The bytes without a length. */
  raw(value: Uint8Array): this {
    const offset = this.#advance(value.length);
    this.#slab.set(value, offset);
    return this;
  }

  /** Length as u32, then the bytes. */
  blob(value: Uint8Array): this {
    return this.u32(value.length).raw(value);
  }

  /** Like `blob`, for a string with one byte per character. */
  latin1(value: string): this {
    const offset = this.u32(value.length).#advance(value.length);
    for (let i = 0; i < value.length; i++) this.#slab[offset + i] = value.charCodeAt(i);
    return this;
  }

  /** Length as u16, then the UTF-16 code units. Any string round-trips, even with lone surrogates. */
  text(value: string): this {
    if (value.length > maxTextLength) throw new Error(`record string is too long: ${value.length} characters`);
    this.u16(value.length);
    for (let i = 0; i < value.length; i++) this.u16(value.charCodeAt(i));
    return this;
  }

  nullableText(value: string | null): this {
    return value === null ? this.u8(0) : this.u8(1).text(value);
  }

  nullableBlob(value: Uint8Array | null): this {
    return value === null ? this.u8(0) : this.u8(1).blob(value);
  }

  /** Overwrites a field at `offset` in the current record. */
  patchU32(offset: number, value: number): void {
    put32(this.#slab, this.#start + offset, value);
  }

  /** Updates `hash` with the current record from `offset` on. */
  hashFrom(offset: number, hash: Hash64): void {
    hashInto(hash, this.#slab, this.#start + offset, this.#end);
  }

  /** Appends the checksum of `key` and the fields, stores it in `hash`, and returns the record. */
  finish(key: Uint8Array, hash: Hash64 = { high: 0, low: 0 }): Uint8Array {
    hash.high = 0;
    hash.low = 0;
    hashInto(hash, key, 0, key.length);
    this.hashFrom(0, hash);
    return this.u32(hash.high).u32(hash.low).written;
  }

  /** Extends the record and returns the offset of the new bytes. This may replace the slab. */
  #advance(bytes: number): number {
    if (this.#end + bytes > this.#slab.length) this.#moveToNewSlab(bytes);
    this.#end += bytes;
    return this.#end - bytes;
  }

  #moveToNewSlab(bytes: number): void {
    const { written } = this;
    const needed = written.length + bytes;
    this.#slab = this.#pool?.allocate(needed) ?? new Uint8Array(needed + slabBytes);
    this.#slab.set(written);
    this.#start = 0;
    this.#end = written.length;
  }
}

function assertUnsigned(value: number): void {
  if (Number.isSafeInteger(value) && value >= 0) return;
  throw new Error(`record field must be a non-negative safe integer, got ${value}`);
}

/** Decodes fields without verifying a checksum. Throws `DamagedStateError` if they are malformed. */
export class FieldReader {
  readonly #key: Uint8Array;
  readonly #bytes: Uint8Array;
  #offset = 0;

  /** `key` identifies the record in errors. */
  constructor(key: Uint8Array, bytes: Uint8Array) {
    this.#key = key;
    this.#bytes = bytes;
  }

  get offset(): number {
    return this.#offset;
  }

  seek(offset: number): this {
    this.#offset = offset;
    return this;
  }

  u8(): number {
    return this.#bytes[this.#advance(1)]!;
  }

  u16(): number {
    return this.u8() * 256 + this.u8();
  }

  u32(): number {
    return read32(this.#bytes, this.#advance(4));
  }

  u64(): number {
    const value = read64(this.#bytes, this.#advance(8));
    if (!Number.isSafeInteger(value)) this.fail('integer exceeds 2^53 - 1');
    return value;
  }

  varint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 0x80) {
      const byte = this.u8();
      value += (byte & 0x7f) * scale;
      if (!Number.isSafeInteger(value)) this.fail('integer exceeds 2^53 - 1');
      if (byte < 0x80) return value;
    }
  }

  /** Returns a view into the record's bytes. */
  raw(length: number): Uint8Array {
    const offset = this.#advance(length);
    return this.#bytes.subarray(offset, offset + length);
  }

  /** Returns a view into the record's bytes. */
  blob(): Uint8Array {
    return this.raw(this.u32());
  }

  latin1(): string {
    return toLatin1(this.blob());
  }

  text(): string {
    const length = this.u16();
    let text = '';
    for (let i = 0; i < length; i++) text += String.fromCharCode(this.u16());
    return text;
  }

  nullableText(): string | null {
    return this.u8() === 0 ? null : this.text();
  }

  nullableBlob(): Uint8Array | null {
    return this.u8() === 0 ? null : this.blob();
  }

  expect(condition: boolean, problem: string): asserts condition {
    if (!condition) this.fail(problem);
  }

  /** Verifies that the whole record has been read. */
  end(): void {
    if (this.#offset !== this.#bytes.length) this.fail(`${this.#bytes.length - this.#offset} trailing bytes`);
  }

  #advance(bytes: number): number {
    const offset = this.#offset;
    if (bytes < 0 || offset + bytes > this.#bytes.length) this.fail('truncated');
    this.#offset = offset + bytes;
    return offset;
  }

  fail(problem: string): never {
    throw new DamagedStateError(`record ${hex(this.#key)}: ${problem}`);
  }
}

/** Verifies a record's checksum before any field can be read. */
export class RecordReader extends FieldReader {
  /** The verified checksum. */
  readonly hash: Hash64 = { high: 0, low: 0 };

  constructor(key: Uint8Array, record: Uint8Array) {
    const fields = withoutChecksum(record);
    super(key, fields);
    if (fields.length === 0) this.fail('too short for a checksum');
    hashInto(this.hash, key, 0, key.length);
    hashInto(this.hash, fields, 0, fields.length);
    const high = read32(record, fields.length) | 0;
    const low = read32(record, fields.length + 4) | 0;
    if (high !== this.hash.high || low !== this.hash.low) this.fail('checksum mismatch');
  }
}

/** Verifies a record's checksum and format, and returns a reader at its first field. */
export function openRecord(key: Uint8Array, record: Uint8Array): RecordReader {
  const reader: RecordReader = new RecordReader(key, record);
  reader.expect(reader.u8() === recordFormat, 'unknown format');
  return reader;
}

/** Returns a plain view even of a Node.js `Buffer`, whose `slice` would not copy. */
export function withoutChecksum(record: Uint8Array): Uint8Array {
  return new Uint8Array(record.buffer, record.byteOffset, Math.max(0, record.length - checksumBytes));
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
