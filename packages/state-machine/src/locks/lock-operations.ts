import {
  type Fence,
  type LockBreak,
  type LockBreakResult,
  type LockCancel,
  type LockCancelResult,
  type LockDelayEnd,
  type LockName,
  type LockRelease,
  type LockReleaseResult,
  type LockRequestId,
  limits,
  type Proclaim,
  type ProclaimResult,
  ProtocolError,
} from '@conclave/protocol';
import type { Draft } from '../apply/draft.ts';
import { limitExceeded } from '../keys/plan.ts';
import { isSession, type SessionLease } from '../leases/lease.ts';
import { Remembered } from '../sessions/remembered.ts';
import { checkShare } from '../shares.ts';
import type { State } from '../state.ts';
import { checkElectionValue, sessionOfDraft } from './draft-rules.ts';
import { endDelay, endHold, grantWaiting, leaveQueue, locksOf, publish, sessionOf } from './grant.ts';
import { inTurn, type LockRequest, lockKey, requestName } from './lock.ts';

/** Identifies the hold by sequence number and fence, so that a retry cannot release a later hold (etcd#22082). */
export function lockRelease(state: State, draft: Draft, operation: LockRelease): LockReleaseResult {
  const { session } = sessionOfDraft(draft, 'lockRelease');
  const hold = session.requests.get(operation.sequence);
  if (hold === undefined || hold.isWaiting || hold.fence !== operation.fence) return released(draft, 'ended');
  const successor = operation.successor === null ? null : heirOf(state, hold, operation.successor);
  if (operation.successor !== null && successor === null) return released(draft, 'kept');
  endHold(state, draft, hold, { end: 'released', cause: 'release', delayMs: 0, successor });
  notifyReleased(draft, hold);
  return released(draft, 'released');
}

export function lockBreak(state: State, draft: Draft, operation: LockBreak): LockBreakResult {
  const { fence, holder, name, now } = operation;
  if (!now) checkDelayed(state, draft);
  // Revoke an upgrading hold first. Otherwise, ending the other holds would grant its upgrade.
  const broken = holdsOf(state, name, fence, holder).toSorted((a, b) => Number(b.isUpgrading) - Number(a.isUpgrading));
  const delayed = now ? delayedOf(state, name, fence, holder) : [];
  let longestMs = 0;
  for (const hold of broken) {
    const delayMs = now ? 0 : Math.max(sessionOf(hold).ttlMs, hold.lockDelayMs);
    longestMs = Math.max(longestMs, delayMs);
    // The old holder's notification must precede the next holder's grant.
    notifyBroken(draft, hold, delayMs);
    endHold(state, draft, hold, { end: 'broken', cause: 'release', delayMs, successor: null });
  }
  for (const request of delayed) endDelay(state, draft, request);
  const hasBroken = broken.length + delayed.length > 0;
  return { type: 'lockBreak', revision: draft.reached, broken: hasBroken, delayMs: longestMs };
}

/**
 * Cancels an acquire, whether it is waiting or already granted. A cancel can reach the log before its acquire. It then
 * caches a `cancelled` response, so that the acquire is treated as a duplicate and takes no lock.
 */
export function lockCancel(state: State, draft: Draft, operation: LockCancel): LockCancelResult {
  const lease = sessionOfDraft(draft, 'lockCancel');
  const { session } = lease;
  const { sequence } = operation;
  if (sequence === draft.sequence) {
    throw new ProtocolError('INVALID_ARGUMENT', `lockCancel cannot cancel its own sequence number ${sequence}`);
  }
  const request = session.requests.get(sequence);
  if (request === undefined) {
    if (sequence >= session.acknowledgedBelow && session.remembered.get(sequence) === undefined) {
      if (sequence >= session.acknowledgedBelow + limits.maxSessionWindow) {
        throw limitExceeded(`sequence ${sequence} is beyond the session window`, limits.maxSessionWindow);
      }
      remember(state, lease, sequence);
    }
    return { type: 'lockCancel', revision: draft.reached, was: 'ended' };
  }
  if (!request.isWaiting) {
    endHold(state, draft, request, { end: 'released', cause: 'release', delayMs: 0, successor: null });
    notifyReleased(draft, request);
    return { type: 'lockCancel', revision: draft.reached, was: 'held' };
  }
  leaveQueue(state, request);
  const remembered = session.remembered.get(sequence);
  if (remembered !== undefined) {
    remembered.answer = { form: 'cancelled' };
    state.ledger.touch(remembered);
  }
  draft.notify({ type: 'cancelled', session: lease.id, sequence });
  // The canceled request may have been blocking others.
  grantWaiting(state, draft, locksOf(request));
  return { type: 'lockCancel', revision: draft.reached, was: 'queued' };
}

