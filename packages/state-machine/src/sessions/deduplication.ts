// Recognizes duplicate requests by session and sequence number (Raft dissertation §6.3). A duplicate gets the cached
// response and has no effect. Commands without a session use `idempotency-keys.ts`.

import { decodeOperation, type Identity, limits, type Operation, ProtocolError, unnumbered } from '@conclave/protocol';
import { maxCachedBytesPerSession } from '../bounds.ts';
import { limitExceeded, type Response } from '../errors.ts';
import { itemBytes } from '../item-bytes.ts';
import type { LockRequest } from '../locks/lock.ts';
import { requestState } from '../locks/queries.ts';
import { maxInflatedResponseBytes } from '../memory.ts';
import type { State } from '../state.ts';
import {
  type CachedResponse,
  prepareForSession,
  type ResponseRecord,
  replayResponse,
  type SizedResponse,
} from './cached-response.ts';
import { isSession, prepaidResponses, type SessionLease } from './lease.ts';
import type { RingEntry } from './response-ring.ts';

type SessionIdentity = Extract<Identity, { by: 'session' }>;

/** Returns the command's session, or throws SESSION_EXPIRED. */
export function resolveSession(state: State, { session: id }: SessionIdentity): SessionLease {
  const lease = state.leases.get(id);
  if (isSession(lease)) return lease;
  // The outcome is unknown, because an earlier copy of the command may have been applied.
  throw new ProtocolError('SESSION_EXPIRED', `session ${id} has ended or does not exist`, 'unknown');
}

/**
 * Returns the cached response if the command is a duplicate, or `null` if it is new. First evicts the responses that
 * the client has acknowledged. Throws STALE_SEQUENCE below the session window, LIMIT_EXCEEDED above it, and
 * INVALID_ARGUMENT if the response cannot be that of `operation`. None of these errors is cached.
 */
export function findDuplicate(
  state: State,
  lease: SessionLease,
  identity: SessionIdentity,
  operation: Uint8Array,
): Response | null {
  acknowledge(state, lease, identity.acknowledgedBelow);
  const { session } = lease;
  const { sequence } = identity;
  if (sequence === unnumbered) return null;
  if (sequence < session.acknowledgedBelow) {
    throw new ProtocolError(
      'STALE_SEQUENCE',
      `sequence ${sequence} is stale; the client acknowledged all responses below ${session.acknowledgedBelow}`,
      'unknown',
    );
  }
  const entry = session.responses.get(sequence);
  if (entry !== undefined) {
    if (typeof entry === 'number') return { type: 'put', revision: entry, previous: null };
    // Decoding a large response takes twenty times as long as a small write, so a duplicate must have paid for that.
    if (entry.bytes > 0 && maxInflatedResponseBytes(identity, decodeOperation(operation)) === 0)
      throw new ProtocolError('INVALID_ARGUMENT', `sequence ${sequence} was used before, for another operation`);
    const request = session.requests.get(sequence);
    return replayResponse(entry.cached, request === undefined ? null : requestState(request), state.counters.revision);
  }
  if (!session.responses.isInWindow(sequence)) {
    throw limitExceeded(
      `sequence ${sequence} is beyond the session window, which starts at ${session.acknowledgedBelow}`,
      limits.maxSessionWindow,
    );
  }
  return null;
}

/** The operations that are harmless to apply twice. */
const repeatable = new Set<Operation['type']>(['lockRelease', 'lockCancel', 'sessionExtend', 'sessionClose']);

/** Throws INVALID_ARGUMENT if the operation needs deduplication, but its command has none. */
export function checkNumbered(sequence: number, { type }: Operation): void {
  if (sequence !== unnumbered || repeatable.has(type)) return;
  throw new ProtocolError('INVALID_ARGUMENT', `${type} needs a sequence number below ${unnumbered}`);
}

/**
 * Throws FENCED if a new command came from a connection that the session has left. The error is not cached, because the
 * client may retry the same sequence number on its current connection.
 */
export function checkEpoch({ session }: SessionLease, { epoch, session: id }: SessionIdentity): void {
  if (epoch >= session.epoch) return;
  throw new ProtocolError(
    'FENCED',
    `session ${id} moved to a connection with epoch ${session.epoch}; this command has epoch ${epoch}`,
    'not-applied',
  );
}

/** Caches the response, unless the command is unnumbered or ended its own session. */
export function cacheResponse(state: State, lease: SessionLease, sequence: number, response: Response): void {
  if (sequence === unnumbered || state.leases.get(lease.id) !== lease) return;
  if (response.type === 'put' && response.previous === null) {
    addToRing(state, lease, sequence, response.revision);
    state.tracker.markDirty(lease.session.responses);
    return;
  }
  const budgetBytes = maxCachedBytesPerSession - lease.session.cachedBytes;
  const sized = prepareForSession(response, state.counters.revision, budgetBytes);
  state.tracker.markDirty(addResponse(state, lease, sequence, sized));
}

/** Adds a new or loaded response to its session, and charges it to the client. */
export function addResponse(
  state: State,
  lease: SessionLease,
  sequence: number,
  { bytes, cached }: SizedResponse,
): ResponseRecord {
  const { flow, id, session } = lease;
  const isPrepaid = sequence < session.acknowledgedBelow + prepaidResponses;
  const memoryBytes = bytes + (isPrepaid ? 0 : itemBytes.response);
  const record: ResponseRecord = {
    table: 'responses',
    checksum: null,
    session: id,
    sequence,
    cached,
    bytes,
    memoryBytes,
  };
  addToRing(state, lease, sequence, record);
  session.cachedBytes += bytes;
  if (memoryBytes > 0) state.shares.sessionMemory.take(flow.client, memoryBytes);
  return record;
}

/** Caches an entry, and charges the client if the ring has to grow. */
export function addToRing(
  { shares }: State,
  { flow, session }: SessionLease,
  sequence: number,
  entry: RingEntry,
): void {
  const { capacity } = session.responses;
  session.responses.set(sequence, entry);
  const addedSlots = session.responses.capacity - capacity;
  if (addedSlots > 0) shares.sessionMemory.take(flow.client, addedSlots * itemBytes.responseSlot);
}

/** Changes the response that a retry of the request's acquire gets, unless the client has acknowledged it. */
export function replaceResponse(state: State, { owner, sequence }: LockRequest, cached: CachedResponse): void {
  const record = state.leases.get(owner)?.session?.responses.get(sequence);
  if (typeof record !== 'object') return;
  record.cached = cached;
  state.tracker.markDirty(record);
}

function acknowledge(state: State, lease: SessionLease, below: number): void {
  const { responses } = lease.session;
  if (below <= responses.start) return;
  const { capacity } = responses;
  responses.advance(below, (record) => releaseResponse(state, lease, record));
  const freedSlots = capacity - responses.capacity;
  if (freedSlots > 0) state.shares.sessionMemory.release(lease.flow.client, freedSlots * itemBytes.responseSlot);
  state.tracker.markDirty(responses);
}

/** Deletes the cached responses of a session that has ended. */
export function releaseResponses(state: State, lease: SessionLease): void {
  const { responses } = lease.session;
  for (const entry of responses.toArray()) if (typeof entry === 'object') releaseResponse(state, lease, entry);
  state.tracker.markDeleted(responses);
}

function releaseResponse(state: State, { flow, session }: SessionLease, record: ResponseRecord): void {
  session.cachedBytes -= record.bytes;
  if (record.memoryBytes > 0) state.shares.sessionMemory.release(flow.client, record.memoryBytes);
  state.tracker.markDeleted(record);
}
