import { type LockConvert, type LockConvertResult, ProtocolError } from '@conclave/protocol';
import type { Draft } from '../apply/draft.ts';
import type { SessionLease } from '../leases/lease.ts';
import type { State } from '../state.ts';
import { deadlockError, findDeadlock } from './deadlock.ts';
import { sessionOfDraft } from './draft-rules.ts';
import { convert, grantWaiting, stopUpgrading } from './grant.ts';
import { type Claim, inTurn, type Lock, type LockRequest } from './lock.ts';
import { notifyContended } from './lock-acquire.ts';
import { addWaiter, checkWaiterQuota } from './waiter-quota.ts';

/**
 * Upgrades or downgrades a hold. A retry gets the original response, so a client that receives `queued` must query the
 * hold. A larger fence means that the upgrade was granted.
 */
export function lockConvert(state: State, draft: Draft, operation: LockConvert): LockConvertResult {
  const session = sessionOfDraft(draft, 'lockConvert');
  const hold = session.session.requests.get(operation.sequence);
  if (hold === undefined || hold.isWaiting) return answer(draft, 'ended', null);
  const claim = onlyClaim(hold);
  if (operation.mode === 'shared') return toShared(state, draft, hold, claim);
  return toExclusive(state, draft, session, hold, claim, operation);
}

function toShared(state: State, draft: Draft, hold: LockRequest, claim: Claim): LockConvertResult {
  if (hold.isUpgrading) stopUpgrading(state, hold);
  else if (claim.mode === 'exclusive') convert(state, draft, hold, 'shared');
  grantWaiting(state, draft, [claim.lock]);
  return answer(draft, 'held', hold.fence);
}

function toExclusive(
  state: State,
  draft: Draft,
  session: SessionLease,
  hold: LockRequest,
  claim: Claim,
  { heldLocks, wait }: LockConvert,
): LockConvertResult {
  const { lock, mode } = claim;
  if (mode === 'exclusive') return answer(draft, 'held', hold.fence);
  if (hold.isUpgrading) return answer(draft, 'queued', hold.fence);
  if (lock.holders.size === 1) {
    checkImmediateUpgrade(hold);
    convert(state, draft, hold, 'exclusive');
    return answer(draft, 'held', hold.fence);
  }
  if (!wait) return answer(draft, 'refused', hold.fence);
  checkWaiterQuota(state, session);
  beginUpgrading(session, hold, lock, heldLocks);
  addWaiter(state, session);
  if (lock.queue.size === 0) notifyContended(draft, lock, hold);
  state.ledger.touch(hold);
  return answer(draft, 'queued', hold.fence);
}

/** Throws DEADLOCK if upgrading the only holder would close a cycle by blocking queued readers. */
function checkImmediateUpgrade({ keptBy, lock }: LockRequest): void {
  if (keptBy.size === 0) return;
  lock.isExclusive = true;
  const cycle = findDeadlock(inTurn(keptBy));
  lock.isExclusive = false;
  if (cycle !== null) throw deadlockError(cycle);
}

/** Registers a pending upgrade, or throws DEADLOCK and changes nothing. */
function beginUpgrading({ session }: SessionLease, hold: LockRequest, lock: Lock, heldLocks: readonly number[]): void {
  // Two upgrades always deadlock. The bounded search could miss that, and a lock can store only one.
  if (lock.upgrading !== null) throw deadlockError([hold, lock.upgrading].map((request) => ({ request, lock })));
  const held = heldLocks
    .flatMap((sequence) => session.requests.get(sequence) ?? [])
    .filter((other) => !other.isWaiting && other !== hold);
  hold.isUpgrading = true;
  lock.upgrading = hold;
  for (const other of held) other.keptBy.add(hold);
  // Queued readers now conflict with this hold, so a new cycle may also run through a request that keeps it.
  const cycle = findDeadlock([hold, ...inTurn(hold.keptBy)]);
  if (cycle !== null) {
    hold.isUpgrading = false;
    lock.upgrading = null;
    for (const other of held) other.keptBy.delete(hold);
    throw deadlockError(cycle);
  }
  hold.heldLocks = held.map(({ sequence }) => sequence);
}

function onlyClaim({ claims }: LockRequest): Claim {
  const [claim, ...others] = claims;
  if (claim === undefined || others.length > 0 || claim.lock.name.kind !== 'lock') {
    throw new ProtocolError('INVALID_ARGUMENT', 'only a hold on a single lock can be upgraded or downgraded');
  }
  return claim;
}

function answer(
  draft: Draft,
  outcome: LockConvertResult['outcome'],
  fence: LockConvertResult['fence'],
): LockConvertResult {
  return { type: 'lockConvert', revision: draft.reached, outcome, fence };
}
