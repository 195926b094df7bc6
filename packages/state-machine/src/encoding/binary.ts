// Reads and writes bytes directly. Only history blocks use more than `raw` (docs/decisions/wire-encoding.md).
import { damagedRecord } from '../errors.ts';
import { type Hash64, hashInto } from './hash.ts';
import type { SlabPool } from './slab-pool.ts';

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
export class BinaryWriter {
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

  /** 0 for `null`, or 1, the length as u16 and the UTF-16 code units. */
  nullableText(value: string | null): this {
    if (value === null) return this.u8(0);
    if (value.length > maxTextLength) throw new Error(`record string is too long: ${value.length} characters`);
    this.u8(1).u16(value.length);
    for (let i = 0; i < value.length; i++) this.u16(value.charCodeAt(i));
    return this;
  }

  /** Overwrites a field at `offset` in the current record. */
  patchU32(offset: number, value: number): void {
    put32(this.#slab, this.#start + offset, value);
  }

  /** Updates `hash` with the current record from `offset` on. */
  hashFrom(offset: number, hash: Hash64): void {
    hashInto(hash, this.#slab, this.#start + offset, this.#end);
  }

  /** Appends the checksum and returns the record. */
  finish({ high, low }: Hash64): Uint8Array {
    return this.u32(high).u32(low).written;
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
export class BinaryReader {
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

  nullableText(): string | null {
    if (this.u8() === 0) return null;
    let text = '';
    for (let left = this.u16(); left > 0; left--) text += String.fromCharCode(this.u16());
    return text;
  }

  #advance(bytes: number): number {
    const offset = this.#offset;
    if (bytes < 0 || offset + bytes > this.#bytes.length) this.fail('truncated');
    this.#offset = offset + bytes;
    return offset;
  }

  fail(problem: string): never {
    throw damagedRecord(this.#key, problem);
  }
}

/** Returns a plain view even of a Node.js `Buffer`, whose `slice` would not copy. */
export function withoutChecksum(record: Uint8Array): Uint8Array {
  return new Uint8Array(record.buffer, record.byteOffset, Math.max(0, record.length - checksumBytes));
}

const high32 = 0x1_0000_0000;

export function read64(bytes: Uint8Array, offset: number): number {
  return read32(bytes, offset) * high32 + read32(bytes, offset + 4);
}

export function read32(bytes: Uint8Array, offset: number): number {
  return ((bytes[offset]! << 24) | (bytes[offset + 1]! << 16) | (bytes[offset + 2]! << 8) | bytes[offset + 3]!) >>> 0;
}

export function put64(bytes: Uint8Array, offset: number, value: number): void {
  put32(bytes, offset, Math.floor(value / high32));
  put32(bytes, offset + 4, value >>> 0);
}

function put32(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value >>> 24;
  bytes[offset + 1] = value >>> 16;
  bytes[offset + 2] = value >>> 8;
  bytes[offset + 3] = value;
}
