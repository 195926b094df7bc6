import {
  type ActiveLockState,
  type ClientAddress,
  type LockAcquire,
  type LockAcquireResult,
  type LockClaim,
  type LockState,
  ProtocolError,
} from '@conclave/protocol';
import type { Draft } from '../apply/draft.ts';
import { maxContendedTold } from '../bounds.ts';
import { checkLease } from '../keys/plan.ts';
import type { SessionLease } from '../leases/lease.ts';
import type { State } from '../state.ts';
import { refuseDeadlock } from './deadlock.ts';
import { checkElectionValue, sessionOfDraft } from './draft-rules.ts';
import { grant, mayHoldAtOnce } from './grant.ts';
import { type Claim, inTurn, Lock, LockRequest, lockKey, requestEventBytes, requestWeight } from './lock.ts';
import { checkLockPlaces } from './lock-places.ts';
import { addWaiter, checkWaiterQuota } from './waiter-quota.ts';

export function lockAcquire(state: State, draft: Draft, operation: LockAcquire): LockAcquireResult {
  const session = sessionOfDraft(draft, 'lockAcquire');
  checkElectionValue(operation.value);
  const request = requestFor(state, draft, session, operation);
  const atOnce = mayHoldAtOnce(request);
  if (!atOnce && !operation.wait) return answer(draft, { state: 'refused' });
  if (!atOnce) checkWaiterQuota(state, session);
  checkLease(session, requestWeight(request.claims), requestEventBytes(request.claims));
  if (!atOnce) lineUp(session, request);
  enter(state, session, request);
  if (!atOnce) {
    addWaiter(state, session);
    for (const { lock } of request.claims) if (lock.queue.size === 1) notifyContended(draft, lock, request);
    return answer(draft, requestState(request));
  }
  grant(state, draft, request);
  // Who stands behind it was there before it, and told nobody that it waits for this one.
  if (request.claims.some(({ lock }) => lock.queue.size > 0)) {
    draft.notify({ type: 'contended', session: session.id, sequence: request.sequence });
  }
  return answer(draft, { state: 'held', fence: request.fence });
}

/** The state of a request that waits or holds: what a resent acquire is told. */
export function requestState(request: LockRequest): ActiveLockState {
  if (!request.isWaiting) return { state: 'held', fence: request.fence };
  return { state: 'queued', ahead: Math.max(...request.claims.map(({ lock }) => ahead(lock, request))) };
}

/** Changes nothing yet: what it names may be refused. */
function requestFor(state: State, draft: Draft, session: SessionLease, operation: LockAcquire): LockRequest {
  const { heldLocks, lockDelayMs, priority, value } = operation;
  const claims = operation.claims.map((claim) => claimOn(state, session.client, claim));
  const kept = value === null ? null : value.slice();
  const { sequence, index, wallTimeMs } = draft;
  // What is no hold now never counts as kept, also not when a later acquire takes that sequence.
  const held = heldLocks.filter((one) => session.session.requests.get(one)?.isWaiting === false);
  return new LockRequest(claims, session.id, session, sequence, priority, index, lockDelayMs, kept, held, wallTimeMs);
}

function claimOn(state: State, client: ClientAddress, claim: LockClaim): Claim {
  const { mode, name } = claim;
  const key = lockKey(name);
  const [count, limit] = claim.mode === 'permits' ? [claim.count, claim.limit] : [1, 1];
  const lock = state.locks.get(key) ?? new Lock(key, { kind: name.kind, name: name.name.slice() }, limit);
  if (lock.limit !== limit) {
    const message = `limit: the semaphore has ${lock.limit} permits while it is in use, not ${limit}`;
    throw new ProtocolError('INVALID_ARGUMENT', message, 'not-applied', { limit: lock.limit });
  }
  checkLockPlaces(lock, client);
  return { lock, mode, count };
}

/** Throws DEADLOCK, and has changed nothing then. */
function lineUp({ session }: SessionLease, request: LockRequest): void {
  const { claims, heldLocks, priority } = request;
  const kept = heldLocks.flatMap((sequence) => session.requests.get(sequence) ?? []);
  // Whoever stands behind it waits for it from now on, and may keep what it needs.
  const mayCloseCircle = kept.length > 0 || claims.some(({ lock }) => lock.queue.hasBehind(priority));
  for (const { lock } of claims) lock.queue.add(request);
  for (const hold of kept) hold.keptBy.add(request);
  if (!mayCloseCircle) return;
  refuseDeadlock([request], () => {
    for (const { lock } of claims) lock.queue.delete(request);
    for (const hold of kept) hold.keptBy.delete(request);
  });
}

function enter(state: State, { client, session }: SessionLease, request: LockRequest): void {
  session.requests.set(request.sequence, request);
  session.requestWeight += requestWeight(request.claims);
  session.requestEventBytes += requestEventBytes(request.claims);
  for (const { lock } of request.claims) {
    state.locks.set(lock.key, lock);
    lock.places?.take(client);
  }
  state.ledger.touch(request);
}

/** Where many share, no single one of them can make way. */
export function notifyContended(draft: Draft, { holders }: Lock, by: LockRequest): void {
  if (holders.size > maxContendedTold) return;
  for (const holder of inTurn(holders)) {
    const { isDelayed, owner, sequence } = holder;
    if (!isDelayed && holder !== by) draft.notify({ type: 'contended', session: owner, sequence });
  }
}

function ahead({ holders, queue }: Lock, request: LockRequest): number {
  let count = 0;
  for (const { isDelayed } of holders) if (!isDelayed) count += 1;
  return count + queue.countBefore(request);
}

function answer(draft: Draft, state: LockState): LockAcquireResult {
  return { type: 'lockAcquire', revision: draft.reached, ...state };
}
