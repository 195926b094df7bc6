// Why a session or a hold has ended, for programs and for people. docs/reference/errors.md lists the causes.
import type { SessionEndCause } from '@conclave/protocol';
import { bounds } from '../bounds.ts';

type LossCause =
  SessionEndCause | 'released' | 'time-limit' | 'event-loop-blocked' | 'unreachable' | 'no-quorum' | 'overloaded';

export interface Loss {
  /** Completes a message such as "lock a is no longer held: …". */
  readonly reason: string;
  readonly details: { readonly cause: LossCause; readonly [name: string]: number | string };
}

export const released: Loss = { reason: 'released', details: { cause: 'released' } };
export const clientClosed: Loss = { reason: 'the client was closed', details: { cause: 'closed' } };
export const revoked: Loss = { reason: 'revoked', details: { cause: 'revoked' } };

export function timeLimitReached(maxHoldMs: number): Loss {
  return { reason: `it reached its maxHoldMs of ${maxHoldMs}`, details: { cause: 'time-limit', maxHoldMs } };
}

/** What the client has seen since the last renewal. */
interface Evidence {
  readonly ttlMs: number;
  readonly blockedMs: number;
  readonly lacksQuorum: boolean;
  /** Time since the last frame from any member. */
  readonly silentMs: number;
  readonly isConnected: boolean;
}

/** Explains why no renewal arrived within the TTL. */
export function explainExpiry({ blockedMs, isConnected, lacksQuorum, silentMs, ttlMs }: Evidence): Loss {
  const late = `not renewed within its TTL of ${ttlMs} ms, because`;
  // A blocked process hears nothing either, so this comes first. A shorter block leaves time for a keepalive.
  if (blockedMs >= ttlMs / 2) {
    const reason = `${late} the event loop was blocked for ${blockedMs} ms. If that is expected, use a longer TTL`;
    return { reason, details: { cause: 'event-loop-blocked', blockedMs } };
  }
  const isResponding = isConnected && silentMs < ttlMs / 2;
  // Within a short TTL, a member may not have noticed yet that it lacks a quorum.
  if (lacksQuorum || (isResponding && ttlMs < bounds.quorumNoticeMs))
    return { reason: `${late} no quorum of members confirmed it`, details: { cause: 'no-quorum' } };
  if (isResponding)
    return { reason: `${late} the cluster had a quorum, but was too slow`, details: { cause: 'overloaded' } };
  return { reason: `${late} no member responded`, details: { cause: 'unreachable' } };
}
