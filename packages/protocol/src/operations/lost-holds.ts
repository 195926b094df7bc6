// The records of holds that have ended without a release.

import { author, explanation, Fence, LeaseId, pageLimit, reason, wallTimeMs } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, bytes, choice } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { LockName, process } from './locks.ts';

export interface LostHold extends Infer<typeof LostHold> {}
export const LostHold = struct({
  /** The locks of the hold that the sender may read. */
  locks: list(LockName, limits.maxLockClaims),
  fence: Fence,
  session: LeaseId,
  owner: author,
  /** As in `LockWaiter`. A sender who may not see it gets neither `by` nor `reason`. */
  process,
  sinceWallMs: wallTimeMs,
  lostWallMs: wallTimeMs,
  /** `expired` includes a hold that its client gave up at its own deadline. */
  cause: choice({ expired: 0, revoked: 1, sessionRevoked: 2, exited: 3 }),
  /** The author of a revocation. */
  by: author,
  /** The reason for a revocation. After an expiry, why a member had cut the client off, if one had. */
  reason,
  /** The client's own account of an expiry or an exit. The cluster does not verify it. */
  explanation: nullable(explanation),
});

/**
 * Lists the lost holds of the locks that the sender may read, newest first. If they do not all fit, the namespaces and
 * their principals get equal shares.
 */
export interface LostHoldList extends Infer<typeof LostHoldList> {}
export const LostHoldList = variant('lostHolds', 44, {
  prefix: bytes(0, limits.maxLockNameBytes),
  /** Selects a single lock. */
  name: nullable(LockName),
  sinceWallMs: wallTimeMs,
  limit: pageLimit,
});

export interface LostHoldListResult extends Infer<typeof LostHoldListResult> {}
export const LostHoldListResult = variant('lostHolds', 44, { holds: list<LostHold>(LostHold, limits.maxListEntries) });

/** Explains the expired holds of a session that have no explanation yet. Ignored if another principal owned it. */
export interface LossExplain extends Infer<typeof LossExplain> {}
export const LossExplain = variant('lossExplain', 24, { session: LeaseId, explanation });

export interface LossExplainResult extends Infer<typeof LossExplainResult> {}
export const LossExplainResult = variant('lossExplain', 24, { changed: boolean });
