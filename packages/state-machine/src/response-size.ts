import {
  type Compare,
  type Delete,
  limits,
  maxProcessCharacters,
  type Operation,
  type Range,
  rangeQuery,
  type Txn,
} from '@conclave/protocol';
import { maxExplainedHolders, overheadBytes } from './bounds.ts';
import { spanOf } from './encoding/key-bytes.ts';
import { type Lock, lockKey } from './locks/lock.ts';
import type { Version } from './mvcc/version.ts';
import type { State } from './state.ts';

/** Ranges with more entries are not summed. They count as a maximum-size response. */
const maxEntries = 64;

/** Cost of counting the keys in a range, expressed as bytes read. */
const countBytes = 1_024;

/** Upper bound on the size of a principal and the name of a process. */
const requesterBytes = limits.maxPrincipalBytes + 4 * maxProcessCharacters;

/** Upper bound on the size of one lease or lock in a list. */
const maxListedBytes = 1_280 + requesterBytes;

/**
 * Estimates the size of the response from the index alone. An estimate below `limits.maxRangeBytes` is an upper bound
 * for the current state. Operations that may be slow to read or apply count as at least that much.
 */
export function estimateResponseBytes(state: State, operation: Operation): number {
  const { type } = operation;
  if (type === 'range') return rangeBytes(state, operation);
  if (type === 'put' && operation.returnPrevious)
    return rangeBytes(state, rangeQuery({ key: operation.key, end: null }));
  if (type === 'delete') return deleteBytes(state, operation);
  if (type === 'txn') return txnBytes(state, operation);
  if (type === 'rules') return state.rules.current.maxEncodedBytes;
  if (type === 'history' || type === 'quotas' || type === 'namespacesInUse') return limits.maxRangeBytes;
  // Even the smallest page sorts all keys of the lease.
  if (type === 'leaseKeys') return listBytes(0, state.leases.get(operation.lease)?.keys.size ?? 0);
  if (type === 'namespaces') return listBytes(0, state.prefixQuotas.size);
  if (type === 'lostHolds') return overheadBytes + Math.min(state.lostHolds.bytes, limits.maxRangeBytes);
  if (type === 'leases') return listBytes(operation.limit, state.leases.size);
  if (type === 'locks') return listBytes(operation.limit, state.locks.size);
  if (type === 'lock') return requestsBytes(state.locks.get(lockKey(operation.name)));
  return overheadBytes;
}

/** Returns how many keys the ranges of an operation would delete now, or look at before it fails. */
export function estimateDeletions(state: State, operation: Operation): number {
  if (operation.type === 'delete' && operation.range.end !== null)
    return Math.min(state.keys.count(spanOf(operation.range)), state.clusterQuotas.deleteKeys);
  if (operation.type !== 'txn') return 0;
  const sum = (steps: readonly Operation[]): number => {
    let keys = 0;
    for (const step of steps) keys += estimateDeletions(state, step);
    return Math.min(keys, state.clusterQuotas.deleteKeys);
  };
  return Math.max(sum(operation.then), sum(operation.else));
}

/** Compares return nothing, but they can take longer than the largest response. */
function txnBytes(state: State, txn: Txn): number {
  let compared = 0;
  for (const compare of txn.compares) compared += comparedBytes(state, compare);
  const slowBytes = compared > limits.maxRangeBytes ? limits.maxRangeBytes : 0;
  return Math.max(slowBytes, sumResponseBytes(state, txn.then), sumResponseBytes(state, txn.else));
}

function comparedBytes({ locks }: State, compare: Compare): number {
  if (compare.target === 'count') return countBytes;
  if (compare.target === 'lock' && compare.holder === null) {
    return overheadBytes * (locks.get(lockKey(compare.name))?.holders.size ?? 0);
  }
  if (compare.target !== 'value') return 0;
  // The value can grow before the compare is applied. A test for equality reads it only if the lengths are equal.
  return compare.relation === '=' || compare.relation === '!=' ? compare.operand.length : limits.maxValueBytes;
}

/** A range delete is charged per key even if it returns nothing, because deleting many keys is slow. */
function deleteBytes(state: State, { range, returnPrevious }: Delete): number {
  if (range.end === null && !returnPrevious) return overheadBytes;
  return rangeBytes(state, rangeQuery(range, { keysOnly: !returnPrevious }));
}

function sumResponseBytes(state: State, steps: readonly Operation[]): number {
  let bytes = 0;
  let hasDeleted = false;
  for (const step of steps) {
    if (bytes >= limits.maxRangeBytes) break;
    // After a deletion, a limited range can reach values that it does not reach now.
    const mayShift = hasDeleted && step.type === 'range' && step.range.end !== null;
    bytes += estimateResponseBytes(state, mayShift ? { ...step, limit: 0 } : step);
    hasDeleted ||= step.type === 'delete';
  }
  return bytes;
}

function rangeBytes({ counters, keys }: State, { countOnly, keysOnly, limit, order, range, revision }: Range): number {
  const readRevision = revision ?? counters.revision;
  let bytes = overheadBytes;
  const add = (latest: Version): void => {
    const version = keysOnly ? null : keys.putAt(latest, readRevision);
    bytes += overheadBytes + keys.key(latest).length + (version === null ? 0 : keys.valueBytes(version));
  };
  if (range.end === null) {
    const latest = keys.latest(range.key);
    if (latest !== null && !countOnly) add(latest);
    return bytes;
  }
  // At an old revision, even a count may need a scan.
  if (readRevision < counters.revision) return limits.maxRangeBytes;
  if (countOnly) return countBytes;
  const span = spanOf(range);
  let entriesLeft = limit === 0 || limit > maxEntries ? keys.count(span) : limit;
  if (entriesLeft > maxEntries) return limits.maxRangeBytes;
  const visit = (latest: Version): boolean => {
    add(latest);
    return --entriesLeft > 0;
  };
  keys.scan(span, visit, { order });
  return countBytes + bytes;
}

function listBytes(limit: number, count: number): number {
  return overheadBytes + Math.min(limit === 0 ? limits.maxListEntries : limit, count) * maxListedBytes;
}

function requestsBytes(lock: Lock | undefined): number {
  const requests = lock === undefined ? 0 : lock.holders.size + lock.queue.size;
  const awaited = Math.min(lock?.holders.size ?? 0, maxExplainedHolders) * limits.maxAwaitedLocks;
  return (
    overheadBytes + requests * (overheadBytes + requesterBytes) + awaited * (overheadBytes + limits.maxLockNameBytes)
  );
}
