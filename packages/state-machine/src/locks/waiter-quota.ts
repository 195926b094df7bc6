// How many requests may wait for locks: each client has a share of the places in the cluster, and one session cannot
// use all of it.
import { limits } from '@conclave/protocol';
import { limitExceeded } from '../keys/plan.ts';
import type { SessionLease } from '../leases/lease.ts';
import { checkShare } from '../shares.ts';
import type { State } from '../state.ts';

/** Throws LIMIT_EXCEEDED if no further request of the session may wait. */
export function checkWaiterQuota({ shares }: State, { client, session }: SessionLease): void {
  if (session.waiting >= limits.maxWaitingRequestsPerSession) {
    throw limitExceeded(
      'as many requests of this session wait for locks as may of one',
      limits.maxWaitingRequestsPerSession,
    );
  }
  checkShare(shares.waiting, client, 'requests that wait for locks');
}

export function addWaiter({ shares }: State, { client, session }: SessionLease): void {
  shares.waiting.take(client);
  session.waiting += 1;
}

export function removeWaiter({ shares }: State, { client, session }: SessionLease): void {
  shares.waiting.release(client);
  session.waiting -= 1;
}
