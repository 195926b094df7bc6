// Estimates the event loop time that a write costs each member, which bounds how many can be in flight.
import { type ClientOperation, savedBytesOf } from '@conclave/protocol';
import { admissionLimits } from './limits.ts';

/** Estimated costs in milliseconds. */
export const costMs = {
  /** Replicating, syncing and applying a small put or delete. */
  write: 0.05,
  writtenByte: 0.000_02,
  /** One compare or operation in a transaction. */
  step: 0.02,
  /** Returning the largest value from memory. */
  recentValue: 1,
  /** Reading and verifying one byte of a value that is only on disk. */
  storedByte: 0.000_008,
} as const;

/** Estimates the cost of a command whose operation is `bytes` long when encoded. */
export function writeCostMs(bytes: number, steps: number): number {
  return costMs.write + bytes * costMs.writtenByte + steps * costMs.step;
}

/** Extra steps charged for a session, lease or lock operation, because each updates several tables. */
export const bookkeepingSteps = 3;

/** Steps charged for each key in a deleted range, which takes 2 to 4 µs. */
export const stepsPerDeletion = 0.15;

/** Steps charged for each further lock of a request, which may notify 64 holders. */
const stepsPerClaim = 8;

/** Returns how much more work than a put of its encoded size it is to apply `operation`, in steps. */
export function stepsOf(operation: ClientOperation): number {
  // A compressed value counts with its real size, because reviews and watches unpack it.
  return countSteps(operation) + (savedBytesOf(operation) * costMs.writtenByte) / costMs.step;
}

function countSteps(operation: ClientOperation): number {
  if (operation.type === 'put' || operation.type === 'delete') return 0;
  if ('claims' in operation) return bookkeepingSteps + 1 + stepsPerClaim * (operation.claims.length - 1);
  if (operation.type !== 'txn') return bookkeepingSteps;
  return operation.compares.length + Math.max(stepsOfBranch(operation.then), stepsOfBranch(operation.else));
}

function stepsOfBranch(branch: readonly ClientOperation[]): number {
  return branch.reduce((sum, step) => sum + 1 + (step.type === 'txn' ? countSteps(step) : 0), 0);
}

/** Returns what a write takes from the pool `writes`. Every member produces its response, so that counts as well. */
export function writeWindowUs(workMs: number, responseBytes: number): number {
  return Math.min(Math.ceil(1_000 * (workMs + responseBytes * costMs.writtenByte)), admissionLimits.maxWriteUs);
}
