// State transitions of a lock request: waiting, held, delayed, removed. The entry that frees a lock also grants it to
// the next waiter. A session leaves all queues when it ends, so an expired session never gets a lock (etcd#11456).
import { type DeleteCause, type HoldEnd, type LeaseId } from '@conclave/protocol';
import type { Draft } from '../apply/draft.ts';
import { invariant } from '../damage.ts';
import { type KeyNode, living } from '../keys/key-version.ts';
import { deleteKey, writeKey } from '../keys/write.ts';
import type { SessionLease } from '../leases/lease.ts';
import type { State } from '../state.ts';
import {
  byTurn,
  type Claim,
  fits,
  type Lock,
  type LockMode,
  type LockRequest,
  occupy,
  publishedKey,
  requestEventBytes,
  requestName,
  requestWeight,
  vacate,
} from './lock.ts';
import { notePast } from './past.ts';
import { removeWaiter } from './waiter-quota.ts';

/** Returns whether a new request would be first in all its queues and is compatible with the holders. */
export function mayHoldAtOnce({ claims, priority }: LockRequest): boolean {
  return claims.every((claim) => claim.lock.queue.isFirst(priority) && fits(claim)) && nobodyUpgrades(claims);
}

/** Makes the request a holder, with this entry's revision as its fence. The request must not be in a queue. */
export function grant(state: State, draft: Draft, request: LockRequest): void {
  const session = sessionOf(request);
  invariant(request.claims.every(fits), 'grant conflicts with a holder');
  invariant(state.leases.get(session.id) === session, 'granted to a session that has ended');
  occupy(request);
  keepNothing(request);
  request.fence = draft.revision;
  request.sinceWallMs = draft.wallTimeMs;
  draft.grants += 1;
  state.ledger.touch(request);
  if (request.value === null) return;
  // Recreate the election key, so that its create revision equals the leader's fence.
  publish(state, draft, request.lock, request.value, session.id, true);
}

/**
 * Grants these locks to their waiters in queue order, and removes locks that are no longer in use. A waiter that cannot
 * be granted blocks the rest of its queue, which prevents starvation within a priority.
 *
 * The order of `locks` does not matter. Two grantable requests never have a lock in common, because each is first in
 * all its queues.
 */
export function grantWaiting(state: State, draft: Draft, locks: readonly Lock[]): void {
  const granted: LockRequest[] = [];
  const toLookAt = [...new Set(locks)];
  for (let lock = toLookAt.pop(); lock !== undefined; lock = toLookAt.pop()) {
    const { holders, upgrading } = lock;
    if (upgrading !== null) {
      if (holders.size > 1) continue;
      stopUpgrading(state, upgrading);
      convert(state, draft, upgrading, 'exclusive');
      granted.push(upgrading);
      continue;
    }
    const next = lock.queue.first;
    if (next === null || !isNext(next)) continue;
    leaveQueues(state, next);
    grant(state, draft, next);
    granted.push(next);
    for (const claim of next.claims) toLookAt.push(claim.lock);
  }
  for (const request of granted.toSorted(byTurn)) notifyGranted(draft, request);
  for (const lock of locks) if (lock.holders.size === 0 && lock.queue.size === 0) state.locks.delete(lock.key);
}

/** Changes a hold's mode and issues a new fence. After a downgrade, the caller must call `grantWaiting`. */
export function convert(state: State, draft: Draft, hold: LockRequest, mode: LockMode): void {
  const [claim] = hold.claims;
  invariant(claim !== undefined && !hold.isUpgrading && !hold.isDelayed, 'cannot convert an upgrading or delayed hold');
  vacate(hold);
  claim.mode = mode;
  invariant(fits(claim), 'conversion conflicts with a holder');
  occupy(hold);
  hold.fence = draft.revision;
  draft.grants += 1;
  state.ledger.touch(hold);
}

/** Clears a pending upgrade, whether it is being granted or abandoned. */
export function stopUpgrading(state: State, hold: LockRequest): void {
  invariant(hold.lock.upgrading === hold, 'hold has no pending upgrade');
  hold.lock.upgrading = null;
  hold.isUpgrading = false;
  removeWaiter(state, sessionOf(hold));
  keepNothing(hold);
  hold.heldLocks = [];
  state.ledger.touch(hold);
}

/** Grants a just-released exclusive lock to the chosen waiter, regardless of its queue position. */
export function grantHeir(state: State, draft: Draft, successor: LockRequest): void {
  leaveQueues(state, successor);
  grant(state, draft, successor);
  notifyGranted(draft, successor);
}

export interface Ending {
  readonly end: HoldEnd;
  /** Cause reported to watchers if the election key is deleted. */
  readonly cause: DeleteCause;
  /** If positive, the hold keeps occupying its locks until the leader proposes `lockDelayEnd`. */
  readonly delayMs: number;
  readonly successor: LockRequest | null;
}

/**
 * Ends a hold and either grants its locks to the next waiters or starts the lock delay. An election's key is replaced
 * or deleted in the same revision.
 */
