import { toExactText } from '@conclave/formats';

/** Numbers are 64-bit floats, which hold every safe integer exactly. Lengths are 32-bit integers. */
const numberBytes = 8;
const lengthBytes = 4;

const initialBytes = 1_024;
/** A buffer that has grown beyond this size is released after use. */
const maxRetainedBytes = 1_048_576;

/** Builds frames in a reusable buffer. */
export class FrameWriter {
  #bytes = new Uint8Array(initialBytes);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  boolean(value: boolean): void {
    this.byte(value ? 1 : 0);
  }

  number(value: number): void {
    this.#reserve(numberBytes);
    this.#view.setFloat64(this.#length, value);
    this.#length += numberBytes;
  }

  count(value: number): void {
    this.#reserve(lengthBytes);
    this.#view.setUint32(this.#length, value);
    this.#length += lengthBytes;
  }

  bytes(value: Uint8Array): void {
    this.count(value.length);
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  string(value: string): void {
    this.bytes(encodeUtf8(value));
  }

  /** Returns a copy of the frame and resets the writer. */
  take(): Uint8Array {
    const frame = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    if (this.#bytes.length > maxRetainedBytes) {
      this.#bytes = new Uint8Array(initialBytes);
      this.#view = new DataView(this.#bytes.buffer);
    }
    return frame;
  }

  #reserve(extraBytes: number): void {
    const needed = this.#length + extraBytes;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }
}

/** A peer sent a malformed frame. The connection must be closed. */
export class PeerProtocolError extends Error {
  override readonly name = 'PeerProtocolError';
}

/** Copying a number into this buffer is cheaper than creating a `DataView` for each frame. */
const scratch = new Uint8Array(numberBytes);
const scratchView = new DataView(scratch.buffer);

/** Reads what `FrameWriter` wrote. Every length is checked against the remaining bytes before it is used. */
export class FrameReader {
  readonly #bytes: Uint8Array;
  #offset = 0;

  /** Rewraps a Node.js `Buffer`, so that views of the frame are plain `Uint8Array`s. */
  constructor(bytes: Uint8Array) {
    this.#bytes =
      bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isAtEnd(): boolean {
    return this.#offset === this.#bytes.length;
  }

  byte(): number {
    return this.#bytes[this.#advance(1)] as number;
  }

  boolean(): boolean {
    return this.byte() === 1;
  }

  /** Reads a non-negative safe integer. */
  number(): number {
    const offset = this.#advance(numberBytes);
    const bytes = this.#bytes;
    for (let i = 0; i < numberBytes; i++) scratch[i] = bytes[offset + i] as number;
    const value = scratchView.getFloat64(0);
    if (!Number.isSafeInteger(value) || value < 0)
      throw new PeerProtocolError(`expected a non-negative safe integer at ${offset}, got ${value}`);
    return value;
  }

  /** Reads an item count, and checks that this many items of `minItemBytes` fit into the rest of the frame. */
  count(minItemBytes: number): number {
    const offset = this.#advance(lengthBytes);
    const bytes = this.#bytes;
    for (let i = 0; i < lengthBytes; i++) scratch[i] = bytes[offset + i] as number;
    const value = scratchView.getUint32(0);
    if (value * minItemBytes > this.#bytes.length - this.#offset) {
      throw new PeerProtocolError(`${value} items at ${offset}, ${this.#bytes.length - this.#offset} bytes are left`);
    }
    return value;
  }

  /** Returns a view of the frame, not a copy. */
  bytes(): Uint8Array {
    const length = this.count(1);
    const offset = this.#advance(length);
    return this.#bytes.subarray(offset, offset + length);
  }

  string(): string {
    const text = toExactText(this.bytes());
    if (text === null) throw new PeerProtocolError('a string is not valid UTF-8');
    return text;
  }

  #advance(length: number): number {
    const offset = this.#offset;
    if (offset + length > this.#bytes.length)
      throw new PeerProtocolError(`expected ${length} bytes at ${offset}, but the frame ends at ${this.#bytes.length}`);
    this.#offset = offset + length;
    return offset;
  }
}

// Node.js and browsers both have this global, but this package compiles without the types of either.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

const encoder = new TextEncoder();

export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}
