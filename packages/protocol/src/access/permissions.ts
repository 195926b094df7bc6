import {
  canBeNamespace,
  compareBytes,
  configKeys,
  endOfPrefix,
  fromLatin1,
  partitionPoint,
  toLatin1,
} from '@conclave/formats';
import type { KeyRange } from '../operations/keys.ts';
import type { Grant, Permission, Role } from '../operations/rules.ts';

const viewing: readonly Permission[] = [
  'cluster read',
  'sessions read',
  'locks read',
  'semaphores read',
  'elections read',
];
const operating: readonly Permission[] = [
  'cluster operate',
  'sessions revoke',
  'locks revoke',
  'semaphores revoke',
  'elections revoke',
];
const using: readonly Permission[] = ['keys read', 'keys write', 'locks hold', 'semaphores hold', 'elections hold'];

function unrestricted(...groups: readonly (readonly Permission[])[]): Grant[] {
  return groups.flat().map((permission) => ({ permission, range: null }));
}

/** The roles that every cluster has: `admin`, `operator` and `viewer`. */
export const builtInRoles: readonly Role[] = [
  { name: 'admin', grants: unrestricted(['admin']) },
  { name: 'operator', grants: unrestricted(viewing, operating) },
  { name: 'viewer', grants: unrestricted(viewing) },
];

/** Every permission for all keys and names, except `admin` and `backups read`. Both reveal the access rules. */
export const nonAdminGrants: readonly Grant[] = unrestricted(viewing, operating, using);

const implied: Readonly<Partial<Record<Permission, Permission>>> = {
  'locks hold': 'locks read',
  'semaphores hold': 'semaphores read',
  'elections hold': 'elections read',
};

/**
 * The records of documents that a grant on their whole namespace covers. That is enough to take part in rollouts, but
 * not to write a policy or a release. A grant on documents alone covers none, because visitors get such grants and
 * must not see a value before it is approved.
 */
const namespaceRecords: Readonly<Partial<Record<Permission, readonly string[]>>> = {
  'keys read': [configKeys.policy, configKeys.release, configKeys.instances],
  'keys write': [configKeys.instances],
};

function withRecords(grant: Grant): Grant[] {
  const { permission, range } = grant;
  if (range === null || range.end === null) return [grant];
  const { end, key } = range;
  if (compareBytes(end, endOfPrefix(key)) !== 0 || !canBeNamespace(toLatin1(key))) return [grant];
  const records = (namespaceRecords[permission] ?? []).map((prefix) => {
    const start = fromLatin1(prefix + toLatin1(key));
    return { permission, range: { key: start, end: endOfPrefix(start) } };
  });
  return [grant, ...records];
}

/** A half-open interval. An empty `end` means no upper bound. */
interface Interval {
  readonly key: Uint8Array;
  end: Uint8Array;
}

const unbounded = new Uint8Array(0);

/** Grants, compiled into sorted and disjoint intervals. A check is one binary search and allocates nothing. */
export class Permissions {
  readonly grants: readonly Grant[];
  readonly isAdmin: boolean;
  /** Whether any grant allows more than reading. */
  readonly mayChange: boolean;
  readonly #intervals = new Map<Permission, Interval[]>();

  constructor(grants: readonly Grant[]) {
    this.grants = grants;
    this.isAdmin = grants.some(({ permission }) => permission === 'admin');
    this.mayChange = grants.some(({ permission }) => !permission.endsWith(' read'));
    const sorted = grants
      .flatMap(withRecords)
      .toSorted((a, b) => compareBytes(a.range?.key ?? unbounded, b.range?.key ?? unbounded));
    for (const { permission, range } of sorted) {
      this.#append(permission, toInterval(range));
      const weaker = implied[permission];
      if (weaker !== undefined) this.#append(weaker, toInterval(range));
    }
  }

