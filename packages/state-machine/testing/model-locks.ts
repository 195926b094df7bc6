// Lock operations of the reference model. After each change, the model scans all waiters for one that can be granted.

import { electionKey } from '@conclave/formats';
import {
  type LockAcquire,
  type LockClaim,
  type LockConvert,
  type LockName,
  type LockRequestEnd,
  type LockRequestId,
  type LockState,
  limits,
  type Operation,
  ProtocolError,
  type Result,
} from '@conclave/protocol';
import {
  claimOf,
  type ModelLease,
  type ModelRequest,
  type ModelSession,
  type ModelState,
  sameLock,
} from './model-state.ts';

type LockOperation = Extract<
  Operation,
  {
    type: 'lockAcquire' | 'lockRelease' | 'lockRevoke' | 'lockCancel' | 'lockConvert' | 'lockDelayEnd' | 'proclaim';
  }
>;

export function runLockOperation(model: ModelState, operation: LockOperation): Result | null {
  switch (operation.type) {
    case 'lockAcquire':
      return { type: 'lockAcquire', ...acquire(model, operation), revision: model.currentRevision };
    case 'lockRelease': {
      const hold = model.request(requireSession(model), operation.sequence);
      if (hold === null || hold.fence === 0 || hold.fence !== operation.fence) {
        return { type: 'lockRelease', revision: model.currentRevision, outcome: 'ended' };
      }
      const successor = operation.successor && findSuccessor(model, hold, operation.successor);
      if (operation.successor !== null && successor === null) {
        return { type: 'lockRelease', revision: model.currentRevision, outcome: 'kept' };
      }
      endHold(model, hold, 0, 'release', 'released', successor);
      model.notifications.push(released(hold));
      return { type: 'lockRelease', revision: model.currentRevision, outcome: 'released' };
    }
    case 'lockRevoke': {
      const holds = findHolds(model, operation.name, operation.fence, operation.holder);
      const kept = operation.now ? findDelayedHolds(model, operation.name, operation.fence, operation.holder) : [];
      // Revoke an upgrading hold first. Otherwise, ending the other holds would grant its upgrade.
      const ordered = holds.toSorted((a, b) => Number(b.upgrading) - Number(a.upgrading));
      const delays = ordered.map((hold) => revokeHold(model, hold, operation.now));
      for (const delayed of kept) {
        model.requests = model.requests.filter((request) => request !== delayed);
        grantWaiting(model);
      }
      const revoked = holds.length + kept.length > 0;
      return { type: 'lockRevoke', revision: model.currentRevision, revoked, delayMs: Math.max(0, ...delays) };
    }
    case 'lockCancel':
      return { type: 'lockCancel', was: cancel(model, operation.sequence), revision: model.currentRevision };
    case 'lockConvert': {
      const hold = model.request(requireSession(model), operation.sequence);
      if (hold === null || hold.fence === 0) {
        return { type: 'lockConvert', revision: model.currentRevision, outcome: 'ended', fence: null };
      }
      const outcome = convert(model, hold, operation);
      return { type: 'lockConvert', revision: model.currentRevision, outcome, fence: hold.fence };
    }
    case 'lockDelayEnd': {
      const { session, sequence } = operation;
      const matches = (candidate: ModelRequest): boolean =>
        candidate.session === session && candidate.sequence === sequence;
      const delayed = model.requests.find((candidate) => matches(candidate) && candidate.delayMs > 0);
      if (delayed === undefined || operation.term !== model.term) return null;
      model.requests = model.requests.filter((candidate) => candidate !== delayed);
      grantWaiting(model);
      return null;
    }
    case 'proclaim': {
      const [hold] = findHolds(model, operation.name, operation.fence, null);
      if (hold === undefined) return { type: 'proclaim', revision: model.currentRevision, written: false };
      if (currentSession(model) !== hold.session) throw new ProtocolError('INVALID_ARGUMENT', '');
      model.write(electionKey(operation.name.name), operation.value, hold.session, false);
      return { type: 'proclaim', revision: model.currentRevision, written: true };
    }
  }
}

export function findHolds(
  model: ModelState,
  name: LockName,
  fence: number,
  holder: LockRequestId | null,
): ModelRequest[] {
  return model
    .holders(name)
    .filter((hold) => hold.fence === fence)
    .filter((hold) => holder === null || (hold.session === holder.session && hold.sequence === holder.sequence));
}

function findDelayedHolds(
  model: ModelState,
  name: LockName,
  fence: number,
  holder: LockRequestId | null,
): ModelRequest[] {
  return model
    .occupants(name)
    .filter((request) => request.delayMs > 0 && request.fence === fence)
    .filter(
      (request) => holder === null || (request.session === holder.session && request.sequence === holder.sequence),
    );
}

