import type { TxnCompare, TxnStep } from '@conclave/client';
import { truncateUtf8 } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { type Release, type ReleaseRecord, releaseKey, type Step } from './records.ts';
import { recordsUnchanged, type StoredDocument } from './stored-document.ts';

/** The fields of a release that change after its proposal. */
export interface ReleaseChange extends Partial<Pick<Release, 'state' | 'approver' | 'comment' | 'id' | 'outcome'>> {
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

export function replacedBy(emergency: 'forced change' | 'rollback'): ReleaseChange {
  return rolledBack(`replaced by a ${emergency}`);
}

/** Returns the change with which a person rolls a release back. `endingOf` reads the start of its outcome. */
export function endedBy(person: string | null, { author, state }: Release, reason?: string): ReleaseChange {
  const ending: Ending = state !== 'proposed' ? 'rolled back' : person === author ? 'withdrawn' : 'rejected';
  return rolledBack(`${ending}${person === null ? '' : ` by ${person}`}${reason ? `: ${reason}` : ''}`);
}

/** Why a release was rolled back. The leader ends one that has `failed`, and an emergency leaves it `replaced`. */
export type Ending = 'failed' | 'rejected' | 'withdrawn' | 'rolled back' | 'replaced';

/** Returns `null` unless the release was rolled back. */
export function endingOf({ outcome }: Pick<Release, 'outcome'>): Ending | null {
  if (outcome === undefined) return null;
  return (
    (['rejected', 'withdrawn', 'rolled back', 'replaced'] as const).find((word) => outcome.startsWith(word)) ?? 'failed'
  );
}

/** Like `endingOf`, but any editor can write an outcome, so only a write by the leader counts as a failure. */
export function verifiedEndingOf(release: Pick<Release, 'outcome'>, writer: string | null): Ending | null {
  const ending = endingOf(release);
  return ending === 'failed' && writer?.startsWith('host/') !== true ? 'rolled back' : ending;
}

/** Shortens a text to the size of a write's `reason`. */
export function toReason(text: string): string {
  return truncateUtf8(text, limits.maxReasonBytes);
}
