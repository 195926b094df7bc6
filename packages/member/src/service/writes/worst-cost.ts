import { type ClientOperation, type Command, isClientOperation, limits, type Txn } from '@conclave/protocol';
import {
  estimateKeyMemory,
  maxComparedBytes,
  maxInflatedResponseBytes,
  maxTxnResponseBytes,
  returnsEntries,
  type StateMachine,
} from '@conclave/state-machine';
import { costMs, stepsOf, stepsPerDeletion, writeCostMs } from '../../admission/cost.ts';
import { decodeKnown } from '../../decode-known.ts';

/** The work of applying writes, and the memory that they add to the state. */
export interface Cost {
  readonly workMs: number;
  readonly memoryBytes: number;
}

type Estimator = Pick<StateMachine, 'estimateDeletions' | 'estimateResponseBytes'>;

/** Returns what a command can cost, whatever the commands ahead of it in the log do. */
export function worstCostOf({ identity, operation }: Command, machine: Estimator): Cost {
  const decoded = operation.length === 0 ? null : decodeKnown(operation);
  if (decoded === null || !isClientOperation(decoded)) return { workMs: costMs.write, memoryBytes: 0 };
  const steps = stepsOf(decoded) + machine.estimateDeletions(decoded) * stepsPerDeletion;
  return {
    workMs: writeCostMs(operation.length, steps) + worstReadMs(decoded, machine),
    memoryBytes: estimateKeyMemory(decoded) + maxInflatedResponseBytes(identity, decoded),
  };
}

/**
 * An earlier command can move a range onto any values. It can also enlarge a single value, but that is then still in
 * memory.
 */
function worstReadMs(operation: ClientOperation, machine: Estimator): number {
  if (operation.type !== 'txn' && !returnsEntries(operation)) return 0;
  const steps = operation.type === 'txn' ? [...operation.then, ...operation.else] : [];
  const readsRange = steps.some((step) => step.type === 'range' && step.range.end !== null && !step.countOnly);
  const bytes = readsRange ? maxTxnResponseBytes : machine.estimateResponseBytes(operation);
  const comparedBytes = operation.type === 'txn' ? worstComparedBytes(operation) : 0;
  return (returnsEntries(operation) ? costMs.recentValue : 0) + (bytes + comparedBytes) * costMs.storedByte;
}

/** A test for equality reads a value only if it is as long as the operand, which the write's own bytes pay for. */
function worstComparedBytes({ compares }: Txn): number {
  const ordering = compares.filter((compare) => compare.target === 'value' && /[<>]/.test(compare.relation));
  return Math.min(ordering.length * limits.maxValueBytes, maxComparedBytes);
}
