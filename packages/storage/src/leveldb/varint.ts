/** Reads LevelDB's varints and length-prefixed strings. Throws a RangeError on truncated or invalid input. */
export class VarintCursor {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get atEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  varint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      if (this.atEnd) throw new RangeError('a number is cut off');
      const byte = this.#bytes[this.#offset++]!;
      value += (byte & 0x7f) * scale;
      if (!Number.isSafeInteger(value)) throw new RangeError('a varint exceeds the safe integer range');
      if (byte < 0x80) return value;
    }
  }

  take(length: number): Buffer {
    if (length > this.#bytes.length - this.#offset) throw new RangeError('bytes are cut off');
    this.#offset += length;
    return this.#bytes.subarray(this.#offset - length, this.#offset);
  }

  takePrefixed(): Buffer {
    return this.take(this.varint());
  }
}
