import { maxKeyBytes } from '../bounds.ts';
import { FieldWriter } from '../encoding.ts';
import { throwMisuse } from '../storage-error.ts';

// Keys in the state database:
//
//     b + number u32      the summary of a blob file
//     c                   the checkpoint record
//     d + key             one record of the state machine

const summaryPrefix = 'b'.charCodeAt(0);
const recordPrefix = 'd'.charCodeAt(0);

export const checkpointKey: Buffer = Buffer.from('c', 'latin1');

export const summaryRange: { readonly gte: Buffer; readonly lt: Buffer } = {
  gte: Buffer.of(summaryPrefix),
  lt: Buffer.of(summaryPrefix + 1),
};

export function summaryKey(number: number): Buffer {
  return new FieldWriter(5).u8(summaryPrefix).u32(number).buffer;
}

export function dataKey(key: Uint8Array): Buffer {
  if (key.length > maxKeyBytes) throwMisuse(`key has ${key.length} bytes, limit is ${maxKeyBytes}`);
  return new FieldWriter(1 + key.length).u8(recordPrefix).bytes(key).buffer;
}

/** Returns a view of the key without its prefix. */
export function stripPrefix(stored: Uint8Array): Uint8Array {
  return stored.subarray(1);
}

/** Returns the range of LevelDB keys that holds the records at or after a key. */
export function storedRange(from: Uint8Array): { gte: Buffer; lt: Buffer } {
  return { gte: dataKey(from), lt: Buffer.of(recordPrefix + 1) };
}
