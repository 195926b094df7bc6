// Creating, resuming and querying sessions and leases. `session-expiry.ts` ends them.

import { electionKey, fromLatin1, toLatin1 } from '@conclave/formats';
import {
  encodeMetadata,
  type LeaseCheckpoint,
  type LeaseDescription,
  type LeaseGrant,
  type LeaseGrantResult,
  type LeaseKeysQuery,
  type LeaseKeysResult,
  type LeaseList,
  type LeaseListResult,
  type LeaseQuery,
  type LeaseQueryResult,
  limits,
  type SessionAttach,
  type SessionAttachResult,
  type SessionCutOff,
  type SessionExtend,
  type SessionExtendResult,
  type SessionOpen,
  type SessionOpenResult,
  type SessionProof,
  type SessionTtl,
} from '@conclave/protocol';
import { checkOwner, isForeign } from '../access/checks.ts';
import { type ApplyContext, requireSession } from '../apply-context.ts';
import { checkShare, leaseAdvice, overheadBytes } from '../bounds.ts';
import type { State } from '../state.ts';
import { type Steps, visitsPerStep } from '../steps.ts';
import { bytesOfLease, isSession, Lease, type SessionFields } from './lease.ts';

/** Epoch of the connection that opens a session. */
const firstEpoch = 0;
const noMetadata = encodeMetadata({});

export function leaseGrant(state: State, context: ApplyContext, { ttlMs }: LeaseGrant): LeaseGrantResult {
  const lease = createLease(state, context, ttlMs, null);
  return { type: 'leaseGrant', lease: lease.id, ttlMs };
}

/** The client has no session ID yet, so a duplicate open is recognized by its secret. */
export function sessionOpen(state: State, context: ApplyContext, operation: SessionOpen): SessionOpenResult {
  const existing = state.secrets.get(toLatin1(operation.secretHash));
  if (existing !== undefined) {
    checkOwner(existing, context.principal);
    adopt(state, existing, context.principal);
  }
  context.isDuplicate = existing !== undefined;
  const lease = existing ?? createSession(state, context, operation);
  return { type: 'sessionOpen', session: lease.id, ttlMs: lease.ttlMs };
}

function createSession(state: State, context: ApplyContext, operation: SessionOpen): Lease {
  const session = {
    secretHash: operation.secretHash.slice(),
    metadata: toLatin1(operation.metadata),
    epoch: firstEpoch,
    cutOff: null,
    revoked: null,
  };
  return createLease(state, context, operation.ttlMs, session);
}

export function sessionExtend(state: State, context: ApplyContext, { ttlMs }: SessionExtend): SessionExtendResult {
  const lease = requireSession(context, 'sessionExtend');
  if (ttlMs <= lease.ttlMs) return { type: 'sessionExtend', changed: false };
  lease.ttlMs = ttlMs;
  state.tracker.markDirty(lease);
  context.changeDeadline({ type: 'leaseExtended', lease: lease.id, ttlMs });
  return { type: 'sessionExtend', changed: true };
}

/** Resumes sessions on a new connection. Each session is accepted or rejected independently. */
export function sessionAttach(state: State, context: ApplyContext, { sessions }: SessionAttach): SessionAttachResult {
  return { type: 'sessionAttach', sessions: sessions.map((proof) => attach(state, context, proof)) };
}

function attach(state: State, context: ApplyContext, { epoch, secretHash, session: id }: SessionProof): SessionTtl {
  const lease = state.secrets.get(toLatin1(secretHash));
  // An equal epoch is rejected too, because two connections with one epoch could not be told apart.
  if (lease === undefined || lease.id !== id || lease.session.epoch >= epoch) return { session: id, ttlMs: null };
  if (isForeign(lease, context.principal)) return { session: id, ttlMs: null };
  adopt(state, lease, context.principal);
  lease.session.epoch = epoch;
  lease.session.cutOff = null;
  state.tracker.markDirty(lease);
  context.notify({ type: 'sessionMoved', session: id, epoch });
  return { session: id, ttlMs: lease.ttlMs };
}

export function sessionCutOff({ leases, tracker }: State, { cause, epoch, session }: SessionCutOff): void {
  const lease = leases.get(session);
  if (lease?.session?.epoch !== epoch) return;
  lease.session.cutOff = cause;
  tracker.markDirty(lease);
}

/** Gives a session that was opened without credentials to the first principal that presents its secret. */
function adopt({ owned, ownedSessionsOnly, tracker }: State, session: Lease, principal: string | null): void {
  if (session.owner !== null || principal === null) return;
  session.owner = principal;
  tracker.markDirty(session);
  // This may exceed a quota, but a rejection would make the client lose its locks.
  owned.sessions.add(principal, 1);
  ownedSessionsOnly.add(principal, 1);
  owned.waiters.add(principal, session.session?.waiting ?? 0);
}

/** Records the remaining TTLs for the next leader. A checkpoint from another term is stale and is ignored. */
export function leaseCheckpoint(state: State, context: ApplyContext, { leases, term }: LeaseCheckpoint): void {
  if (term !== context.term) return;
  for (const { lease: id, remainingMs } of leases) {
    const lease = state.leases.get(id);
    if (lease === undefined) continue;
    lease.remainingMs = remainingMs;
    state.tracker.markDirty(lease);
  }
  context.changeDeadline({ type: 'leasesCheckpointed' });
}