/** Cancels waiters first, so that the ending session is not granted a lock. */
export function endRequests(
  model: ModelState,
  { id, ttlMs }: ModelLease,
  cause: 'closed' | 'revoked' | 'expired',
): void {
  model.requests = model.requests.filter((request) => request.session !== id || request.fence > 0);
  for (const request of model.requests) if (request.session === id) request.upgrading = false;
  grantWaiting(model);
  const held = model.requests.filter((request) => request.session === id && request.delayMs === 0);
  for (const hold of held.toSorted((a, b) => a.fence - b.fence || a.order - b.order)) {
    const delays = { closed: 0, expired: hold.lockDelayMs, revoked: Math.max(hold.lockDelayMs, ttlMs) };
    const isElection = hold.claims[0]!.name.kind === 'election';
    const hasNeverLed =
      cause === 'expired' && isElection && Math.abs(model.header!.wallTimeMs - hold.sinceWallMs) < ttlMs / 2;
    endHold(model, hold, delays[cause], cause, cause === 'revoked' ? 'sessionRevoked' : cause, null);
    if (hasNeverLed) model.lost.shift();
  }
}

export function currentSession(model: ModelState): number | null {
  const { identity } = model.header!;
  return identity.by === 'session' ? identity.session : null;
}

export function requireSession(model: ModelState): number {
  const session = currentSession(model);
  if (session === null) throw new ProtocolError('INVALID_ARGUMENT', '');
  return session;
}

function acquire(model: ModelState, operation: LockAcquire): LockState {
  const session = requireSession(model);
  const { claims, heldLocks, lockDelayMs, value, wait } = operation;
  for (const claim of claims) {
    const limit = findPermitLimit(model, claim.name);
    if (claim.mode === 'permits' && limit !== null && limit !== claim.limit) {
      throw new ProtocolError('INVALID_ARGUMENT', '');
    }
  }
  const { index: order, header } = model;
  const request: ModelRequest = {
    session,
    sequence: sequenceOf(model),
    claims,
    priority: operation.priority,
    order,
    value,
    lockDelayMs,
    heldLocks: heldLocks.filter((candidate) => (model.request(session, candidate)?.fence ?? 0) > 0),
    upgrading: false,
    fence: 0,
    sinceWallMs: header!.wallTimeMs,
    delayMs: 0,
  };
  const before = model.requests;
  model.requests = [...before, request];
  if (isNext(model, request)) {
    grant(model, request);
    if (claims.some(({ name }) => model.queue(name).length > 0)) {
      model.notifications.push({ type: 'contended', session, sequence: request.sequence });
    }
    return { state: 'held', fence: request.fence };
  }
  model.requests = before;
  if (!wait) return { state: 'refused' };
  model.requests = [...before, request];
  if (hasDeadlock(model)) {
    model.requests = before;
    throw new ProtocolError('DEADLOCK', '');
  }
  for (const { name } of claims) {
    if (model.queue(name).length > 1) continue;
    for (const hold of model.holders(name)) {
      model.notifications.push({ type: 'contended', session: hold.session, sequence: hold.sequence });
    }
  }
  return model.requestState(request);
}

/** Returns the permit limit of a semaphore that is in use, or `null`. */
function findPermitLimit(model: ModelState, name: LockName): number | null {
  for (const request of model.requests) {
    const claim = claimOf(request, name);
    if (claim?.mode === 'permits') return claim.limit;
  }
  return null;
}

function fits(model: ModelState, claim: LockClaim): boolean {
  const occupants = model.occupants(claim.name).map((request) => claimOf(request, claim.name)!);
  if (claim.mode === 'exclusive') return occupants.length === 0;
  if (claim.mode === 'shared') return occupants.every(({ mode }) => mode === 'shared');
  const taken = occupants.reduce((sum, other) => sum + (other.mode === 'permits' ? other.count : 0), 0);
  return taken + claim.count <= claim.limit;
}

function findUpgrader(model: ModelState, name: LockName): ModelRequest | null {
  return model.occupants(name).find(({ upgrading }) => upgrading) ?? null;
}

