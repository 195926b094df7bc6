// Only lock requests are stored. Loading rebuilds the locks, their holders and their queues from them.

import { boolean, bytes, latin1, list, nullable, oneOf, struct, text, uint } from '@conclave/formats/fields';
import { defineTable, type Table } from '../checkpoint/table.ts';
import { flow } from '../encoding/record.ts';
import { checkIntact } from '../errors.ts';
import { isSession } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import { byGrantOrder, fits, Lock, LockRequest, occupy, parseLockKey, requestName } from './lock.ts';
import { addWaiter, takeLockMemory } from './quotas.ts';

const claim = struct({
  lock: struct({ key: latin1, limit: uint }),
  mode: oneOf('exclusive', 'shared', 'permits'),
  count: uint,
});

export const requestsTable: Table<State> = defineTable({
  name: 'requests',
  prefix: 0x04,
  fields: struct({
    owner: uint,
    sequence: uint,
    claims: list(claim),
    priority: uint,
    order: uint,
    lockDelayMs: uint,
    value: nullable(bytes),
    heldLocks: list(uint),
    sinceWallMs: uint,
    fence: uint,
    isUpgrading: boolean,
    delayMs: uint,
    endedBy: nullable(flow),
    chargedClient: text,
  }),
  key: ({ owner, sequence }) => [owner, sequence],
  load: (state, row) => {
    const { delayMs, endedBy, fence, isUpgrading } = row;
    const claims = row.claims.map(({ count, lock, mode }) => ({ lock: getOrCreateLock(state, lock), mode, count }));
    const session = delayMs > 0 ? null : state.leases.get(row.owner);
    checkIntact(session === null || isSession(session), 'the session of a lock request is missing');
    checkIntact(claims.length > 0, 'lock request has no claims');
    const mayUpgrade = fence > 0 && delayMs === 0 && claims.length === 1 && claims[0]?.mode === 'shared';
    checkIntact(!isUpgrading || mayUpgrade, 'upgrading request does not share exactly one lock');
    checkIntact(fence > 0 || delayMs === 0, 'waiting request has a running lock delay');
    return Object.assign(new LockRequest({ ...row, claims, session }), { delayMs, endedBy, fence, isUpgrading });
  },
  restore: (state, requests) => {
    for (const request of requests.toSorted(holdersFirst)) restoreRequest(state, request);
    for (const request of requests) linkHeldLocks(request);
    for (const lock of state.locks.values()) checkLock(lock);
  },
});

function getOrCreateLock({ locks }: State, { key, limit }: Pick<Lock, 'key' | 'limit'>): Lock {
  const name = parseLockKey(key);
  checkIntact(name !== null, 'unknown kind of lock');
  const lock = locks.get(key) ?? new Lock(key, name, limit);
  checkIntact(lock.limit === limit, 'a semaphore has two limits');
  locks.set(key, lock);
  return lock;
}

/** Sorts holders in grant order, followed by waiters in log order. */
function holdersFirst(a: LockRequest, b: LockRequest): number {
  return a.isWaiting === b.isWaiting ? byGrantOrder(a, b) : Number(a.isWaiting) - Number(b.isWaiting);
}

function restoreRequest(state: State, request: LockRequest): void {
  const { claims, endedBy, owner, sequence, session } = request;
  if (request.isWaiting) {
    for (const { lock } of claims) lock.queue.add(request);
  } else {
    checkIntact(claims.every(fits), 'a lock has conflicting holders');
    occupy(request);
  }
  if (request.isUpgrading) {
    checkIntact(request.lock.upgrading === null, 'a lock has two pending upgrades');
    request.lock.upgrading = request;
  }
  takeLockMemory(state, request);
  if (session === null) {
    state.delayed.set(requestName(owner, sequence), request);
    if (endedBy !== null) state.shares.delayed.take(endedBy);
    return;
  }
  if (request.isWaiting || request.isUpgrading) addWaiter(state, session, request);
  session.session.addRequest(request);
}

function linkHeldLocks(request: LockRequest): void {
  if (!(request.isWaiting || request.isUpgrading) || request.session === null) return;
  const { requests } = request.session.session;
  for (const sequence of request.heldLocks) requests.get(sequence)?.keptBy.add(request);
}

/** A lock can be without holders only if its first waiter also needs other locks. */
function checkLock({ holders, queue: { first } }: Lock): void {
  checkIntact(holders.size > 0 || (first !== null && first.claims.length > 1), 'a free lock was not granted');
}
