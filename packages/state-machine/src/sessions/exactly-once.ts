// Recognizes duplicate requests by session and sequence number (Raft dissertation §6.3). A duplicate gets the cached
// response and has no effect. Commands without a session use `idempotency-keys.ts`.
import { type Identity, limits, ProtocolError } from '@conclave/protocol';
import { maxRememberedBytesPerSession } from '../bounds.ts';
import { limitExceeded } from '../keys/plan.ts';
import { isSession, type SessionLease } from '../leases/lease.ts';
import type { Response } from '../response.ts';
import type { State } from '../state.ts';
import { keepForSession, recall } from './answer.ts';
import { Remembered } from './remembered.ts';

type SessionIdentity = Extract<Identity, { by: 'session' }>;

/** Returns the command's session, or throws SESSION_EXPIRED. */
export function sessionOfCommand(state: State, { session: id }: SessionIdentity): SessionLease {
  const lease = state.leases.get(id);
  if (isSession(lease)) return lease;
  // The outcome is unknown, because an earlier copy of the command may have been applied.
  throw new ProtocolError('SESSION_EXPIRED', `session ${id} has ended or does not exist`, 'unknown');
}

/**
 * Returns the cached response if the command is a duplicate, or `null` if it is new. First evicts the responses that
 * the client has acknowledged. Throws STALE_SEQUENCE below the session window and LIMIT_EXCEEDED above it. Neither
 * error is cached.
 */
export function recallForSession(state: State, lease: SessionLease, identity: SessionIdentity): Response | null {
  acknowledge(state, lease, identity.acknowledgedBelow);
  const { session } = lease;
  const { sequence } = identity;
  if (sequence < session.acknowledgedBelow) {
    throw new ProtocolError(
      'STALE_SEQUENCE',
      `sequence ${sequence} is stale; the client acknowledged all responses below ${session.acknowledgedBelow}`,
      'unknown',
    );
  }
  const remembered = session.remembered.get(sequence);
  if (remembered !== undefined) {
    return recall(remembered.answer, session.requests.get(sequence), state.counters.revision);
  }
  if (sequence >= session.acknowledgedBelow + limits.maxSessionWindow) {
    throw limitExceeded(
      `sequence ${sequence} is beyond the session window, which starts at ${session.acknowledgedBelow}`,
      limits.maxSessionWindow,
    );
  }
  return null;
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

/** Caches the response, unless the command ended its own session. */
export function rememberForSession(state: State, lease: SessionLease, sequence: number, response: Response): void {
  if (state.leases.get(lease.id) !== lease) return;
  const { client, session } = lease;
  const { answers } = state.shares;
  const room = Math.min(maxRememberedBytesPerSession - session.rememberedBytes, answers.roomFor(client.host));
  const { answer, bytes } = keepForSession(response, state.counters.revision, room);
  const remembered = new Remembered(lease.id, sequence, answer, bytes);
  session.remembered.set(sequence, remembered);
  session.rememberedBytes += bytes;
  if (bytes > 0) answers.take(client.host, bytes);
  state.ledger.touch(remembered);
}

function acknowledge(state: State, lease: SessionLease, below: number): void {
  const { session } = lease;
  const from = session.acknowledgedBelow;
  if (below <= from) return;
  session.acknowledgedBelow = below;
  state.ledger.touch(lease);
  if (below - from <= session.remembered.size) {
    for (let sequence = from; sequence < below; sequence++) forget(state, lease, sequence);
  } else {
    for (const [sequence] of session.remembered.entries()) if (sequence < below) forget(state, lease, sequence);
  }
}

function forget(state: State, { client, session }: SessionLease, sequence: number): void {
  const remembered = session.remembered.delete(sequence);
  if (remembered === undefined) return;
  session.rememberedBytes -= remembered.bytes;
  if (remembered.bytes > 0) state.shares.answers.release(client.host, remembered.bytes);
  state.ledger.drop(remembered);
}
