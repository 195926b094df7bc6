import { toExactText } from '@conclave/formats';
import { SchemaViolation } from './violation.ts';

const noBytes = new Uint8Array(0);
const maxSafeHigh = 0x1f_ffff;
const wordSize = 0x1_0000_0000;
/** Up to this many bytes, building an ASCII string in a loop is faster than calling `TextDecoder`. */
const maxShortTextBytes = 24;

/**
 * Returns a plain `Uint8Array` view of a Node.js `Buffer`. `Buffer.slice` does not copy, so a caller that sliced a
 * decoded key to keep it would retain the whole frame.
 */
export function asPlainBytes(bytes: Uint8Array): Uint8Array {
  if (bytes.constructor === Uint8Array) return bytes;
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function describeToken(token: number): string {
  if (isIntegerToken(token)) return 'number';
  if (token < 0x90 || token >= 0xde) return 'a map';
  if (token < 0xa0 || token >= 0xdc) return 'an array';
  if (token < 0xc0 || token >= 0xd9) return 'string';
  if (token === 0xc0) return 'null';
  if (token === 0xc1) return 'the unused byte 0xc1';
  if (token < 0xc4) return 'boolean';
  if (token < 0xc7) return 'bytes';
  return token === 0xca || token === 0xcb ? 'a floating-point number' : 'an extension';
}

function isIntegerToken(token: number): boolean {
  return token < 0x80 || token >= 0xe0 || (token >= 0xcc && token <= 0xd3);
}

/**
 * A pull parser for untrusted MessagePack. Its methods throw `SchemaViolation` on unexpected input.
 *
 * The schema drives the parser, so the input cannot choose the nesting depth. Declared lengths are checked against the
 * remaining bytes before anything is allocated. Maps, floats and extensions are rejected.
 */
export class Reader {
  #bytes: Uint8Array = noBytes;
  #offset = 0;
  /**
   * Whether schemas pass over the fields, variants and enumeration values that a newer release has added. Clients read
   * this way. Requests and log entries are read strictly, because a member must not carry out half of a command.
   */
  isLenient = false;
  /** Counts the elements of all arrays that are read, which include the fields of structs. */
  elements = 0;

  begin(bytes: Uint8Array, isLenient = false): this {
    this.isLenient = isLenient;
    this.#bytes = asPlainBytes(bytes);
    this.#offset = 0;
    return this;
  }

  get offset(): number {
    return this.#offset;
  }

  /** Returns to an earlier `offset`. */
  rewind(offset: number): void {
    this.#offset = offset;
  }

  /** Returns a view of the input that was read after an earlier `offset`. */
  since(offset: number): Uint8Array {
    return this.#bytes.subarray(offset, this.#offset);
  }

  get isAtEnd(): boolean {
    return this.#offset === this.#bytes.length;
  }

  /** Throws if any input is left. */
  finish(): void {
    const left = this.#bytes.length - this.#offset;
    if (left > 0) throw new SchemaViolation(`${left} trailing bytes after the value`);
  }

  /** Consumes the next value if it is null, and returns whether it was. */
  skipNull(): boolean {
    if (this.#peek() !== 0xc0) return false;
    this.#offset++;
    return true;
  }

  null(expected: string): void {
    if (!this.skipNull()) throw this.#unexpected(expected);
  }

  boolean(): boolean {
    const token = this.#peek();
    if (token !== 0xc2 && token !== 0xc3) throw this.#unexpected('a boolean');
    this.#offset++;
    return token === 0xc3;
  }

  /** Reads a safe integer. Negative values are decoded only so that range errors can show them. */
  integer(expected = 'an integer'): number {
    const token = this.#peek();
    if (token < 0x80) {
      this.#offset++;
      return token;
    }
    if (token >= 0xe0) {
      this.#offset++;
      return token - 0x100;
    }
    if (token < 0xcc || token > 0xd3) throw this.#unexpected(expected);
    this.#offset++;
    const width = 1 << (token & 3);
    const value = width === 8 ? this.#long() : this.#number(width);
    // `#long` has already rejected negative 64-bit integers.
    const isNegative = token >= 0xd0 && width < 8 && value >= 2 ** (8 * width - 1);
    return isNegative ? value - 2 ** (8 * width) : value;
  }

  /** Whether an integer comes next. */
  get isInteger(): boolean {
    return isIntegerToken(this.#peek());
  }

  /** Reads an array header and returns its length. */
  array(): number {
    const token = this.#peek();
    if (token < 0x90 || (token >= 0xa0 && token !== 0xdc && token !== 0xdd)) throw this.#unexpected('an array');
    this.#offset++;
    const count = token < 0xa0 ? token & 0x0f : this.#number(token === 0xdc ? 2 : 4);
    const left = this.#bytes.length - this.#offset;
    // Every element takes at least one byte.
    if (count > left) throw new SchemaViolation(`${count} elements declared, ${left} bytes left`);
    this.elements += count;
    return count;
  }

  /** Returns a view of the input, not a copy. */
  bytes(): Uint8Array {
    const token = this.#peek();
    if (token < 0xc4 || token > 0xc6) throw this.#unexpected('bytes');
    this.#offset++;
    const start = this.#skip(this.#number(1 << (token - 0xc4)));
    return this.#bytes.subarray(start, this.#offset);
  }

  /** Reads a string. `check` receives its length in bytes before it is decoded. */
  text(check: (length: number) => void): string {
    const token = this.#peek();
    const isShort = token >= 0xa0 && token < 0xc0;
    if (!isShort && (token < 0xd9 || token > 0xdb)) throw this.#unexpected('a string');
    this.#offset++;
    const length = isShort ? token & 0x1f : this.#number(1 << (token - 0xd9));
    const start = this.#skip(length);
    check(length);
    return (length <= maxShortTextBytes ? this.#ascii(start) : null) ?? this.#utf8(start);
  }

  /** Consumes `count` values of any type. It does not recurse, so the input cannot overflow the stack. */
  skipValues(count: number): void {
    for (let left = count; left > 0; left--) {
      const kind = describeToken(this.#peek());
      if (kind === 'an array') left += this.array();
      else if (kind === 'number') this.integer();
      else if (kind === 'bytes') this.bytes();
      else if (kind === 'string') this.text(() => {});
      else if (!this.skipNull()) this.boolean();
    }
  }

  /** Returns null if the bytes are not ASCII. */
  #ascii(start: number): string | null {
    let text = '';
    for (let i = start; i < this.#offset; i++) {
      const unit = this.#bytes[i]!;
      if (unit >= 0x80) return null;
      text += String.fromCharCode(unit);
    }
    return text;
  }

  #utf8(start: number): string {
    const text = toExactText(this.#bytes.subarray(start, this.#offset));
    if (text === null) throw new SchemaViolation('invalid UTF-8');
    return text;
  }

  #skip(length: number): number {
    const start = this.#offset;
    const left = this.#bytes.length - start;
    if (length > left) throw new SchemaViolation(`${length} bytes declared, ${left} left`);
    this.#offset = start + length;
    return start;
  }

  #long(): number {
    const high = this.#number(4);
    const low = this.#number(4);
    if (high > maxSafeHigh) throw new SchemaViolation(`integer is outside 0..${Number.MAX_SAFE_INTEGER}`);
    return high * wordSize + low;
  }

  #number(width: number): number {
    if (width > this.#bytes.length - this.#offset) throw new SchemaViolation('unexpected end of input');
    let value = 0;
    for (let left = width; left > 0; left--) value = value * 0x100 + this.#bytes[this.#offset++]!;
    return value;
  }

  #peek(): number {
    if (this.#offset >= this.#bytes.length) throw new SchemaViolation('unexpected end of input');
    return this.#bytes[this.#offset]!;
  }

  #unexpected(expected: string): SchemaViolation {
    return new SchemaViolation(`expected ${expected}, got ${describeToken(this.#peek())}`);
  }
}
