import type { Index } from '@conclave/core';
import { type ClientOperation, type Command, isClientOperation } from '@conclave/protocol';
import {
  estimateKeyMemory,
  maxInflatedResponseBytes,
  maxTxnResponseBytes,
  returnsEntries,
  type StateMachine,
} from '@conclave/state-machine';
import { costMs, stepsOf, writeCostMs } from '../../admission/cost.ts';
import { decodeKnown } from '../../decode-known.ts';

/** The work of applying writes, and the memory that they add to the state. */
export interface Cost {
  readonly workMs: number;
  readonly memoryBytes: number;
}

type Estimator = Pick<StateMachine, 'estimateResponseBytes'>;

/** Returns what a command can cost, whatever the commands ahead of it in the log do. */
export function worstCostOf({ identity, operation }: Command, machine: Estimator): Cost {
  const decoded = operation.length === 0 ? null : decodeKnown(operation);
  if (decoded === null || !isClientOperation(decoded)) return { workMs: costMs.write, memoryBytes: 0 };
  return {
    workMs: writeCostMs(operation.length, stepsOf(decoded)) + worstReadMs(decoded, machine),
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
  return (returnsEntries(operation) ? costMs.recentValue : 0) + bytes * costMs.storedByte;
}

/**
 * The worst cost of the writes that the leader has proposed but not applied.
 *
 * The pool `writes` cannot bound it. Each member estimates a write from the state that it has applied, and a write
 * returns its room when it times out or its client leaves.
 */
export class UnappliedWrites implements Cost {
  workMs = 0;
  memoryBytes = 0;
  readonly #entries: (Cost & { readonly index: Index })[] = [];

  add(index: Index, writes: readonly { readonly worstCost: Cost }[]): void {
    const entry = { index, workMs: 0, memoryBytes: 0 };
    for (const { worstCost } of writes) {
      entry.workMs += worstCost.workMs;
      entry.memoryBytes += worstCost.memoryBytes;
    }
    this.#entries.push(entry);
    this.workMs += entry.workMs;
    this.memoryBytes += entry.memoryBytes;
  }

  appliedUpTo(index: Index): void {
    const first = this.#entries.findIndex((entry) => entry.index > index);
    for (const { memoryBytes, workMs } of this.#entries.splice(0, first === -1 ? this.#entries.length : first)) {
      this.workMs -= workMs;
      this.memoryBytes -= memoryBytes;
    }
  }
}
