import { assertInvariant } from '../../violation.ts';
import {
  byQueueOrder,
  describeRequest,
  hasRoom,
  type LockEntry,
  type LoggedClaim,
  type LoggedLock,
  type LoggedRequest,
} from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';

/**
 * Locks are granted in order: a pending upgrade first, then by priority, then by log index. Only a named successor may
 * jump the queue. A request that is next in line and fits is never rejected or left waiting.
 */
export class GrantOrder implements MemberObserver {
  readonly name = 'first come, first served';

  onLockChange({ command, entry, steps, touched }: LockEntry): void {
    const operation = command?.operation;
    const successor = operation?.type === 'lockRelease' ? operation.successor : null;
    for (const { request, type } of steps) {
      const isSuccessor = successor?.session === request.session && successor.sequence === request.sequence;
      if (type === 'granted' && !isSuccessor) this.#checkNoWaiterAhead(request, entry.index);
      if (type === 'granted') this.#checkNoPendingUpgrade(request, entry.index);
      if (type !== 'refused') continue;
      const canGrant = request.claims.every((claim) => isGrantable(comesFirst(request, claim.lock), claim));
      assertInvariant(
        !canGrant,
        this.name,
        () => `${describeRequest(request)} was grantable but rejected at ${entry.index}`,
      );
    }
    for (const lock of touched) this.#checkNextIsBlocked(lock, entry.index);
  }

  #checkNoWaiterAhead(request: LoggedRequest, index: number): void {
    for (const { lock } of request.claims) {
      for (const waiting of lock.queue) {
        assertInvariant(
          byQueueOrder(request, waiting) < 0,
          this.name,
          () => `${describeRequest(request)} was granted at ${index} before ${describeRequest(waiting)}`,
        );
      }
    }
  }

  #checkNoPendingUpgrade(request: LoggedRequest, index: number): void {
    for (const { lock } of request.claims) {
      const [upgrade] = lock.upgrading;
      if (upgrade === undefined) continue;
      assertInvariant(
        false,
        this.name,
        () => `${describeRequest(request)} was granted at ${index} before ${describeRequest(upgrade)}`,
      );
    }
  }

  #checkNextIsBlocked({ holders, queue, upgrading }: LoggedLock, index: number): void {
    const [upgrade] = upgrading;
    if (upgrade !== undefined) {
      assertInvariant(
        holders.size > 1,
        this.name,
        () => `the upgrade of sole holder ${describeRequest(upgrade)} still waits at ${index}`,
      );
    }
    const [next] = [...queue].toSorted(byQueueOrder);
    if (next === undefined) return;
    const canGrant = next.claims.every((claim) => isGrantable(comesFirst(next, claim.lock), claim));
    assertInvariant(!canGrant, this.name, () => `${describeRequest(next)} is grantable but still waits at ${index}`);
  }
}

function isGrantable(isFirstInQueue: boolean, claim: LoggedClaim): boolean {
  return isFirstInQueue && claim.lock.upgrading.size === 0 && hasRoom(claim);
}

function comesFirst(request: LoggedRequest, { queue }: LoggedLock): boolean {
  return [...queue].every((waiting) => byQueueOrder(request, waiting) <= 0);
}
