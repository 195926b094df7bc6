// Formats of history blocks and tombstone lists. Both are framed like any other value (frame.ts).
//
// A block stores consecutive records as one LevelDB value, so they share the overhead of one write and one checksum.
// It contains { key length u32, value length u32, key, value } for each record, in key order.
import { maxBlockBytes } from '../bounds.ts';
import { asBuffer, FieldReader } from '../encoding.ts';
import type { StateRecord } from '../storage.ts';
import { frameHeaderBytes, sealFrame } from './frame.ts';

const recordHeaderBytes = 8;

export function bytesInBlock({ key, value }: StateRecord): number {
  return recordHeaderBytes + key.length + value.length;
}

const scratch = Buffer.allocUnsafeSlow(2 * maxBlockBytes);

/** Encodes and frames a block. The result is valid until the next call, which suffices because batches copy it. */
export function encodeBlock(storedKey: Uint8Array, records: readonly StateRecord[], seed: number): Buffer {
  const length = records.reduce((bytes, record) => bytes + bytesInBlock(record), frameHeaderBytes);
  const framed = length <= scratch.length ? scratch.subarray(0, length) : Buffer.allocUnsafe(length);
  let offset = frameHeaderBytes;
  for (const { key, value } of records) {
    offset = framed.writeUInt32BE(key.length, offset);
    offset = framed.writeUInt32BE(value.length, offset);
    framed.set(key, offset);
    framed.set(value, offset + key.length);
    offset += key.length + value.length;
  }
  return sealFrame(storedKey, framed, seed);
}

/** Decodes an unframed block. The records are views into it. */
export function decodeBlock(block: Uint8Array): StateRecord[] {
  const bytes = asBuffer(block);
  const records: StateRecord[] = [];
  for (let offset = 0; offset < bytes.length; ) {
    const valueOffset = offset + recordHeaderBytes + bytes.readUInt32BE(offset);
    const end = valueOffset + bytes.readUInt32BE(offset + 4);
    records.push({
      key: bytes.subarray(offset + recordHeaderBytes, valueOffset),
      value: bytes.subarray(valueOffset, end),
    });
    offset = end;
  }
  return records;
}

// A tombstone list identifies removed records that are still stored in their blocks: { revision u64, part u32 } for
// each. Lists are immutable. A tombstone for a record that is no longer stored has no effect.

const tombstoneBytes = 12;
const wordSize = 2 ** 32;

/** Encodes and frames a list. `pairs` alternates revision and part. */
export function encodeTombstones(storedKey: Uint8Array, pairs: readonly number[], seed: number): Buffer {
  const framed = Buffer.allocUnsafe(frameHeaderBytes + (pairs.length / 2) * tombstoneBytes);
  let offset = frameHeaderBytes;
  for (let pair = 0; pair < pairs.length; pair += 2) {
    const revision = pairs[pair]!;
    offset = framed.writeUInt32BE(Math.floor(revision / wordSize), offset);
    offset = framed.writeUInt32BE(revision % wordSize, offset);
    offset = framed.writeUInt32BE(pairs[pair + 1]!, offset);
  }
  return sealFrame(storedKey, framed, seed);
}

/** Decodes an unframed list into alternating revisions and parts. */
export function decodeTombstones(list: Uint8Array): number[] {
  const reader = new FieldReader(asBuffer(list));
  const pairs: number[] = [];
  while (reader.left > 0) pairs.push(reader.u64(), reader.u32());
  return pairs;
}

/** A set of (revision, part) pairs. Almost every revision has one part, but some have thousands. */
export class TombstoneSet {
  readonly #parts = new Map<number, number | Set<number>>();

  get size(): number {
    return this.#parts.size;
  }

  add(revision: number, part: number): void {
    const parts = this.#parts.get(revision);
    if (parts === undefined) this.#parts.set(revision, part);
    else if (typeof parts === 'number') this.#parts.set(revision, new Set([parts, part]));
    else parts.add(part);
  }

  has(revision: number, part: number): boolean {
    const parts = this.#parts.get(revision);
    return typeof parts === 'object' ? parts.has(part) : parts === part;
  }
}
