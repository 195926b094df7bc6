// Building blocks of the on-disk formats. All integers are big-endian, so that keys sort numerically.
import type { Configuration, MemberId } from '@conclave/core';
import { maxMembers } from './bounds.ts';
import { assertUse } from './storage-error.ts';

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
  if (bytes.length !== 16) throw new RangeError(`${JSON.stringify(uuid)} is not a uuid`);
  if (uuidCache.size >= maxCachedUuids) uuidCache.clear();
  uuidCache.set(uuid, bytes);
  return bytes;
}

export function formatUuid(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}

// A configuration is a flags byte (bit 0: lease reads) and four lists: voters, outgoing voters, learners and next
// learners. Each list is a count u16 followed by member IDs u32.

const leaseReadsFlag = 1;

export function configurationBytes(configuration: Configuration): number {
  return memberLists(configuration).reduce((sum, list) => sum + 2 + 4 * list.length, 1);
}

export function writeConfiguration(writer: FieldWriter, configuration: Configuration): void {
  writer.u8(configuration.leaseReads ? leaseReadsFlag : 0);
  for (const list of memberLists(configuration)) {
    assertUse(list.length <= maxMembers, `configuration has ${list.length} members, limit is ${maxMembers}`);
    writer.u16(list.length);
    for (const member of list) writer.u32(member);
  }
}

export function readConfiguration(reader: FieldReader): Configuration {
  const leaseReads = (reader.u8() & leaseReadsFlag) !== 0;
  const voters = readMembers(reader);
  const votersOutgoing = readMembers(reader);
  const learners = readMembers(reader);
  return { voters, votersOutgoing, learners, learnersNext: readMembers(reader), leaseReads };
}

function readMembers(reader: FieldReader): MemberId[] {
  return Array.from({ length: reader.u16() }, () => reader.u32() as MemberId);
}

function memberLists(configuration: Configuration): readonly (readonly MemberId[])[] {
  const { voters, votersOutgoing, learners, learnersNext } = configuration;
  return [voters, votersOutgoing, learners, learnersNext];
}
