// Commands that release, revoke or cancel a lock request. For expired sessions, see `sessions/session-expiry.ts`.

import {
  type Fence,
  type LockCancel,
  type LockCancelResult,
  type LockDelayEnd,
  type LockName,
  type LockRelease,
  type LockReleaseResult,
  type LockRequestId,
  type LockRevoke,
  type LockRevokeResult,
  limits,
  ProtocolError,
} from '@conclave/protocol';
import { type ApplyContext, requireSession } from '../apply-context.ts';
import { maxRevokedHoldsPerSession } from '../bounds.ts';
import { limitExceeded } from '../errors.ts';
import { addResponse, replaceResponse } from '../sessions/deduplication.ts';
import { isSession, type SessionLease } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import { cancelWaiting, endDelay, endHold, grantWaiting, locksOf, sessionOf } from './grant.ts';
import { inGrantOrder, type LockRequest, lockKey, requestName } from './lock.ts';
import { findHolds, findRequest } from './queries.ts';
import { checkDelayQuota } from './quotas.ts';

/** Identifies the hold by sequence number and fence, so that a retry cannot release a later hold (etcd#22082). */
export function lockRelease(state: State, context: ApplyContext, operation: LockRelease): LockReleaseResult {
  const lease = requireSession(context, 'lockRelease');
  forgetRevocation(state, lease, operation.sequence);
  const hold = lease.session.requests.get(operation.sequence);
  if (hold === undefined || hold.isWaiting || hold.fence !== operation.fence) return releaseResult(context, 'ended');
  const successor = operation.successor === null ? null : findSuccessor(state, hold, operation.successor);
  if (operation.successor !== null && successor === null) return releaseResult(context, 'kept');
  endHold(state, context, hold, { end: 'released', cause: 'release', delayMs: 0, successor });
  notifyReleased(context, hold);
  return releaseResult(context, 'released');
}

export function lockRevoke(state: State, context: ApplyContext, operation: LockRevoke): LockRevokeResult {
  const { fence, holder, name, now } = operation;
  if (!now) checkDelayQuota(state, context);
  // Revoke an upgrading hold first. Otherwise, ending the other holds would grant its upgrade.
  const revoked = findHolds(state, name, fence, holder).toSorted(
    (a, b) => Number(b.isUpgrading) - Number(a.isUpgrading),
  );
  const delayed = now ? findDelayedHolds(state, name, fence, holder) : [];
  let longestMs = 0;
  for (const hold of revoked) {
    const delayMs = now ? 0 : Math.max(sessionOf(hold).ttlMs, hold.lockDelayMs);
    longestMs = Math.max(longestMs, delayMs);
    // The old holder's notification must precede the next holder's grant.
    notifyRevoked(context, hold, delayMs);
    recordRevocation(state, hold);
    endHold(state, context, hold, { end: 'revoked', cause: 'release', delayMs, successor: null });
  }
  for (const request of delayed) endDelay(state, context, request);
  const hasRevoked = revoked.length + delayed.length > 0;
  return { type: 'lockRevoke', revision: context.currentRevision, revoked: hasRevoked, delayMs: longestMs };
}

/**
 * Cancels an acquire, whether it is waiting or already granted. A cancel can reach the log before its acquire. It then
 * caches a `cancelled` response, so that the acquire is treated as a duplicate and takes no lock.
 */
