// Keeps versions in history blocks (docs/decisions/history-blocks.md). The life of a block:
//
//     open ──full, or checkpoint──▶ closed ──checkpoint durable──▶ on disk only ──last version removed──▶ deleted
//                                                                    │      ▲
//                                                                    └──────┘ rewritten, if it is mostly garbage

import { struct, uint } from '@conclave/formats/fields';
import type { Revision } from '@conclave/protocol';
import { read64, withoutChecksum } from '../encoding/binary.ts';
import { type Digest, isSameDigest, RunningDigest } from '../encoding/digest.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { type Change, decodeRecord, encodeRecord, recordKey } from '../encoding/record.ts';
import { SlabPool } from '../encoding/slab-pool.ts';
import { DamagedStateError, damagedRecord } from '../errors.ts';
import { Block } from './block.ts';
import { BlockReader, BlockWriter, slotsPerBlock, verifyBlock } from './block-format.ts';
import { blockKey, historyTables } from './history-tables.ts';
import { RemovedSlots } from './removed-slots.ts';
import type { ValueCacheFactory } from './value-cache.ts';
import { isCompressed, type Origin, type VersionFields } from './version.ts';

/** Reading one value fetches its whole block. A larger version gets a block of its own. */
const maxBlockBytes = 12_288;

/** Typical size of a stored version without its key and value. */
const versionOverheadBytes = 32;

const digestFields = struct<Digest>({ count: uint, high: uint, low: uint });

/** Synchronous access to checkpointed records. The member's state store implements it. */
export interface ValueSource {
  /** Returns `undefined` if the record is missing. An exception stops the member. */
  read(recordKey: Uint8Array): Uint8Array | undefined;
  /** Creates the cache of values that were read or updated recently. A source in memory needs none. */
  readonly createCache?: ValueCacheFactory | undefined;
}

/** The place of a stored version, and its checksum. */
export interface Location extends Hash64 {
  readonly block: Block;
  readonly slot: number;
}

export interface CheckpointToken {
  /** The first history block that the checkpoint does not contain, and the first slab that later blocks can be in. */
  readonly nextBlock: number;
  readonly nextSlab: number;
}

type VersionLoader = (revision: Revision, fields: VersionFields, location: Location) => void;

export class BlockStore {
  readonly #source: ValueSource;
  readonly #slabs = new SlabPool();
  readonly #blockWriter = new BlockWriter(this.#slabs);
  #open: Block | null = null;
  #nextSlot = 0;
  #nextNumber = 0;
  /** The closed blocks that are not durable yet, starting with `#firstPinned`. Checkpoints bound their number. */
  readonly #pinned: Uint8Array[] = [];
  #firstPinned = 0;
  /** Watches and scans often read several versions of one block in a row. */
  #lastRead: { readonly block: Block; readonly record: Uint8Array } | null = null;
  /** Block writes and deletions for the next checkpoint. */
  #changes: Change[] = [];
  #appendedBytes = 0;

  readonly #removedSlots = new RemovedSlots();
  /** Blocks that are at least half garbage, in the order in which they became so. */
  readonly #sparse = new Set<Block>();
  #liveBytes = 0;
  #garbageBytes = 0;

  /** Covers all retained versions, so that loading detects a missing or outdated record. Differs between members. */
  readonly #digest = new RunningDigest();
  #storedDigest: Digest = this.#digest.value;

  constructor(source: ValueSource) {
    this.#source = source;
  }

  /** Stored size of the versions that were appended since the last `takeChanges`. */
  get appendedBytes(): number {
    return this.#appendedBytes;
  }