export function proclaim(state: State, draft: Draft, operation: Proclaim): ProclaimResult {
  checkElectionValue(operation.value);
  const [hold] = holdsOf(state, operation.name, operation.fence, null);
  if (hold === undefined) return { type: 'proclaim', revision: draft.reached, written: false };
  if (sessionOfDraft(draft, 'proclaim') !== hold.session) {
    throw new ProtocolError('INVALID_ARGUMENT', `proclaim: the hold belongs to session ${hold.owner}`);
  }
  publish(state, draft, hold.lock, operation.value, hold.owner, false);
  return { type: 'proclaim', revision: draft.reached, written: true };
}

/** Ends a lock delay. Ignored unless the entry has the term of the leader that timed the delay. */
export function lockDelayEnd(state: State, draft: Draft, { sequence, session, term }: LockDelayEnd): void {
  const request = state.delayed.get(requestName(session, sequence));
  if (term !== draft.term || request === undefined) return;
  endDelay(state, draft, request);
}

/** Returns the lock's active holds with this fence. A non-null `holder` selects one request. */
export function holdsOf(state: State, name: LockName, fence: Fence, holder: LockRequestId | null): LockRequest[] {
  const lock = state.locks.get(lockKey(name));
  if (lock === undefined) return [];
  const isMeant = (request: LockRequest): boolean => request.fence === fence && !request.isDelayed;
  if (holder === null) return inTurn(lock.holders).filter(isMeant);
  const request = requestOf(state, holder);
  return request !== undefined && lock.holders.has(request) && isMeant(request) ? [request] : [];
}

/** Returns whether `findHolds` would find a hold. */
export function isHeld(state: State, name: LockName, fence: Fence, holder: LockRequestId | null): boolean {
  if (holder !== null) return holdsOf(state, name, fence, holder).length > 0;
  // Avoid sorting: a transaction may have a thousand compares on a lock with thousands of holders.
  for (const hold of state.locks.get(lockKey(name))?.holders ?? []) {
    if (hold.fence === fence && !hold.isDelayed) return true;
  }
  return false;
}

/** Throws LIMIT_EXCEEDED if the client's revocations have caused too many running lock delays. */
export function checkDelayed({ shares }: State, { client }: Draft): void {
  checkShare(shares.delayed, client, 'revoked holds that are waiting for their lock delay');
}

/** Like `findHolds`, for ended holds whose lock delay is running. */
function delayedOf(state: State, name: LockName, fence: Fence, holder: LockRequestId | null): LockRequest[] {
  const isMeant = (request: LockRequest): boolean =>
    request.isDelayed &&
    request.fence === fence &&
    (holder === null || (request.owner === holder.session && request.sequence === holder.sequence));
  return inTurn(state.locks.get(lockKey(name))?.holders ?? []).filter(isMeant);
}

/** Returns a waiting or granted request. */
export function requestOf(state: State, { sequence, session }: LockRequestId): LockRequest | undefined {
  const lease = state.leases.get(session);
  return isSession(lease) ? lease.session.requests.get(sequence) : undefined;
}

/** Returns `null` unless the request `id` is waiting for exactly the lock being released. */
function heirOf(state: State, hold: LockRequest, id: LockRequestId): LockRequest | null {
  const [claim, ...others] = hold.claims;
  if (claim?.mode !== 'exclusive' || others.length > 0) {
    throw new ProtocolError('INVALID_ARGUMENT', 'a successor requires an exclusive hold on a single lock');
  }
  const successor = requestOf(state, id);
  const waits = successor !== undefined && successor.claims.length === 1 && claim.lock.queue.has(successor);
  return waits ? successor : null;
}

function remember(state: State, lease: SessionLease, sequence: number): void {
  const remembered = new Remembered(lease.id, sequence, { form: 'cancelled' }, 0);
  lease.session.remembered.set(sequence, remembered);
  state.ledger.touch(remembered);
}

function released(draft: Draft, outcome: LockReleaseResult['outcome']): LockReleaseResult {
  return { type: 'lockRelease', revision: draft.reached, outcome };
}

function notifyReleased(draft: Draft, { fence, owner, sequence }: LockRequest): void {
  draft.notify({ type: 'released', session: owner, sequence, fence });
}

function notifyBroken(draft: Draft, { fence, owner, sequence }: LockRequest, delayMs: number): void {
  const { author, reason } = draft;
  draft.notify({ type: 'broken', session: owner, sequence, fence, delayMs, author, reason });
}
