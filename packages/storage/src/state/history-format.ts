// Formats of history blocks and tombstone lists. Both are framed like any other value (frame.ts).
//
// A block stores consecutive records as one LevelDB value, so they share the overhead of one write and one checksum: {
// key length u32, value length u32, key, value } for each record, in key order.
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
  let at = frameHeaderBytes;
  for (const { key, value } of records) {
    at = framed.writeUInt32BE(key.length, at);
    at = framed.writeUInt32BE(value.length, at);
    framed.set(key, at);
    framed.set(value, at + key.length);
    at += key.length + value.length;
  }
  return sealFrame(storedKey, framed, seed);
}

/** Decodes an unframed block. The records are views into it. */
export function decodeBlock(block: Uint8Array): StateRecord[] {
  const bytes = asBuffer(block);
  const records: StateRecord[] = [];
  for (let at = 0; at < bytes.length; ) {
    const valueAt = at + recordHeaderBytes + bytes.readUInt32BE(at);
    const end = valueAt + bytes.readUInt32BE(at + 4);
    records.push({ key: bytes.subarray(at + recordHeaderBytes, valueAt), value: bytes.subarray(valueAt, end) });
    at = end;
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
  let at = frameHeaderBytes;
  for (let pair = 0; pair < pairs.length; pair += 2) {
    const revision = pairs[pair]!;
    at = framed.writeUInt32BE(Math.floor(revision / wordSize), at);
    at = framed.writeUInt32BE(revision % wordSize, at);
    at = framed.writeUInt32BE(pairs[pair + 1]!, at);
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

/** A set of (revision, part) pairs. Almost every revision has one part, but some have 100,000. */
export class TombstoneSet {
  readonly #parts = new Map<number, number | Set<number>>();

  get size(): number {
    return this.#parts.size;
  }

  add(revision: number, part: number): void {
    const known = this.#parts.get(revision);
    if (known === undefined) this.#parts.set(revision, part);
    else if (typeof known === 'number') this.#parts.set(revision, new Set([known, part]));
    else known.add(part);
  }

  has(revision: number, part: number): boolean {
    const parts = this.#parts.get(revision);
    return typeof parts === 'object' ? parts.has(part) : parts === part;
  }
}
