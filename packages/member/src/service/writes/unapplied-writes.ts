import type { Index } from '@conclave/core';
import { type Command, isClientOperation } from '@conclave/protocol';
import { estimateKeyMemory, maxInflatedResponseBytes, returnsEntries } from '@conclave/state-machine';
import { costMs, stepsOf, writeCostMs } from '../../admission/cost.ts';
import { decodeKnown } from '../../leader/growth.ts';

/** The work of applying writes, and the memory that they add to the state. */
export interface Cost {
  readonly workMs: number;
  readonly memoryBytes: number;
}

/** Returns what a command can cost, whatever the commands ahead of it in the log do. */
export function worstCostOf({ identity, operation }: Command): Cost {
  const decoded = operation.length === 0 ? null : decodeKnown(operation);
  if (decoded === null || !isClientOperation(decoded)) return { workMs: costMs.write, memoryBytes: 0 };
  return {
    workMs: writeCostMs(operation.length, stepsOf(decoded)) + (returnsEntries(decoded) ? costMs.largeResult : 0),
    memoryBytes: estimateKeyMemory(decoded) + maxInflatedResponseBytes(identity, decoded),
  };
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

  add(index: Index, costs: readonly Cost[]): void {
    const entry = { index, workMs: 0, memoryBytes: 0 };
    for (const { memoryBytes, workMs } of costs) {
      entry.workMs += workMs;
      entry.memoryBytes += memoryBytes;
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
