import type { Index } from '@conclave/core';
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
import type { MemberContext } from '../../component.ts';
import { decodeKnown } from '../../decode-known.ts';
import type { Clock } from '../../environment.ts';
import { SendWindow, type Sent } from './send-window.ts';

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

/** A shorter delay says nothing about the estimate, because a garbage collection can cause it. */
const minMeasuredMs = 100;
const slowdownHalfLifeMs = 10_000;

interface UnappliedEntry extends Cost {
  readonly index: Index;
  readonly sent: Sent;
  /** The estimated work of this entry and of those ahead of it, when it was proposed. */
  readonly backlogMs: number;
  committedAtMs: number | null;
}

/**
 * The worst cost of the writes that the leader has proposed but not applied.
 *
 * The pool `writes` cannot bound it. Each member estimates a write from the state that it has applied, and a write
 * returns its room when it times out or its client leaves.
 *
 * The worst cost is only a formula, and the machine may be slow or busy. So this also measures how long committed
 * entries wait to be applied, and leaves less room if that is longer than estimated.
 */
export class UnappliedWrites {
  bytes = 0;
  memoryBytes = 0;
  /** Holds the writes that are not committed yet. */
  readonly window: SendWindow;
  readonly #clock: Clock;
  readonly #entries: UnappliedEntry[] = [];
  #workMs = 0;
  /** The highest ratio of measured to estimated time, and when it was measured. It decays from there. */
  #peak = { slowdown: 1, atMs: 0 };

  constructor(context: MemberContext) {
    this.window = new SendWindow(context);
    this.#clock = context.clock;
  }

  /** Returns the estimated work that can be added, so that applying everything takes at most `maxMs`. */
  roomMs(maxMs: number): number {
    return maxMs / this.#slowdown - this.#workMs;
  }

  get #slowdown(): number {
    const { atMs, slowdown } = this.#peak;
    return slowdown === 1 ? 1 : Math.max(1, slowdown / 2 ** ((this.#clock.nowMs() - atMs) / slowdownHalfLifeMs));
  }

  add(index: Index, writes: readonly { readonly bytes: number; readonly worstCost: Cost }[]): void {
    let [bytes, workMs, memoryBytes] = [0, 0, 0];
    for (const write of writes) {
      bytes += write.bytes;
      workMs += write.worstCost.workMs;
      memoryBytes += write.worstCost.memoryBytes;
    }
    this.bytes += bytes;
    this.#workMs += workMs;
    this.memoryBytes += memoryBytes;
    const sent = this.window.add(bytes);
    this.#entries.push({ index, sent, workMs, memoryBytes, backlogMs: this.#workMs, committedAtMs: null });
  }

  committedUpTo(index: Index): void {
    const nowMs = this.#clock.nowMs();
    for (const entry of this.#entries) {
      if (entry.index > index) return;
      if (entry.committedAtMs !== null) continue;
      entry.committedAtMs = nowMs;
      this.window.measure(entry.sent);
      this.window.remove(entry.sent);
    }
  }

  appliedUpTo(index: Index): void {
    const first = this.#entries.findIndex((entry) => entry.index > index);
    const applied = this.#entries.splice(0, first === -1 ? this.#entries.length : first);
    for (const { memoryBytes, sent, workMs } of applied) {
      this.bytes -= sent.bytes;
      this.#workMs -= workMs;
      this.memoryBytes -= memoryBytes;
    }
    const last = applied.at(-1);
    if (last !== undefined) this.#measure(last);
  }

  #measure({ backlogMs, committedAtMs }: UnappliedEntry): void {
    const atMs = this.#clock.nowMs();
    const slowdown = (atMs - (committedAtMs ?? atMs)) / Math.max(backlogMs, minMeasuredMs);
    if (slowdown > this.#slowdown) this.#peak = { slowdown, atMs };
  }
}
