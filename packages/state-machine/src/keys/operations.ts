// Put, delete and transactions. Each command validates its writes with a `WritePlan` before making any of them.
import {
  type Compare,
  compareBytes,
  type Delete,
  type DeleteResult,
  type KeyValue,
  limits,
  ProtocolError,
  type Put,
  type PutResult,
  type RangeResult,
  type Relation,
  type Txn,
  type TxnOperation,
  type TxnResult,
} from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { maxComparedBytes, maxTxnResponseBytes } from '../bounds.ts';
import { toLatin1 } from '../encoding/key-bytes.ts';
import { tooLarge } from '../errors.ts';
import { isHeld } from '../locks/queries.ts';
import { type KeyNode, type KeyVersion, liveVersion } from '../mvcc/key-version.ts';
import { entryOf } from '../mvcc/value-cache.ts';
import type { State } from '../state.ts';
import type { Steps } from '../steps.ts';
import { readRange, readRangeInSteps } from './range.ts';
import { deleteKey, writeKey } from './write.ts';
import { type PlannedDelete, type PlannedPut, WritePlan } from './write-plan.ts';

export function put(state: State, context: ApplyContext, operation: Put): PutResult {
  return runPut(state, context, operation, new WritePlan(state).put(operation));
}

export function deleteKeys(state: State, context: ApplyContext, operation: Delete): DeleteResult {
  return runDelete(state, context, operation, new WritePlan(state).delete(operation));
}

export function runPut(state: State, context: ApplyContext, operation: Put, { key, node }: PlannedPut): PutResult {
  const previous = operation.returnPrevious && node !== undefined ? readCurrent(state, node) : null;
  writeKey(state, context, key, node, operation.value, operation.lease ?? 0, false);
  return { type: 'put', revision: context.revision, previous };
}

export function runDelete(
  state: State,
  context: ApplyContext,
  operation: Delete,
  { nodes }: PlannedDelete,
): DeleteResult {
  const previous: KeyValue[] = [];
  if (operation.returnPrevious) {
    for (const node of nodes) {
      const version = liveVersion(node)!;
      previous.push(entryOf(node, version, state.values.get(node, version)));
    }
  }
  for (const node of nodes) deleteKey(state, context, node, 'delete');
  return { type: 'delete', revision: context.currentRevision, deleted: nodes.length, previous };
}

function readCurrent(state: State, node: KeyNode): KeyValue | null {
  const version = liveVersion(node);
  return version === null ? null : entryOf(node, version, state.values.get(node, version));
}

/** Ranges of a read-only transaction that one step reads: each may count many keys. */
const rangesPerStep = 16;

/** Validates the whole chosen branch before running it. Reads see the branch's earlier writes. */
export function txn(state: State, context: ApplyContext, operation: Txn): TxnResult {
  const succeeded = evaluateCompares(state, operation.compares);
  const branch = succeeded ? operation.then : operation.else;
  const plan = new WritePlan(state);
  const planned = branch.map((step) => planStep(plan, step));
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
        const maxBytes = readsLeft === 0 ? 0 : Math.min(bytesLeft, limits.maxRangeBytes);
        const limited = { ...step, limit: step.limit === 0 ? readsLeft : Math.min(step.limit, readsLeft) };
        const read = readRange(state, limited, context.revision, context.currentRevision, maxBytes, false);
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
    const maxBytes = Math.min(bytesLeft, limits.maxRangeBytes);
    const read = yield* readRangeInSteps(state, step, revision, revision, maxBytes, false);
    bytesLeft -= read.bytes;
    results.push(read.result);
    if (results.length % rangesPerStep === 0) yield;
  }
  return { type: 'txn', revision, succeeded, results };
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
  let comparedBytes = 0;
  return compares.every((compare) => {
    if (compare.target === 'lock') return isHeld(state, compare.name, compare.fence, compare.holder);
    const node = state.keys.get(toLatin1(compare.key));
    const version = node === undefined ? null : liveVersion(node);
    if (compare.target !== 'value') {
      return satisfies(counterOf(version, compare.target) - compare.operand, compare.relation);
    }
    if (node === undefined || version === null) return compare.relation === '!=';
    const isEquality = compare.relation === '=' || compare.relation === '!=';
    if (isEquality && version.valueBytes !== compare.operand.length) return compare.relation === '!=';
    comparedBytes += version.valueBytes;
    if (comparedBytes > maxComparedBytes) throw tooLarge('compares too many value bytes', maxComparedBytes);
    return satisfies(compareBytes(state.values.get(node, version), compare.operand), compare.relation);
  });
}

function counterOf(version: KeyVersion | null, target: 'version' | 'create' | 'mod' | 'lease'): number {
  if (version === null) return 0;
  switch (target) {
    case 'version':
      return version.version;
    case 'create':
      return version.create;
    case 'mod':
      return version.revision;
    case 'lease':
      return version.lease;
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