/** Applies the conversion tentatively and rolls it back if it deadlocks. */
function convert(
  model: ModelState,
  hold: ModelRequest,
  { heldLocks, mode, wait }: LockConvert,
): 'held' | 'queued' | 'refused' {
  const [claim, ...others] = hold.claims;
  if (others.length > 0 || claim?.name.kind !== 'lock') throw new ProtocolError('INVALID_ARGUMENT', '');
  const { name } = claim;
  if (mode === 'shared') {
    hold.upgrading = false;
    if (claim.mode === 'exclusive') changeMode(model, hold, { mode, name });
    grantWaiting(model);
    return 'held';
  }
  if (claim.mode === 'exclusive') return 'held';
  if (hold.upgrading) return 'queued';
  const sharing = model.occupants(name).filter((candidate) => candidate !== hold);
  if (sharing.length === 0) {
    hold.claims = [{ mode, name }];
    if (hasDeadlock(model)) {
      hold.claims = [claim];
      throw new ProtocolError('DEADLOCK', '');
    }
    changeMode(model, hold, { mode, name });
    return 'held';
  }
  if (!wait) return 'refused';
  const before = hold.heldLocks;
  hold.upgrading = true;
  hold.heldLocks = heldLocks.filter(
    (candidate) => candidate !== hold.sequence && (model.request(hold.session, candidate)?.fence ?? 0) > 0,
  );
  if (hasDeadlock(model)) {
    Object.assign(hold, { upgrading: false, heldLocks: before });
    throw new ProtocolError('DEADLOCK', '');
  }
  if (model.queue(name).length > 0) return 'queued';
  for (const { delayMs, sequence, session } of sharing) {
    if (delayMs === 0) model.notifications.push({ type: 'contended', session, sequence });
  }
  return 'queued';
}

function changeMode(model: ModelState, hold: ModelRequest, claim: LockClaim): void {
  model.granted = true;
  hold.upgrading = false;
  hold.claims = [claim];
  hold.fence = model.revision + 1;
}

function isNext(model: ModelState, request: ModelRequest): boolean {
  if (request.claims.some(({ name }) => findUpgrader(model, name) !== null)) return false;
  return request.claims.every((claim) => model.queue(claim.name)[0] === request && fits(model, claim));
}

/** Notifies only after all grants, so that `contended` reflects the final queues. */
function grantWaiting(model: ModelState): void {
  const granted: ModelRequest[] = [];
  for (;;) {
    const upgraded = model.requests.find(
      ({ claims, upgrading }) => upgrading && model.occupants(claims[0]!.name).length === 1,
    );
    if (upgraded !== undefined) {
      changeMode(model, upgraded, { mode: 'exclusive', name: upgraded.claims[0]!.name });
      granted.push(upgraded);
      continue;
    }
    const next = model.requests.find((request) => request.fence === 0 && isNext(model, request));
    if (next === undefined) break;
    grant(model, next);
    granted.push(next);
  }
  for (const request of granted.toSorted((a, b) => a.order - b.order)) notifyGranted(model, request);
}

function notifyGranted(model: ModelState, request: ModelRequest): void {
  const { session, sequence, fence } = request;
  const contended = request.claims.some(({ name }) => model.queue(name).length > 0);
  model.notifications.push({ type: 'granted', session, sequence, fence, contended });
}

function grant(model: ModelState, request: ModelRequest): void {
  model.granted = true;
  request.fence = model.revision + 1;
  request.sinceWallMs = model.header!.wallTimeMs;
  const { name } = request.claims[0]!;
  if (request.value !== null) model.write(electionKey(name.name), request.value, request.session, true);
}

/**
 * Finds deadlocks without a graph, as an independent check of the detector. It ignores semaphores, then repeatedly
 * releases every hold whose owner is not waiting and grants the next request. Any request left over is deadlocked.
 */
function hasDeadlock(model: ModelState): boolean {
  const { requests } = model;
  model.requests = requests.map((candidate) => ({
    ...candidate,
    claims: candidate.claims.filter(({ mode }) => mode !== 'permits'),
  }));
  for (;;) {
    const present = model.requests;
    model.requests = present.filter(
      (candidate) => candidate.delayMs === 0 && (isWaiting(candidate) || waitersHolding(model, [candidate]).length > 0),
    );
    const next = model.requests.find((candidate) =>
      candidate.upgrading
        ? model.occupants(candidate.claims[0]!.name).length === 1
        : candidate.fence === 0 && isNext(model, candidate),
    );
    if (next !== undefined)
      model.requests = model.requests.flatMap((candidate) =>
        candidate === next ? afterGrant(candidate) : [candidate],
      );
    if (next !== undefined || model.requests.length < present.length) continue;
    model.requests = requests;
    return present.length > 0;
  }
}

