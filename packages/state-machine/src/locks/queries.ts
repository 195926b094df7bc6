import { toLatin1 } from '@conclave/formats';
import {
  type ActiveLockState,
  type Fence,
  type LockDescription,
  type LockHolder,
  type LockList,
  type LockListResult,
  type LockName,
  type LockQuery,
  type LockQueryResult,
  type LockRequestId,
  type LockRequestQuery,
  type LockRequestResult,
  type LockSummary,
  type LockWaiter,
  limits,
} from '@conclave/protocol';
import { maxExplainedHolders } from '../bounds.ts';
import { isSession } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import {
  byGrantOrder,
  inGrantOrder,
  isStandby,
  kindPrefixes,
  type Lock,
  type LockRequest,
  lockKey,
  processIn,
} from './lock.ts';

export function queryLock(state: State, { name }: LockQuery): LockQueryResult {
  const lock = state.locks.get(lockKey(name));
  const description: LockDescription =
    lock === undefined
      ? { name, limit: null, holding: 0, holders: [], waiting: 0, queue: [] }
      : {
          name,
          limit: name.kind === 'semaphore' ? lock.limit : null,
          holding: countActiveHolders(lock),
          holders: describeHolders(lock),
          waiting: countWaiters(lock),
          queue: describeQueue(lock),
        };
  return { type: 'lock', lock: description };
}

export function queryLockRequest(state: State, query: LockRequestQuery): LockRequestResult {
  const request = findRequest(state, query);
  return { type: 'lockRequest', request: request === undefined ? null : requestState(request) };
}

export function listLocks(state: State, { kind, after, limit, prefix: names }: LockList): LockListResult {
  const max = limit === 0 ? limits.maxListEntries : Math.min(limit, limits.maxListEntries);
  const prefix = kindPrefixes[kind] + (names === null ? '' : toLatin1(names));
  const locks: LockSummary[] = [];
  const next = after === null ? prefix : `${kindPrefixes[kind] + toLatin1(after)}\u0000`;
  for (const [key, lock] of state.locks.entries(next > prefix ? next : prefix)) {
    if (!key.startsWith(prefix)) break;
    if (locks.length === max) return { type: 'locks', locks, more: true };
    locks.push(summarizeLock(lock));
  }
  return { type: 'locks', locks, more: false };
}

function summarizeLock(lock: Lock): LockSummary {
  const holding = countActiveHolders(lock);
  const first = firstHolder(lock);
  return {
    name: lock.name,
    holder: first === null ? null : describeHolder(lock, first),
    holding,
    waiting: countWaiters(lock),
    delayed: holding < lock.holders.size,
  };
}

/** Lists the waiters, starting with a pending upgrade. */
function describeQueue(lock: Lock): LockWaiter[] {
  const { queue, upgrading } = lock;
  const waiters = truncateList(queue).map((request) => ({
    ...describeClaim(lock, request),
    priority: request.priority,
  }));
  if (upgrading === null) return waiters;
  return [{ ...describeClaim(lock, upgrading), mode: 'exclusive' as const, priority: 0 }, ...waiters].slice(
    0,
    limits.maxListEntries,
  );
}

function countWaiters({ queue, upgrading }: Lock): number {
  return queue.size + (upgrading === null ? 0 : 1);
}

function firstHolder({ holders }: Lock): LockRequest | null {
  let first: LockRequest | null = null;
  for (const request of holders) {
    if (!request.isDelayed && (first === null || byGrantOrder(request, first) < 0)) first = request;
  }
  return first;
}

export function countActiveHolders({ holders }: Lock): number {
  let holding = 0;
  for (const { isDelayed } of holders) if (!isDelayed) holding += 1;
  return holding;
}

function truncateList(requests: Iterable<LockRequest>): LockRequest[] {
  const listed: LockRequest[] = [];
  for (const request of requests) {
    if (listed.length === limits.maxListEntries) break;
    listed.push(request);
  }
  return listed;
}

