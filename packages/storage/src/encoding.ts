// Building blocks of the on-disk formats. All integers are big-endian, so that keys sort numerically.
import { crc32 } from 'node:zlib';
import { StorageError } from './storage-error.ts';

export const crcBytes = 4;
export const uuidLength = 16;
const wordSize = 2 ** 32;

/** Writes consecutive fields into a buffer of known size. Throws on overflow. */
export class FieldWriter {
  readonly buffer: Buffer;
  #offset = 0;

  constructor(bytes: number) {
    this.buffer = Buffer.allocUnsafe(bytes);
  }

  get offset(): number {
    return this.#offset;
  }

  u8(value: number): this {
    this.#offset = this.buffer.writeUInt8(value, this.#offset);
    return this;
  }

  u16(value: number): this {
    this.#offset = this.buffer.writeUInt16BE(value, this.#offset);
    return this;
  }

  u32(value: number): this {
    this.#offset = this.buffer.writeUInt32BE(value, this.#offset);
    return this;
  }

  /** Writes a safe integer. Terms and indexes are numbers, not BigInts. */
  u64(value: number): this {
    if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${value} is not an unsigned safe integer`);
    return this.u32(Math.floor(value / wordSize)).u32(value % wordSize);
  }

  bytes(value: Uint8Array): this {
    this.buffer.set(value, this.#offset);
    this.#offset += value.length;
    return this;
  }

  /** Appends the CRC-32 of all fields, and returns the buffer. */
  seal(): Buffer {
    return this.u32(crc32(this.buffer.subarray(0, this.#offset))).buffer;
  }
}

/** Returns a reader for the fields of a sealed record. Throws `corrupt` with `name` in its message. */
export function unseal(record: Uint8Array, name: string): FieldReader {
  const fields = record.subarray(0, -crcBytes);
  if (fields.length > 0 && crc32(fields) === new FieldReader(record, fields.length).u32())
    return new FieldReader(fields);
  throw new StorageError('corrupt', `The checksum of ${name} does not match`);
}

/** Reads consecutive fields. Throws a RangeError if the data ends early, which decoders treat as corruption. */
export class FieldReader {
  readonly #buffer: Buffer;
  #offset: number;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#buffer = asBuffer(bytes);
    this.#offset = offset;
  }

  get offset(): number {
    return this.#offset;
  }

  get left(): number {
    return this.#buffer.length - this.#offset;
  }

  u8(): number {
    return this.#buffer.readUInt8(this.#advance(1));
  }

  u16(): number {
    return this.#buffer.readUInt16BE(this.#advance(2));
  }

  u32(): number {
    return this.#buffer.readUInt32BE(this.#advance(4));
  }

  u64(): number {
    const offset = this.#advance(8);
    const value = this.#buffer.readUInt32BE(offset) * wordSize + this.#buffer.readUInt32BE(offset + 4);
    if (!Number.isSafeInteger(value)) throw new RangeError('a u64 exceeds the safe integer range');
    return value;
  }

  /** Returns a view, not a copy. */
  bytes(length: number): Buffer {
    const offset = this.#advance(length);
    return this.#buffer.subarray(offset, offset + length);
  }

  uuid(): string {
    return this.bytes(uuidLength)
      .toString('hex')
      .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
  }

  #advance(length: number): number {
    const offset = this.#offset;
    if (length > this.#buffer.length - offset) throw new RangeError('a field extends past the end of the data');
    this.#offset = offset + length;
    return offset;
  }
}

/** Wraps the bytes in a Buffer without copying. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Cached because every log batch encodes the store UUIDs of this member and its peers. */
const uuidCache = new Map<string, Buffer>();
const maxCachedUuids = 64;

/** Returns the 16 bytes of a UUID. The buffer is shared and must not be modified. */
export function uuidBytes(uuid: string): Buffer {
  const cached = uuidCache.get(uuid);
  if (cached !== undefined) return cached;
  const bytes = Buffer.from(uuid.replaceAll('-', ''), 'hex');
  if (bytes.length !== uuidLength) throw new RangeError(`${JSON.stringify(uuid)} is not a uuid`);
  if (uuidCache.size >= maxCachedUuids) uuidCache.clear();
  uuidCache.set(uuid, bytes);
  return bytes;
}
