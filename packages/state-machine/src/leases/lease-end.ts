// What happens to locks and keys when a session or lease expires, is closed, or is revoked. All of it takes one entry
// and at most one revision. `checkLeaseCapacity` bounds the work in advance.
import type { Draft, SessionEnd } from '../apply/draft.ts';
import { latin1Of } from '../keys/key-bytes.ts';
import { deleteKey } from '../keys/write.ts';
import { endHold, grantWaiting, leaveQueue, locksOf, stopUpgrading } from '../locks/grant.ts';
import { byTurn, type LockRequest } from '../locks/lock.ts';
import type { State } from '../state.ts';
import { isSession, type Lease, type SessionLease } from './lease.ts';

/**
 * Releases the lease's locks, deletes its keys, and removes it. Holds and keys are sorted first, because their order in
 * memory differs between a member that replayed the log and one that loaded a checkpoint.
 */
export function endLease(state: State, draft: Draft, lease: Lease, end: SessionEnd): void {
  if (isSession(lease)) endRequests(state, draft, lease, end);
  const nodes = [...lease.keys].toSorted((a, b) => (a.key < b.key ? -1 : 1));
  for (const node of nodes) deleteKey(state, draft, node, 'lease');
  state.leases.delete(lease.id);
  state.shares.leases.release(lease.client);
  state.ledger.drop(lease);
  draft.deadline({ type: 'leaseEnded', lease: lease.id });
  if (!isSession(lease)) return;
  state.secrets.delete(latin1Of(lease.session.secretHash));
  for (const remembered of lease.session.remembered.values()) state.ledger.drop(remembered);
  if (lease.session.rememberedBytes > 0) state.shares.answers.release(lease.client.host, lease.session.rememberedBytes);
  draft.notify({ type: 'sessionEnded', session: lease.id, cause: end });
}

/** Cancels the session's waiting requests before ending its holds, so that it cannot be granted its own locks. */
function endRequests(state: State, draft: Draft, { session, ttlMs }: SessionLease, end: SessionEnd): void {
  const requests = [...session.requests.values()];
  const waiting = requests.filter(({ isWaiting }) => isWaiting);
  for (const request of waiting) leaveQueue(state, request);
  const upgrading = requests.filter(({ isUpgrading }) => isUpgrading);
  for (const request of upgrading) stopUpgrading(state, request);
  // The canceled requests may have been blocking others.
  grantWaiting(state, draft, [...waiting, ...upgrading].flatMap(locksOf));
  const holds = requests.filter(({ isWaiting }) => !isWaiting).toSorted(byTurn);
  for (const hold of holds) {
    endHold(state, draft, hold, { end, cause: 'lease', delayMs: delayAfter(hold, ttlMs, end), successor: null });
  }
}

/**
 * Returns how long the lock stays occupied. A revoked holder may not know about the revocation, so the delay is at
 * least its TTL. By then its signal has aborted.
 */
function delayAfter(hold: LockRequest, ttlMs: number, end: SessionEnd): number {
  switch (end) {
    case 'closed':
      return 0;
    case 'expired':
      return hold.lockDelayMs;
    case 'revoked':
      return Math.max(hold.lockDelayMs, ttlMs);
  }
}
