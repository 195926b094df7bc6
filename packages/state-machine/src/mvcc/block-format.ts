// A history block is one record that holds consecutive versions (docs/internals/state-format.md):
//
//     block     format u8 | origin | version | version | origin | version | ... | record checksum
//     origin    0xff u8 | length u24 | revision | wall time | author | reason | emergency u8, if any
//     version   slot u8 | length u24 | kind | create revision | put count | lease | key | value
//     or        slot u8 | length u24 | 0x80 | create revision | put count | lease | key | value length | zstd frame
//
// An origin applies to the versions that follow it. A version keeps its slot when the block is rewritten. Its checksum
// covers its origin and its fields, but not its slot, so it is the same on members that cut their blocks differently.
// The record checksum combines the record key with each version's slot and checksum, so no value is hashed twice.

import type { Emergency, Revision } from '@conclave/protocol';
import { BinaryReader, BinaryWriter, read32, withoutChecksum } from '../encoding/binary.ts';
import { combineInto, type Hash64, hashInto } from '../encoding/hash.ts';
import { recordFormat, verifyRecord } from '../encoding/record.ts';
import type { SlabPool } from '../encoding/slab-pool.ts';
import { isCompressed, type Origin, type VersionFields, versionKinds } from './version.ts';

/** A set of slots fits in a 32-bit mask. */
export const slotsPerBlock = 32;

/** An emergency is stored as its position in this list. Never reorder. Only 1.0.0-rc.3 wrote the third. */
const emergencies: readonly Emergency[] = ['rollback', 'forced', 'forced'];

/** Takes the place of the kind in a put whose value is compressed. */
const compressedPut = 0x80;

const originTag = 0xff;
const itemHeaderBytes = 4;
const lengthBits = 24;
const lengthMask = (1 << lengthBits) - 1;

/** Encodes one block at a time. */
export class BlockWriter {
  readonly #writer: BinaryWriter;
  #checksum: Hash64 = { high: 0, low: 0 };
  /** Revision and checksum of the block's last origin. */
  #revision: Revision = 0;
  readonly #originChecksum: Hash64 = { high: 0, low: 0 };

  constructor(pool: SlabPool) {
    this.#writer = new BinaryWriter(pool);
  }

  get length(): number {
    return this.#writer.length;
  }

  /** A view of the unfinished block. */
  get written(): Uint8Array {
    return this.#writer.written;
  }

  begin(): void {
    this.#writer.begin().u8(recordFormat);
    this.#revision = 0;
    this.#checksum = { high: 0, low: 0 };
  }

  /** Appends a version and returns its checksum. */
  add(slot: number, origin: Origin, { createRevision, key, kind, lease, putCount, value }: VersionFields): Hash64 {
    if (origin.revision !== this.#revision) this.#addOrigin(origin);
    const start = this.#beginItem();
    this.#writer.u8(isCompressed(value) ? compressedPut : versionKinds.indexOf(kind));
    this.#writer.varint(createRevision).varint(putCount).varint(lease).varint(key.length).raw(key);
    if (isCompressed(value)) this.#writer.varint(value.length).raw(value.frame);
    else this.#writer.raw(value);
    const checksum = { high: this.#originChecksum.high, low: this.#originChecksum.low };
    this.#finishItem(slot, start, checksum);
    combineInto(this.#checksum, slot, checksum);
    return checksum;
  }

  finish(recordKey: Uint8Array): Uint8Array {
    hashInto(this.#checksum, recordKey, 0, recordKey.length);
    return this.#writer.finish(this.#checksum);
  }

  /** Verifies a record, and encodes it again with only some of its versions, which stay in their slots. */
  rewrite(recordKey: Uint8Array, record: Uint8Array, isKept: (slot: number) => boolean): Uint8Array {
    verifyBlock(recordKey, record);
    const reader = new BlockReader(recordKey, withoutChecksum(record));
    this.begin();
    while (reader.next()) if (isKept(reader.slot)) this.add(reader.slot, reader.origin(), reader.fields());
    return this.finish(recordKey);
  }

  #addOrigin({ author, emergency, reason, revision, wallTimeMs }: Origin): void {
    const start = this.#beginItem();
    this.#writer.varint(revision).u64(wallTimeMs).nullableText(author).nullableText(reason);
    if (emergency !== null) this.#writer.u8(emergencies.indexOf(emergency));
    this.#revision = revision;
    this.#originChecksum.high = 0;
    this.#originChecksum.low = 0;
    this.#finishItem(originTag, start, this.#originChecksum);
  }

  /** Leaves room for the header, and returns the offset of the item's fields. */
  #beginItem(): number {
    return this.#writer.u32(0).length;
  }

  #finishItem(tag: number, start: number, checksum: Hash64): void {
    this.#writer.patchU32(start - itemHeaderBytes, (tag << lengthBits) | (this.#writer.length - start));
    this.#writer.hashFrom(start, checksum);
  }
}

/** Verifies a whole record, and returns the checksums of its versions by slot. Throws `DamagedStateError`. */
export function verifyBlock(recordKey: Uint8Array, record: Uint8Array): readonly Hash64[] {
  const bytes = withoutChecksum(record);
  const checksums: Hash64[] = [];
  const actual = { high: 0, low: 0 };
  for (const versions = new BlockReader(recordKey, bytes); versions.next();) {
    const checksum = versions.checksum();
    checksums[versions.slot] = checksum;
    combineInto(actual, versions.slot, checksum);
  }
  hashInto(actual, recordKey, 0, recordKey.length);
  verifyRecord(recordKey, record, actual);
  return checksums;
}

/** A cursor over the versions of a block. It decodes only on request. Throws `DamagedStateError` on malformed input. */
export class BlockReader {
  /** Slot of the current version. */
  slot = -1;
  readonly #reader: BinaryReader;
  readonly #bytes: Uint8Array;
  /** Extent of the current version's fields, and of its origin's. The first item follows the format byte. */
  #start = 1;
  #end = 1;
  #originStart = 0;
  #originEnd = 0;
  /** Checksum of the current origin, or `null` until it is needed. */
  #originChecksum: Hash64 | null = null;