  append(origin: Origin, fields: VersionFields): Location {
    const bytes = sizeOf(fields);
    this.#appendedBytes += isCompressed(fields.value) ? sizeOf({ ...fields, value: fields.value.frame }) : bytes;
    if (this.#nextSlot === slotsPerBlock || this.#blockWriter.length + bytes > maxBlockBytes) this.#close();
    const block = this.#open ?? this.#begin();
    const slot = this.#nextSlot++;
    return this.#retain(block, slot, this.#blockWriter.add(slot, origin, fields), bytes);
  }

  isInMemory(block: Block): boolean {
    return block.number >= this.#firstPinned;
  }

  /** Returns a reader at the version, which is valid until `unpin`. A version from disk is verified first. */
  read({ block, high, low, slot }: Location): BlockReader {
    const key = blockKey(block.number);
    const bytes = block === this.#open ? this.#blockWriter.written : withoutChecksum(this.#fetch(block, key));
    const reader = new BlockReader(key, bytes).seek(slot);
    if (this.isInMemory(block)) return reader;
    const actual = reader.checksum();
    if (actual.high === high && actual.low === low) return reader;
    throw new DamagedStateError(`slot ${slot} of history block ${block.number} is not the version that was written`);
  }

  /** Marks a version as garbage, and deletes its block if no other version remains. */
  remove(location: Location, keyAndValueBytes: number): void {
    const { block, slot } = location;
    if (block === this.#open) this.#close();
    const bytes = keyAndValueBytes + versionOverheadBytes;
    const wasSparse = isSparse(block);
    this.#digest.subtract(location);
    this.#removedSlots.add(block, slot);
    this.#account(block, -bytes, bytes);
    if (block.liveSlots === 0) this.#replace(block, null);
    else if (!wasSparse && isSparse(block)) this.#sparse.add(block);
  }

  /**
   * Rewrites one block for each iteration, until garbage takes no more space than the retained versions. Most blocks
   * empty by themselves, so rewriting any earlier would be wasted work.
   */
  *rewriteSparseBlocks(): Generator<void, void> {
    for (const block of this.#sparse) {
      if (this.#garbageBytes <= this.#liveBytes) return;
      this.#rewrite(block);
      yield;
    }
  }

  /** Returns the records for a checkpoint. Once they are durable, pass `token` to `unpin`. */
  takeChanges(): { readonly changes: readonly Change[]; readonly token: CheckpointToken } {
    this.#close();
    const changes = this.#changes.concat(this.#removedSlots.takeChanges());
    this.#changes = [];
    this.#appendedBytes = 0;
    const digest = this.#digest.value;
    if (!isSameDigest(digest, this.#storedDigest)) {
      const key = recordKey(historyTables.digest);
      changes.push({ key, value: digest.count === 0 ? null : encodeRecord(key, digestFields, digest).value });
      this.#storedDigest = digest;
    }
    return { changes, token: { nextBlock: this.#nextNumber, nextSlab: this.#slabs.current } };
  }

  unpin({ nextBlock, nextSlab }: CheckpointToken): void {
    this.#slabs.releaseBefore(nextSlab);
    this.#firstPinned += this.#pinned.splice(0, nextBlock - this.#firstPinned).length;
  }

  /** Loads a record of one of the three history tables, in key order, and reports its retained versions. */
  load(key: Uint8Array, record: Uint8Array, onVersion: VersionLoader): void {
    if (key[0] === historyTables.blocks) return this.#loadBlock(key, record, onVersion);
    if (key[0] === historyTables.removedSlots) return this.#removedSlots.load(key, record);
    if (key[0] !== historyTables.digest) throw damagedRecord(key, 'unknown table');
    this.#storedDigest = decodeRecord(key, digestFields, record).row;
  }

  /** The number of versions in the checkpoint that is being loaded. It is 0 until the record with it has arrived. */
  get storedVersions(): number {
    return this.#storedDigest.count;
  }

  finishLoading(): void {
    const [actual, expected] = [this.#digest.value, this.#storedDigest];
    if (isSameDigest(actual, expected)) return;
    throw new DamagedStateError(
      `history digest mismatch: loaded ${actual.count} versions, the checkpoint has ${expected.count}`,
    );
  }

  #loadBlock(key: Uint8Array, record: Uint8Array, onVersion: VersionLoader): void {
    const checksums = verifyBlock(key, record);
    const reader = new BlockReader(key, withoutChecksum(record));
    const number = read64(key, 1);
    const block = this.#removedSlots.find(number) ?? new Block(number);
    block.recordBytes = record.length;
    while (reader.next()) {
      const fields = reader.fields();
      if (block.isRemoved(reader.slot)) this.#account(block, 0, sizeOf(fields));
      else
        onVersion(reader.revision(), fields, this.#retain(block, reader.slot, checksums[reader.slot]!, sizeOf(fields)));
    }
    if (isSparse(block)) this.#sparse.add(block);
    this.#nextNumber = number + 1;
    this.#firstPinned = number + 1;
  }

  #begin(): Block {
    this.#blockWriter.begin();
    this.#nextSlot = 0;
    this.#open = new Block(this.#nextNumber++);
    return this.#open;
  }

  #close(): void {
    if (this.#open === null) return;
    const key = blockKey(this.#open.number);
    const value = this.#blockWriter.finish(key);
    this.#changes.push({ key, value, isBulk: true });
    this.#pinned.push(value);
    this.#open.recordBytes = value.length;
    this.#open = null;
  }

  /** Returns the record of a closed block. */
  #fetch(block: Block, key: Uint8Array): Uint8Array {
    if (this.isInMemory(block)) return this.#pinned[block.number - this.#firstPinned]!;
    if (this.#lastRead?.block === block) return this.#lastRead.record;
    const record = this.#source.read(key);
    if (record === undefined) throw new DamagedStateError(`history block ${block.number} is missing`);
    this.#lastRead = { block, record };
    return record;
  }

  /** Retained versions keep their slots, so reads work with the old record as well as with the new one. */
  #rewrite(block: Block): void {
    this.#close();
    const key = blockKey(block.number);
    const rewritten = this.#blockWriter.rewrite(key, this.#fetch(block, key), (slot) => block.isLive(slot));
    this.#replace(block, rewritten);
  }

  /** Replaces the block's record with one that has no garbage, or deletes it. */
  #replace(block: Block, value: Uint8Array | null): void {
    this.#changes.push({ key: blockKey(block.number), value, freedBytes: block.recordBytes, isBulk: true });
    block.recordBytes = value?.length ?? 0;
    this.#account(block, 0, -block.garbageBytes);
    this.#removedSlots.clear(block);
    this.#sparse.delete(block);
  }

  #retain(block: Block, slot: number, { high, low }: Hash64, bytes: number): Location {
    const location = { block, slot, high, low };
    block.liveSlots |= 1 << slot;
    this.#digest.add(location);
    this.#account(block, bytes, 0);
    return location;
  }

  #account(block: Block, liveBytes: number, garbageBytes: number): void {
    block.liveBytes += liveBytes;
    block.garbageBytes += garbageBytes;
    this.#liveBytes += liveBytes;
    this.#garbageBytes += garbageBytes;
  }
}

function sizeOf({ key, value }: VersionFields): number {
  return key.length + value.length + versionOverheadBytes;
}

function isSparse({ garbageBytes, liveBytes }: Block): boolean {
  return garbageBytes >= liveBytes;
}
