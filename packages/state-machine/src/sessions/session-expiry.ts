// What happens to locks and keys when a session or lease expires, is closed or revoked, or when its process exits. All
// of it takes one entry and at most one revision. `checkLeaseCapacity` bounds the work in advance.
import type { LeaseExpire, LeaseRevoke, LeaseRevokeResult, SessionClose, SessionExit } from '@conclave/protocol';
import type { ApplyContext, SessionEnd } from '../apply-context.ts';
import { exitDelayMs } from '../bounds.ts';
import { deleteKey } from '../keys/write.ts';
import { cancelWaiting, endHold, grantWaiting, locksOf, stopUpgrading } from '../locks/grant.ts';
import { byGrantOrder, type LockRequest } from '../locks/lock.ts';
import { checkDelayQuota } from '../locks/quotas.ts';
import type { DeletionKind } from '../mvcc/version.ts';
import type { State } from '../state.ts';
import { releaseResponses } from './deduplication.ts';
import { isSession, type Lease, type SessionLease } from './lease.ts';
import { removeLease } from './operations.ts';

/** Watchers and connections see an exit as an expiry, because neither is a clean end. */
type Ending = SessionEnd | 'exited';

/**
 * Ignores an expiry that was decided in another term. A deposed leader must not expire a lease that its successor
 * renewed (etcd#15247, etcd#12528).
 */
export function leaseExpire(state: State, context: ApplyContext, operation: LeaseExpire): void {
  const lease = state.leases.get(operation.lease);
  if (lease === undefined || operation.term !== context.term) return;
  endLease(state, context, lease, 'expired');
}

export function sessionClose(state: State, context: ApplyContext, operation: SessionClose): LeaseRevokeResult {
  const lease = state.leases.get(operation.session);
  const existed = isSession(lease);
  // A close from outside the session counts as a revocation, because the holder does not know about it.
  if (existed && lease === context.session) {
    context.loss = operation.loss?.explanation ?? null;
    endLease(state, context, lease, 'closed', new Set(operation.loss?.waiting));
  } else if (existed) revoke(state, context, lease);
  return { type: 'leaseRevoke', revision: context.currentRevision, existed };
}

export function sessionExit(state: State, context: ApplyContext, { explanation, session }: SessionExit): void {
  const lease = state.leases.get(session);
  if (!isSession(lease)) return;
  context.loss = explanation;
  endLease(state, context, lease, 'exited');
}

/**
 * Revokes a lease or session. The lock delay applies even if a session revokes itself, because another task in the same
 * client may still be using its locks.
 */
export function leaseRevoke(state: State, context: ApplyContext, operation: LeaseRevoke): LeaseRevokeResult {
  const lease = state.leases.get(operation.lease);
  if (lease !== undefined) revoke(state, context, lease);
  return { type: 'leaseRevoke', revision: context.currentRevision, existed: lease !== undefined };
}

function revoke(state: State, context: ApplyContext, lease: Lease): void {
  if (isSession(lease)) checkDelayQuota(state, context);
  endLease(state, context, lease, 'revoked');
}

/**
 * Releases the lease's locks, deletes its keys, and removes it. Holds and keys are sorted first, because their order in
 * memory differs between a member that replayed the log and one that loaded a checkpoint. `unseen` has the sequence
 * numbers of the acquires whose grants the client says it never saw.
 */
export function endLease(
  state: State,
  context: ApplyContext,
  lease: Lease,
  end: Ending,
  unseen?: ReadonlySet<number>,
): void {
  if (isSession(lease)) releaseLocks(state, context, lease, end, unseen);
  const versions = [...lease.keys].toSorted((a, b) => (state.keys.key(a) < state.keys.key(b) ? -1 : 1));
  for (const version of versions) deleteKey(state, context, version, deletionKind(state, context, end));
  removeLease(state, lease);
  state.tracker.markDeleted(lease);
  context.changeDeadline({ type: 'leaseEnded', lease: lease.id });
  if (!isSession(lease)) return;
  releaseResponses(state, lease);
  context.notify({ type: 'sessionEnded', session: lease.id, cause: end === 'exited' ? 'expired' : end });
}

function deletionKind({ level }: State, { loss }: ApplyContext, end: Ending): DeletionKind {
  if (level.current < 3) return 'lease';
  return loss === null && end !== 'exited' ? end : 'expired';
}

/** Cancels the session's waiting requests before ending its holds, so that it cannot be granted its own locks. */
function releaseLocks(
  state: State,
  context: ApplyContext,
  { session, ttlMs }: SessionLease,
  end: Ending,
  unseen?: ReadonlySet<number>,
): void {
  const requests = [...session.requests.values()];
  const waiting = requests.filter(({ isWaiting }) => isWaiting);
  const cause = end === 'closed' && context.loss !== null ? 'expired' : end;
  const requestEnd = cause === 'revoked' ? 'sessionRevoked' : cause;
  for (const request of waiting) context.report(request, requestEnd);
  for (const request of waiting) cancelWaiting(state, request);
  const upgrading = requests.filter(({ isUpgrading }) => isUpgrading);
  for (const request of upgrading) stopUpgrading(state, request);
  // The canceled requests may have been blocking others.
  grantWaiting(state, context, [...waiting, ...upgrading].flatMap(locksOf));
  const holds = requests.filter(({ isWaiting }) => !isWaiting).toSorted(byGrantOrder);
  for (const hold of holds) {
    endHold(state, context, hold, {
      end: requestEnd,
      cause: deletionKind(state, context, end),
      delayMs: chooseLockDelayMs(hold, ttlMs, end),
      successor: null,
      wasUnused: unseen?.has(hold.sequence) === true || (end === 'expired' && wasElectedTooLate(context, hold, ttlMs)),
    });
  }
}

/**
 * Returns whether an expiring session had already been silent for half of its TTL when it won an election. A client
 * renews its session before it uses such a grant, so this one never led.
 */
function wasElectedTooLate({ wallTimeMs }: ApplyContext, { lock, sinceWallMs }: LockRequest, ttlMs: number): boolean {
  return lock.name.kind === 'election' && Math.abs(wallTimeMs - sinceWallMs) < ttlMs / 2;
}

/**
 * Returns how long the lock stays occupied. A revoked holder may not know about the revocation, so the delay is at
 * least its TTL. By then its signal has aborted.
 */
function chooseLockDelayMs(hold: LockRequest, ttlMs: number, end: Ending): number {
  switch (end) {
    case 'closed':
      return 0;
    case 'expired':
      return hold.lockDelayMs;
    case 'exited':
      return Math.max(hold.lockDelayMs, exitDelayMs);
    case 'revoked':
      return Math.max(hold.lockDelayMs, ttlMs);
  }
}
