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
  // The request overtook waiters with a lower priority, so the lock is already contended.
  if (request.claims.some(({ lock }) => lock.queue.size > 0)) {
    draft.notify({ type: 'contended', session: session.id, sequence: request.sequence });
  }
  return answer(draft, { state: 'held', fence: request.fence });
}

export function requestState(request: LockRequest): ActiveLockState {
  if (!request.isWaiting) return { state: 'held', fence: request.fence };
  return { state: 'queued', ahead: Math.max(...request.claims.map(({ lock }) => ahead(lock, request))) };
}

/** Builds the request without changing the state, because it may still be rejected. */
function requestFor(state: State, draft: Draft, session: SessionLease, operation: LockAcquire): LockRequest {
  const { heldLocks, lockDelayMs, priority, value } = operation;
  const claims = operation.claims.map((claim) => claimOn(state, session.client, claim));
  const ownValue = value === null ? null : value.slice();
  const { sequence, index, wallTimeMs } = draft;
  // Ignore sequence numbers that are not holds now. They must not add wait-for edges if they are granted later.
  const held = heldLocks.filter((one) => session.session.requests.get(one)?.isWaiting === false);
  return new LockRequest(claims, session.id, session, sequence, priority, index, lockDelayMs, ownValue, held, wallTimeMs);
}

function claimOn(state: State, client: ClientAddress, claim: LockClaim): Claim {
  const { mode, name } = claim;
  const key = lockKey(name);
  const [count, limit] = claim.mode === 'permits' ? [claim.count, claim.limit] : [1, 1];
  const lock = state.locks.get(key) ?? new Lock(key, { kind: name.kind, name: name.name.slice() }, limit);
  if (lock.limit !== limit) {
    const message = `the semaphore is in use with ${lock.limit} permits, but the request specifies ${limit}`;
    throw new ProtocolError('INVALID_ARGUMENT', message, 'not-applied', { limit: lock.limit });
  }
  checkLockPlaces(lock, client);
  return { lock, mode, count };
}

/** Adds the request to its queues, or throws DEADLOCK and changes nothing. */
function enqueue({ session }: SessionLease, request: LockRequest): void {
  const { claims, heldLocks, priority } = request;
  const held = heldLocks.flatMap((sequence) => session.requests.get(sequence) ?? []);
  for (const { lock } of claims) lock.queue.add(request);
  for (const hold of held) hold.keptBy.add(request);
  // A request can be part of a cycle only if it blocks others, by keeping a hold or by overtaking them.
  const mayBlockOthers = held.length > 0 || claims.some(({ lock }) => lock.queue.hasBehind(priority));
  const cycle = mayBlockOthers ? findDeadlock([request]) : null;
  if (cycle === null) return;
  for (const { lock } of claims) lock.queue.delete(request);
  for (const hold of held) hold.keptBy.delete(request);
  throw deadlockError(cycle);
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

/** Notifies the holders that a request is waiting, unless there are too many for one release to matter. */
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
