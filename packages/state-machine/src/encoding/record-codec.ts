import { DamagedStateError } from '../errors.ts';
import { type Hash64, hashInto } from './hash.ts';
import { toLatin1 } from './key-bytes.ts';
import { high32, read32 } from './tables.ts';

const initialBytes = 4_096;

/** The protocol's limits keep all strings far below this. */
const maxTextLength = 0xffff;

/** Size of the checksum that ends each record. */
export const checksumBytes = 8;

/**
 * Small records share a slab, because allocating a buffer (about 1 µs) costs more than encoding a record. All records
 * of a checkpoint are freed together.
 */
const slabBytes = 65_536;
const maxSliceBytes = 4_096;

/** Encodes one record at a time into a reusable buffer. Integers are big-endian. */
export class RecordWriter {
  #slab: Uint8Array = new Uint8Array(slabBytes);
  #slabUsed = 0;
  #bytes: Uint8Array = new Uint8Array(initialBytes);
  #length = 0;

  begin(): this {
    this.#length = 0;
    return this;
  }

  u8(value: number): this {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  u16(value: number): this {
    return this.u8(value >>> 8).u8(value);
  }

  u32(value: number): this {
    this.#reserve(4);
    this.#put32(value);
    return this;
  }

  u64(value: number): this {
    if (!Number.isSafeInteger(value) || value < 0)
      throw new Error(`record field must be a non-negative safe integer, got ${value}`);
    this.#reserve(8);
    this.#put32(Math.floor(value / high32));
    this.#put32(value >>> 0);
    return this;
  }

  /** Length as u32, then the bytes. */
  blob(value: Uint8Array): this {
    this.u32(value.length);
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  /** Like `blob`, for a string with one byte per character. */
  latin1(value: string): this {
    this.u32(value.length);
    return this.rawLatin1(value);
  }

  rawLatin1(value: string): this {
    this.#reserve(value.length);
    const bytes = this.#bytes;
    let offset = this.#length;
    for (let i = 0; i < value.length; i++) bytes[offset++] = value.charCodeAt(i);
    this.#length = offset;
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

  /** Appends the checksum of `key` and the fields written so far, and stores it in `hash`. */
  appendChecksum(key: Uint8Array, hash: Hash64): this {
    hash.high = 0;
    hash.low = 0;
    hashInto(hash, key, 0, key.length);
    hashInto(hash, this.#bytes, 0, this.#length);
    return this.u32(hash.high).u32(hash.low);
  }

  take(): Uint8Array {
    const written = this.#bytes.subarray(0, this.#length);
    if (written.length > maxSliceBytes) return written.slice();
    if (this.#slabUsed + written.length > slabBytes) {
      this.#slab = new Uint8Array(slabBytes);
      this.#slabUsed = 0;
    }
    const record = this.#slab.subarray(this.#slabUsed, this.#slabUsed + written.length);
    record.set(written);
    this.#slabUsed += written.length;
    return record;
  }

  #put32(value: number): void {
    const bytes = this.#bytes;
    const offset = this.#length;
    bytes[offset] = value >>> 24;
    bytes[offset + 1] = value >>> 16;
    bytes[offset + 2] = value >>> 8;
    bytes[offset + 3] = value;
    this.#length = offset + 4;
  }

  #reserve(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}

/** Decodes the fields of one record. Throws `DamagedStateError` if it is malformed. */
export class RecordReader {
  readonly key: Uint8Array;
  /** The verified checksum. */
  readonly hash: Hash64 = { high: 0, low: 0 };
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #offset = 0;

  /** Verifies the checksum before any field can be read. */
  constructor(key: Uint8Array, bytes: Uint8Array) {
    this.key = key;
    this.#bytes = bytes;
    this.#end = bytes.length - checksumBytes;
    if (this.#end < 1) this.#fail('too short for a checksum');
    hashInto(this.hash, key, 0, key.length);
    hashInto(this.hash, bytes, 0, this.#end);
    const high = read32(bytes, this.#end) | 0;
    const low = read32(bytes, this.#end + 4) | 0;
    if (high !== this.hash.high || low !== this.hash.low) this.#fail('checksum mismatch');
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
    const offset = this.#advance(8);
    const value = read32(this.#bytes, offset) * high32 + read32(this.#bytes, offset + 4);
    if (!Number.isSafeInteger(value)) this.#fail('integer exceeds 2^53 - 1');
    return value;
  }

  /** Returns a view into the record's bytes. */
  blob(): Uint8Array {
    const length = this.u32();
    const offset = this.#advance(length);
    return this.#bytes.subarray(offset, offset + length);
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
    if (!condition) this.#fail(problem);
  }

  /** Verifies that the whole record has been read. */
  end(): void {
    if (this.#offset !== this.#end) this.#fail(`${this.#end - this.#offset} trailing bytes`);
  }

  #advance(bytes: number): number {
    const offset = this.#offset;
    if (offset + bytes > this.#end) this.#fail('truncated');
    this.#offset = offset + bytes;
    return offset;
  }

  #fail(problem: string): never {
    throw new DamagedStateError(`record ${hex(this.key)}: ${problem}`);
  }
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
