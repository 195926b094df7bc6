// Validates writes and transactions in etcd's order, so that a request with several faults gets etcd's error.
import type { KeyRange } from '@conclave/protocol';
import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from '../../schema/kv.ts';
import { errors } from '../../status.ts';
import { contains, oneKey, toKeyRange } from '../keys.ts';
import { checkRange } from '../range.ts';
import { checkCompare } from './compare.ts';

/** etcd's default limit on each list of a transaction. A nested transaction gets what the longest list leaves over. */
const maxListLength = 128;

/** Compares and operations at all levels together. It bounds the search for overlapping writes, which is quadratic. */
const maxItems = 512;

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

export function checkTxn(request: TxnRequest): void {
  if (checkLevel(request, maxListLength) > maxItems) throw errors.tooManyOperations;
  checkOverlaps(request.success);
  checkOverlaps(request.failure);
}

/** Returns the number of compares and operations, including nested ones. */
function checkLevel({ compare, failure, success }: TxnRequest, maxLength: number): number {
  const length = Math.max(compare.length, success.length, failure.length);
  if (length > maxLength) throw errors.tooManyOperations;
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
  for (const operation of branch) {
    const added = writesOf(operation);
    if (added.some((a) => writes.some((b) => conflict(a, b)))) throw errors.duplicateKey;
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

function conflict(a: Write, b: Write): boolean {
  return a.isPut ? contains(b.range, a.range.key) : b.isPut && contains(a.range, b.range.key);
}