  /** `bytes` excludes the record checksum. */
  constructor(recordKey: Uint8Array, bytes: Uint8Array) {
    this.#reader = new BinaryReader(recordKey, bytes);
    this.#bytes = bytes;
  }

  /** Moves to the next version. Returns false at the end of the block. */
  next(): boolean {
    while (this.#end < this.#bytes.length) {
      const header = read32(this.#bytes, this.#end);
      this.#start = this.#end + itemHeaderBytes;
      this.#end = this.#start + (header & lengthMask);
      if (this.#end > this.#bytes.length) this.#reader.fail('truncated');
      this.slot = header >>> lengthBits;
      if (this.slot !== originTag) return true;
      this.#originStart = this.#start;
      this.#originEnd = this.#end;
      this.#originChecksum = null;
    }
    return false;
  }

  /** Moves forward to the version in `slot`. */
  seek(slot: number): this {
    while (this.slot !== slot) if (!this.next()) this.#reader.fail(`slot ${slot} is missing`);
    return this;
  }

  checksum(): Hash64 {
    if (this.#originChecksum === null) {
      this.#originChecksum = { high: 0, low: 0 };
      hashInto(this.#originChecksum, this.#bytes, this.#originStart, this.#originEnd);
    }
    const checksum = { high: this.#originChecksum.high, low: this.#originChecksum.low };
    hashInto(checksum, this.#bytes, this.#start, this.#end);
    return checksum;
  }

  revision(): Revision {
    return this.#reader.seek(this.#originStart).varint();
  }

  origin(): Origin {
    const reader = this.#reader.seek(this.#originStart);
    return {
      revision: reader.varint(),
      wallTimeMs: reader.u64(),
      author: reader.nullableText(),
      reason: reader.nullableText(),
      emergency:
        reader.offset < this.#originEnd ? (emergencies[reader.u8()] ?? reader.fail('unknown emergency')) : null,
    };
  }

  /** The key and the value are views into the block. */
  fields(): VersionFields {
    const reader = this.#reader.seek(this.#start);
    const tag = reader.u8();
    const kind = tag === compressedPut ? 'put' : (versionKinds[tag] ?? reader.fail('unknown kind of version'));
    const createRevision = reader.varint();
    const putCount = reader.varint();
    const lease = reader.varint();
    const key = reader.raw(reader.varint());
    const length = tag === compressedPut ? reader.varint() : null;
    const rest = reader.raw(this.#end - reader.offset);
    return { kind, key, value: length === null ? rest : { frame: rest, length }, createRevision, putCount, lease };
  }
}
