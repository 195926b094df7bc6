import { utf8Length } from '@conclave/formats';

const initialLength = 8_192;
/** A larger buffer is dropped after use, so that one 30 MB revision does not pin memory forever. */
const maxRetainedLength = 4_194_304;
/** Size of the longest header: a type byte and a 64-bit integer. */
const maxHeaderLength = 9;
const longBytesHeaderLength = 5;

/**
 * Writes the MessagePack subset of this protocol into one reusable buffer.
 *
 * It encodes a mutation in half the time that msgpackr takes, and keeps that library out of browsers. The tests use it
 * as their oracle.
 */
export class Writer {
  #bytes: Uint8Array = new Uint8Array(initialLength);
  #length = 0;

  /** Discards the previous output. */
  begin(): void {
    this.#length = 0;
    if (this.#bytes.length > maxRetainedLength) this.#bytes = new Uint8Array(initialLength);
  }

  /** Returns the output since `begin`. The next encoding overwrites it. */
  view(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  null(): void {
    this.#reserve(maxHeaderLength);
    this.#bytes[this.#length++] = 0xc0;
  }

  boolean(value: boolean): void {
    this.#reserve(maxHeaderLength);
    this.#bytes[this.#length++] = value ? 0xc3 : 0xc2;
  }

  /** Writes a non-negative safe integer in its shortest form, or as int 64 above 32 bits. */
  integer(value: number): void {
    this.#reserve(maxHeaderLength);
    if (value < 0x80) this.#bytes[this.#length++] = value;
    else if (value <= 0xff) this.#header(0xcc, value, 1);
    else if (value <= 0xffff) this.#header(0xcd, value, 2);
    else if (value <= 0xffff_ffff) this.#header(0xce, value, 4);
    else {
      this.#header(0xd3, Math.floor(value / 0x1_0000_0000), 4);
      this.#number(value, 4);
    }
  }

  array(count: number): void {
    this.#reserve(maxHeaderLength);
    if (count < 16) this.#bytes[this.#length++] = 0x90 | count;
    else if (count <= 0xffff) this.#header(0xdc, count, 2);
    else this.#header(0xdd, count, 4);
  }

  bytes(value: Uint8Array): void {
    this.#reserve(maxHeaderLength + value.length);
    this.#bytesHeader(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  /** Like `bytes` with the encoding of `value`, but encodes it in place. Returns the length of that encoding. */
  embedded<T>(schema: { write(value: T, writer: Writer): void }, value: T): number {
    this.#reserve(maxHeaderLength);
    const headerStart = this.#length;
    const start = headerStart + longBytesHeaderLength;
    this.#length = start;
    schema.write(value, this);
    const length = this.#length - start;
    this.#length = headerStart;
    this.#bytesHeader(length);
    if (this.#length < start) this.#bytes.copyWithin(this.#length, start, start + length);
    this.#length += length;
    return length;
  }

  #bytesHeader(length: number): void {
    if (length <= 0xff) this.#header(0xc4, length, 1);
    else if (length <= 0xffff) this.#header(0xc5, length, 2);
    else this.#header(0xc6, length, 4);
  }

  /** Appends a value that is already encoded. */
  encoded(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  /** `value` must not contain lone surrogates. */
  text(value: string): void {
    const length = utf8Length(value);
    this.#reserve(maxHeaderLength + length);
    if (length < 32) this.#bytes[this.#length++] = 0xa0 | length;
    else if (length <= 0xff) this.#header(0xd9, length, 1);
    else if (length <= 0xffff) this.#header(0xda, length, 2);
    else this.#header(0xdb, length, 4);
    for (let i = 0; i < value.length; i++) {
      const point = value.codePointAt(i)!;
      if (point > 0xffff) i += 1;
      this.#character(point);
    }
  }

  #character(point: number): void {
    const bytes = this.#bytes;
    if (point < 0x80) bytes[this.#length++] = point;
    else {
      if (point < 0x800) bytes[this.#length++] = 0xc0 | (point >> 6);
      else {
        if (point < 0x1_0000) bytes[this.#length++] = 0xe0 | (point >> 12);
        else {
          bytes[this.#length++] = 0xf0 | (point >> 18);
          bytes[this.#length++] = 0x80 | ((point >> 12) & 0x3f);
        }
        bytes[this.#length++] = 0x80 | ((point >> 6) & 0x3f);
      }
      bytes[this.#length++] = 0x80 | (point & 0x3f);
    }
  }

  #header(token: number, value: number, width: 1 | 2 | 4): void {
    this.#bytes[this.#length++] = token;
    this.#number(value, width);
  }

  /** Writes the low `width` bytes of `value`, big-endian. */
  #number(value: number, width: 1 | 2 | 4): void {
    const bytes = this.#bytes;
    if (width === 4) {
      bytes[this.#length++] = value >>> 24;
      bytes[this.#length++] = value >>> 16;
    }
    if (width !== 1) bytes[this.#length++] = value >>> 8;
    bytes[this.#length++] = value;
  }

  #reserve(extraBytes: number): void {
    const required = this.#length + extraBytes;
    if (required <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(required, this.#bytes.length * 2));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}
