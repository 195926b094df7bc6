// Locks, elections and semaphores. A granted request is called a hold.

import {
  author,
  count,
  delayMs,
  explanation,
  Fence,
  LeaseId,
  pageLimit,
  Revision,
  sequence,
  valueBytes,
  wallTimeMs,
} from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, refine, struct, union, variant, variantBy } from '../schema/composites.ts';
import { boolean, bytes, choice, integer, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';
import { invalidField, SchemaViolation } from '../schema/violation.ts';
import { maxProcessCharacters } from '../session-metadata.ts';

const nameBytes = bytes(1, limits.maxLockNameBytes);
const permits = integer(1, limits.maxPermits);
const priority = integer(0, limits.maxLockPriority);

/** The kind of a lock. Each kind has its own namespace. */
export type LockKind = Infer<typeof LockKind>;
export const LockKind = choice({ lock: 0, election: 1, semaphore: 2 });

export interface LockName extends Infer<typeof LockName> {}
export const LockName = struct({ kind: LockKind, name: nameBytes });

/** Identifies a lock request, and the resulting hold, by the identity of its `lockAcquire`. */
export interface LockRequestId extends Infer<typeof LockRequestId> {}
export const LockRequestId = struct({ session: LeaseId, sequence });

/** One lock to acquire, and the mode to hold it in. */
export type LockClaim = Infer<typeof LockClaim>;
export const LockClaim = union('lock mode', [
  /** For locks and elections. */
  variantBy('mode', 'exclusive', 1, { name: LockName }),
  /** For locks only. */
  variantBy('mode', 'shared', 2, { name: LockName }),
  /** Takes `count` of a semaphore's `limit` permits. All holders and waiters must use the same limit. */
  variantBy('mode', 'permits', 3, { name: LockName, limit: permits, count: permits }),
]);

/**
 * Acquires one or more locks atomically. Requires a session identity.
 *
 * Waiters are served by priority, then in log order. A request is granted when it is first in all of its queues and all
 * of its locks have room. Until then it blocks the waiters behind it, so readers cannot starve a writer.
 *
 * `claims` must be non-empty and name distinct locks. An election must be the only claim. `heldLocks` must be distinct
 * and requires `wait`.
 */
export interface LockAcquire extends Infer<typeof LockAcquire> {}
export const LockAcquire = variant('lockAcquire', 7, {
  /** Higher priorities go first and can starve lower ones. Normally 0. */
  priority,
  claims: list(LockClaim, limits.maxLockClaims),
  /** Whether to queue if the request cannot be granted immediately. */
  wait: boolean,
  /** Required for an election, otherwise `null`. Published on grant under the key 0x00 0x65 + name. */
  value: nullable(valueBytes),
  /** How long the locks stay unavailable if the holder's session expires. */
  lockDelayMs: integer(0, limits.maxLockDelayMs),
  /** Sequences of this session's holds that the caller keeps while it waits. Used for deadlock detection. */
  heldLocks: list(sequence, limits.maxHeldLocks),
}).where(({ claims, heldLocks, value, wait }) => {
  checkClaims(claims);
  const isElection = claims[0]?.name.kind === 'election';
  if (isElection && value === null) throw invalidField('value', 'required for an election');
  if (!isElection && value !== null) throw invalidField('value', 'allowed only for an election');
  checkHeldLocks(heldLocks, wait);
});

export interface LockHeld extends Infer<typeof LockHeld> {}
export const LockHeld = variantBy('state', 'held', 1, { fence: Fence });

export interface LockQueued extends Infer<typeof LockQueued> {}
export const LockQueued = variantBy('state', 'queued', 2, {
  /** Number of holders and waiters ahead. For several locks, the largest such number. */
  ahead: count,
});

export type ActiveLockState = Infer<typeof ActiveLockState>;
export const ActiveLockState = union('lock state', [LockHeld, LockQueued]);

/** The state of a lock request. */
export type LockState = Infer<typeof LockState>;
export const LockState = union('lock state', [
  LockHeld,
  LockQueued,
  /** The lock was unavailable and `wait` was false. */
  variantBy('state', 'refused', 3, {}),
  /** The request was granted, and the hold has since ended. */
  variantBy('state', 'released', 4, { fence: Fence }),
  variantBy('state', 'cancelled', 5, {}),
]);

/** The current state of the request, even when the `lockAcquire` is a retry. */
export type LockAcquireResult = Omit<Infer<typeof LockAcquireResult>, 'request'> & LockState;
export const LockAcquireResult = variant('lockAcquire', 7, { revision: Revision, request: LockState });

/** Releases a hold of this session if the fence matches, and grants the next waiters in the same entry. */
export interface LockRelease extends Infer<typeof LockRelease> {}
export const LockRelease = variant('lockRelease', 8, {
  /** Sequence of the `lockAcquire`. */
  sequence,
  fence: Fence,
  /** A waiter to grant next, out of turn. Only for an exclusive hold of a single lock. */
  successor: nullable(LockRequestId),
});

export interface LockReleaseResult extends Infer<typeof LockReleaseResult> {}
export const LockReleaseResult = variant('lockRelease', 8, {
  revision: Revision,
  /** `ended` if the hold had already ended. `kept` if the lock is still held because the successor is not waiting. */
  outcome: choice({ released: 0, ended: 1, kept: 2 }),
});

/** Cancels this session's `lockAcquire` with the given sequence. Releases the hold if it was already granted. */
export interface LockCancel extends Infer<typeof LockCancel> {}
export const LockCancel = variant('lockCancel', 9, {
  sequence,
  /** Set if the hold has passed the client's own deadline. It is then recorded as lost. */
  loss: nullable(explanation),
});

export interface LockCancelResult extends Infer<typeof LockCancelResult> {}
export const LockCancelResult = variant('lockCancel', 9, {
  revision: Revision,
  /** The state of the request before it was canceled. */
  was: choice({ queued: 0, held: 1, ended: 2 }),
});

/**
 * Upgrades or downgrades a hold of a single lock. A change of mode issues a new fence.
 *
 * A downgrade is immediate, and cancels a pending upgrade. An upgrade waits ahead of the whole queue until the other
 * holders release, and is then reported by `granted`. A second concurrent upgrade fails with `DEADLOCK`.
 *
 * Only an upgrade may wait. `heldLocks` must be distinct, must not include `sequence`, and requires `wait`.
 */
export interface LockConvert extends Infer<typeof LockConvert> {}
export const LockConvert = variant('lockConvert', 17, {
  /** Sequence of the `lockAcquire`. */
  sequence,
  mode: choice({ exclusive: 0, shared: 1 }),
  /** Whether to wait for other holders. The hold stays shared meanwhile. */
  wait: boolean,
  /** As in `lockAcquire`. */
  heldLocks: list(sequence, limits.maxHeldLocks),
}).where(({ heldLocks, mode, sequence: converted, wait }) => {
  if (wait && mode === 'shared') throw invalidField('wait', 'must be false for a downgrade');
  checkHeldLocks(heldLocks, wait);
  if (heldLocks.includes(converted)) throw invalidField('heldLocks', 'must not include the hold being converted');
});

/** A retry returns the original result. After `queued`, a larger fence in `lockRequest` shows the upgrade is done. */
export interface LockConvertResult extends Infer<typeof LockConvertResult> {}
export const LockConvertResult = variant('lockConvert', 17, {
  revision: Revision,
  /** `refused` if there are other holders and `wait` was false. `ended` if there is no such hold. */
  outcome: choice({ held: 0, queued: 1, refused: 2, ended: 3 }),
  /** The hold's fence, or `null` if it has ended. */
  fence: nullable(Fence),
});

/**
 * Forcibly revokes a hold, including all locks acquired with it. The next grant is delayed by at least the holder's
 * TTL, so that the holder has time to notice.
 */
export interface LockRevoke extends Infer<typeof LockRevoke> {}
export const LockRevoke = variant('lockRevoke', 12, {
  name: LockName,
  fence: Fence,
  /** Selects one of several shared holds with the same fence. `null` revokes all of them. */
  holder: nullable(LockRequestId),
  /** Skips the delay, or ends one in progress. Only the fence then protects the resource. */
  now: boolean,
});

export interface LockRevokeResult extends Infer<typeof LockRevokeResult> {}
export const LockRevokeResult = variant('lockRevoke', 12, {
  revision: Revision,
  /** False if no hold has this fence. */
  revoked: boolean,
  /** Time until the next grant. */
  delayMs,
});

/** Replaces the value that an election's leader publishes. */
export interface Proclaim extends Infer<typeof Proclaim> {}
export const Proclaim = variant('proclaim', 10, {
  name: refine(LockName, 'an election', ({ kind }) => {
    if (kind !== 'election') throw new SchemaViolation(`must be an election, got a ${kind}`);
  }),
  fence: Fence,
  value: valueBytes,
});

export interface ProclaimResult extends Infer<typeof ProclaimResult> {}
export const ProclaimResult = variant('proclaim', 10, {
  revision: Revision,
  /** False if the fence is not the current leader's. */
  written: boolean,
});

// Queries

export const process = nullable(string(4 * maxProcessCharacters));
export const claimMode = choice({ exclusive: 0, shared: 1, permits: 2 });

export interface LockWaiter extends Infer<typeof LockWaiter> {}
export const LockWaiter = struct({
  session: LeaseId,
  sequence,
  mode: claimMode,
  /** Number of permits. 1 for a lock. */
  count,
  /** The leader's wall-clock time of the request. */
  sinceWallMs: wallTimeMs,
  priority,
  /** The principal that owns the session, or `null` if it has none. */
  owner: author,
  /**
   * The session's labels `host`, `pid` and `program`. `null` if it has none, or if it is another principal's and the
   * sender may neither revoke the lock nor read sessions.
   */
  process,
});

export interface LockHolder extends Infer<typeof LockHolder> {}
export const LockHolder = struct({
  session: LeaseId,
  sequence,
  mode: claimMode,
  /** Number of permits. 1 for a lock. */
  count,
  /** The leader's wall-clock time of the grant, or of the start of the lock delay. */
  sinceWallMs: wallTimeMs,
  fence: Fence,
  /** `null` while held. Otherwise the hold has ended, and this is the length of its lock delay. */
  delayMs: nullable(delayMs),
  /** The principal that owns the session. `null` if it has none, or during a lock delay. */
  owner: author,
  /** As in `LockWaiter`, and `null` during a lock delay. */
  process,
  /**
   * Locks and semaphores that the session is queued for and that the sender may read, apart from those of jobs. Only
   * the first 16 holders in a `LockDescription` have any.
   */
  waitsFor: list(LockName, limits.maxAwaitedLocks),
});

export interface LockDescription extends Infer<typeof LockDescription> {}
export const LockDescription = struct({
  name: LockName,
  /** Total permits of a semaphore that is in use, otherwise `null`. */
  limit: nullable(permits),
  /** Number of holders, excluding those in a lock delay. */
  holding: count,
  /** The first holders by fence, including those in a lock delay. */
  holders: list(LockHolder, limits.maxListEntries),
  waiting: count,
  /** The first waiters, in grant order. */
  queue: list(LockWaiter, limits.maxListEntries),
});

export interface LockQuery extends Infer<typeof LockQuery> {}
export const LockQuery = variant('lock', 35, { name: LockName });

export interface LockQueryResult extends Infer<typeof LockQueryResult> {}
export const LockQueryResult = variant('lock', 35, { lock: LockDescription });

export interface LockSummary extends Infer<typeof LockSummary> {}
export const LockSummary = struct({
  name: LockName,
  /** The oldest current holder. */
  holder: nullable(LockHolder),
  holding: count,
  waiting: count,
  /** Whether a lock delay is in effect. */
  delayed: boolean,
});

/** Lists the locks that are held, awaited or delayed, by name. */
export interface LockList extends Infer<typeof LockList> {}
export const LockList = variant('locks', 36, {
  kind: LockKind,
  after: nullable(nameBytes),
  limit: pageLimit,
  /** Lists only the names that start with it. */
  prefix: nullable(nameBytes),
});

export interface LockListResult extends Infer<typeof LockListResult> {}
export const LockListResult = variant('locks', 36, { locks: list(LockSummary, limits.maxListEntries), more: boolean });

/** Looks up the state of one `lockAcquire`. */
export interface LockRequestQuery extends Infer<typeof LockRequestQuery> {}
export const LockRequestQuery = variant('lockRequest', 38, { session: LeaseId, sequence });

export interface LockRequestResult extends Infer<typeof LockRequestResult> {}
export const LockRequestResult = variant('lockRequest', 38, {
  /** `null` if the request is neither held nor queued. */
  request: nullable(ActiveLockState),
});

// Validation

function checkClaims(claims: readonly LockClaim[]): void {
  if (claims.length === 0) throw invalidField('claims', 'must not be empty');
  for (const claim of claims) checkMode(claim);
  if (claims.length === 1) return;
  if (claims.some(({ name }) => name.kind === 'election'))
    throw invalidField('claims', 'an election must be the only claim');
  const names = new Set(claims.map(({ name }) => `${name.kind} ${name.name.join()}`));
  if (names.size < claims.length) throw invalidField('claims', 'a lock is claimed twice');
}

const modesByKind = { lock: ['exclusive', 'shared'], election: ['exclusive'], semaphore: ['permits'] };

function checkMode(claim: LockClaim): void {
  const { kind } = claim.name;
  if (!modesByKind[kind].includes(claim.mode)) {
    throw invalidField('claims', `${kind} mode must be ${modesByKind[kind].join(' or ')}, got ${claim.mode}`);
  }
  if (claim.mode === 'permits' && claim.count > claim.limit) {
    throw invalidField('claims', `cannot acquire ${claim.count} permits of ${claim.limit}`);
  }
}

function checkHeldLocks(heldLocks: readonly number[], wait: boolean): void {
  if (heldLocks.length === 0) return;
  if (!wait) throw invalidField('heldLocks', 'must be empty unless wait is set');
  if (new Set(heldLocks).size < heldLocks.length) throw invalidField('heldLocks', 'must not contain duplicates');
}