export function lockCancel(state: State, context: ApplyContext, operation: LockCancel): LockCancelResult {
  const lease = requireSession(context, 'lockCancel');
  const { session } = lease;
  const { sequence } = operation;
  if (sequence === context.sequence) {
    throw new ProtocolError('INVALID_ARGUMENT', `lockCancel cannot cancel its own sequence number ${sequence}`);
  }
  const request = session.requests.get(sequence);
  if (request === undefined) {
    if (sequence >= session.acknowledgedBelow && session.responses.get(sequence) === undefined) {
      if (sequence >= session.acknowledgedBelow + limits.maxSessionWindow) {
        throw limitExceeded(`sequence ${sequence} is beyond the session window`, limits.maxSessionWindow);
      }
      state.tracker.markDirty(addResponse(state, lease, sequence, { cached: { form: 'cancelled' }, bytes: 0 }));
    }
    forgetRevocation(state, lease, sequence);
    return { type: 'lockCancel', revision: context.currentRevision, was: 'ended' };
  }
  if (!request.isWaiting) {
    // A client that knows of its hold cancels it only after a loss or during a conversion.
    if (operation.loss === null && !request.isUpgrading) context.report(request, 'declined');
    context.loss = operation.loss;
    const end = operation.loss === null ? 'released' : 'expired';
    endHold(state, context, request, { end, cause: 'release', delayMs: 0, successor: null });
    notifyReleased(context, request);
    return { type: 'lockCancel', revision: context.currentRevision, was: 'held' };
  }
  context.report(request, 'gave-up');
  cancelWaiting(state, request);
  replaceResponse(state, request, { form: 'cancelled' });
  context.notify({ type: 'cancelled', session: lease.id, sequence });
  // The canceled request may have been blocking others.
  grantWaiting(state, context, locksOf(request));
  return { type: 'lockCancel', revision: context.currentRevision, was: 'queued' };
}

/** Ends a lock delay. Ignored unless the entry has the term of the leader that timed the delay. */
export function lockDelayEnd(state: State, context: ApplyContext, { sequence, session, term }: LockDelayEnd): void {
  const request = state.delayed.get(requestName(session, sequence));
  if (term !== context.term || request === undefined) return;
  endDelay(state, context, request);
}

/** An HTTP client gets no notifications, and learns of a revocation from this record at its next keepalive. */
function recordRevocation({ leases, level, tracker }: State, { owner, sequence }: LockRequest): void {
  const lease = leases.get(owner);
  if (level.current < 3 || !isSession(lease)) return;
  lease.session.revoked = [...(lease.session.revoked ?? []), sequence].slice(-maxRevokedHoldsPerSession);
  tracker.markDirty(lease);
}

function forgetRevocation({ tracker }: State, lease: SessionLease, sequence: number): void {
  if (lease.session.revoked?.includes(sequence) !== true) return;
  const others = lease.session.revoked.filter((other) => other !== sequence);
  lease.session.revoked = others.length > 0 ? others : null;
  tracker.markDirty(lease);
}

/** Like `findHolds`, for ended holds whose lock delay is running. */
function findDelayedHolds(state: State, name: LockName, fence: Fence, holder: LockRequestId | null): LockRequest[] {
  const matches = (request: LockRequest): boolean =>
    request.isDelayed &&
    request.fence === fence &&
    (holder === null || (request.owner === holder.session && request.sequence === holder.sequence));
  return inGrantOrder([...(state.locks.get(lockKey(name))?.holders ?? [])].filter(matches));
}

/** Returns `null` unless the request `id` is waiting for exactly the lock being released. */
function findSuccessor(state: State, hold: LockRequest, id: LockRequestId): LockRequest | null {
  const [claim, ...others] = hold.claims;
  if (claim?.mode !== 'exclusive' || others.length > 0) {
    throw new ProtocolError('INVALID_ARGUMENT', 'a successor requires an exclusive hold on a single lock');
  }
  const successor = findRequest(state, id);
  const isEligible = successor !== undefined && successor.claims.length === 1 && claim.lock.queue.has(successor);
  return isEligible ? successor : null;
}

function releaseResult(context: ApplyContext, outcome: LockReleaseResult['outcome']): LockReleaseResult {
  return { type: 'lockRelease', revision: context.currentRevision, outcome };
}

function notifyReleased(context: ApplyContext, { fence, owner, sequence }: LockRequest): void {
  context.notify({ type: 'released', session: owner, sequence, fence });
}

function notifyRevoked(context: ApplyContext, { fence, owner, sequence }: LockRequest, delayMs: number): void {
  const { author, reason } = context;
  context.notify({ type: 'revoked', session: owner, sequence, fence, delayMs, author, reason });
}
