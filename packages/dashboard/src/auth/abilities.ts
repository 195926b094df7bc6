import type { AccessInfo, LockListing } from '@conclave/client/admin';
import { compareBytes, partitionPoint } from '@conclave/formats';
import { formatKey, parseKey } from '../pages/keys/key-name.ts';

type LockKind = LockListing['kind'];

/** Includes `from` and excludes `to`. Without `to`, it has no upper bound. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to?: Uint8Array;
}

/**
 * The pages and actions to offer to the user. This is not a security check: members authorize every request.
 * Keys, prefixes and lock names are in the form that `formatKey` returns.
 */
export interface Abilities {
  readonly isAdmin: boolean;
  readonly readCluster: boolean;
  readonly operateCluster: boolean;
  readonly readSessions: boolean;
  readonly revokeSessions: boolean;
  readonly readsAnyLocks: boolean;
  /** The kinds of which the user may read all locks. */
  readonly listedLockKinds: readonly LockKind[];
  /** The kinds of which the user may read a lock that is under none of the `lockPrefixes`. */
  readonly unlistedLockKinds: readonly LockKind[];
  /** The outermost namespaces whose job records the user may read. */
  readonly jobNamespaces: readonly string[];
  /** The outermost namespaces in which the user may create documents. */
  readonly documentNamespaces: readonly string[];
  /** Returns the outermost prefixes under which the user may list locks, in order. */
  readonly lockPrefixes: (kind: LockKind) => readonly Uint8Array[];
  readonly readLock: (kind: LockKind, name: string) => boolean;
  readonly revokeLock: (kind: LockKind, name: string) => boolean;
  readonly readKey: (key: string) => boolean;
  readonly writeKey: (key: string) => boolean;
  /** Whether the user may read every key under the prefix. */
  readonly readPrefix: (prefix: string) => boolean;
  /** Whether the user may write at least one key under the prefix. */
  readonly writeUnder: (prefix: string) => boolean;
  /** Returns the parts of the prefix that the user may read, in key order. */
  readonly readableRanges: (prefix: string) => readonly KeyRange[];
}

const lockKinds: readonly LockKind[] = ['lock', 'election', 'semaphore'];

export function toAbilities(identity: Pick<AccessInfo, 'ranges'>): Abilities {
  type Permission = Parameters<AccessInfo['ranges']>[0];
  // `identity.ranges` copies its result, which has thousands of elements for a person with a role in every namespace.
  const copies = new Map<Permission, readonly KeyRange[]>();
  const ranges = (permission: Permission): readonly KeyRange[] => {
    if (!copies.has(permission)) copies.set(permission, identity.ranges(permission));
    return copies.get(permission)!;
  };
  const within = (permission: Permission, range: KeyRange): KeyRange[] =>
    overlapping(ranges(permission), range).flatMap((granted) => intersect(granted, range) ?? []);
  const covers = (permission: Permission, range = prefixRange('')): boolean =>
    overlapping(ranges(permission), range).some((granted) => contains(granted, range));
  const isAdmin = covers('admin');
  const readPrefix = (prefix: string): boolean => covers('keys read', prefixRange(prefix));
  const namespaces = ranges('keys read').map(({ from }) => formatKey(from).replace(/jobs\/?$/, ''));
  const writable = ranges('keys write').map(({ from }) => formatKey(from).replace(/config\/.*/s, ''));
  const writesSeveral = (prefix: string): boolean =>
    within('keys write', prefixRange(prefix)).some((range) => !contains(exactRange(formatKey(range.from)), range));
  const readableKinds = lockKinds.filter((kind) => ranges(`${kind}s read`).length > 0);
  return {
    isAdmin,
    readCluster: covers('cluster read'),
    operateCluster: covers('cluster operate'),
    readSessions: covers('sessions read'),
    revokeSessions: covers('sessions revoke'),
    readsAnyLocks: readableKinds.length > 0,
    listedLockKinds: readableKinds.filter((kind) => covers(`${kind}s read`)),
    unlistedLockKinds: readableKinds.filter((kind) => !ranges(`${kind}s read`).every(isPrefix)),
    jobNamespaces: [...new Set(['', ...namespaces])].filter(
      (namespace) => !namespace.startsWith('conclave/') && readPrefix(`${namespace}jobs/`),
    ),
    documentNamespaces: [...new Set(['', ...writable])].filter(
      (namespace) => !namespace.startsWith('conclave/') && writesSeveral(`${namespace}config/`),
    ),
    lockPrefixes: (kind) =>
      ranges(`${kind}s read`)
        .filter((range) => contains(range, prefixRange(formatKey(range.from))))
        .map(({ from }) => from),
    readLock: (kind, name) => covers(`${kind}s read`, exactRange(name)),
    revokeLock: (kind, name) => covers(`${kind}s revoke`, exactRange(name)),
    readKey: (key) => (isReserved(key) ? isAdmin : covers('keys read', exactRange(key))),
    writeKey: (key) => !isReserved(key) && covers('keys write', exactRange(key)),
    readPrefix,
    writeUnder: (prefix) => within('keys write', prefixRange(prefix)).length > 0,
    readableRanges: (prefix) => within('keys read', prefixRange(prefix)),
  };
}

function isReserved(key: string): boolean {
  return parseKey(key)[0] === 0;
}

function exactRange(name: string): KeyRange {
  const from = parseKey(name);
  return { from, to: Uint8Array.from([...from, 0]) };
}

function prefixRange(prefix: string): KeyRange {
  const from = parseKey(prefix);
  const last = from.findLastIndex((byte) => byte !== 0xff);
  return last === -1 ? { from } : { from, to: from.slice(0, last + 1).with(last, (from[last] as number) + 1) };
}

function isPrefix(range: KeyRange): boolean {
  const whole = prefixRange(formatKey(range.from));
  return contains(range, whole) && contains(whole, range);
}

/** Returns those of the sorted and disjoint ranges that overlap `range`. */
function overlapping(sorted: readonly KeyRange[], { from, to }: KeyRange): readonly KeyRange[] {
  const start = partitionPoint(0, sorted.length, (index) => {
    const limit = sorted[index]!.to;
    return limit !== undefined && compareBytes(limit, from) <= 0;
  });
  const end = partitionPoint(0, sorted.length, (i) => to === undefined || compareBytes(sorted[i]!.from, to) < 0);
  return sorted.slice(start, end);
}

function contains(outer: KeyRange, inner: KeyRange): boolean {
  return compareBytes(outer.from, inner.from) <= 0 && endsNoLater(inner, outer);
}

function intersect(a: KeyRange, b: KeyRange): KeyRange | null {
  const range = { ...(endsNoLater(a, b) ? a : b), from: compareBytes(a.from, b.from) > 0 ? a.from : b.from };
  return range.to === undefined || compareBytes(range.from, range.to) < 0 ? range : null;
}

function endsNoLater(a: KeyRange, b: KeyRange): boolean {
  return b.to === undefined || (a.to !== undefined && compareBytes(a.to, b.to) <= 0);
}
