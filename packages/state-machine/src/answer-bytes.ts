import { type Delete, limits, type Operation, type Range } from '@conclave/protocol';
import { overheadBytes } from './bounds.ts';
import { latin1Of, spanOf } from './keys/key-bytes.ts';
import { type KeyNode, versionAt } from './keys/key-version.ts';
import { type Lock, lockKey } from './locks/lock.ts';
import type { State } from './state.ts';

/** A range with more entries is not added up: it counts as a full answer. */
const maxEntries = 64;

/** The count in the answer of a range takes as long as reading so many bytes. */
const countBytes = 1_024;

/** One lease or lock in a list: its name or metadata, and numbers. */
const maxListedBytes = 1_280;

/**
 * Estimates how large the answer to `operation` is, from the index alone. The estimate is not too low for the present
 * state, and it is `limits.maxRangeBytes` or more for everything that may take long to read, or to apply.
 */
export function answerBytes(state: State, operation: Operation): number {
  const { type } = operation;
  if (type === 'range') return rangeBytes(state, operation);
  if (type === 'put' && operation.returnPrevious) return rangeBytes(state, allOf({ key: operation.key, end: null }));
  if (type === 'delete') return deleteBytes(state, operation);
  if (type === 'txn') return Math.max(sum(state, operation.then), sum(state, operation.else));
  if (type === 'history') return limits.maxRangeBytes;
  if (type === 'leaseKeys') return listBytes(operation.limit, state.leases.get(operation.lease)?.keys.size ?? 0);
  if (type === 'leases') return listBytes(operation.limit, state.leases.size);
  if (type === 'locks') return listBytes(operation.limit, state.locks.size);
  if (type === 'lock') return requestsBytes(state.locks.get(lockKey(operation.name)));
  return overheadBytes;
}

/** Without previous entries the answer is small, but to delete many keys takes long as well. */
function deleteBytes(state: State, { range, returnPrevious }: Delete): number {
  if (range.end === null && !returnPrevious) return overheadBytes;
  return rangeBytes(state, { ...allOf(range), keysOnly: !returnPrevious });
}

function sum(state: State, steps: readonly Operation[]): number {
  let bytes = 0;
  for (const step of steps) if (bytes < limits.maxRangeBytes) bytes += answerBytes(state, step);
  return bytes;
}

function allOf(range: Range['range']): Range {
  const all = { limit: 0, order: 'ascending', keysOnly: false, countOnly: false, modifiedSince: null } as const;
  return { type: 'range', range, revision: null, ...all };
}

function rangeBytes({ counters, keys }: State, { countOnly, keysOnly, limit, order, range, revision }: Range): number {
  const at = revision ?? counters.revision;
  let bytes = overheadBytes;
  const add = (node: KeyNode): void => {
    bytes += overheadBytes + node.key.length + (keysOnly ? 0 : (versionAt(node, at)?.valueBytes ?? 0));
  };
  if (range.end === null) {
    const node = keys.get(latin1Of(range.key));
    if (node !== undefined && !countOnly) add(node);
    return bytes;
  }
  // The keys of an older revision must be looked for, even to count them.
  if (at < counters.revision) return limits.maxRangeBytes;
  if (countOnly) return countBytes;
  const span = spanOf(range);
  let left = limit === 0 || limit > maxEntries ? keys.count(span) : limit;
  if (left > maxEntries) return limits.maxRangeBytes;
  const visit = (node: KeyNode): boolean => {
    add(node);
    return --left > 0;
  };
  if (order === 'ascending') keys.forEach(span, visit, true);
  else keys.forEachDescending(span, visit, true);
  return countBytes + bytes;
}

function listBytes(limit: number, count: number): number {
  return overheadBytes + Math.min(limit === 0 ? limits.maxListEntries : limit, count) * maxListedBytes;
}

function requestsBytes(lock: Lock | undefined): number {
  const requests = lock === undefined ? 0 : lock.holders.size + lock.queue.size;
  return overheadBytes + requests * overheadBytes;
}
