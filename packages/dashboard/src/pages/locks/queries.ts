import type { CallOptions } from '@conclave/client';
import { inspectLock, type LeaseInfo, type LockListing, listLocks } from '@conclave/client/admin';
import { inspectLockActivity, leaseTimesLeft, listLostLocks } from '@conclave/client/internal';
import { compareBytes } from '@conclave/formats';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { maxMatches, type Scan, useScan } from '../../cluster/polling.ts';
import { type LivePagedList, usePagedList } from '../../cluster/use-paged-list.ts';
import { type Sort, type SortColumns, sortRows } from '../../design/sortable.tsx';
import { findName } from '../../find-name.ts';
import { isLockShown } from '../../job-internals.tsx';
import { coveredPart } from '../../namespaces/coverage.ts';
import { matchesSearch } from '../../router.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import type { LockId } from './labels.tsx';

/** Rare kinds come first, so that they are not buried under thousands of locks. */
const kindOrder = ['election', 'semaphore', 'lock'] as const;

/** Lists the covered locks that the user may list. Replaces `name` with the unambiguous form from `formatKey`. */
export async function* listLocksAfter(after: LockListing | null, call: CallOptions): AsyncGenerator<LockListing> {
  for (const kind of kindOrder.slice(after === null ? 0 : kindOrder.indexOf(after.kind))) {
    const options = kind === after?.kind ? { kind, after: after.nameBytes } : { kind };
    const granted = may.peek().lockPrefixes(kind).map(formatKey);
    for (const prefix of granted.flatMap((each) => coveredPart(each) ?? []).map(parseKey))
      for await (const lock of listLocks(client, { ...options, ...call, prefix }))
        yield { ...lock, name: formatKey(lock.nameBytes) };
  }
}

export function listsAllLocks(): boolean {
  return may.value.listedLockKinds.length === kindOrder.length;
}

function compareLocks(a: LockListing, b: LockListing): number {
  if (a.kind !== b.kind) return kindOrder.indexOf(a.kind) - kindOrder.indexOf(b.kind);
  return compareBytes(a.nameBytes, b.nameBytes);
}

async function* listShownLocks(after: LockListing | null, call: CallOptions): AsyncGenerator<LockListing> {
  for await (const lock of listLocksAfter(after, call)) if (isLockShown(lock)) yield lock;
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
  const isMatch = ({ name }: LockListing): boolean => matchesSearch(searchText, name);
  async function* listSorted(signal: AbortSignal): AsyncGenerator<LockListing, void, void> {
    let first: LockListing[] = [];
    for await (const lock of listShownLocks(null, { signal })) {
      if (isMatch(lock)) first.push(lock);
      if (first.length === 2 * maxMatches) first = sortRows(first, columns, sort).slice(0, maxMatches);
    }
    yield* sortRows(first, columns, sort);
  }
  const queryKey = searchText === '' && sort.by === null ? null : `${sort.by} ${sort.direction} ${searchText}`;
  const scan = useScan(queryKey, sort.by === null ? (signal) => listShownLocks(null, { signal }) : listSorted, isMatch);
  return queryKey === null ? null : scan;
}

/** Returns the first of `kinds` under which a name is in use, or else has a history. */
export async function findKind(
  kinds: readonly LockListing['kind'][],
  name: Uint8Array,
  signal: AbortSignal,
): Promise<LockListing['kind'] | undefined> {
  for (const kind of kinds) if ((await inspectLock(client, name, { kind, signal })).holders.length > 0) return kind;
  for (const kind of kinds) {
    if ((await inspectLockActivity(client, name, { kind, signal })).requests.length > 0) return kind;
    if ((await listLostLocks(client, { lock: { kind, name }, limit: 1, signal })).length > 0) return kind;
  }
  return undefined;
}

/** Returns the lock `name` if it is known, or else up to two of those that match `text`. */
export async function findLocks(name: string, text: string, signal: AbortSignal): Promise<readonly LockId[]> {
  return findName<LockId>({
    async findExact() {
      const readable = kindOrder.toReversed().filter((each) => may.peek().readLock(each, name));
      const kind = await findKind(readable, parseKey(name), signal);
      return kind && { kind, name };
    },
    listAll: () => listShownLocks(null, { signal }),
    isMatch: (lock) => matchesSearch(text, lock.name),
  });
}

/** The remaining TTL by session ID: `null` if the session has ended, absent if not loaded yet. */
export type TimesLeft = ReadonlyMap<number, number | null>;

export async function readTimesLeft(sessions: readonly LeaseInfo[], signal: AbortSignal): Promise<TimesLeft> {
  const ids = sessions.map(({ id }) => id);
  const times = await leaseTimesLeft(client, ids, { signal });
  return new Map(ids.map((id, index) => [id, times[index] ?? null]));
}
