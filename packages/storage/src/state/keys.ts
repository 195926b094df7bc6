import { maxKeyBytes } from '../bounds.ts';
import { FieldReader, FieldWriter } from '../encoding.ts';
import { historyKeyBytes, historyPrefix } from '../storage.ts';
import { throwMisuse } from '../storage-error.ts';

// Keys in the state database:
//
//     c                   the checkpoint record
//     d + key             one record of the state machine
//     p + first key       a block of history records
//     m + sequence u64    a list of tombstones for history records

const recordPrefix = 'd'.charCodeAt(0);
const blockPrefix = 'p'.charCodeAt(0);
const tombstonesPrefix = 'm'.charCodeAt(0);

const wordSize = 2 ** 32;

export const checkpointKey: Buffer = Buffer.from('c', 'latin1');

export function dataKey(key: Uint8Array): Buffer {
  return prefixed(recordPrefix, key);
}

export function blockKey(first: Uint8Array): Buffer {
  return prefixed(blockPrefix, first);
}

export function tombstonesKey(sequence: number): Buffer {
  return new FieldWriter(9).u8(tombstonesPrefix).u64(sequence).buffer;
}

export function tombstonesSequence(stored: Uint8Array): number {
  return new FieldReader(stored, 1).u64();
}

/** Returns a view of the key without its prefix. */
export function stripPrefix(stored: Uint8Array): Uint8Array {
  return stored.subarray(1);
}

/** Returns the revision in a history key. Records of the same revision differ in their part. */
export function historyRevision(key: Uint8Array): number {
  return read32(key, 1) * wordSize + read32(key, 5);
}

export function historyPart(key: Uint8Array): number {
  return read32(key, 9);
}

export function historyKey(revision: number, part: number): Buffer {
  return new FieldWriter(historyKeyBytes).u8(historyPrefix).u64(revision).u32(part).buffer;
}

function read32(bytes: Uint8Array, offset: number): number {
  return ((bytes[offset]! << 24) | (bytes[offset + 1]! << 16) | (bytes[offset + 2]! << 8) | bytes[offset + 3]!) >>> 0;
}

export function isHistoryKey(key: Uint8Array): boolean {
  return key[0] === historyPrefix;
}

/** A range of LevelDB keys that holds consecutive records. */
export interface KeyRange {
  readonly gte: Buffer;
  readonly lt: Buffer;
  readonly isHistory: boolean;
}

const emptyKey = new Uint8Array(0);
const historyStart = Uint8Array.of(historyPrefix);
const historyEnd = Uint8Array.of(historyPrefix + 1);

export const blocksRange: KeyRange = { gte: blockKey(emptyKey), lt: Buffer.of(blockPrefix + 1), isHistory: true };
export const tombstonesRange: KeyRange = {
  gte: Buffer.of(tombstonesPrefix),
  lt: Buffer.of(tombstonesPrefix + 1),
  isHistory: false,
};

/**
 * Maps a range of record keys to LevelDB ranges, in record order: before the history, the history blocks, and after the
 * history. The block that holds the first record may start before the returned range.
 */
export function storedRanges(from: Uint8Array = emptyKey, to: Uint8Array | null = null): KeyRange[] {
  const [low, high] = [dataKey(from), to === null ? Buffer.of(recordPrefix + 1) : dataKey(to)];
  const [first, end] = [dataKey(historyStart), dataKey(historyEnd)];
  const blocks = {
    gte: blockKey(stripPrefix(maxKey(low, first))),
    lt: blockKey(stripPrefix(minKey(high, end))),
    isHistory: true,
  };
  return [
    { gte: low, lt: minKey(high, first), isHistory: false },
    blocks,
    { gte: maxKey(low, end), lt: high, isHistory: false },
  ].filter(({ gte, lt }) => Buffer.compare(gte, lt) < 0);
}

function minKey(a: Buffer, b: Buffer): Buffer {
  return Buffer.compare(a, b) < 0 ? a : b;
}

function maxKey(a: Buffer, b: Buffer): Buffer {
  return Buffer.compare(a, b) < 0 ? b : a;
}

function prefixed(prefix: number, key: Uint8Array): Buffer {
  if (key.length > maxKeyBytes) throwMisuse(`key has ${key.length} bytes, limit is ${maxKeyBytes}`);
  return new FieldWriter(1 + key.length).u8(prefix).bytes(key).buffer;
}
