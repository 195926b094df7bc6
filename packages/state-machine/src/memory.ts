// Estimates the memory that the state takes. Unlike the size of the heap, the estimate includes no garbage, and falls
// as soon as data is removed. It leaves out the tables that are small even when full, such as the access rules.
import type { Command, FairShare, Operation } from '@conclave/protocol';
import { unknownFlow } from './bounds.ts';
import { itemBytes } from './item-bytes.ts';
import type { State } from './state.ts';

/** The parts of the state that the estimate reads. */
export type MemoryCounts = Pick<State, 'idempotencyKeys' | 'keys' | 'leases' | 'shares'>;

export interface MemoryUse {
  /** Memory of everything that compaction cannot free. */
  readonly liveBytes: number;
  /** Memory of old versions and deleted keys. */
  readonly historyBytes: number;
}

export function estimateMemory(counts: MemoryCounts): MemoryUse {
  const { liveBytes, totalBytes } = counts.keys;
  return { liveBytes: liveBytes + sumTables(counts, ({ taken }) => taken), historyBytes: totalBytes - liveBytes };
}

/** Estimates the memory of the leases, sessions, locks and cached responses of the client that pays for a command. */
export function estimateClientMemory(counts: MemoryCounts, { flow, identity }: Command): number {
  const { client } = (identity.by === 'session' ? counts.leases.get(identity.session)?.flow : flow) ?? unknownFlow;
  return sumTables(counts, (table) => table.heldBy(client));
}

/** Returns whether a command ends a lock request of its session, which frees more memory than its response takes. */
export function endsLockRequest({ leases }: MemoryCounts, { identity }: Command, operation: Operation): boolean {
  if (identity.by !== 'session' || (operation.type !== 'lockRelease' && operation.type !== 'lockCancel')) return false;
  const request = leases.get(identity.session)?.session?.requests.get(operation.sequence);
  if (request === undefined) return false;
  if (operation.type === 'lockCancel') return true;
  // A release keeps the lock if its successor is not waiting.
  return !request.isWaiting && request.fence === operation.fence && operation.successor === null;
}

function sumTables({ idempotencyKeys, shares }: MemoryCounts, read: (table: FairShare) => number): number {
  const responseBytes = read(shares.responseRecords) * itemBytes.response + read(shares.responses);
  return read(shares.leaseBytes) + read(shares.lockBytes) + read(idempotencyKeys.bytes) + responseBytes;
}
