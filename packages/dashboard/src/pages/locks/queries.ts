import { type LeaseInfo, type LockListing, listLocks } from '@conclave/client/admin';
import { compareBytes, leaseTimesLeft } from '@conclave/client/internal';
import { useRef } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { maxMatches, type Scan, useQuery, useScan } from '../../cluster/polling.ts';
import { type LivePagedList, usePagedList } from '../../cluster/use-paged-list.ts';
import { type Sort, type SortColumns, sortRows } from '../../design/sortable.tsx';
import { isLockShown } from '../../job-internals.tsx';
import { coveredPart } from '../../namespaces/coverage.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';

/** Rare kinds come first, so that they are not buried under thousands of locks. */
const kindOrder = ['election', 'semaphore', 'lock'] as const;

/** Lists the covered locks that the user may list. Replaces `name` with the unambiguous form from `formatKey`. */
async function* listLocksAfter(after: LockListing | null): AsyncGenerator<LockListing, void, void> {
  for (const kind of kindOrder.slice(after === null ? 0 : kindOrder.indexOf(after.kind))) {
    const options = kind === after?.kind ? { kind, after: after.nameBytes } : { kind };
    const granted = may.peek().lockPrefixes(kind).map(formatKey);
    for (const prefix of granted.flatMap((each) => coveredPart(each) ?? []).map(parseKey))
      for await (const lock of listLocks(client, { ...options, prefix }))
        yield { ...lock, name: formatKey(lock.nameBytes) };
  }
}

export function listsAnyLocks(): boolean {
  return kindOrder.some((kind) => may.value.lockPrefixes(kind).length > 0);
}

export function listsAllLocks(): boolean {
  return may.value.listedLockKinds.length === kindOrder.length;
}

function compareLocks(a: LockListing, b: LockListing): number {
  if (a.kind !== b.kind) return kindOrder.indexOf(a.kind) - kindOrder.indexOf(b.kind);
  return compareBytes(a.nameBytes, b.nameBytes);
}

async function* listShownLocks(after: LockListing | null): AsyncGenerator<LockListing, void, void> {
  for await (const lock of listLocksAfter(after)) if (isLockShown(lock)) yield lock;
}

export function useLocks(): LivePagedList<LockListing> {
  return usePagedList(listShownLocks, compareLocks);
}

/** Searches and sorts all locks, also those that `useLocks` has not loaded. Returns `null` if neither is asked for. */
export function useLockSearch<K extends string>(
  searchText: string,
  columns: SortColumns<LockListing, K>,
  sort: Sort<K>,
): Scan<LockListing> | null {
  const needle = searchText.toLowerCase();
  const isMatch = ({ name }: LockListing): boolean => name.toLowerCase().includes(needle);
  async function* listSorted(signal: AbortSignal): AsyncGenerator<LockListing, void, void> {
    let first: LockListing[] = [];
    for await (const lock of listShownLocks(null)) {
      signal.throwIfAborted();
      if (isMatch(lock)) first.push(lock);
      if (first.length === 2 * maxMatches) first = sortRows(first, columns, sort).slice(0, maxMatches);
    }
    yield* sortRows(first, columns, sort);
  }
  const queryKey = needle === '' && sort.by === null ? null : `${sort.by} ${sort.direction} ${needle}`;
  const scan = useScan(queryKey, sort.by === null ? () => listShownLocks(null) : listSorted, isMatch);
  return queryKey === null ? null : scan;
}

/** Scans all locks for those that match. See `useScan`. */
export function useLocksWhere(queryKey: string | null, predicate: (lock: LockListing) => boolean): Scan<LockListing> {
  return useScan(queryKey, () => listLocksAfter(null), predicate);
}

/** Returns the remaining TTL by session ID: `null` if the session has ended, absent if not loaded yet. */
export function useTimesLeft(sessions: readonly LeaseInfo[]): ReadonlyMap<number, number | null> {
  const latest = useRef<ReadonlyMap<number, number | null>>(new Map());
  const ids = useRef<readonly number[]>([]);
  ids.current = sessions.map(({ id }) => id);
  // Keep results in a ref, so that rows do not go blank when scrolling changes the query key.
  useQuery(`time left ${ids.current[0] ?? ''} ${ids.current.length}`, async (signal) => {
    const requested = ids.current;
    const timesLeft = await leaseTimesLeft(client, requested, { signal });
    latest.current = new Map(requested.map((id, i) => [id, timesLeft[i] ?? null]));
    return timesLeft;
  });
  return latest.current;
}
