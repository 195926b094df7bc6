// The records of a queue in the state store, numbered from 1.
import type { StateStore } from '../../src/storage.ts';

/** Holds the key of the newest record. */
export const headKey: Uint8Array = Uint8Array.of(0xff);

export function queueKey(number: number): Uint8Array {
  const key = Buffer.alloc(4);
  key.writeUInt32BE(number);
  return key;
}

export function queueValue(number: number): Buffer {
  return Buffer.alloc(65_536, queueKey(number));
}

/** Returns the number of the newest record, or 0 if there is none. */
export function readHead(state: StateStore): number {
  const key = state.get(headKey);
  return key === null ? 0 : Buffer.from(key).readUInt32BE();
}
