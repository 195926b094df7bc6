// Converts between the puts of an operation and their compressed values (docs/decisions/compression.md).

import { type Compressed, compress, decompress, isFrameOf, isWorthCompressing } from './compression.ts';
import { ProtocolError } from './error.ts';
import type { Put } from './operations/keys.ts';
import type { Operation } from './operations/operation.ts';
import type { Txn, TxnOperation } from './operations/txn.ts';

/** Returns the puts of an operation, in both branches. */
export function putsOf(operation: Operation): Put[] {
  if (operation.type !== 'txn') return operation.type === 'put' ? [operation] : [];
  return [...operation.then, ...operation.else].filter((step) => step.type === 'put');
}

function mapPuts(operation: Put | Txn, map: (put: Put) => Put): Put | Txn {
  if (operation.type === 'put') return map(operation);
  const mapStep = (step: TxnOperation): TxnOperation => (step.type === 'put' ? map(step) : step);
  return { ...operation, then: operation.then.map(mapStep), else: operation.else.map(mapStep) };
}

/** Returns the value in the form in which it is stored. Its `length` is the real size, and costs no unpacking. */
export function storedValueOf(put: Put): Uint8Array | Compressed {
  return put.compressed ?? put.value;
}

/** Returns by how many bytes the operation's values would grow if they were unpacked. */
export function savedBytesOf(operation: Operation): number {
  let bytes = 0;
  for (const { compressed } of putsOf(operation)) if (compressed) bytes += compressed.length - compressed.frame.length;
  return bytes;
}

/** Replaces the values that are worth it with their frames. Returns `null` if there is none. */
export function compressValues(operation: Operation): { lengths: number[]; operation: Put | Txn } | null {
  if (operation.type !== 'put' && operation.type !== 'txn') return null;
  const lengths: number[] = [];
  const withFrames = mapPuts(operation, (put) => {
    const frame = isWorthCompressing(put.value) ? compress(put.value) : null;
    lengths.push(frame === null ? 0 : put.value.length);
    return frame === null ? put : { ...put, value: frame };
  });
  return lengths.some((length) => length > 0) ? { lengths, operation: withFrames } : null;
}

/**
 * The reverse of `compressValues`. A put unpacks its value when that is first read, which most members never do.
 * @throws INVALID_ARGUMENT
 */
export function restoreValues(operation: Operation, lengths: readonly number[]): Put | Txn {
  if ((operation.type !== 'put' && operation.type !== 'txn') || putsOf(operation).length !== lengths.length)
    throw new ProtocolError('INVALID_ARGUMENT', 'operation: packed needs a put or a txn, and a length for each put');
  let next = 0;
  return mapPuts(operation, (put) => {
    const compressed = { frame: put.value, length: lengths[next++]! };
    if (compressed.length === 0) return put;
    if (!isFrameOf(compressed)) {
      const message = `operation: ${compressed.length} bytes must not be packed into ${compressed.frame.length}`;
      throw new ProtocolError('INVALID_ARGUMENT', message);
    }
    let value: Uint8Array | undefined;
    return {
      ...put,
      compressed,
      get value() {
        return (value ??= decompress(compressed));
      },
    };
  });
}

/**
 * Unpacks each value once. It must pass before the operation enters the log, because nothing later can refuse it.
 * @throws INVALID_ARGUMENT
 */
export function verifyValues(operation: Operation): void {
  for (const compressed of putsOf(operation).flatMap((put) => put.compressed ?? [])) {
    try {
      // Reading `put.value` would keep the result for as long as the request waits.
      decompress(compressed);
    } catch (error) {
      const message = `operation: cannot decompress ${compressed.length} bytes: ${(error as Error).message}`;
      throw new ProtocolError('INVALID_ARGUMENT', message);
    }
  }
}