function describeClaim(
  lock: Lock,
  { claims, owner, sequence, session, sinceWallMs }: LockRequest,
): Omit<LockWaiter, 'priority'> {
  const { count, mode } = claims.find((claim) => claim.lock === lock)!;
  const process = session === null ? null : processIn(session.session.metadata);
  return { session: owner, sequence, mode, count, sinceWallMs, owner: session?.owner ?? null, process };
}

function describeHolders(lock: Lock): LockHolder[] {
  return truncateList(inGrantOrder(lock.holders)).map((hold, i) =>
    describeHolder(lock, hold, i < maxExplainedHolders ? awaitedLocks(hold) : []),
  );
}

/** Returns the locks that the session of a hold waits to acquire or upgrade. */
function awaitedLocks({ session: requester }: LockRequest): LockName[] {
  if (requester === null || requester.session.waiting === 0) return [];
  const names = new Set<LockName>();
  for (const { claims, isUpgrading, isWaiting } of requester.session.requests.values()) {
    if (!isWaiting && !isUpgrading) continue;
    for (const { lock } of claims) if (!isStandby(lock.key)) names.add(lock.name);
    if (names.size >= limits.maxAwaitedLocks) break;
  }
  return [...names].slice(0, limits.maxAwaitedLocks);
}

function describeHolder(lock: Lock, request: LockRequest, waitsFor: readonly LockName[] = []): LockHolder {
  const { delayMs, fence, isDelayed } = request;
  return { ...describeClaim(lock, request), fence, delayMs: isDelayed ? delayMs : null, waitsFor };
}

/** Returns a waiting or granted request. */
export function findRequest(state: State, { sequence, session }: LockRequestId): LockRequest | undefined {
  const lease = state.leases.get(session);
  return isSession(lease) ? lease.session.requests.get(sequence) : undefined;
}

/** A granted request. */
export interface HoldDescription {
  readonly fence: Fence;
  readonly claims: readonly { readonly name: LockName; readonly mode: LockHolder['mode'] }[];
}

export function describeHold(state: State, holder: LockRequestId): HoldDescription | null {
  const request = findRequest(state, holder);
  if (request === undefined || request.isWaiting || request.isDelayed) return null;
  return { fence: request.fence, claims: request.claims.map(({ lock, mode }) => ({ name: lock.name, mode })) };
}

/** Returns the lock's active holds with this fence. A non-null `holder` selects one request. */
export function findHolds(state: State, name: LockName, fence: Fence, holder: LockRequestId | null): LockRequest[] {
  const lock = state.locks.get(lockKey(name));
  if (lock === undefined) return [];
  const matches = (request: LockRequest): boolean => request.fence === fence && !request.isDelayed;
  if (holder === null) return inGrantOrder([...lock.holders].filter(matches));
  const request = findRequest(state, holder);
  return request !== undefined && lock.holders.has(request) && matches(request) ? [request] : [];
}

/** Tells whether `findHolds` would find a hold, while the state does not change. */
export class HoldCheck {
  readonly #state: State;
  /** A transaction may have a thousand compares on a lock with thousands of holders, so each lock is read once. */
  readonly #fences = new Map<Lock, ReadonlySet<Fence>>();

  constructor(state: State) {
    this.#state = state;
  }

  isHeld(name: LockName, fence: Fence, holder: LockRequestId | null): boolean {
    if (holder !== null) return findHolds(this.#state, name, fence, holder).length > 0;
    const lock = this.#state.locks.get(lockKey(name));
    if (lock === undefined) return false;
    const fences = this.#fences.getOrInsertComputed(lock, () => activeFences(lock));
    return fences.has(fence);
  }
}

function activeFences({ holders }: Lock): Set<Fence> {
  const fences = new Set<Fence>();
  for (const { fence, isDelayed } of holders) if (!isDelayed) fences.add(fence);
  return fences;
}

export function requestState(request: LockRequest): ActiveLockState {
  if (!request.isWaiting) return { state: 'held', fence: request.fence };
  return { state: 'queued', ahead: Math.max(...request.claims.map(({ lock }) => countAhead(lock, request))) };
}

function countAhead(lock: Lock, request: LockRequest): number {
  return countActiveHolders(lock) + lock.queue.countBefore(request);
}
