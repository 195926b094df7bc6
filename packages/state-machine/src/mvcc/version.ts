import type { DeleteCause, Emergency, LeaseId, Revision } from '@conclave/protocol';

/**
 * One put or deletion of a key, as a row number in the `VersionStore`. The number is local to this member, and it is
 * reused after compaction has removed the version.
 */
export type Version = number & { readonly brand: 'Version' };

/** A put, or the cause of a deletion. */
export type VersionKind = 'put' | DeleteCause;

/** A kind is stored as its position in this list. Never reorder. */
export const versionKinds: readonly VersionKind[] = ['put', 'delete', 'lease', 'release'];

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
  readonly value: Uint8Array;
  readonly createRevision: Revision;
  /** Number of puts since the key was created. Clients see it as `version`. */
  readonly putCount: number;
  /** 0 if the key has no lease. */
  readonly lease: LeaseId;
}
