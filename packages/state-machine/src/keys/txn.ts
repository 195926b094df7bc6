import {
  limits,
  ProtocolError,
  type RangeResult,
  type Txn,
  type TxnOperation,
  type TxnResult,
} from '@conclave/protocol';
import type { Draft } from '../apply/draft.ts';
import { maxTxnAnswerBytes } from '../bounds.ts';
import type { State } from '../state.ts';
import { allHold } from './compare.ts';
import { Plan, type PlannedDelete, type PlannedPut } from './plan.ts';
import { runDelete, runPut } from './put-delete.ts';
import { readRange, readRangeInSteps } from './range.ts';
import type { Steps } from './steps.ts';

/** Ranges of a read-only transaction that one step reads: each may count many keys. */
const rangesPerStep = 16;

/** Validates the whole chosen branch before running it. Reads see the branch's earlier writes. */
export function txn(state: State, draft: Draft, operation: Txn): TxnResult {
  const succeeded = allHold(state, operation.compares);
  const branch = succeeded ? operation.then : operation.else;
  const plan = new Plan(state);
  const planned = branch.map((step) => planStep(plan, step));
  let room = maxTxnAnswerBytes - plan.previousBytes;
  let reads = limits.maxReadsPerEntry - plan.previousEntries;
  const results = branch.map((step, i): TxnResult['results'][number] => {
    switch (step.type) {
      case 'put':
        return runPut(state, draft, step, planned[i] as PlannedPut);
      case 'delete':
        return runDelete(state, draft, step, planned[i] as PlannedDelete);
      case 'range': {
        // When the read budget is used up, the range still returns its count.
        const maxBytes = reads === 0 ? 0 : Math.min(room, limits.maxRangeBytes);
        const limited = { ...step, limit: step.limit === 0 ? reads : Math.min(step.limit, reads) };
        const read = readRange(state, limited, draft.revision, draft.reached, maxBytes, false);
        room -= read.bytes;
        reads -= read.result.entries.length;
        return read.result;
      }
    }
  });
  return { type: 'txn', revision: draft.reached, succeeded, results };
}

/** Evaluates a read-only transaction. All reads see the revision that was current at the first step. */
export function* queryTxnInSteps(state: State, operation: Txn): Steps<TxnResult> {
  const succeeded = allHold(state, operation.compares);
  const { revision } = state.counters;
  let room = maxTxnAnswerBytes;
  const results: RangeResult[] = [];
  for (const step of succeeded ? operation.then : operation.else) {
    if (step.type !== 'range') {
      throw new ProtocolError('INVALID_ARGUMENT', `a read-only transaction cannot contain a ${step.type}`);
    }
    const maxBytes = Math.min(room, limits.maxRangeBytes);
    const read = yield* readRangeInSteps(state, step, revision, revision, maxBytes, false);
    room -= read.bytes;
    results.push(read.result);
    if (results.length % rangesPerStep === 0) yield;
  }
  return { type: 'txn', revision, succeeded, results };
}

function planStep(plan: Plan, step: TxnOperation): PlannedPut | PlannedDelete | null {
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
