import type { Compressed, DeleteCause, Emergency, LeaseEnd, LeaseId, Revision } from '@conclave/protocol';

/**
 * One put or deletion of a key, as a row number in the `VersionStore`. The number is local to this member, and it is
 * reused after compaction has removed the version.
 */
export type Version = number & { readonly brand: 'Version' };

/** The cause of a deletion. From level 3 on, how the lease has ended takes the place of `lease`. */
export type DeletionKind = DeleteCause | LeaseEnd;

export type VersionKind = 'put' | DeletionKind;

/** A kind is stored as its position in this list. Never reorder. */
export const versionKinds: readonly VersionKind[] = [
  'put',
  'delete',
  'lease',
  'release',
  'expired',
  'closed',
  'revoked',
];

/** The metadata that all changes of one revision share. */
export interface Origin {
  readonly revision: Revision;
  readonly wallTimeMs: number;
  readonly author: string | null;
  readonly reason: string | null;
  readonly emergency: Emergency | null;
}

/** The contents of a version. In a deletion, the value is empty and all numbers are 0. */
export interface VersionFields {
  readonly kind: VersionKind;
  readonly key: Uint8Array;
  /** From level 3 on, a value is stored as its client has compressed it. `length` is the real size in both forms. */
  readonly value: Uint8Array | Compressed;
  readonly createRevision: Revision;
  /** Number of puts since the key was created. Clients see it as `version`. */
  readonly putCount: number;
  /** 0 if the key has no lease. */
  readonly lease: LeaseId;
}

/** The operator `in` is slow on a typed array, and every put passes here several times. */
export function isCompressed(value: VersionFields['value']): value is Compressed {
  return !ArrayBuffer.isView(value);
}
