// Quotas that keep one session or client from filling the lock queues.

import { FlowShare } from '@conclave/formats';
import { type Flow, limits } from '@conclave/protocol';
import type { ApplyContext } from '../apply-context.ts';
import { checkShare, maxWaitingRequestsPerSession } from '../bounds.ts';
import { limitExceeded } from '../errors.ts';
import { itemBytes } from '../item-bytes.ts';
import type { State } from '../state.ts';
import type { Lock, LockRequest, Requester } from './lock.ts';

/**
 * Throws LIMIT_EXCEEDED if the session, its owner or its client has too many waiting requests.
 *
 * In the client's share, a request counts once for each of its locks. That bounds the work of an entry that grants all
 * waiters, and of one that revokes the fence that they then share.
 */
export function checkWaiterQuota(state: State, { flow, owner, session }: Requester, { claims }: LockRequest): void {
  if (session.waiting >= maxWaitingRequestsPerSession) {
    throw limitExceeded('the session has too many waiting lock requests', maxWaitingRequestsPerSession);
  }
  const refusal = state.owned.waiters.refusal(owner, state.principalQuotas);
  if (refusal !== null) throw refusal;
  checkShare(state.shares.waiting, flow, 'waiting lock requests', claims.length);
}

export function addWaiter(
  { owned, shares, waiters }: State,
  { flow, owner, session }: Requester,
  request: LockRequest,
): void {
  waiters.add(request);
  shares.waiting.take(flow, request.claims.length);
  owned.waiters.add(owner, 1);
  session.waiting += 1;
}

export function removeWaiter(
  { owned, shares, waiters }: State,
  { flow, owner, session }: Requester,
  request: LockRequest,
): void {
  waiters.delete(request);
  shares.waiting.release(flow, request.claims.length);
  owned.waiters.add(owner, -1);
  session.waiting -= 1;
}

/** Throws LIMIT_EXCEEDED if the client's revocations have caused too many running lock delays. */
export function checkDelayQuota({ shares }: State, { flow }: ApplyContext): void {
  checkShare(shares.delayed, flow, 'revoked holds that are waiting for their lock delay');
}

/** A lock's name is kept both as bytes and as a string. */
function memoryOf({ claims, heldLocks, value }: LockRequest): number {
  let bytes = (value?.length ?? 0) + heldLocks.length * itemBytes.heldLock;
  for (const { lock } of claims) bytes += itemBytes.claim + 2 * lock.key.length;
  return bytes;
}

export function takeLockMemory({ shares }: State, request: LockRequest): void {
  shares.sessionMemory.take(request.chargedClient, memoryOf(request));
}

export function releaseLockMemory({ shares }: State, request: LockRequest): void {
  shares.sessionMemory.release(request.chargedClient, memoryOf(request));
}

/** Replaces the `heldLocks` of a registered request, which count toward its memory. */
export function setHeldLocks(state: State, request: LockRequest, heldLocks: readonly number[]): void {
  releaseLockMemory(state, request);
  request.heldLocks = heldLocks;
  takeLockMemory(state, request);
}

/** Below this many requests, no client can exceed its share of a lock, so per-client counting is skipped. */
const countingThreshold = limits.maxLockQueue / 4;

/** Throws LIMIT_EXCEEDED if the lock has too many holders and waiters, in total or from this client. */
export function checkLockQuota(lock: Lock, flow: Flow): void {
  const requestCount = lock.holders.size + lock.queue.size;
  if (requestCount < countingThreshold) return;
  // The per-client counts omit delayed holds, so the total needs its own check.
  if (requestCount >= limits.maxLockQueue)
    throw limitExceeded('the lock has too many holders and waiters', limits.maxLockQueue);
  lock.requestCounts ??= countRequests(lock);
  checkShare(lock.requestCounts, flow, 'requests for this lock');
}

function countRequests({ holders, queue }: Lock): FlowShare {
  const requestCounts = new FlowShare(limits.maxLockQueue);
  for (const requests of [holders, queue]) {
    for (const { session } of requests) if (session !== null) requestCounts.take(session.flow);
  }
  return requestCounts;
}
