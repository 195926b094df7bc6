import { maxKeyBytes } from '../bounds.ts';
import { FieldReader, FieldWriter } from '../bytes.ts';
import { historyKeyBytes, historyPrefix } from '../storage.ts';
import { throwMisuse } from '../storage-error.ts';

// The state's LevelDB has four kinds of keys: `c`, the checkpoint record; `d` with a key of the state machine, one record; `p` with the key of
// its first record, a pack; `m` with a number u64, a list of records that were removed and stand in their packs still.

const recordPrefix = 'd'.charCodeAt(0);
const packPrefix = 'p'.charCodeAt(0);
const marksPrefix = 'm'.charCodeAt(0);

const wordSize = 2 ** 32;

export const checkpointKey: Buffer = Buffer.from('c', 'latin1');

export function dataKey(key: Uint8Array): Buffer {
  return prefixed(recordPrefix, key);
}

export function packKey(first: Uint8Array): Buffer {
  return prefixed(packPrefix, first);
}

export function marksKey(sequence: number): Buffer {
  return new FieldWriter(9).u8(marksPrefix).u64(sequence).buffer;
}

export function sequenceOfMarks(stored: Uint8Array): number {
  return new FieldReader(stored, 1).u64();
}

/** The state machine's part, as a view. */
export function keyOfData(stored: Uint8Array): Uint8Array {
  return stored.subarray(1);
}

/** Of a record of a history. Records that were made together share their number, and differ in their part. */
export function historyNumber(key: Uint8Array): number {
  return read32(key, 1) * wordSize + read32(key, 5);
}

export function historyPart(key: Uint8Array): number {
  return read32(key, 9);
}

export function historyKey(number: number, part: number): Buffer {
  return new FieldWriter(historyKeyBytes).u8(historyPrefix).u64(number).u32(part).buffer;
}

function read32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
}

/** Then the record stands in a pack, unless an earlier release wrote it. */
export function isOfHistory(key: Uint8Array): boolean {
  return key[0] === historyPrefix;
}

/** Neighbouring keys of LevelDB whose records are neighbours, too. */
export interface Stretch {
  readonly gte: Buffer;
  readonly lt: Buffer;
  readonly isPacked: boolean;
}

const none = new Uint8Array(0);
const firstPacked = Uint8Array.of(historyPrefix);
const behindPacked = Uint8Array.of(historyPrefix + 1);

/** All packs. */
export const packsStretch: Stretch = { gte: packKey(none), lt: Buffer.of(packPrefix + 1), isPacked: true };
/** All lists of what was removed from packs. */
export const marksStretch: Stretch = { gte: Buffer.of(marksPrefix), lt: Buffer.of(marksPrefix + 1), isPacked: false };

/**
 * Where the records from one key to another stand, in their order: those before the packs, among them what earlier releases wrote of what
 * stands in packs now; the packs; the others. A pack that holds the first record may begin in front of it.
 */
export function stretches(from: Uint8Array = none, to: Uint8Array | null = null): Stretch[] {
  const [low, high] = [dataKey(from), to === null ? Buffer.of(recordPrefix + 1) : dataKey(to)];
  const [first, behind] = [dataKey(firstPacked), dataKey(behindPacked)];
  const packed = {
    gte: packKey(keyOfData(later(low, first))),
    lt: packKey(keyOfData(earlier(high, behind))),
    isPacked: true,
  };
  return [
    { gte: low, lt: earlier(high, behind), isPacked: false },
    packed,
    { gte: later(low, behind), lt: high, isPacked: false },
  ].filter(({ gte, lt }) => Buffer.compare(gte, lt) < 0);
}

function earlier(a: Buffer, b: Buffer): Buffer {
  return Buffer.compare(a, b) < 0 ? a : b;
}

function later(a: Buffer, b: Buffer): Buffer {
  return Buffer.compare(a, b) < 0 ? b : a;
}

function prefixed(prefix: number, key: Uint8Array): Buffer {
  if (key.length > maxKeyBytes) throwMisuse(`a key of ${key.length} bytes; the limit is ${maxKeyBytes}`);
  return new FieldWriter(1 + key.length).u8(prefix).bytes(key).buffer;
}
