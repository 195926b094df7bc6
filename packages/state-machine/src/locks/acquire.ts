// Commands that acquire, upgrade or downgrade a lock.
import {
  type Flow,
  type LockAcquire,
  type LockAcquireResult,
  type LockClaim,
  type LockConvert,
  type LockConvertResult,
  type LockState,
  ProtocolError,
} from '@conclave/protocol';
import { type ApplyContext, requireSession } from '../apply-context.ts';
import { maxContendedNotifications } from '../bounds.ts';
import { checkLeaseCapacity } from '../keys/write-plan.ts';
import type { SessionLease } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import { deadlockError, findDeadlock } from './deadlock.ts';
import { checkElectionValue } from './election.ts';
import { canGrantImmediately, convert, grant, grantWaiting, stopUpgrading } from './grant.ts';
import { type Claim, inGrantOrder, Lock, LockRequest, lockKey, requestEventBytes, requestWeight } from './lock.ts';
import { requestState } from './queries.ts';
import { addWaiter, checkLockQuota, checkWaiterQuota, setHeldLocks, takeLockMemory } from './quotas.ts';

export function lockAcquire(state: State, context: ApplyContext, operation: LockAcquire): LockAcquireResult {
  const session = requireSession(context, 'lockAcquire');
  checkElectionValue(operation.value);
  const request = createRequest(state, context, session, operation);
  const isImmediate = canGrantImmediately(request);
  if (!isImmediate && !operation.wait) return acquireResult(context, { state: 'refused' });
  if (!isImmediate) checkWaiterQuota(state, session, request);
  checkLeaseCapacity(session, requestWeight(request.claims), requestEventBytes(request.claims));
  if (!isImmediate) enqueue(state, session, request);
  registerRequest(state, session, request);
  if (!isImmediate) {
    addWaiter(state, session, request);
    context.report(request, 'queued');
    for (const { lock } of request.claims) if (lock.queue.size === 1) notifyContended(context, lock, request);
    return acquireResult(context, requestState(request));
  }
  grant(state, context, request);
  // The request overtook waiters with a lower priority, so the lock is already contended.
  if (request.claims.some(({ lock }) => lock.queue.size > 0)) {
    context.notify({ type: 'contended', session: session.id, sequence: request.sequence });
  }
  return acquireResult(context, { state: 'held', fence: request.fence });
}

/** Builds the request without changing the state, because it may still be rejected. */
function createRequest(
  state: State,
  context: ApplyContext,
  session: SessionLease,
  operation: LockAcquire,
): LockRequest {
  const { heldLocks, lockDelayMs, priority, value } = operation;
  const claims = operation.claims.map((claim) => createClaim(state, session.flow, claim));
  // Ignore requests that are not granted yet, so that a later grant does not add wait-for edges.
  const held = heldLocks.filter((heldSequence) => session.session.requests.get(heldSequence)?.isWaiting === false);
  return new LockRequest({
    claims,
    owner: session.id,
    session,
    chargedClient: session.flow.client,
    sequence: context.sequence,
    priority,
    order: context.index,
    lockDelayMs,
    value: value?.slice() ?? null,
    heldLocks: held,
    sinceWallMs: context.wallTimeMs,
  });
}

function createClaim(state: State, flow: Flow, claim: LockClaim): Claim {
  const { mode, name } = claim;
  const key = lockKey(name);
  const [count, limit] = claim.mode === 'permits' ? [claim.count, claim.limit] : [1, 1];
  const lock = state.locks.get(key) ?? new Lock(key, { kind: name.kind, name: name.name.slice() }, limit);
  if (lock.limit !== limit) {
    const message = `the semaphore is in use with ${lock.limit} permits, but the request specifies ${limit}`;
    throw new ProtocolError('INVALID_ARGUMENT', message, 'not-applied', { limit: lock.limit });
  }
  checkLockQuota(lock, flow);
  return { lock, mode, count };
}

/** Adds the request to its queues, or throws DEADLOCK and changes nothing. */
function enqueue({ counters }: State, { session }: SessionLease, request: LockRequest): void {
  const { claims, heldLocks, priority } = request;
  const held = heldLocks.flatMap((sequence) => session.requests.get(sequence) ?? []);
  for (const { lock } of claims) lock.queue.add(request);
  for (const hold of held) hold.keptBy.add(request);
  // A request can be part of a cycle only if it blocks others, by keeping a hold or by overtaking them.
  const mayBlockOthers = held.length > 0 || claims.some(({ lock }) => lock.queue.hasLowerPriority(priority));
  const cycle = mayBlockOthers ? findDeadlock(counters, [request]) : null;
  if (cycle === null) return;
  for (const { lock } of claims) lock.queue.delete(request);
  for (const hold of held) hold.keptBy.delete(request);
  throw deadlockError(cycle);
}

function registerRequest(state: State, { flow, session }: SessionLease, request: LockRequest): void {
  takeLockMemory(state, request);
  session.addRequest(request);
  for (const { lock } of request.claims) {
    state.locks.set(lock.key, lock);
    lock.requestCounts?.take(flow);
  }
  state.tracker.markDirty(request);
}