export function endHold(state: State, draft: Draft, request: LockRequest, ending: Ending): void {
  const { lock } = request;
  invariant(lock.holders.has(request) && !request.isDelayed, 'request is not an active hold');
  const { isUpgrading } = request;
  if (isUpgrading) stopUpgrading(state, request);
  notePast(state, draft, request, sessionOf(request).client.host, ending.end);
  answerReleased(state, request);
  detachFromSession(request);
  if (ending.delayMs > 0) {
    beginDelay(state, draft, request, ending);
    // The delayed hold is still shared, so readers that queued behind its upgrade can proceed.
    if (isUpgrading) grantWaiting(state, draft, [lock]);
  } else {
    vacate(request);
    state.ledger.drop(request);
    if (ending.successor !== null) grantHeir(state, draft, ending.successor);
    grantWaiting(state, draft, locksOf(request));
  }
  if (lock.name.kind !== 'election' || holds(lock)) return;
  const node = publishedNode(state, lock);
  deleteKey(state, draft, node, ending.cause);
}

/** Removes a waiting request. The caller must then call `grantWaiting` for its locks. */
export function leaveQueue(state: State, request: LockRequest): void {
  invariant(request.isWaiting, 'request is not waiting');
  leaveQueues(state, request);
  keepNothing(request);
  detachFromSession(request);
  state.ledger.drop(request);
}

export function endDelay(state: State, draft: Draft, request: LockRequest): void {
  invariant(request.isDelayed, 'request has no running lock delay');
  vacate(request);
  state.delayed.delete(requestName(request.owner, request.sequence));
  if (request.endedBy !== null) state.shares.delayed.release(request.endedBy);
  state.ledger.drop(request);
  draft.deadline({ type: 'delayEnded', session: request.owner, sequence: request.sequence });
  grantWaiting(state, draft, locksOf(request));
}

export function publish(
  state: State,
  draft: Draft,
  { name }: Lock,
  value: Uint8Array,
  session: LeaseId,
  fresh: boolean,
): void {
  const key = publishedKey(name);
  writeKey(state, draft, key, state.keys.get(key), value, session, fresh);
}

/** Returns the election's key, which exists as long as the election has a leader. */
export function publishedNode(state: State, lock: Lock): KeyNode {
  const node = state.keys.get(publishedKey(lock.name));
  invariant(node !== undefined && living(node) !== null, 'election has a leader but no key');
  return node;
}

export function sessionOf({ session }: LockRequest): SessionLease {
  invariant(session !== null, 'request is detached from its session');
  return session;
}

export function locksOf({ claims }: LockRequest): readonly Lock[] {
  return claims.map(({ lock }) => lock);
}

function isNext(request: LockRequest): boolean {
  return (
    request.claims.every((claim) => claim.lock.queue.first === request && fits(claim)) && nobodyUpgrades(request.claims)
  );
}

function nobodyUpgrades(claims: readonly Claim[]): boolean {
  return claims.every(({ lock }) => lock.upgrading === null);
}

function holds(lock: Lock): boolean {
  for (const { isDelayed } of lock.holders) if (!isDelayed) return true;
  return false;
}

function leaveQueues(state: State, request: LockRequest): void {
  removeWaiter(state, sessionOf(request));
  for (const { lock } of request.claims) {
    const waited = lock.queue.delete(request);
    invariant(waited, 'request is missing from its queue');
  }
}

function keepNothing(request: LockRequest): void {
  const { requests } = sessionOf(request).session;
  for (const sequence of request.heldLocks) requests.get(sequence)?.keptBy.delete(request);
}

function beginDelay(state: State, draft: Draft, request: LockRequest, { delayMs, end }: Ending): void {
  request.delayMs = delayMs;
  if (end !== 'expired') {
    request.endedBy = draft.client;
    state.shares.delayed.take(draft.client);
  }
  request.sinceWallMs = draft.wallTimeMs;
  state.delayed.set(requestName(request.owner, request.sequence), request);
  state.ledger.touch(request);
  draft.deadline({ type: 'delayBegun', session: request.owner, sequence: request.sequence, delayMs });
}

function detachFromSession(request: LockRequest): void {
  const { client, session } = sessionOf(request);
  for (const { lock } of request.claims) lock.places?.release(client);
  session.requests.delete(request.sequence);
  session.requestWeight -= requestWeight(request.claims);
  session.requestEventBytes -= requestEventBytes(request.claims);
  request.keptBy.clear();
  request.session = null;
}

function notifyGranted(draft: Draft, request: LockRequest): void {
  const { fence, owner: session, sequence } = request;
  const contended = request.claims.some(({ lock }) => lock.queue.size > 0);
  draft.notify({ type: 'granted', session, sequence, fence, contended });
}

/** Updates the cached response, so that a retried acquire reports that the hold has ended. */
function answerReleased(state: State, request: LockRequest): void {
  const remembered = sessionOf(request).session.remembered.get(request.sequence);
  if (remembered === undefined) return;
  remembered.answer = { form: 'released', fence: request.fence };
  state.ledger.touch(remembered);
}
