// Admission control counts work in milliseconds of event loop time. Synchronous work is measured directly. This file
// estimates work that is deferred, batched or done on other members.
import type { ClientOperation } from '@conclave/protocol';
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
  /** Confirming and serving a small read. */
  read: 0.02,
  /** Renewing or querying one lease on the leader, or checking one hold there. */
  lease: 0.002,
  /** Signing or verifying a JWT. */
  jwt: 0.3,
  /** Encoding and sending one byte to a client. */
  sentByte: 0.000_005,
  /** Passing one revision to one watch. */
  notification: 0.001,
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

/** Returns how much more work than a put it is to apply `operation`, in steps. */
export function stepsOf(operation: ClientOperation): number {
  if (operation.type === 'put' || operation.type === 'delete') return 0;
  if ('claims' in operation) return bookkeepingSteps + 1 + stepsPerClaim * (operation.claims.length - 1);
  if (operation.type !== 'txn') return bookkeepingSteps;
  return operation.compares.length + Math.max(stepsOfBranch(operation.then), stepsOfBranch(operation.else));
}

function stepsOfBranch(branch: readonly ClientOperation[]): number {
  return branch.reduce((sum, step) => sum + 1 + (step.type === 'txn' ? stepsOf(step) : 0), 0);
}

/** Returns what a write takes from the pool `writes`. Every member produces its response, so that counts as well. */
export function writeWindowUs(workMs: number, responseBytes: number): number {
  return Math.min(Math.ceil(1_000 * (workMs + responseBytes * costMs.writtenByte)), admissionLimits.maxWriteUs);
}