/** A granted request is released immediately. An upgraded hold stays, because its owner may still be waiting. */
function afterGrant(request: ModelRequest): ModelRequest[] {
  const exclusive = request.claims.map(({ name }) => ({ mode: 'exclusive' as const, name }));
  return request.upgrading ? [{ ...request, upgrading: false, claims: exclusive }] : [];
}

function isWaiting({ fence, upgrading }: ModelRequest): boolean {
  return fence === 0 || upgrading;
}

/** Returns the waiting requests whose callers own one of these holds while they wait. */
function waitersHolding(model: ModelState, holds: readonly ModelRequest[]): ModelRequest[] {
  return model.requests.filter(({ fence, heldLocks, sequence, session, upgrading }) =>
    holds.some((hold) => {
      if (session !== hold.session || !(fence === 0 || upgrading)) return false;
      return heldLocks.includes(hold.sequence) || (upgrading && sequence === hold.sequence);
    }),
  );
}

function endHold(
  model: ModelState,
  hold: ModelRequest,
  delayMs: number,
  cause: 'release' | 'expired' | 'closed' | 'revoked',
  end: Exclude<LockRequestEnd, 'gave-up'>,
  successor: ModelRequest | null,
): void {
  const { claims, fence, session } = hold;
  if (end !== 'released' && end !== 'closed')
    model.lost.unshift({ cause: end, fence, locks: claims.map((claim) => claim.name), session });
  cacheFinalState(model, hold, { state: 'released', fence: hold.fence });
  hold.upgrading = false;
  if (delayMs > 0) {
    hold.delayMs = delayMs;
    hold.sinceWallMs = model.header!.wallTimeMs;
  } else {
    model.requests = model.requests.filter((request) => request !== hold);
  }
  if (successor !== null) {
    grant(model, successor);
    notifyGranted(model, successor);
  }
  grantWaiting(model);
  const { name } = hold.claims[0]!;
  if (name.kind === 'election' && model.holders(name).length === 0) model.remove(electionKey(name.name), cause);
}

function revokeHold(model: ModelState, hold: ModelRequest, now: boolean): number {
  const { ttlMs } = model.leases.find(({ id }) => id === hold.session)!;
  const delayMs = now ? 0 : Math.max(ttlMs, hold.lockDelayMs);
  const { session, sequence, fence } = hold;
  const { author, reason } = model.header!;
  model.notifications.push({ type: 'revoked', session, sequence, fence, delayMs, author, reason });
  endHold(model, hold, delayMs, 'release', 'revoked', null);
  return delayMs;
}

function findSuccessor(
  model: ModelState,
  hold: ModelRequest,
  { sequence, session }: LockRequestId,
): ModelRequest | null {
  const [claim, ...others] = hold.claims;
  if (claim?.mode !== 'exclusive' || others.length > 0) throw new ProtocolError('INVALID_ARGUMENT', '');
  const successor = model.request(session, sequence);
  const waits = successor !== null && successor.fence === 0 && successor.claims.length === 1;
  return waits && sameLock(successor.claims[0]!.name, claim.name) ? successor : null;
}

function cancel(model: ModelState, sequence: number): 'queued' | 'held' | 'ended' {
  const session = requireSession(model);
  if (sequence === sequenceOf(model)) throw new ProtocolError('INVALID_ARGUMENT', '');
  const request = model.request(session, sequence);
  if (request === null) {
    const { responses, acknowledgedBelow } = model.session(session) as ModelSession;
    if (sequence >= acknowledgedBelow && !responses.has(sequence)) {
      if (sequence >= acknowledgedBelow + limits.maxSessionWindow) throw new ProtocolError('LIMIT_EXCEEDED', '');
      responses.set(sequence, { type: 'acquire', ended: { state: 'cancelled' } });
    }
    return 'ended';
  }
  if (request.fence > 0) {
    endHold(model, request, 0, 'release', 'released', null);
    model.notifications.push(released(request));
    return 'held';
  }
  model.requests = model.requests.filter((candidate) => candidate !== request);
  cacheFinalState(model, request, { state: 'cancelled' });
  model.notifications.push({ type: 'cancelled', session, sequence });
  grantWaiting(model);
  return 'queued';
}

function cacheFinalState(model: ModelState, { session, sequence }: ModelRequest, ended: LockState): void {
  const responses = model.session(session)?.responses;
  if (responses?.has(sequence) === true) responses.set(sequence, { type: 'acquire', ended });
}

function sequenceOf(model: ModelState): number {
  const { identity } = model.header!;
  return identity.by === 'session' ? identity.sequence : 0;
}

function released({ session, sequence, fence }: ModelRequest): object {
  return { type: 'released', session, sequence, fence };
}
