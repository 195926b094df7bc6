// Put, delete and transactions. Each command validates its writes with a `WritePlan` before making any of them.

import { compareBytes } from '@conclave/formats';
import {
  type Compare,
  type Delete,
  type DeleteResult,
  limits,
  ProtocolError,
  type Put,
  type PutResult,
  type RangeResult,
  type Relation,
  storedValueOf,
  type Txn,
  type TxnOperation,
  type TxnResult,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { maxComparedBytes, maxTxnResponseBytes } from '../bounds.ts';
import { spanOf } from '../encoding/key-bytes.ts';
import { tooLarge } from '../errors.ts';
import { HoldCheck } from '../locks/queries.ts';
import type { Version } from '../mvcc/version.ts';
import type { State } from '../state.ts';
import type { Steps } from '../steps.ts';
import { readRange, readRangeInSteps } from './range.ts';
import { deleteKey, writeKey } from './write.ts';
import { type PlannedDelete, type PlannedPut, WritePlan } from './write-plan.ts';

export function put(state: State, context: ApplyContext, operation: Put): PutResult {
  const plan = new WritePlan(state);
  const current = plan.put(operation);
  plan.checkQuotas(context, operation);
  return runPut(state, context, operation, current);
}

export function deleteKeys(state: State, context: ApplyContext, operation: Delete): DeleteResult {
  return runDelete(state, context, operation, new WritePlan(state).delete(operation));
}

function runPut(state: State, context: ApplyContext, operation: Put, current: PlannedPut): PutResult {
  const previous = operation.returnPrevious && current !== null ? state.keys.entry(current) : null;
  writeKey(state, context, operation.key, current, storedValueOf(operation), operation.lease ?? 0, false);
  return { type: 'put', revision: context.revision, previous };
}

function runDelete(state: State, context: ApplyContext, operation: Delete, versions: PlannedDelete): DeleteResult {
  const previous = operation.returnPrevious ? versions.map((version) => state.keys.entry(version)) : [];
  for (const version of versions) deleteKey(state, context, version, 'delete');
  return { type: 'delete', revision: context.currentRevision, deleted: versions.length, previous };
}

/** Ranges of a read-only transaction that one step reads: each may count many keys. */
const rangesPerStep = 16;

/** Validates the whole chosen branch before running it. Reads see the branch's earlier writes. */
export function txn(state: State, context: ApplyContext, operation: Txn): TxnResult {
  const succeeded = evaluateCompares(state, operation.compares);
  const branch = succeeded ? operation.then : operation.else;
  const plan = new WritePlan(state);
  const planned = branch.map((step) => planStep(plan, step));
  plan.checkQuotas(context, operation);
  let bytesLeft = maxTxnResponseBytes - plan.previousBytes;
  let readsLeft = limits.maxReadsPerEntry - plan.previousEntries;
  const results = branch.map((step, i): TxnResult['results'][number] => {
    switch (step.type) {
      case 'put':
        return runPut(state, context, step, planned[i] as PlannedPut);
      case 'delete':
        return runDelete(state, context, step, planned[i] as PlannedDelete);
      case 'range': {
        // When the read budget is used up, the range still returns its count.
        const maxBytes = readsLeft === 0 ? 0 : roomForRange(bytesLeft);
        const limited = { ...step, limit: step.limit === 0 ? readsLeft : Math.min(step.limit, readsLeft) };
        const read = readRange(state, limited, context.revision, context.currentRevision, maxBytes);
        bytesLeft -= read.bytes;
        readsLeft -= read.result.entries.length;
        return read.result;
      }
    }
  });
  return { type: 'txn', revision: context.currentRevision, succeeded, results };
}

/** Evaluates a read-only transaction. All reads see the revision that was current at the first step. */
export function* queryTxnInSteps(state: State, operation: Txn): Steps<TxnResult> {
  const succeeded = evaluateCompares(state, operation.compares);
  const { revision } = state.counters;
  let bytesLeft = maxTxnResponseBytes;
  const results: RangeResult[] = [];
  for (const step of succeeded ? operation.then : operation.else) {
    if (step.type !== 'range') {
      throw new ProtocolError('INVALID_ARGUMENT', `a read-only transaction cannot contain a ${step.type}`);
    }
    const read = yield* readRangeInSteps(state, step, revision, revision, roomForRange(bytesLeft));
    bytesLeft -= read.bytes;
    results.push(read.result);
    if (results.length % rangesPerStep === 0) yield;
  }
  return { type: 'txn', revision, succeeded, results };
}

/** While the response is empty, only the size of a page limits a range. */
function roomForRange(bytesLeft: number): number {
  return bytesLeft === maxTxnResponseBytes ? Number.POSITIVE_INFINITY : Math.max(0, bytesLeft);
}

function planStep(plan: WritePlan, step: TxnOperation): PlannedPut | PlannedDelete | null {
  switch (step.type) {
    case 'put':
      return plan.put(step);
    case 'delete':
      return plan.delete(step);
    case 'range':
      // Historical reads during apply made etcd members diverge (etcd#18667). The protocol rejects them too.
      if (step.revision === null) return null;
      throw new ProtocolError('INVALID_ARGUMENT', 'a read inside a transaction cannot specify a revision');
  }
}

/** Returns whether all compares are true. Throws TOO_LARGE if too many bytes of values would have to be read. */
export function evaluateCompares(state: State, compares: readonly Compare[]): boolean {
  const { keys } = state;
  let comparedBytes = 0;
  let holds: HoldCheck | undefined;
  return compares.every((compare) => {
    if (compare.target === 'lock')
      return (holds ??= new HoldCheck(state)).isHeld(compare.name, compare.fence, compare.holder);
    if (compare.target === 'count') return keys.count(spanOf(compare.range)) === compare.count;
    const version = keys.get(compare.key);
    if (compare.target !== 'value') {
      return satisfies(counterOf(state, version, compare.target) - compare.operand, compare.relation);
    }
    if (version === null) return compare.relation === '!=';
    const isEquality = compare.relation === '=' || compare.relation === '!=';
    if (isEquality && keys.valueBytes(version) !== compare.operand.length) return compare.relation === '!=';
    comparedBytes += keys.valueBytes(version);
    if (comparedBytes > maxComparedBytes) throw tooLarge('compares too many value bytes', maxComparedBytes);
    return satisfies(compareBytes(keys.value(version), compare.operand), compare.relation);
  });
}

function counterOf({ keys }: State, version: Version | null, target: 'version' | 'create' | 'mod' | 'lease'): number {
  if (version === null) return 0;
  switch (target) {
    case 'version':
      return keys.putCount(version);
    case 'create':
      return keys.createRevision(version);
    case 'mod':
      return keys.revision(version);
    case 'lease':
      return keys.lease(version);
  }
}

function satisfies(difference: number, relation: Relation): boolean {
  switch (relation) {
    case '=':
      return difference === 0;
    case '!=':
      return difference !== 0;
    case '<':
      return difference < 0;
    case '>':
      return difference > 0;
  }
}