/**
 * Restores a session's full TTL, because a command proves that its client is alive. Returns whether there was a
 * checkpointed remaining time to clear.
 */
export function restoreFullTtl(state: State, lease: Lease): boolean {
  if (lease.remainingMs === null) return false;
  lease.remainingMs = null;
  state.tracker.markDirty(lease);
  return true;
}

function createLease(state: State, context: ApplyContext, ttlMs: number, session: SessionFields | null): Lease {
  const { flow, principal: owner } = context;
  checkRoom(state, context, session === null);
  const id = state.counters.nextLease++;
  const lease = addLease(state, new Lease({ id, ttlMs, remainingMs: null, flow, owner, session }));
  state.tracker.markDirty(lease);
  context.changeDeadline({ type: 'leaseGranted', lease: lease.id, ttlMs });
  return lease;
}

/** A plain lease must fit beside its owner's sessions, but a session ignores the leases, so data cannot keep it out. */
function checkRoom(state: State, { flow, principal }: ApplyContext, isPlain: boolean): void {
  const counter = isPlain ? state.owned.sessions : state.ownedSessionsOnly;
  const refusal = counter.refusal(principal, state.principalQuotas);
  if (refusal !== null) throw refusal;
  if (isPlain) checkShare(state.shares.leases, flow, `leases. ${leaseAdvice}`);
  else checkShare(state.shares.sessions, flow, 'sessions');
}

/** Adds a new or loaded lease to the state, and charges it to its quotas. */
export function addLease({ leases, owned, ownedSessionsOnly, secrets, shares }: State, lease: Lease): Lease {
  const { flow, owner } = lease;
  leases.set(lease.id, lease);
  owned.sessions.add(owner, 1);
  if (isSession(lease)) {
    secrets.set(toLatin1(lease.session.secretHash), lease);
    ownedSessionsOnly.add(owner, 1);
    shares.sessions.take(flow);
    shares.sessionMemory.take(flow.client, bytesOfLease(lease));
  } else {
    shares.leases.take(flow);
    shares.dataMemory.take(flow.client, bytesOfLease(lease));
  }
  return lease;
}

/** Undoes `addLease`. */
export function removeLease({ leases, owned, ownedSessionsOnly, secrets, shares }: State, lease: Lease): void {
  const { flow, owner } = lease;
  leases.delete(lease.id);
  owned.sessions.add(owner, -1);
  if (isSession(lease)) {
    secrets.delete(toLatin1(lease.session.secretHash));
    ownedSessionsOnly.add(owner, -1);
    shares.sessions.release(flow);
    shares.sessionMemory.release(flow.client, bytesOfLease(lease));
  } else {
    shares.leases.release(flow);
    shares.dataMemory.release(flow.client, bytesOfLease(lease));
  }
}

export function queryLease(state: State, { lease: id }: LeaseQuery): LeaseQueryResult {
  const lease = state.leases.get(id);
  return { type: 'lease', lease: lease === undefined ? null : describeLease(lease) };
}

/** Returns a page of the lease's keys, including the keys of elections that it leads. */
export function queryLeaseKeys(state: State, { after, lease: id, limit }: LeaseKeysQuery): LeaseKeysResult {
  const max = limit === 0 ? limits.maxListEntries : Math.min(limit, limits.maxListEntries);
  const start = after === null ? '' : toLatin1(after);
  const keys: Uint8Array[] = [];
  let bytes = 0;
  for (const key of keysOf(state, state.leases.get(id)).toSorted()) {
    if (after !== null && key <= start) continue;
    bytes += key.length + overheadBytes;
    if (keys.length === max || bytes > limits.maxRangeBytes) return { type: 'leaseKeys', keys, more: true };
    keys.push(fromLatin1(key));
  }
  return { type: 'leaseKeys', keys, more: false };
}

/** Returns at most `limits.maxLeaseChanges` keys. */
function keysOf(state: State, lease: Lease | undefined): string[] {
  const keys = [...(lease?.keys ?? [])].map((version) => state.keys.key(version));
  for (const { isWaiting, lock, value } of lease?.session?.requests.values() ?? []) {
    if (!isWaiting && value !== null) keys.push(toLatin1(electionKey(lock.name.name)));
  }
  return keys;
}

/** Lists leases by ID. Yields only while seeking to the start, so the page itself is consistent. */
export function* listLeasesInSteps(state: State, { after, limit }: LeaseList): Steps<LeaseListResult> {
  const max = limit === 0 ? limits.maxListEntries : Math.min(limit, limits.maxListEntries);
  const leases: LeaseDescription[] = [];
  let skipped = 0;
  for (const lease of state.leases.values()) {
    if (lease.id <= after) {
      if (++skipped % visitsPerStep === 0) yield;
      continue;
    }
    if (leases.length === max) return { type: 'leases', leases, more: true };
    leases.push(describeLease(lease));
  }
  return { type: 'leases', leases, more: false };
}

function describeLease({ id, ttlMs, session, keys, owner }: Lease): LeaseDescription {
  let holds = 0;
  let electionKeys = 0;
  for (const request of session?.requests.values() ?? []) {
    if (request.isWaiting) continue;
    holds += 1;
    if (request.value !== null) electionKeys += 1;
  }
  return {
    lease: id,
    ttlMs,
    isSession: session !== null,
    metadata: session === null ? noMetadata : fromLatin1(session.metadata),
    keys: keys.size + electionKeys,
    holds,
    owner,
  };
}
