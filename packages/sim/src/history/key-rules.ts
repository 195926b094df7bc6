// The rules for operations on keys. Revisions give a total order, so together they prove linearizability without a
// search. Each function returns `undefined` if its rule holds.
import type { Change, KeyHistory, Selection } from './key-history.ts';
import { formatValue, type Problem } from './problem.ts';

/** Revisions follow real time. `floor` is the highest one that had been returned before the operation began. */
export function checkRevisionOrder(revision: number, isWrite: boolean, floor: number): Problem | undefined {
  if (isWrite ? revision > floor : revision >= floor) return undefined;
  return { rule: 'revision-order', message: `got revision ${revision}, but ${floor} was known before it began` };
}

/** A key as a read returned it. Not every history records its modification revision. */
interface ReadItem {
  readonly key: string;
  readonly value: string;
  readonly revision?: number;
}

/** A read returns exactly the selected keys as they were at the revision that it reports. */
export function checkRead(
  history: KeyHistory,
  revision: number,
  selection: Selection,
  items: readonly ReadItem[],
): Problem | undefined {
  const expected = history.itemsAt(selection, revision);
  const matches =
    expected.length === items.length &&
    expected.every(({ key, revision: modRevision, value }, i) => {
      const item = items[i];
      return item?.key === key && item.value === value && (!('revision' in item) || item.revision === modRevision);
    });
  if (matches) return undefined;
  const message = `read [${formatItems(items)}] at revision ${revision}, expected [${formatItems(expected)}]`;
  return { rule: 'read-revision', message };
}

/** An acknowledged write is in the revision that it reports. Only a transaction makes other changes there too. */
export function checkWrite(
  history: KeyHistory,
  revision: number,
  write: Change,
  isInTransaction = false,
): Problem | undefined {
  const changes = history.at(revision)?.changes ?? [];
  if (!changes.some(({ key, value }) => key === write.key && value === write.value))
    return { rule: 'acknowledged-missing', message: `revision ${revision} lacks the acknowledged write` };
  if (changes.length === 1 || isInTransaction) return undefined;
  return { rule: 'revision-shared', message: `revision ${revision} holds other changes besides the write` };
}

export type WriteOutcome = 'applied' | 'not-applied' | 'unknown';

/**
 * A write takes effect at most once: exactly once if it was acknowledged, and never if it was rejected.
 *
 * @param effects How often a value was written.
 * @param outcomes The outcome of each call that tried to write that value.
 */
export function checkExactlyOnce(effects: number, outcomes: readonly WriteOutcome[]): Problem | undefined {
  const acknowledged = outcomes.filter((outcome) => outcome === 'applied').length;
  const possible = outcomes.filter((outcome) => outcome !== 'not-applied').length;
  if (effects < acknowledged)
    return { rule: 'acknowledged-missing', message: `acknowledged, but applied ${effects} times` };
  if (effects <= possible) return undefined;
  if (possible > 0) return { rule: 'double-effect', message: `applied ${effects} times` };
  return { rule: 'never-written', message: outcomes.length > 0 ? 'rejected, but applied' : 'applied, but never sent' };
}

function formatItems(items: readonly ReadItem[]): string {
  return items.map(({ key, revision, value }) => `${key} ${revision ?? '?'} ${formatValue(value)}`).join();
}
