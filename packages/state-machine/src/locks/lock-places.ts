import { type ClientAddress, ConnectionShare, limits } from '@conclave/protocol';
import { limitExceeded } from '../keys/plan.ts';
import { checkShare } from '../shares.ts';
import type { Lock } from './lock.ts';

/** With fewer requests, no client can exceed its share, so most locks skip per-client counting. */
const countedFrom = limits.maxLockQueue / 4;

/** Throws LIMIT_EXCEEDED if the lock has too many holders and waiters, in total or from this client. */
export function checkLockPlaces(lock: Lock, client: ClientAddress): void {
  const taken = lock.holders.size + lock.queue.size;
  if (taken < countedFrom) return;
  // Delayed holds are in no client's share, so the total needs its own check.
  if (taken >= limits.maxLockQueue) throw limitExceeded('the lock has too many holders and waiters', limits.maxLockQueue);
  lock.places ??= countPlaces(lock);
  checkShare(lock.places, client, 'requests for this lock');
}

function countPlaces({ holders, queue }: Lock): ConnectionShare {
  const places = new ConnectionShare(limits.maxLockQueue);
  for (const requests of [holders, queue]) {
    for (const { session } of requests) if (session !== null) places.take(session.client);
  }
  return places;
}
