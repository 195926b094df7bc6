import {
  type LeaseCheckpoint,
  type LeaseExpire,
  type LeaseGrant,
  type LeaseGrantResult,
  type LeaseRevoke,
  type LeaseRevokeResult,
  type SessionAttach,
  type SessionAttachResult,
  type SessionClose,
  type SessionOpen,
  type SessionOpenResult,
  type SessionProof,
  type SessionTtl,
} from '@conclave/protocol';
import type { Draft } from '../apply/draft.ts';
import { latin1Of } from '../keys/key-bytes.ts';
import { checkDelayed } from '../locks/lock-operations.ts';
import { checkShare } from '../shares.ts';
import type { State } from '../state.ts';
import { isSession, Lease, Session } from './lease.ts';
import { endLease } from './lease-end.ts';

const firstGeneration = 1;
const firstSequence = 1;
/** Epoch of the connection that opens a session. */
const firstEpoch = 0;

export function leaseGrant(state: State, draft: Draft, { ttlMs }: LeaseGrant): LeaseGrantResult {
  const lease = begin(state, draft, ttlMs, null);
  return { type: 'leaseGrant', lease: lease.id, ttlMs };
}

/** The client has no session ID yet, so a duplicate open is recognized by its secret. */
export function sessionOpen(state: State, draft: Draft, operation: SessionOpen): SessionOpenResult {
  const secret = latin1Of(operation.secretHash);
  const known = state.secrets.get(secret);
  draft.isRepeat = known !== undefined;
  const lease = known ?? beginSession(state, draft, operation, secret);
  return { type: 'sessionOpen', session: lease.id, ttlMs: lease.ttlMs };
}

function beginSession(state: State, draft: Draft, operation: SessionOpen, secret: string): Lease {
  const session = new Session(operation.secretHash.slice(), operation.metadata, firstSequence, firstEpoch);
  const lease = begin(state, draft, operation.ttlMs, session);
  if (isSession(lease)) state.secrets.set(secret, lease);
  return lease;
}

/** Resumes sessions on a new connection. Each session is accepted or rejected independently. */
export function sessionAttach(state: State, draft: Draft, { sessions }: SessionAttach): SessionAttachResult {
  return { type: 'sessionAttach', sessions: sessions.map((proof) => attach(state, draft, proof)) };
}

function attach(state: State, draft: Draft, { epoch, secretHash, session: id }: SessionProof): SessionTtl {
  const lease = state.secrets.get(latin1Of(secretHash));
  // An equal epoch is rejected too, because two connections with one epoch could not be told apart.
  if (lease === undefined || lease.id !== id || lease.session.epoch >= epoch) return { session: id, ttlMs: null };
  lease.session.epoch = epoch;
  state.ledger.touch(lease);
  draft.notify({ type: 'sessionMoved', session: id, epoch });
  return { session: id, ttlMs: lease.ttlMs };
}

/**
 * Revokes a lease or session. The lock delay applies even if a session revokes itself, because another task in the same
 * client may still be using its locks.
 */
export function leaseRevoke(state: State, draft: Draft, operation: LeaseRevoke): LeaseRevokeResult {
  const lease = state.leases.get(operation.lease);
  if (lease !== undefined) revoke(state, draft, lease);
  return { type: 'leaseRevoke', revision: draft.reached, existed: lease !== undefined };
}

export function sessionClose(state: State, draft: Draft, operation: SessionClose): LeaseRevokeResult {
  const lease = state.leases.get(operation.session);
  const existed = isSession(lease);
  // A close from outside the session counts as a revocation, because the holder does not know about it.
  if (existed && lease === draft.session) endLease(state, draft, lease, 'closed');
  else if (existed) revoke(state, draft, lease);
  return { type: 'leaseRevoke', revision: draft.reached, existed };
}

function revoke(state: State, draft: Draft, lease: Lease): void {
  if (isSession(lease)) checkDelayed(state, draft);
  endLease(state, draft, lease, 'revoked');
}

/**
 * Ignores an expiry that was decided in another term. A deposed leader must not expire a lease that its successor
 * renewed (etcd#15247, etcd#12528).
 */
export function leaseExpire(state: State, draft: Draft, operation: LeaseExpire): void {
  const lease = state.leases.get(operation.lease);
  if (lease === undefined || lease.generation !== operation.generation || operation.term !== draft.term) return;
  endLease(state, draft, lease, 'expired');
}

/** Records the remaining TTLs for the next leader. A checkpoint from another term is stale and is ignored. */
export function leaseCheckpoint(state: State, draft: Draft, { leases, term }: LeaseCheckpoint): void {
  if (term !== draft.term) return;
  for (const { lease: id, remainingMs } of leases) {
    const lease = state.leases.get(id);
    if (lease === undefined) continue;
    lease.remainingMs = remainingMs;
    state.ledger.touch(lease);
  }
  draft.deadline({ type: 'leasesCheckpointed' });
}

/**
 * Restores a session's full TTL, because a command proves that its client is alive. Returns whether there was a
 * checkpointed remaining time to clear.
 */
export function livesAnew(state: State, lease: Lease): boolean {
  if (lease.remainingMs === null) return false;
  lease.remainingMs = null;
  state.ledger.touch(lease);
  return true;
}

function begin(state: State, draft: Draft, ttlMs: number, session: Session | null): Lease {
  const { counters } = state;
  // Plain leases share the session quota, because the leader runs a timer for each.
  checkShare(state.shares.leases, draft.client, 'sessions and leases');
  const lease = new Lease(counters.nextLease, ttlMs, firstGeneration, null, draft.client, session);
  state.shares.leases.take(lease.client);
  counters.nextLease += 1;
  state.leases.set(lease.id, lease);
  state.ledger.touch(lease);
  draft.deadline({ type: 'leaseGranted', lease: lease.id, generation: lease.generation, ttlMs });
  return lease;
}
