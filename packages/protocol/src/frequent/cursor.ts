import { asPlainBytes, maxSafeHigh, noBytes, wordSize } from '../schema/reader.ts';

/** The one byte that starts no MessagePack value. */
const invalidToken = 0xc1;

/**
 * A MessagePack reader for the direct decoders.
 *
 * Unlike `Reader`, it never throws. Unexpected input sets `failed`, after which return values are meaningless, and the
 * caller falls back to the schema decoder.
 */
export class Cursor {
  #bytes: Uint8Array = noBytes;
  #offset = 0;
  #failed = true;

  begin(bytes: Uint8Array): this {
    this.#bytes = asPlainBytes(bytes);
    this.#offset = 0;
    this.#failed = false;
    return this;
  }

  get failed(): boolean {
    return this.#failed;
  }

  /** Whether all bytes were read without a failure. */
  get isComplete(): boolean {
    return !this.#failed && this.#offset === this.#bytes.length;
  }

  nil(): null {
    if (this.#token() !== 0xc0) this.#failed = true;
    return null;
  }

  boolean(): boolean {
    const token = this.#token();
    if (token !== 0xc2 && token !== 0xc3) this.#failed = true;
    return token === 0xc3;
  }

  integer(min: number, max: number = Number.MAX_SAFE_INTEGER): number {
    return this.#integer(this.#token(), min, max);
  }

  nullableInteger(min: number, max: number = Number.MAX_SAFE_INTEGER): number | null {
    const token = this.#token();
    return token === 0xc0 ? null : this.#integer(token, min, max);
  }

  /** Expects the header of an array with exactly `count` elements. `count` must be at most 15. */
  array(count: number): void {
    if (this.#token() !== (0x90 | count)) this.#failed = true;
  }

  /** Reads an array header and returns its length, or 0 after a failure. */
  list(max: number): number {
    const token = this.#token();
    const count = token >= 0x90 && token < 0xa0 ? token & 0x0f : token === 0xdc ? this.#number(2) : max + 1;
    if (count > max) this.#failed = true;
    return this.#failed ? 0 : count;
  }

  /** Returns a view of the input, not a copy. */
  bytes(min: number, max: number): Uint8Array {
    return this.#binary(this.#token(), min, max);
  }

  nullableBytes(min: number, max: number): Uint8Array | null {
    const token = this.#token();
    return token === 0xc0 ? null : this.#binary(token, min, max);
  }

  /** Moves past a string of up to 255 bytes, and returns what `decode` makes of it. `null` from there is a failure. */
  nullableText(
    maxBytes: number,
    decode: (bytes: Uint8Array, start: number, end: number) => string | null,
  ): string | null {
    const token = this.#token();
    if (token === 0xc0) return null;
    const length = token >= 0xa0 && token < 0xc0 ? token & 0x1f : token === 0xd9 ? this.#number(1) : maxBytes + 1;
    const text =
      length <= maxBytes && this.#has(length) ? decode(this.#bytes, this.#offset, this.#offset + length) : null;
    if (text === null) this.#failed = true;
    else this.#offset += length;
    return text;
  }

  #binary(token: number, min: number, max: number): Uint8Array {
    const length =
      token === 0xc4 ? this.#number(1) : token === 0xc5 ? this.#number(2) : token === 0xc6 ? this.#number(4) : max + 1;
    if (length < min || length > max || !this.#has(length)) {
      this.#failed = true;
      return noBytes;
    }
    const start = this.#offset;
    this.#offset += length;
    return this.#bytes.subarray(start, this.#offset);
  }

  #integer(token: number, min: number, max: number): number {
    const value = token < 0x80 ? token : this.#longInteger(token);
    if (!(value >= min && value <= max)) this.#failed = true;
    return value;
  }

  /** Returns -1, which is out of range for every field, for an unsupported token or an unsafe integer. */
  #longInteger(token: number): number {
    switch (token) {
      case 0xcc:
        return this.#number(1);
      case 0xcd:
        return this.#number(2);
      case 0xce:
        return this.#number(4);
      case 0xcf:
      case 0xd3: {
        const high = this.#number(4);
        const low = this.#number(4);
        return high > maxSafeHigh ? -1 : high * wordSize + low;
      }
      default:
        return -1;
    }
  }

  #number(width: 1 | 2 | 4): number {
    if (!this.#has(width)) {
      this.#failed = true;
      return 0;
    }
    const bytes = this.#bytes;
    let offset = this.#offset;
    let value = bytes[offset++]!;
    for (let left = width - 1; left > 0; left--) value = value * 0x100 + bytes[offset++]!;
    this.#offset = offset;
    return value;
  }

  #has(length: number): boolean {
    return length <= this.#bytes.length - this.#offset;
  }

  #token(): number {
    if (this.#offset >= this.#bytes.length) {
      this.#failed = true;
      return invalidToken;
    }
    return this.#bytes[this.#offset++]!;
  }
}

/** Shared instance. Decoding is synchronous and not reentrant. */
export const cursor: Cursor = new Cursor();
