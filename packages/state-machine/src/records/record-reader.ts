import { DamagedStateError } from '../damage.ts';
import { latin1Of } from '../keys/key-bytes.ts';
import { hashInto, type Lanes } from './hash.ts';
import { high32, read32 } from './tables.ts';

/** Decodes the fields of one record. Throws `DamagedStateError` if it is malformed. */
export class RecordReader {
  readonly key: Uint8Array;
  /** The verified checksum. */
  readonly lanes: Lanes = { high: 0, low: 0 };
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #at = 0;

  /** Verifies the checksum before any field can be read. */
  constructor(key: Uint8Array, bytes: Uint8Array) {
    this.key = key;
    this.#bytes = bytes;
    this.#end = bytes.length - sealBytes;
    if (this.#end < 1) this.#damaged('too short for a checksum');
    hashInto(this.lanes, key, 0, key.length);
    hashInto(this.lanes, bytes, 0, this.#end);
    const high = read32(bytes, this.#end) | 0;
    const low = read32(bytes, this.#end + 4) | 0;
    if (high !== this.lanes.high || low !== this.lanes.low) this.#damaged('checksum mismatch');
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
    const at = this.#advance(8);
    const value = read32(this.#bytes, at) * high32 + read32(this.#bytes, at + 4);
    if (!Number.isSafeInteger(value)) this.#damaged('integer exceeds 2^53 - 1');
    return value;
  }

  /** Returns a view into the record's bytes. */
  blob(): Uint8Array {
    const length = this.u32();
    const at = this.#advance(length);
    return this.#bytes.subarray(at, at + length);
  }

  latin1(): string {
    return latin1Of(this.blob());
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
    if (!condition) this.#damaged(problem);
  }

  /** Verifies that the whole record has been read. */
  end(): void {
    if (this.#at !== this.#end) this.#damaged(`${this.#end - this.#at} trailing bytes`);
  }

  #advance(bytes: number): number {
    const at = this.#at;
    if (at + bytes > this.#end) this.#damaged('truncated');
    this.#at = at + bytes;
    return at;
  }

  #damaged(problem: string): never {
    throw new DamagedStateError(`record ${hex(this.key)}: ${problem}`);
  }
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