/** Notifies the holders that a request is waiting, unless there are too many for one release to matter. */
export function notifyContended(context: ApplyContext, { holders }: Lock, waiter: LockRequest): void {
  if (holders.size > maxContendedNotifications) return;
  for (const holder of inGrantOrder(holders)) {
    const { isDelayed, owner, sequence } = holder;
    if (!isDelayed && holder !== waiter) context.notify({ type: 'contended', session: owner, sequence });
  }
}

function acquireResult(context: ApplyContext, state: LockState): LockAcquireResult {
  return { type: 'lockAcquire', revision: context.currentRevision, ...state };
}

/**
 * Upgrades or downgrades a hold. A retry gets the original response, so a client that receives `queued` must query the
 * hold. A larger fence means that the upgrade was granted.
 */
export function lockConvert(state: State, context: ApplyContext, operation: LockConvert): LockConvertResult {
  const session = requireSession(context, 'lockConvert');
  const hold = session.session.requests.get(operation.sequence);
  if (hold === undefined || hold.isWaiting) return convertResult(context, 'ended', null);
  const claim = requireSingleLock(hold);
  if (operation.mode === 'shared') return downgrade(state, context, hold, claim);
  return upgrade(state, context, session, hold, claim, operation);
}

function downgrade(state: State, context: ApplyContext, hold: LockRequest, claim: Claim): LockConvertResult {
  if (hold.isUpgrading) stopUpgrading(state, hold);
  else if (claim.mode === 'exclusive') convert(state, context, hold, 'shared');
  grantWaiting(state, context, [claim.lock]);
  return convertResult(context, 'held', hold.fence);
}

function upgrade(
  state: State,
  context: ApplyContext,
  session: SessionLease,
  hold: LockRequest,
  claim: Claim,
  { heldLocks, wait }: LockConvert,
): LockConvertResult {
  const { lock, mode } = claim;
  if (mode === 'exclusive') return convertResult(context, 'held', hold.fence);
  if (hold.isUpgrading) return convertResult(context, 'queued', hold.fence);
  if (lock.holders.size === 1) {
    checkImmediateUpgrade(state, hold);
    convert(state, context, hold, 'exclusive');
    return convertResult(context, 'held', hold.fence);
  }
  if (!wait) return convertResult(context, 'refused', hold.fence);
  checkWaiterQuota(state, session, hold);
  beginUpgrading(state, session, hold, lock, heldLocks);
  addWaiter(state, session, hold);
  if (lock.queue.size === 0) notifyContended(context, lock, hold);
  state.tracker.markDirty(hold);
  return convertResult(context, 'queued', hold.fence);
}

/** Throws DEADLOCK if upgrading the only holder would close a cycle by blocking queued readers. */
function checkImmediateUpgrade({ counters }: State, { keptBy, lock }: LockRequest): void {
  if (keptBy.size === 0) return;
  lock.isExclusive = true;
  const cycle = findDeadlock(counters, inGrantOrder(keptBy));
  lock.isExclusive = false;
  if (cycle !== null) throw deadlockError(cycle);
}

/** Registers a pending upgrade, or throws DEADLOCK and changes nothing. */
function beginUpgrading(
  state: State,
  { session }: SessionLease,
  hold: LockRequest,
  lock: Lock,
  heldLocks: readonly number[],
): void {
  // Two upgrades always deadlock. The bounded search could miss that, and a lock can store only one.
  if (lock.upgrading !== null) throw deadlockError([hold, lock.upgrading].map((request) => ({ request, lock })));
  const held = heldLocks
    .flatMap((sequence) => session.requests.get(sequence) ?? [])
    .filter((other) => !other.isWaiting && other !== hold);
  hold.isUpgrading = true;
  lock.upgrading = hold;
  for (const other of held) other.keptBy.add(hold);
  // Queued readers now conflict with this hold, so also search from the requests that list it in `heldLocks`.
  const cycle = findDeadlock(state.counters, [hold, ...inGrantOrder(hold.keptBy)]);
  if (cycle !== null) {
    hold.isUpgrading = false;
    lock.upgrading = null;
    for (const other of held) other.keptBy.delete(hold);
    throw deadlockError(cycle);
  }
  setHeldLocks(
    state,
    hold,
    held.map(({ sequence }) => sequence),
  );
}

function requireSingleLock({ claims }: LockRequest): Claim {
  const [claim, ...others] = claims;
  if (claim === undefined || others.length > 0 || claim.lock.name.kind !== 'lock') {
    throw new ProtocolError('INVALID_ARGUMENT', 'only a hold on a single lock can be upgraded or downgraded');
  }
  return claim;
}

function convertResult(
  context: ApplyContext,
  outcome: LockConvertResult['outcome'],
  fence: LockConvertResult['fence'],
): LockConvertResult {
  return { type: 'lockConvert', revision: context.currentRevision, outcome, fence };
}
