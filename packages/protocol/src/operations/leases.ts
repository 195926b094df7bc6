// Leases and sessions. A session is a lease that also has a secret, metadata, locks and a response cache.

import { author, count, explanation, LeaseId, leaseTtlMs, pageLimit, Revision, sequence, ttlMs } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { metadata } from '../session-metadata.ts';
import { Key } from './keys.ts';

/** Creates a lease. */
export interface LeaseGrant extends Infer<typeof LeaseGrant> {}
export const LeaseGrant = variant('leaseGrant', 4, { ttlMs: leaseTtlMs });

export interface LeaseGrantResult extends Infer<typeof LeaseGrantResult> {}
export const LeaseGrantResult = variant('leaseGrant', 4, { lease: LeaseId, ttlMs: leaseTtlMs });

/**
 * Ends a lease or session and deletes its keys. The owner may not know yet, so a session's locks are not granted again
 * until its TTL has passed.
 */
export interface LeaseRevoke extends Infer<typeof LeaseRevoke> {}
export const LeaseRevoke = variant('leaseRevoke', 5, { lease: LeaseId });

/** A client's account of a session that has passed its deadline. */
export interface SessionLoss extends Infer<typeof SessionLoss> {}
export const SessionLoss = struct({
  explanation,
  /** The acquires that the client was still waiting for. It never saw their grants, so it has not lost them. */
  waiting: list(sequence, limits.maxSessionWindow),
});

/**
 * Releases a session's locks, cancels its waiters and deletes its keys, at one revision. If the sender is not that
 * session, this acts like `leaseRevoke`.
 */
export interface SessionClose extends Infer<typeof SessionClose> {}
export const SessionClose = variant('sessionClose', 6, {
  session: LeaseId,
  /** Set if the session has passed the client's own deadline. Its holds are then recorded as lost. */
  loss: nullable(SessionLoss),
});

/** Result of both `leaseRevoke` and `sessionClose`. */
export interface LeaseRevokeResult extends Infer<typeof LeaseRevokeResult> {}
export const LeaseRevokeResult = variant('leaseRevoke', 5, { revision: Revision, existed: boolean });

/**
 * Raises the TTL of the sender's session, and never lowers it. The client may count on the new TTL for requests that it
 * sends after a `keepaliveResponse` has reported it.
 */
export interface SessionExtend extends Infer<typeof SessionExtend> {}
export const SessionExtend = variant('sessionExtend', 20, { ttlMs });

export interface SessionExtendResult extends Infer<typeof SessionExtendResult> {}
export const SessionExtendResult = variant('sessionExtend', 20, { changed: boolean });

// Queries

export interface LeaseDescription extends Infer<typeof LeaseDescription> {}
export const LeaseDescription = struct({
  lease: LeaseId,
  ttlMs: leaseTtlMs,
  isSession: boolean,
  metadata,
  /** Number of attached keys. */
  keys: count,
  /** Number of granted lock requests. */
  holds: count,
  /** The principal that created it, or `null` if the client had no credentials. */
  owner: author,
});

export interface LeaseQuery extends Infer<typeof LeaseQuery> {}
export const LeaseQuery = variant('lease', 33, { lease: LeaseId });

export interface LeaseQueryResult extends Infer<typeof LeaseQueryResult> {}
export const LeaseQueryResult = variant('lease', 33, {
  /** `null` if the lease does not exist. */
  lease: nullable(LeaseDescription),
});

/** Lists leases and sessions by ID. Set `after` to 0 for the first page. */
export interface LeaseList extends Infer<typeof LeaseList> {}
export const LeaseList = variant('leases', 34, { after: integer(0), limit: pageLimit });

export interface LeaseListResult extends Infer<typeof LeaseListResult> {}
export const LeaseListResult = variant('leases', 34, {
  leases: list(LeaseDescription, limits.maxListEntries),
  more: boolean,
});

/** Lists the keys attached to a lease, in order. An unknown lease has none. */
export interface LeaseKeysQuery extends Infer<typeof LeaseKeysQuery> {}
export const LeaseKeysQuery = variant('leaseKeys', 39, { lease: LeaseId, after: nullable(Key), limit: pageLimit });

export interface LeaseKeysResult extends Infer<typeof LeaseKeysResult> {}
export const LeaseKeysResult = variant('leaseKeys', 39, { keys: list(Key, limits.maxListEntries), more: boolean });

// Operations that only members propose

export interface SessionOpenResult extends Infer<typeof SessionOpenResult> {}
export const SessionOpenResult = variant('sessionOpen', 48, { session: LeaseId, ttlMs });

/** The outcome of resuming a session. */
export interface SessionTtl extends Infer<typeof SessionTtl> {}
export const SessionTtl = struct({
  session: LeaseId,
  /** `null` if the session has ended, belongs to another principal, the secret is wrong or the epoch is stale. */
  ttlMs: nullable(ttlMs),
});

export interface SessionAttachResult extends Infer<typeof SessionAttachResult> {}
export const SessionAttachResult = variant('sessionAttach', 53, {
  sessions: list(SessionTtl, limits.maxSessionsPerAttach),
});

export interface LeaseRemaining extends Infer<typeof LeaseRemaining> {}
export const LeaseRemaining = struct({ lease: LeaseId, remainingMs: nullable(integer(1, limits.maxLeaseTtlMs)) });
