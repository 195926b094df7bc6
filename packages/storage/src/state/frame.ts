// Every state value in LevelDB is framed as: format u8 | crc u32 | value.
//
// LevelDB returns corrupt values unchecked, and accepts a table from another database if its size matches. The CRC-32
// therefore covers the store UUID, the generation and the key as well as the value. That also detects a value under the
// wrong key, from another member, or from a replaced state.
import { crc32 } from '@node-rs/crc32';
import { asBuffer, FieldWriter, uuidBytes } from '../encoding.ts';
import { asStorageError, StorageError } from '../storage-error.ts';

const format = 1;
const frameHeaderBytes = 5;

/** Returns the CRC seed for all values in one state generation. */
export function frameSeed(storeUuid: string, generation: number): number {
  return crc32(new FieldWriter(20).bytes(uuidBytes(storeUuid)).u32(generation).buffer);
}

/** Allocating a buffer for each history block would cost more than copying it. */
const scratch = Buffer.allocUnsafeSlow(131_072);

/** The result is valid until the next call, which suffices because LevelDB's batches copy it. */
export function frameValue(key: Uint8Array, value: Uint8Array, seed: number): Buffer {
  const length = frameHeaderBytes + value.length;
  const framed = length <= scratch.length ? scratch.subarray(0, length) : Buffer.allocUnsafe(length);
  framed.set(value, frameHeaderBytes);
  framed[0] = format;
  framed.writeUInt32BE(checksum(key, value, seed), 1);
  return framed;
}

/** Returns a view of the value, or `null` if the frame is corrupt. */
export function unframeValue(key: Uint8Array, framed: Uint8Array, seed: number): Buffer | null {
  const bytes = asBuffer(framed);
  if (bytes.length < frameHeaderBytes || bytes[0] !== format) return null;
  const value = bytes.subarray(frameHeaderBytes);
  return bytes.readUInt32BE(1) === checksum(key, value, seed) ? value : null;
}

function checksum(key: Uint8Array, value: Uint8Array, seed: number): number {
  return crc32(value, crc32(key, seed));
}

export function throwReadError(error: unknown): never {
  throw asStorageError(error, 'Reading the state failed');
}

/** Returns the value in a frame, or throws `corrupt`. */
export function verifyValue(key: Uint8Array, stored: Uint8Array, seed: number): Uint8Array {
  const value = unframeValue(key, stored, seed);
  if (value !== null) return value;
  throw damagedValue(key);
}

export function damagedValue(key: Uint8Array): StorageError {
  return new StorageError('corrupt', `In the state, the value of the key 0x${key.toHex()} is damaged`);
}
