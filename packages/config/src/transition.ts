import type { TxnCompare, TxnStep } from '@conclave/client';
import { limits, truncateUtf8 } from '@conclave/protocol';
import { type Release, type ReleaseRecord, releaseKey, type Step } from './records.ts';
import { recordsUnchanged, type StoredDocument } from './stored-document.ts';

/** The fields of a release that change after its proposal. */
export interface ReleaseChange extends Partial<Pick<Release, 'state' | 'approver' | 'id' | 'outcome'>> {
  /** The new step of each document. */
  readonly steps?: readonly Step[];
}

export interface Transaction {
  readonly if: readonly TxnCompare[];
  readonly then: readonly TxnStep[];
}

/**
 * Returns the transaction that changes a release in all its documents. Entering or leaving the state `completed` swaps
 * each record's text with its document, so a rollback needs no history.
 */
export function transition(documents: readonly StoredDocument[], { steps, ...change }: ReleaseChange): Transaction {
  const then = documents.flatMap(({ key, release, text }, index): TxnStep[] => {
    const before = release as ReleaseRecord;
    const after = { ...before, ...change, step: steps?.[index] ?? before.step };
    const record = { put: releaseKey(key), value: JSON.stringify(after) };
    if ((before.state === 'completed') === (after.state === 'completed')) return [record];
    return [
      { ...record, value: JSON.stringify({ ...after, text }) },
      { put: key, value: before.text },
    ];
  });
  return { if: documents.flatMap(recordsUnchanged), then };
}

export function rolledBack(outcome: string): ReleaseChange {
  return { state: 'rolled-back', outcome: toReason(outcome) };
}

/** Shortens a text to the size of a write's `reason`. */
export function toReason(text: string): string {
  return truncateUtf8(text, limits.maxReasonBytes);
}
