import type { LeaseId } from '@conclave/protocol';
import type { State } from './state.ts';

export interface LeaseDeadline {
  readonly lease: LeaseId;
  readonly ttlMs: number;
  /** Checkpointed time left, or `null` for the full TTL. */
  readonly remainingMs: number | null;
}

/** The timers that a new leader must start. Each gets its full duration, unless a lease has a `remainingMs`. */
export interface Deadlines {
  readonly leases: readonly LeaseDeadline[];
  readonly delays: readonly { readonly session: LeaseId; readonly sequence: number; readonly delayMs: number }[];
}

export function listDeadlines({ delayed, leases }: State): Deadlines {
  return {
    leases: [...leases.values()].map(({ id, remainingMs, ttlMs }) => ({ lease: id, ttlMs, remainingMs })),
    delays: [...delayed.values()].map(({ delayMs, owner, sequence }) => ({ session: owner, sequence, delayMs })),
  };
}
