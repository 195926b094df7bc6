// Estimates the memory that the state takes. Unlike the size of the heap, the estimate includes no garbage, and falls
// as soon as data is removed. It leaves out the tables that are small even when full, such as the quotas.
import { type Command, type Identity, type Operation, putsOf, unnumbered } from '@conclave/protocol';
import { maxCachedResponseBytes, maxIdempotentResponseBytes, unknownFlow } from './bounds.ts';
import { itemBytes } from './item-bytes.ts';
import { prepaidResponses } from './sessions/lease.ts';
import type { State } from './state.ts';

/** The parts of the state that the estimate reads. */
export type MemoryCounts = Pick<State, 'keys' | 'leases' | 'prefixQuotas' | 'rules' | 'shares' | 'sweeper'>;

export interface MemoryUse {
  /** Memory of everything that compaction cannot free. */
  readonly liveBytes: number;
  /** Memory of old versions and deleted keys. */
  readonly historyBytes: number;
}

export function estimateMemory({ keys, rules, shares }: MemoryCounts): MemoryUse {
  const keyBytes = keys.liveBytes + keys.namespaces.size * itemBytes.key;
  const liveBytes = keyBytes + shares.sessionMemory.taken + shares.dataMemory.taken + rules.current.memoryBytes;
  return { liveBytes, historyBytes: keys.totalBytes - keys.liveBytes };
}

/** A client, and the memory that is charged to it. */
export interface Payer {
  readonly client: string;
  /** Its sessions with their locks and results, its plain leases and its idempotency keys. */
  readonly bytes: number;
  /** Its sessions with their locks and results. */
  readonly sessionBytes: number;
}

export function describePayer({ shares }: MemoryCounts, client: string): Payer {
  const sessionBytes = shares.sessionMemory.heldBy(client);
  return { client, bytes: sessionBytes + shares.dataMemory.heldBy(client), sessionBytes };
}

/** Returns the client that pays for a command. */
export function findPayer(counts: MemoryCounts, { flow, identity }: Command): Payer {
  const { client } = (identity.by === 'session' ? counts.leases.get(identity.session)?.flow : flow) ?? unknownFlow;
  return describePayer(counts, client);
}

/** The results of this many steps without keys or values fit into `smallResponseBytes`. */
const maxSmallSteps = 8;

/** Returns the size to which the state can inflate the cached response of a command. */
export function maxInflatedResponseBytes(identity: Identity, operation: Operation): number {
  if (identity.by === 'none' || (stepsOf(operation).length <= maxSmallSteps && !returnsEntries(operation))) return 0;
  return identity.by === 'key' ? maxIdempotentResponseBytes : maxCachedResponseBytes;
}

/** Returns the most memory that the cached responses of a command can add to what its session has prepaid. */
export function estimateResponseMemory(counts: MemoryCounts, { identity }: Command, operation: Operation): number {
  if (identity.by === 'none') return 0;
  let bytes = maxInflatedResponseBytes(identity, operation);
  if (identity.by === 'key') return itemBytes.response + identity.key.length + bytes;

  const session = counts.leases.get(identity.session)?.session ?? null;
  if (session === null) return 0;
  const start = Math.max(identity.acknowledgedBelow, session.acknowledgedBelow);
  // A cancel that overtakes its acquire also caches a response for that.
  for (const sequence of [identity.sequence, operation.type === 'lockCancel' ? operation.sequence : unnumbered]) {
    const isPaid = sequence < start + prepaidResponses || session.responses.get(sequence) !== undefined;
    if (sequence !== unnumbered && !isPaid)
      bytes += itemBytes.response + 2 * (sequence - start) * itemBytes.responseSlot;
  }
  return bytes;
}

/** Returns the most memory that the puts of an operation can add. */
export function estimateKeyMemory(operation: Operation): number {
  return putsOf(operation).reduce((sum, { key }) => sum + itemBytes.key + itemBytes.version + key.length, 0);
}

function stepsOf(operation: Operation): readonly Operation[] {
  return operation.type === 'txn' ? [...operation.then, ...operation.else] : [operation];
}

export function returnsEntries(operation: Operation): boolean {
  return stepsOf(operation).some((step) => step.type === 'range' || ('returnPrevious' in step && step.returnPrevious));
}
