// State transitions of a lock request: waiting, held, delayed, removed. The entry that frees a lock also grants it to
// the next waiter. A session leaves all queues when it ends, so an expired session never gets a lock (etcd#11456).

import type { LockRequestEnd } from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { invariant } from '../errors.ts';
import { deleteKey } from '../keys/write.ts';
import type { DeletionKind } from '../mvcc/version.ts';
import { replaceResponse } from '../sessions/deduplication.ts';
import type { State } from '../state.ts';
import { publish, publishedVersion } from './election.ts';
import {
  byGrantOrder,
  type Claim,
  fits,
  type Lock,
  type LockMode,
  type LockRequest,
  occupy,
  type Requester,
  requestName,
  vacate,
} from './lock.ts';
import { recordLostHold } from './lost-holds.ts';
import { countActiveHolders } from './queries.ts';
import { releaseLockMemory, removeWaiter, setHeldLocks, takeLockMemory } from './quotas.ts';

/** Returns whether a new request would be first in all its queues and is compatible with the holders. */
export function canGrantImmediately({ claims, priority }: LockRequest): boolean {
  return claims.every((claim) => claim.lock.queue.isFirst(priority) && fits(claim)) && hasNoPendingUpgrade(claims);
}

/** Makes the request a holder, with this command's revision as its fence. The request must not be in a queue. */
export function grant(state: State, context: ApplyContext, request: LockRequest): void {
  const session = sessionOf(request);
  invariant(request.claims.every(fits), 'grant conflicts with a holder');
  invariant(state.leases.get(session.id) === session, 'granted to a session that has ended');
  context.report(request, request.order === context.index ? 'taken' : 'granted');
  occupy(request);
  unlinkHeldLocks(request);
  request.fence = context.revision;
  request.sinceWallMs = context.wallTimeMs;
  context.grants += 1;
  state.tracker.markDirty(request);
  if (request.value === null) return;
  // Recreate the election key, so that its create revision equals the leader's fence.
  publish(state, context, request.lock, request.value, session.id, true);
}

/**
 * Grants these locks to their waiters in queue order, and removes locks that are no longer in use. A waiter that cannot
 * be granted blocks the rest of its queue, which prevents starvation within a priority.
 *
 * The order of `locks` does not matter. Two grantable requests never have a lock in common, because each is first in
 * all its queues.
 */
export function grantWaiting(state: State, context: ApplyContext, locks: readonly Lock[]): void {
  const granted: LockRequest[] = [];
  // A lock that is added again moves to the end, where the loop reaches it again.
  const pending = new Set(locks);
  // A request with many claims is first in many queues, and need not be checked for each.
  let blocked: LockRequest | null = null;
  for (const lock of pending) {
    pending.delete(lock);
    const { holders, upgrading } = lock;
    if (upgrading !== null) {
      if (holders.size > 1) continue;
      stopUpgrading(state, upgrading);
      convert(state, context, upgrading, 'exclusive');
      granted.push(upgrading);
      blocked = null;
      continue;
    }
    const next = lock.queue.first;
    if (next === null || next === blocked) continue;
    blocked = canGrantWaiter(next) ? null : next;
    if (blocked !== null) continue;
    dequeue(state, next);
    grant(state, context, next);
    granted.push(next);
    for (const claim of next.claims) pending.add(claim.lock);
  }
  for (const request of granted.toSorted(byGrantOrder)) notifyGranted(context, request);
  for (const lock of locks) if (lock.holders.size === 0 && lock.queue.size === 0) state.locks.delete(lock.key);
}

/** Changes a hold's mode and issues a new fence. After a downgrade, the caller must call `grantWaiting`. */
export function convert(state: State, context: ApplyContext, hold: LockRequest, mode: LockMode): void {
  const [claim] = hold.claims;
  invariant(claim !== undefined && !hold.isUpgrading && !hold.isDelayed, 'cannot convert an upgrading or delayed hold');
  vacate(hold);
  claim.mode = mode;
  invariant(fits(claim), 'conversion conflicts with a holder');
  occupy(hold);
  hold.fence = context.revision;
  context.grants += 1;
  state.tracker.markDirty(hold);
}

/** Clears a pending upgrade, whether it is being granted or abandoned. */
export function stopUpgrading(state: State, hold: LockRequest): void {
  invariant(hold.lock.upgrading === hold, 'hold has no pending upgrade');
  hold.lock.upgrading = null;
  hold.isUpgrading = false;
  removeWaiter(state, sessionOf(hold), hold);
  unlinkHeldLocks(hold);
  setHeldLocks(state, hold, []);
  state.tracker.markDirty(hold);
}

/** Grants a just-released exclusive lock to the chosen waiter, regardless of its queue position. */
export function grantToSuccessor(state: State, context: ApplyContext, successor: LockRequest): void {
  dequeue(state, successor);
  grant(state, context, successor);
  notifyGranted(context, successor);
}

