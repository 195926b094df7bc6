import { assertInvariant } from '../../violation.ts';
import type { ClientProcess } from '../client-process.ts';
import {
  areModesCompatible,
  describeRequest,
  type LockEntry,
  type LockHistory,
  type LoggedRequest,
} from '../lock-history.ts';
import type { Claim, MemberObserver } from '../observer.ts';

/**
 * Mutual exclusion as applications see it. A lock is never granted while a client still believes in a conflicting hold
 * (see `ClientProcess.claims`), and the SDK never returns a hold that has since passed to another client.
 */
export class Holds implements MemberObserver {
  readonly name = 'one holder at a time';
  readonly #clients: readonly ClientProcess[];
  readonly #history: LockHistory;

  constructor(clients: readonly ClientProcess[], history: LockHistory) {
    this.#clients = clients;
    this.#history = history;
  }

  onLockChange({ entry, steps }: LockEntry): void {
    for (const { request, type } of steps) {
      if (type === 'granted' || type === 'converted') this.#checkNoConflict(request, entry.index);
      // During a lock delay, the client may still believe in its hold.
      if (type === 'lost' && request.state === 'over') this.#checkUnclaimed(request, entry.index);
    }
  }

  #checkNoConflict(granted: LoggedRequest, index: number): void {
    const claimed = this.#claimedRequests();
    for (const other of claimed) {
      if (other === granted) continue;
      assertInvariant(
        !conflicts(granted, other, claimed),
        this.name,
        () =>
          `${describeRequest(granted)} was granted at ${index} while a client still claims ${describeRequest(other)}`,
      );
    }
  }

  /** Checks that the client gave up the hold before the cluster ended its session. */
  #checkUnclaimed(lost: LoggedRequest, index: number): void {
    const isClaimed = this.#claimedRequests().has(lost);
    assertInvariant(
      !isClaimed,
      this.name,
      () => `${describeRequest(lost)} ended at ${index}, but its client still claims it`,
    );
  }

  #claimedRequests(): Set<LoggedRequest> {
    const requests = new Set<LoggedRequest>();
    for (const client of this.#clients) {
      for (const { sequence, session } of client.claims()) {
        const request = sequence === null ? null : this.#history.request(session, sequence);
        if (request !== null && !request.unprotected) requests.add(request);
      }
    }
    return requests;
  }

  onHold({ client, sequence, session, signal }: Claim, fence: number): void {
    const request = sequence === null ? null : this.#history.request(session, sequence);
    assertInvariant(
      request?.fence === fence,
      this.name,
      () => `${client.name} got fence ${fence}, not ${request?.fence}`,
    );
    if (signal.aborted || request === null || request.unprotected || request.state === 'held') return;
    for (const { lock } of request.claims) {
      for (const holder of lock.holders) {
        assertInvariant(
          holder.fence <= request.fence || holder.state !== 'held' || !conflicts(request, holder, lock.holders),
          this.name,
          () => `${client.name} received ${describeRequest(request)} after the grant of ${describeRequest(holder)}`,
        );
      }
    }
  }
}

/** Returns whether two requests conflict. Permits conflict only if the holders together exceed the limit. */
function conflicts(granted: LoggedRequest, other: LoggedRequest, holders: ReadonlySet<LoggedRequest>): boolean {
  return granted.claims.some((claim) =>
    other.claims.some((otherClaim) => {
      if (otherClaim.lock.name !== claim.lock.name) return false;
      if (!areModesCompatible(claim, otherClaim)) return true;
      if (claim.mode !== 'permits') return false;
      let taken = holders.has(granted) ? 0 : claim.count;
      for (const request of holders) {
        for (const { count, lock } of request.claims) if (lock.name === claim.lock.name) taken += count;
      }
      return taken > claim.lock.limit;
    }),
  );
}