  #append(permission: Permission, next: Interval): void {
    const intervals = this.#intervals.get(permission) ?? [];
    this.#intervals.set(permission, intervals);
    const last = intervals.at(-1);
    if (last === undefined || (last.end.length > 0 && compareBytes(last.end, next.key) < 0)) intervals.push(next);
    else if (!reaches(last, next.end)) last.end = next.end;
  }

  /** Returns whether the grants together cover all of `range`. The default is all keys or names. */
  allows(permission: Permission, range: KeyRange | null = null): boolean {
    if (range === null) return this.covers(permission, unbounded, unbounded);
    return this.covers(permission, range.key, range.end);
  }

  /** Returns whether these permissions allow everything that `grants` allow. */
  includes(grants: readonly Grant[]): boolean {
    return grants.flatMap(withRecords).every(({ permission, range }) => this.allows(permission, range));
  }

  /** Returns the sorted and disjoint intervals in which the permission applies. */
  intervals(permission: Permission): readonly Readonly<Interval>[] {
    return this.isAdmin ? [toInterval(null)] : (this.#intervals.get(permission) ?? []);
  }

  /** Like `allows`, with the fields of the range as arguments. */
  covers(permission: Permission, key: Uint8Array, end: Uint8Array | null): boolean {
    if (this.isAdmin) return true;
    const intervals = this.#intervals.get(permission);
    if (intervals === undefined) return false;
    const interval = lastStarting(intervals, 'up to', key);
    if (interval === null) return false;
    if (interval.end.length > 0 && compareBytes(key, interval.end) >= 0) return false;
    return end === null || reaches(interval, end);
  }

  /** Returns whether the permission applies to anything from `key` up to the non-empty `end`. */
  overlaps(permission: Permission, key: Uint8Array, end: Uint8Array): boolean {
    const interval = lastStarting(this.intervals(permission), 'before', end);
    return interval !== null && (interval.end.length === 0 || compareBytes(key, interval.end) < 0);
  }
}

function lastStarting(intervals: readonly Interval[], where: 'before' | 'up to', key: Uint8Array): Interval | null {
  const count = partitionPoint(0, intervals.length, (index) => {
    const order = compareBytes(intervals[index]!.key, key);
    return order < 0 || (order === 0 && where === 'up to');
  });
  return count === 0 ? null : intervals[count - 1]!;
}

function reaches(interval: Interval, end: Uint8Array): boolean {
  return interval.end.length === 0 || (end.length > 0 && compareBytes(end, interval.end) <= 0);
}

function toInterval(range: KeyRange | null): Interval {
  if (range === null) return { key: unbounded, end: unbounded };
  return { key: range.key, end: range.end ?? Uint8Array.of(...range.key, 0) };
}

/** Stands for any one grant that allows more than reading, where a request lacks them all. */
export const anyChange: Grant = { permission: 'keys write', range: null };

/** Describes a grant for messages and logs, for example `keys write on the prefix "payments/"`. */
export function describeGrant(grant: Grant): string {
  if (grant === anyChange) return 'to write any key or hold any lock';
  const { permission, range } = grant;
  if (range === null) return permission;
  const { end, key } = range;
  if (end === null) return `${permission} on "${printable(key)}"`;
  if (end.length === 0) return `${permission} on everything${key.length === 0 ? '' : ` from "${printable(key)}"`}`;
  const isPrefix =
    key.length === end.length && key.every((byte, i) => end[i] === byte + (i === key.length - 1 ? 1 : 0));
  if (isPrefix) return `${permission} on the prefix "${printable(key)}"`;
  return `${permission} on the range from "${printable(key)}" to "${printable(end)}"`;
}

const maxPrintedBytes = 128;

/** Formats a key or name for logs. Unsafe bytes are escaped as `\xNN`, and long input is truncated. */
export function printable(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes.subarray(0, maxPrintedBytes)) {
    const isPlain = byte >= 0x20 && byte <= 0x7e && byte !== 0x22 && byte !== 0x5c;
    text += isPlain ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`;
  }
  return bytes.length > maxPrintedBytes ? `${text}...` : text;
}

/** Lowers the case of the subject in `ISSUER/SUBJECT`. Directories keep an address as somebody once typed it. */
export function foldSubject(principal: string): string {
  return principal.replace(/\/.*/s, (subject) => subject.toLowerCase());
}
