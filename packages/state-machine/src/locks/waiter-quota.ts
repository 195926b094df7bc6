import { limits } from '@conclave/protocol';
import { limitExceeded } from '../keys/plan.ts';
import type { SessionLease } from '../leases/lease.ts';
import { checkShare } from '../shares.ts';
import type { State } from '../state.ts';

/** Throws LIMIT_EXCEEDED if the session or its client has too many waiting requests. */
export function checkWaiterQuota({ shares }: State, { client, session }: SessionLease): void {
  if (session.waiting >= limits.maxWaitingRequestsPerSession) {
    throw limitExceeded(
      'the session has too many waiting lock requests',
      limits.maxWaitingRequestsPerSession,
    );
  }
  checkShare(shares.waiting, client, 'waiting lock requests');
}

export function addWaiter({ shares }: State, { client, session }: SessionLease): void {
  shares.waiting.take(client);
  session.waiting += 1;
}

export function removeWaiter({ shares }: State, { client, session }: SessionLease): void {
  shares.waiting.release(client);
  session.waiting -= 1;
}
