// Validates writes and transactions in etcd's order, so that a request with several faults gets etcd's error.
import { type KeyRange, overClusterQuota } from '@conclave/protocol';
import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from '../../schema/kv.ts';
import { errors, explained } from '../../status.ts';
import { oneKey, RangeSet, toKeyRange } from '../keys.ts';
import { checkRange } from '../range.ts';
import { checkCompare } from './compare.ts';

/**
 * Compares and operations of a transaction with nested ones. Each level searches all below it for overlapping writes.
 */
const maxNestedItems = 512;

interface Write {
  readonly range: KeyRange;
  readonly isPut: boolean;
}

export function checkPut({ ignore_lease, ignore_value, key, lease, value }: PutRequest): void {
  if (key.length === 0) throw errors.emptyKey;
  if (ignore_value && value.length > 0) throw errors.valueProvided;
  if (ignore_lease && lease !== 0) throw errors.leaseProvided;
}

export function checkDelete({ key }: DeleteRangeRequest): void {
  if (key.length === 0) throw errors.emptyKey;
}

/** `maxLength` limits each list. As in etcd, a nested transaction gets what the longest list leaves over. */
export function checkTxn(request: TxnRequest, maxLength: number): void {
  const isNested = [...request.success, ...request.failure].some(({ request_txn }) => request_txn);
  const items = checkLevel(request, maxLength);
  if (items > maxNestedItems && isNested)
    throw explained(
      errors.tooManyOperations,
      `the nested transaction has ${items} items; the limit is ${maxNestedItems}`,
    );
  checkOverlaps(request.success);
  checkOverlaps(request.failure);
}

/** Returns the number of compares and operations, including nested ones. */
function checkLevel({ compare, failure, success }: TxnRequest, maxLength: number): number {
  const length = Math.max(compare.length, success.length, failure.length);
  if (length > maxLength) throw overClusterQuota('txnOps', `the transaction has a list of ${length} items`, maxLength);
  for (const item of compare) checkCompare(item);
  let items = compare.length + success.length + failure.length;
  for (const { request_delete_range, request_put, request_range, request_txn } of [...success, ...failure]) {
    if (request_range) checkRange(request_range);
    else if (request_put) checkPut(request_put);
    else if (request_delete_range) checkDelete(request_delete_range);
    else if (request_txn) items += checkLevel(request_txn, maxLength - length);
    else throw errors.keyNotFound; // etcd's error for an empty operation
  }
  return items;
}

/** Throws if one operation of a branch can put a key that another can write. Returns all possible writes. */
function checkOverlaps(branch: readonly RequestOp[]): Write[] {
  const writes: Write[] = [];
  const [puts, all] = [new RangeSet(), new RangeSet()];
  for (const operation of branch) {
    const added = writesOf(operation);
    if (added.some(({ isPut, range }) => (isPut ? all : puts).overlaps(range))) throw errors.duplicateKey;
    for (const { isPut, range } of added) for (const set of isPut ? [all, puts] : [all]) set.add(range);
    writes.push(...added);
  }
  return writes;
}

function writesOf({ request_delete_range: deletion, request_put: put, request_txn: txn }: RequestOp): Write[] {
  if (put) return [{ range: oneKey(put.key), isPut: true }];
  if (deletion) return [{ range: toKeyRange(deletion.key, deletion.range_end), isPut: false }];
  // Only one of the two branches runs, so they may overlap.
  return txn ? [...checkOverlaps(txn.success), ...checkOverlaps(txn.failure)] : [];
}
