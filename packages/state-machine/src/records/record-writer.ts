import { hashInto, type Lanes } from './hash.ts';

const initialBytes = 4_096;

/** The protocol's limits keep all strings far below this. */
const maxTextLength = 0xffff;

/** Size of the checksum that ends each record. */
export const sealBytes = 8;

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
    this.#room(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  u16(value: number): this {
    return this.u8(value >>> 8).u8(value);
  }

  u32(value: number): this {
    this.#room(4);
    this.#put32(value);
    return this;
  }

  u64(value: number): this {
    if (!Number.isSafeInteger(value) || value < 0) throw new Error(`record field must be a non-negative safe integer, got ${value}`);
    this.#room(8);
    this.#put32(Math.floor(value / high32));
    this.#put32(value >>> 0);
    return this;
  }

  /** Length as u32, then the bytes. */
  blob(value: Uint8Array): this {
    this.u32(value.length);
    this.#room(value.length);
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
    this.#room(value.length);
    const bytes = this.#bytes;
    let at = this.#length;
    for (let i = 0; i < value.length; i++) bytes[at++] = value.charCodeAt(i);
    this.#length = at;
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
  appendChecksum(key: Uint8Array, lanes: Lanes): this {
    lanes.high = 0;
    lanes.low = 0;
    hashInto(lanes, key, 0, key.length);
    hashInto(lanes, this.#bytes, 0, this.#length);
    return this.u32(lanes.high).u32(lanes.low);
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
    const at = this.#length;
    bytes[at] = value >>> 24;
    bytes[at + 1] = value >>> 16;
    bytes[at + 2] = value >>> 8;
    bytes[at + 3] = value;
    this.#length = at + 4;
  }

  #room(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}