export interface EndHoldOptions {
  readonly end: Exclude<LockRequestEnd, 'gave-up'>;
  /** Cause reported to watchers if the election key is deleted. */
  readonly cause: DeletionKind;
  /** If positive, the hold keeps occupying its locks until the leader proposes `lockDelayEnd`. */
  readonly delayMs: number;
  readonly successor: LockRequest | null;
  /** Whether the client never began to use the hold, which then does not count as lost. */
  readonly wasUnused?: boolean;
}

/**
 * Ends a hold and either grants its locks to the next waiters or starts the lock delay. An election's key is replaced
 * or deleted in the same revision.
 */
export function endHold(state: State, context: ApplyContext, request: LockRequest, options: EndHoldOptions): void {
  const { lock } = request;
  invariant(lock.holders.has(request) && !request.isDelayed, 'request is not an active hold');
  const { isUpgrading } = request;
  if (isUpgrading) stopUpgrading(state, request);
  if (options.end !== 'released' && options.end !== 'closed' && options.wasUnused !== true)
    recordLostHold(state, context, request, sessionOf(request), options.end);
  context.report(request, options.end);
  // A retried acquire must report that the hold has ended.
  replaceResponse(state, request, { form: 'released', fence: request.fence });
  detachFromSession(state, request);
  if (options.delayMs > 0) {
    beginDelay(state, context, request, options);
    // The delayed hold is still shared, so readers that queued behind its upgrade can proceed.
    if (isUpgrading) grantWaiting(state, context, [lock]);
  } else {
    vacate(request);
    state.tracker.markDeleted(request);
    if (options.successor !== null) grantToSuccessor(state, context, options.successor);
    grantWaiting(state, context, locksOf(request));
  }
  if (lock.name.kind !== 'election' || countActiveHolders(lock) > 0) return;
  deleteKey(state, context, publishedVersion(state, lock), options.cause);
}

/** Removes a waiting request. The caller must then call `grantWaiting` for its locks. */
export function cancelWaiting(state: State, request: LockRequest): void {
  invariant(request.isWaiting, 'request is not waiting');
  dequeue(state, request);
  unlinkHeldLocks(request);
  detachFromSession(state, request);
  state.tracker.markDeleted(request);
}

export function endDelay(state: State, context: ApplyContext, request: LockRequest): void {
  invariant(request.isDelayed, 'request has no running lock delay');
  vacate(request);
  state.delayed.delete(requestName(request.owner, request.sequence));
  if (request.endedBy !== null) state.shares.delayed.release(request.endedBy);
  releaseLockMemory(state, request);
  state.tracker.markDeleted(request);
  context.changeDeadline({ type: 'delayEnded', session: request.owner, sequence: request.sequence });
  grantWaiting(state, context, locksOf(request));
}

export function sessionOf({ session }: LockRequest): Requester {
  invariant(session !== null, 'request is detached from its session');
  return session;
}

export function locksOf({ claims }: LockRequest): readonly Lock[] {
  return claims.map(({ lock }) => lock);
}

function canGrantWaiter(request: LockRequest): boolean {
  return (
    request.claims.every((claim) => claim.lock.queue.first === request && fits(claim)) &&
    hasNoPendingUpgrade(request.claims)
  );
}

function hasNoPendingUpgrade(claims: readonly Claim[]): boolean {
  return claims.every(({ lock }) => lock.upgrading === null);
}

function dequeue(state: State, request: LockRequest): void {
  removeWaiter(state, sessionOf(request), request);
  for (const { lock } of request.claims) {
    const wasQueued = lock.queue.delete(request);
    invariant(wasQueued, 'request is missing from its queue');
  }
}

function unlinkHeldLocks(request: LockRequest): void {
  const { requests } = sessionOf(request).session;
  for (const sequence of request.heldLocks) requests.get(sequence)?.keptBy.delete(request);
}

function beginDelay(state: State, context: ApplyContext, request: LockRequest, { delayMs, end }: EndHoldOptions): void {
  request.delayMs = delayMs;
  if (end === 'revoked' || end === 'sessionRevoked') {
    request.endedBy = context.flow;
    request.chargedClient = context.flow.client;
    state.shares.delayed.take(context.flow);
  }
  takeLockMemory(state, request);
  request.sinceWallMs = context.wallTimeMs;
  state.delayed.set(requestName(request.owner, request.sequence), request);
  state.tracker.markDirty(request);
  context.changeDeadline({ type: 'delayStarted', session: request.owner, sequence: request.sequence, delayMs });
}

function detachFromSession(state: State, request: LockRequest): void {
  releaseLockMemory(state, request);
  const { flow, session } = sessionOf(request);
  for (const { lock } of request.claims) lock.requestCounts?.release(flow);
  session.removeRequest(request);
  request.keptBy.clear();
  request.session = null;
}

function notifyGranted(context: ApplyContext, request: LockRequest): void {
  const { fence, owner: session, sequence } = request;
  const contended = request.claims.some(({ lock }) => lock.queue.size > 0);
  context.notify({ type: 'granted', session, sequence, fence, contended });
}
