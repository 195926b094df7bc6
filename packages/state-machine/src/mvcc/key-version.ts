import type { DeleteCause, LeaseId, Revision } from '@conclave/protocol';
import type { Hash64 } from '../encoding/hash.ts';

/** A put, or the cause of a deletion. Stored on disk. Never renumber. */
export const VersionKind = { Put: 0, Delete: 1, Lease: 2, Release: 3 } as const;
export type VersionKind = (typeof VersionKind)[keyof typeof VersionKind];

const causes: readonly DeleteCause[] = ['delete', 'lease', 'release'];

export function kindOfCause(cause: DeleteCause): VersionKind {
  return (causes.indexOf(cause) + 1) as VersionKind;
}

export function causeOf(kind: VersionKind): DeleteCause {
  return causes[kind - 1]!;
}

/** One put or deletion of a key. */
export class KeyVersion implements Hash64 {
  readonly revision: Revision;
  /** Position among the changes of its revision. */
  readonly sub: number;
  readonly kind: VersionKind;
  /** The key's create revision. For a deletion, `create`, `version` and `lease` are 0. */
  readonly create: Revision;
  readonly version: number;
  /** 0 if the key has no lease. */
  readonly lease: LeaseId;
  readonly valueBytes: number;
  /** Set while the value is pinned or cached. `null` for a deletion or a value that is only on disk. */
  value: Uint8Array | null;
  /** Checksum of the encoded record, used to verify reads from disk. */
  high = 0;
  low = 0;

  constructor(
    revision: Revision,
    sub: number,
    kind: VersionKind,
    create: Revision,
    version: number,
    lease: LeaseId,
    valueBytes: number,
    value: Uint8Array | null,
  ) {
    this.revision = revision;
    this.sub = sub;
    this.kind = kind;
    this.create = create;
    this.version = version;
    this.lease = lease;
    this.valueBytes = valueBytes;
    this.value = value;
  }
}

/** A key and its retained versions. */
export class KeyNode {
  readonly key: string;
  latest: KeyVersion;
  /** Versions before `latest`, oldest first. `null` if there are none, which saves an array for most keys. */
  older: KeyVersion[] | null = null;

  constructor(key: string, latest: KeyVersion) {
    this.key = key;
    this.latest = latest;
  }
}

/** Returns the current version, or `null` if the key is deleted. */
export function liveVersion(node: KeyNode): KeyVersion | null {
  return node.latest.kind === VersionKind.Put ? node.latest : null;
}

export function pushVersion(node: KeyNode, version: KeyVersion): void {
  if (node.older === null) node.older = [node.latest];
  else node.older.push(node.latest);
  node.latest = version;
}

/** Returns the newest put or deletion at or below `revision`, or `null` if there is none. */
export function versionAt(node: KeyNode, revision: Revision): KeyVersion | null {
  if (node.latest.revision <= revision) return node.latest;
  const count = countUpTo(node, revision);
  return count === 0 ? null : node.older![count - 1]!;
}

/** Returns the put that was current just before `revision`, or `null` if the key did not exist. */
export function liveVersionBefore(node: KeyNode, revision: Revision): KeyVersion | null {
  const before = versionAt(node, revision - 1);
  return before !== null && before.kind === VersionKind.Put ? before : null;
}

/** Counts the versions in `node.older` at or below `revision`. */
export function countUpTo(node: KeyNode, revision: Revision): number {
  const older = node.older;
  if (older === null) return 0;
  let low = 0;
  let high = older.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (older[middle]!.revision <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}
