// Transactions: compare, then run one of two branches atomically.

import { toLatin1 } from '@conclave/formats';
import { count, Fence, Revision, valueBytes } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, union, variant, variantBy } from '../schema/composites.ts';
import { boolean, choice, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { invalidField, tooLarge } from '../schema/violation.ts';
import { Delete, DeleteResult, Key, KeyRange, Put, PutResult, Range, RangeResult } from './keys.ts';
import { LockName, LockRequestId } from './locks.ts';

export type Relation = Infer<typeof Relation>;
export const Relation = choice({ '=': 0, '!=': 1, '<': 2, '>': 3 });

const numericCompare = { key: Key, relation: Relation, operand: integer(0) };

/**
 * A condition on a key's `version`, `createRevision`, `modRevision`, `lease` or `value`, on a lock, or on a range. A
 * missing key or lease compares as 0. For a missing key, every `value` comparison fails except `!=`.
 */
export type Compare = Infer<typeof Compare>;
export const Compare = union('compare', [
  variantBy('target', 'version', 1, numericCompare),
  variantBy('target', 'create', 2, numericCompare),
  variantBy('target', 'mod', 3, numericCompare),
  variantBy('target', 'lease', 4, numericCompare),
  /** Values are ordered like keys. */
  variantBy('target', 'value', 5, { key: Key, relation: Relation, operand: valueBytes }),
  /** A guard: true while the lock is held with exactly this fence. */
  variantBy('target', 'lock', 6, {
    name: LockName,
    fence: Fence,
    /** Selects one of several shared holds with the same fence. `null` matches any. */
    holder: nullable(LockRequestId),
  }),
  /** True if the range has exactly this many keys. With a compare for each known key, it detects added keys. */
  variantBy('target', 'count', 7, { range: KeyRange, count }),
]);

export type TxnOperation = Infer<typeof TxnOperation>;
export const TxnOperation = union('transaction operation', [Put, Delete, Range]);

/**
 * Runs `then` if all compares are true, otherwise `else`, atomically and at one revision. Reads see the earlier writes
 * of their branch.
 *
 * Both branches together have at most `maxTxnOperations` operations, unless an admin has raised that. Writes within a
 * branch must not overlap. Ranges must not set `revision`.
 */
export interface Txn extends Infer<typeof Txn> {}
export const Txn = variant('txn', 3, {
  compares: list(Compare, limits.maxRaisedTxnItems),
  then: list(TxnOperation, limits.maxRaisedTxnItems),
  else: list(TxnOperation, limits.maxRaisedTxnItems),
}).where((txn) => {
  const total = txn.then.length + txn.else.length;
  if (total > limits.maxRaisedTxnItems) throw tooLarge(total, 'operations', limits.maxRaisedTxnItems);
  checkBranch(txn.then, 'then');
  checkBranch(txn.else, 'else');
});

export interface TxnResult extends Infer<typeof TxnResult> {}
export const TxnResult = variant('txn', 3, {
  revision: Revision,
  /** Whether `then` ran. */
  succeeded: boolean,
  /** One result per operation of the branch that ran. */
  results: list(union('transaction result', [PutResult, DeleteResult, RangeResult]), limits.maxRaisedTxnItems),
});

function checkBranch(operations: readonly TxnOperation[], branch: string): void {
  const writes: KeyRange[] = [];
  for (const [i, operation] of operations.entries()) {
    if (operation.type === 'put') writes.push({ key: operation.key, end: null });
    else if (operation.type === 'delete') writes.push(operation.range);
    else if (operation.revision !== null) {
      // Members could disagree about whether an old revision is compacted (etcd#18667).
      throw invalidField(`${branch}[${i}].range.revision`, 'must be null inside a transaction');
    }
  }
  if (writes.length > 1 && hasOverlap(writes)) throw invalidField(branch, 'a key may be written only once per branch');
}

/**
 * Sorts the ranges and checks adjacent pairs. Keys are compared as Latin-1 strings, which engines compare a word at a
 * time. Byte by byte, a hostile transaction of 1,024 long keys with a common prefix took 20 ms.
 */
function hasOverlap(writes: readonly KeyRange[]): boolean {
  const ranges = writes.map(({ end, key }) => ({
    key: toLatin1(key),
    // U+0100 sorts after every key.
    end: end === null ? `${toLatin1(key)}\0` : toLatin1(end) || '\u0100',
  }));
  ranges.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
  return ranges.some((range, i) => i > 0 && ranges[i - 1]!.end > range.key);
}
